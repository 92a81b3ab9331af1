/**
 * Carries the descriptions of snapshots and checkpoints, which libvirt does not migrate. libvirt even refuses to migrate
 * a VM that has snapshots. So their descriptions are in the journal before they are removed from the source, and stay
 * there until a host has them again.
 */
import type { Known } from "@trunkline/migration";
import { TrunklineError, commandLine, countText, messageOf } from "@trunkline/model";
import type { CarriedDescriptions, CheckResult, HostName, MoveRequest, VmDescription, VmId } from "@trunkline/model";
import type { Hypervisor, Journal, ReadSnapshot, World } from "@trunkline/ports";
import { hasDataOn, joined, namedFor } from "../definitions/carried-snapshots.ts";
import { moveLimits } from "./limits.ts";

/** Includes the console passwords, which the journal does not contain. */
export interface HeldDescriptions extends CarriedDescriptions {
  readonly snapshots: readonly ReadSnapshot[];
}

export interface DescribedData extends Pick<VmDescription, "snapshotCount" | "hasCheckpoints"> {
  /** See `CarriedDescriptions`. */
  readonly onSourceOnly: readonly string[];
}

interface Held {
  readonly held: Known<HeldDescriptions | undefined>;
}

/**
 * Reads the descriptions and stores them in the journal. Call this before the first libvirt call of the migration.
 * @returns undefined if there are none.
 * @throws host.failed, host.unreachable, store.failed.
 */
export async function noteDescriptions(
  world: Pick<World, "hypervisor" | "clock">,
  journal: Journal,
  { id, vm, vmName, source, renames }: MoveRequest,
  { snapshotCount, hasCheckpoints, onSourceOnly }: DescribedData,
): Promise<HeldDescriptions | undefined> {
  const host = world.hypervisor(source);
  const deadline = world.clock.deadline(moveLimits.descriptionsMs);
  // Includes the snapshots and checkpoints that an earlier migration of this VM has not restored yet.
  const earlier = (await journal.carried()).filter((one) => one.vm === vm);
  // Descriptions of an earlier migration may have been restored after the checks of this one.
  const now = await host.describeVm(vm, deadline);
  const [snapshots = [], checkpoints = []] = await Promise.all([
    snapshotCount > 0 || (now?.snapshotCount ?? 0) > 0 ? host.snapshots?.(vm, deadline) : undefined,
    hasCheckpoints === true || now?.hasCheckpoints === true ? host.checkpoints?.(vm, deadline) : undefined,
  ]);
  const held: HeldDescriptions = {
    move: id,
    vm,
    vmName,
    source,
    readAt: world.clock.timestamp(),
    snapshots: joined([
      ...earlier.map((one) => one.snapshots.map((snapshot) => namedFor(source, one, snapshot))),
      snapshots,
    ]),
    renames,
    onSourceOnly,
    checkpoints: joined([...earlier.map((one) => one.checkpoints), checkpoints]),
  };
  if (held.snapshots.length + held.checkpoints.length === 0) return undefined;
  await journal.putCarried(withoutPasswords(held));
  for (const { move } of earlier) if (move !== id) await journal.removeCarried(move);
  return held;
}

const withoutPasswords = (held: HeldDescriptions): CarriedDescriptions => ({
  ...held,
  snapshots: held.snapshots.map((snapshot) => ({ ...snapshot, passwords: undefined })),
});

/**
 * Removes the snapshots' descriptions from the source, so that libvirt accepts the migration.
 * @throws host.failed if the journal does not have the descriptions, which the migration would lose.
 */
export async function takeOffSnapshots(
  source: Hypervisor,
  before: Held | undefined,
  signal: AbortSignal,
): Promise<void> {
  if (before === undefined) return;
  const { held } = before;
  if (!held.known)
    throw new TrunklineError("host.failed", `the VM's snapshots and checkpoints could not be saved: ${held.why}`);
  const names = held.value?.snapshots.map(({ name }) => name) ?? [];
  if (held.value !== undefined && names.length > 0) await source.forgetSnapshots?.(held.value.vm, names, signal);
}

/**
 * Restores on these hosts whatever the VM's migrations have carried and not restored yet. Never rejects.
 * @param before contains the passwords; absent if another process started the migration.
 */
export async function restoreCarried(
  journal: Journal,
  hosts: readonly Hypervisor[],
  vm: VmId,
  signal: AbortSignal,
  before?: Held,
): Promise<readonly CheckResult[]> {
  const held = before?.held.known === true ? before.held.value : undefined;
  try {
    const results: CheckResult[] = [];
    for (const carried of (await journal.carried()).filter((one) => one.vm === vm)) {
      const left: Remaining[] = [];
      for (const host of hosts) {
        const { checks, ...rest } = await putBack(host, held?.move === carried.move ? held : carried, signal);
        results.push(...checks);
        left.push(rest);
      }
      const snapshots = joined(left.map((one) => one.snapshots));
      const checkpoints = joined(left.map((one) => one.checkpoints));
      if (snapshots.length + checkpoints.length === 0) await journal.removeCarried(carried.move);
      else await journal.putCarried(withoutPasswords({ ...carried, snapshots, checkpoints }));
    }
    return results;
  } catch (error) {
    const message = `could not read which snapshots and checkpoints the migration carried: ${messageOf(error)}`;
    return [{ rule: "snapshots", severity: "unknown", subject: vm, message }];
  }
}

