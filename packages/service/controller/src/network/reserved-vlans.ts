/** Finds the VLANs that VMs need when they start from their stored definitions, as after a failover. Pure. */
import type { FabricIndex, ReservedVlans } from "@trunkline/fabric";
import type { PlacedVm } from "@trunkline/migration";
import { isInStandby } from "@trunkline/model";
import type { Snapshot, VmDescription, VmObservation } from "@trunkline/model";
import type { HostReadings } from "./read-hosts.ts";
import { placedNics } from "./vm-endpoints.ts";

export interface DefinedVms {
  readonly snapshot: Pick<Snapshot, "hosts" | "vms">;
  readonly hosts: HostReadings;
  readonly running: readonly PlacedVm[];
  /** Undefined if the definition was not read since its last change. */
  readonly storedOf: (vm: VmObservation) => VmDescription | undefined;
}

export function reservedVlans(index: FabricIndex, { snapshot, hosts, running, storedOf }: DefinedVms): ReservedVlans {
  const silent = snapshot.hosts.find((host) => host.reach.kind !== "up" && !isInStandby(host));
  let doubt = silent && `${silent.name} does not answer, so its VMs are not known`;
  const vlansOf = (vm: VmDescription, host: string): readonly number[] => {
    const placed = placedNics(index, vm, host, hosts.get(host));
    if (vm.nics.some(({ mac }) => placed.every((nic) => nic.mac !== mac)))
      doubt ??= `the VLAN of a NIC of ${vm.name} is unknown`;
    return placed.map(({ vlan }) => vlan);
  };
  const active = new Map(running.map(({ vm, host }) => [vm.id, new Set(vlansOf(vm, host))]));
  const vlans = new Set<number>();
  for (const vm of snapshot.vms) {
    const [{ id, name, host, persistent }, stored] = [vm, storedOf(vm)];
    if (stored === undefined && (persistent || !active.has(id)))
      doubt ??= `the stored definition of ${name} is not read yet; a running controller reads it`;
    for (const vlan of stored === undefined ? [] : vlansOf(stored, host))
      if (active.get(id)?.has(vlan) !== true) vlans.add(vlan);
  }
  return { vlans: [...vlans].toSorted((one, other) => one - other), doubt };
}
