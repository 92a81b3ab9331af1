/**
 * Test clauses for the duties of all port implementations. The simulator and real hosts run the same suite, so results
 * from the simulator also apply to real hosts.
 */
import type { HostName, DomainState, VmId } from "@trunkline/model";
import { limits } from "./limits.ts";
import type { Transfer, TransferOptions, World } from "@trunkline/ports";

/** Two reachable hosts, and a VM that runs only on `source`. Every clause restores this state. */
export interface ContractHarness {
  readonly world: World;
  readonly source: HostName;
  readonly target: HostName;
  readonly vm: VmId;
  readonly vmName: string;
  readonly isPersistent: boolean;
  /** Stops the host's libvirt daemon. Its VMs continue to run. */
  silence(host: HostName): Promise<void>;
  restore(host: HostName): Promise<void>;
  stopVm(host: HostName): Promise<void>;
  startVm(host: HostName): Promise<void>;
}

export interface ContractClause {
  readonly duty: string;
  readonly check: (harness: ContractHarness) => Promise<void>;
}

class ContractError extends Error {
  override readonly name = "ContractError";
}

/** @param expectation a statement that must be true, such as "the VM is off". */
export function demand(condition: boolean, expectation: string): asserts condition {
  if (!condition) throw new ContractError(`this is not true: ${expectation}`);
}

export function demandEqual(actual: unknown, expected: unknown, what: string): void {
  const [left, right] = [JSON.stringify(actual), JSON.stringify(expected)];
  if (left !== right) throw new ContractError(`${what} is ${left ?? "undefined"}, not ${right ?? "undefined"}`);
}

export async function demandRefusal(work: Promise<unknown>, code: string, what: string): Promise<void> {
  try {
    await work;
  } catch (error) {
    const found = error !== null && typeof error === "object" && "code" in error ? error.code : String(error);
    demandEqual(found, code, `the code of ${what}`);
    return;
  }
  throw new ContractError(`${what} did not fail with ${code}`);
}

export async function demandSoon(
  { world }: ContractHarness,
  expectation: string,
  isTrue: () => Promise<boolean>,
): Promise<void> {
  for (let at = 0; at < limits.contractPolls; at += 1) {
    if (await isTrue()) return;
    await world.clock.sleep(limits.contractPauseMs, never);
  }
  throw new ContractError(`this did not become true in time: ${expectation}`);
}

export async function stateOn({ world, vm }: ContractHarness, host: HostName): Promise<string> {
  return domainStateText(await world.hypervisor(host).domainState(vm, never));
}

const domainStateText = (domainState: DomainState): string =>
  domainState.kind === "present"
    ? `${domainState.power}/${domainState.reason} job ${domainState.job}`
    : domainState.kind;

export async function openTransfer(
  harness: ContractHarness,
  change: Partial<TransferOptions> = {},
  [from, to]: readonly [HostName, HostName] = [harness.source, harness.target],
): Promise<Transfer> {
  const { world, vm, vmName, isPersistent } = harness;
  const targetHost = world.inventory.hosts.find((host) => host.name === to);
  const options: TransferOptions = {
    vm,
    vmName,
    isPersistent,
    ...(targetHost?.migration?.address === undefined ? {} : { targetAddress: targetHost.migration.address }),
    ...(targetHost?.peerUri === undefined ? {} : { targetPeerUri: targetHost.peerUri }),
    ...change,
  };
  return await world.openTransfer(from, to, options, never);
}

/** Signal for the suite's calls, which have their own timeouts. */
export const never: AbortSignal = new AbortController().signal;

export const unknownVm = "00000000-0000-4000-8000-00000000dead" as VmId;