type Remaining = Pick<HeldDescriptions, "snapshots" | "checkpoints">;

async function putBack(
  host: Hypervisor,
  held: HeldDescriptions,
  signal: AbortSignal,
): Promise<Remaining & { readonly checks: readonly CheckResult[] }> {
  const { vm, vmName } = held;
  const wanted = held.snapshots.filter(({ name }) => hasDataOn(host.host, held, name));
  const snapshots = await addMissing(wanted, {
    list: async () => (await host.snapshots?.(vm, signal)) ?? [],
    add: async (snapshot, found) => {
      const isCurrent = snapshot.isCurrent && !found.some((one) => one.isCurrent);
      await supported(host.restoreSnapshot, host)(vm, { ...namedFor(host.host, held, snapshot), isCurrent }, signal);
    },
  });
  const checkpoints = await addMissing(held.checkpoints, {
    list: async () => (await host.checkpoints?.(vm, signal)) ?? [],
    add: async (checkpoint) => await supported(host.restoreCheckpoint, host)(vm, checkpoint, signal),
  });
  return {
    snapshots: snapshots.map(({ item }) => item),
    // A disk without the checkpoint's bitmap will not get one.
    checkpoints: checkpoints.filter(({ isRefused }) => !isRefused).map(({ item }) => item),
    checks: [
      ...(wanted.length === 0 ? [] : [snapshotCheck(host.host, vmName, wanted.length, snapshots)]),
      ...(held.checkpoints.length === 0
        ? []
        : [checkpointCheck(host.host, vmName, held.checkpoints.length, checkpoints)]),
    ],
  };
}

interface Failed<Item> {
  readonly item: Item;
  readonly error: unknown;
  readonly isRefused: boolean;
}

/**
 * Adds the snapshots or checkpoints that the host lacks. An earlier process may have restored some before it died.
 * Returns those that could not be added.
 */
async function addMissing<Item extends { readonly name: string }>(
  wanted: readonly Item[],
  host: {
    readonly list: () => Promise<readonly Item[]>;
    readonly add: (item: Item, found: readonly Item[]) => Promise<void>;
  },
): Promise<readonly Failed<Item>[]> {
  if (wanted.length === 0) return [];
  const failed: Failed<Item>[] = [];
  try {
    const found = await host.list();
    for (const item of wanted.filter(({ name }) => !found.some((one) => one.name === name)))
      await host.add(item, found).catch((error: unknown) => failed.push({ item, error, isRefused: isRefusal(error) }));
    return failed;
  } catch (error) {
    return wanted.map((item) => ({ item, error, isRefused: false }));
  }
}

function supported<Args extends readonly unknown[]>(
  method: ((...args: Args) => Promise<void>) | undefined,
  host: Hypervisor,
): (...args: Args) => Promise<void> {
  if (method === undefined) throw new TrunklineError("host.failed", `libvirt on ${host.host} cannot restore them`);
  return method.bind(host);
}

/** VIR_ERR_NO_DOMAIN and VIR_ERR_OPERATION_TIMEOUT: the VM is leaving, or has another job. */
const temporary: readonly unknown[] = [42, 68];
const isRefusal = (error: unknown): boolean =>
  error instanceof TrunklineError && error.code === "host.failed" && !temporary.includes(error.details["libvirtCode"]);

function snapshotCheck(
  host: HostName,
  vmName: string,
  count: number,
  failed: readonly Failed<ReadSnapshot>[],
): CheckResult {
  const known = { rule: "snapshots", subject: vmName } as const;
  const [first] = failed;
  if (first === undefined)
    return { ...known, severity: "pass", message: `${countText(count, "snapshot")} of ${vmName} restored on ${host}` };
  const message = `${host} does not list ${countText(failed.length, "snapshot")} of ${vmName}: ${namesOf(failed)}. Their data is unchanged, and Trunkline will try to restore them again. ${messageOf(first.error)}`;
  const fix = `on ${host}: ${commandLine`virsh snapshot-list ${vmName} --tree`}`;
  return { ...known, severity: "warn", message, fix };
}

function checkpointCheck(
  host: HostName,
  vmName: string,
  count: number,
  failed: readonly Failed<{ readonly name: string }>[],
): CheckResult {
  const known = { rule: "checkpoints", subject: vmName } as const;
  const [first] = failed;
  if (first === undefined) {
    const message = `${countText(count, "checkpoint")} of ${vmName} restored on ${host}, so incremental backups continue`;
    return { ...known, severity: "pass", message };
  }
  const message = `could not restore ${countText(failed.length, "checkpoint")} of ${vmName} (${namesOf(failed)}), so the next incremental backup will fail: ${messageOf(first.error)}`;
  const fix = `make a full backup; list the remaining checkpoints on ${host}: ${commandLine`virsh checkpoint-list ${vmName}`}`;
  return { ...known, severity: "warn", message, fix };
}

const namesOf = (failed: readonly Failed<{ readonly name: string }>[]): string =>
  failed.map(({ item }) => item.name).join(", ");
