/**
 * Checks whether the broadcasts of a migrated VM reach its old host. Used for VMs that answer no requests, for example because of a firewall. This is the VLAN
 * test from before the move in the opposite direction. It can show that the VM is cut off, but never that the VM is reachable.
 */
import { networkNameOf, renamedNic } from "@trunkline/model";
import type { MoveRequest, VmDescription } from "@trunkline/model";
import { isConclusive } from "@trunkline/migration";
import type { VlanProof } from "@trunkline/migration";
import { inspectNics } from "../../facts/network/inspect-nics.ts";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { readFabric } from "../../network/read-fabric.ts";
import { PacketTests } from "../../facts/network/packet-tests.ts";
import type { Broadcast } from "./reach.ts";

/** Never rejects. */
export async function broadcastsReceived(
  world: InformedWorld,
  { vm, source, target, renames }: MoveRequest,
  {
    vlanProofs,
    vm: before,
  }: { readonly vlanProofs: readonly Pick<VlanProof, "mac" | "isHeard">[]; readonly vm?: VmDescription },
  signal: AbortSignal,
): Promise<readonly Broadcast[]> {
  const carried = new Set(vlanProofs.flatMap(({ mac, isHeard }) => (isHeard.known && isHeard.value ? [mac] : [])));
  if (carried.size === 0) return [];
  try {
    const arrived = await world.hypervisor(target).describeVm(vm, signal);
    if (arrived === undefined) return [];
    const nics = arrived.nics.filter(({ mac }) => carried.has(mac));
    const networks = (before?.nics ?? []).map((nic) => ({
      from: networkNameOf(renamedNic(nic, renames)) ?? "",
      to: nic,
    }));
    const ends = { source: target, target: source, isOneWay: true, renames: renames && { networks, images: [] } };
    const packetTests = new PacketTests(world, world.knowledge.networks);
    const question = { vm: { ...arrived, nics }, ...ends, reading: readFabric(world, signal), vlanProofs: packetTests };
    const { vlanProofs: proofs } = await inspectNics(world, question, signal);
    return proofs.flatMap((proof) => {
      const { mac: nic, isHeard } = proof;
      return isHeard.known && isConclusive(proof) ? [{ nic, hasArrived: isHeard.value }] : [];
    });
  } catch {
    return [];
  }
}
