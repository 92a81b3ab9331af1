/** Tests with packets which networks of running VMs do not reach a host. This works without access to the switches. */
import { checkVm } from "@trunkline/migration";
import type { HostName, Snapshot, VmNic } from "@trunkline/model";
import { tryRead } from "../concurrency/try-read.ts";
import { gatherFacts } from "../facts/gather-facts.ts";
import type { VlanProofCache } from "../facts/network/vlan-proof-cache.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { placementsOf } from "../network/fabric-now.ts";

const limits = {
  /** Maximum number of VMs whose definitions are read to find their networks. */
  describedVms: 500,
  /** Maximum number of VMs that send packets, because each test can take seconds. */
  testedVms: 32,
} as const;

export interface NetworkTestOptions {
  readonly world: InformedWorld;
  readonly snapshot: () => Snapshot;
  readonly vlanProofs: VlanProofCache;
}

/**
 * Runs the checks of a start for one VM of each network.
 * @returns each network that was tested, with the reason why it does not reach the host, or null.
 */
export async function testNetworks(
  { world, snapshot, vlanProofs }: NetworkTestOptions,
  target: HostName,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, string | null>> {
  const results = new Map<string, string | null>();
  const placements = placementsOf(snapshot());
  const senders = snapshot().vms.filter(
    ({ host, power, isLastSeen }) => host !== target && power === "running" && !isLastSeen,
  );
  let tested = 0;
  for (const vm of senders.slice(0, limits.describedVms)) {
    const described = await tryRead(world.hypervisor(vm.host).describeVm(vm.id, signal));
    const nics = (described.known ? (described.value?.nics ?? []) : []).filter((nic) => !results.has(networkOf(nic)));
    if (nics.length === 0) continue;
    const facts = await tryRead(
      gatherFacts(world, { vm, target, driver: "client", alongside: [], placements, vlanProofs }, signal),
    );
    const checks = facts.known
      ? checkVm("start", facts.value).filter(({ rule }) => rule === "vlan-heard" || rule === "bridge-present")
      : [];
    for (const nic of nics) {
      const own = checks.filter(({ subject }) => subject === `${vm.name}/${nic.mac}`);
      const block = own.find(({ severity }) => severity === "block");
      // Another VM of the network may give a result.
      if (block === undefined && (!facts.known || own.some(({ severity }) => severity === "unknown"))) continue;
      results.set(networkOf(nic), block?.message ?? null);
    }
    tested += 1;
    if (tested >= limits.testedVms) break;
  }
  signal.throwIfAborted();
  return results;
}

const networkOf = ({ network, bridge, device, vlans }: VmNic): string =>
  [network ?? bridge ?? device, ...vlans].join(" ");
