/** Describes a VM as it will be on a host with other names. Without `renames`, each function returns its input. */
import { networkNameOf } from "../hosts/host-names.ts";
import type { NicSource, Renames } from "../records/renames.ts";
import type { DiskBacking, VmDisk } from "../records/vm-details.ts";
import type { VmDescription } from "./vm.ts";

export function renamedVm(vm: VmDescription, renames: Renames | undefined): VmDescription {
  if (renames === undefined) return vm;
  const nics = vm.nics.map((nic) => renamedNic(nic, renames));
  return { ...vm, nics, disks: vm.disks.map((disk) => renamedDisk(disk, renames)) };
}

export function renamedNic<Nic extends NicSource>(nic: Nic, renames: Renames | undefined): Nic {
  const to = renames?.networks.find(({ from }) => from === networkNameOf(nic))?.to;
  if (to === undefined) return nic;
  const { bridge, isOpenVSwitch, network, portGroup } = to;
  return { ...nic, bridge, isOpenVSwitch, network, portGroup, kind: network === undefined ? "bridge" : "network" };
}

export function renamedDisk(disk: VmDisk, renames: Renames | undefined): VmDisk {
  const { backing, backingChain } = disk;
  if ([backing, ...(backingChain ?? [])].every((image) => renameOfImage(image, renames) === undefined)) return disk;
  return {
    ...disk,
    backing: renamedImage(backing, renames),
    backingChain: backingChain?.map((image) => renamedImage(image, renames)),
  };
}

export const renamedImage = (image: DiskBacking, renames: Renames | undefined): DiskBacking =>
  renameOfImage(image, renames)?.to ?? image;

export const renameOfImage = (
  image: DiskBacking,
  renames: Renames | undefined,
): Renames["images"][number] | undefined => renames?.images.find(({ from }) => isSameImageName(from, image));

export function isSameImageName(one: DiskBacking, other: DiskBacking): boolean {
  if (one.kind === "volume" && other.kind === "volume") return one.pool === other.pool && one.volume === other.volume;
  return "path" in one && "path" in other && one.path === other.path;
}
