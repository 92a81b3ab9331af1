/** Decides whether a VM may start on another host with that host's copy of its disks. Pure. */
import type { DiskProof, LayerProof } from "@trunkline/migration";
import { nameOf } from "../facts/disks/disk-identity.ts";
import { isLocalType, isWrittenTo } from "../facts/disks/disk-place.ts";
import type { DiskChange, HostName, BackedUpDisk, BackedUpImage, BackedUpVm, VmDisk } from "@trunkline/model";

export function whyDisksUnverified(vm: BackedUpVm, change: DiskChange | undefined, lastHost: HostName): string | null {
  if (vm.disks === undefined || vm.description === undefined)
    return `the VM's disks have not been identified yet, because ${vm.host} did not answer`;
  if (vm.host !== lastHost)
    return `the VM's definition was last read on ${vm.host}, and its disks may have changed since it moved to ${lastHost}`;
  if (change !== undefined) return `${change.why}, and the new definition could not be read`;
  const written = new Set(vm.description.disks.filter(isWrittenTo).map(({ target }) => target));
  for (const { target, doubt, images } of vm.disks.filter((disk) => written.has(disk.target))) {
    if (doubt !== undefined) return doubt;
    const place = images[0]?.image?.place;
    if (place?.kind === "unseen") return `the VM's disk ${target} could not be identified on ${vm.host}: ${place.why}`;
    const base = images.slice(1).find(hidesCommits);
    if (base !== undefined)
      return `the disk ${target} is an overlay, and its backing image ${nameOf(base.backing)} would not show a commit that the controller has missed. Merge both while the VM runs, with virsh blockcommit or blockpull`;
  }
  return null;
}

/**
 * After a commit, a VM writes to its backing image again, and a start from the overlay would corrupt the disk. A file
 * shows this by its time, but a block device or a network image does not. QEMU cannot write over HTTP or FTP.
 */
const hidesCommits = ({ backing, image }: BackedUpImage): boolean =>
  backing.kind === "network"
    ? !/^(?:http|t?ftp)s?$/.test(backing.protocol)
    : image?.place.kind === "device" || image?.place.kind === "network";

export function whyNotItsDisks(vm: BackedUpVm, proofs: readonly DiskProof[], target: HostName): string | null {
  for (const disk of vm.description?.disks ?? []) {
    if (!isWrittenTo(disk)) continue;
    const proof = proofs.find((one) => one.target === disk.target);
    const kept = vm.disks?.find((one) => one.target === disk.target);
    const [own, ...below] = proof?.layers ?? [];
    if (own === undefined) return `could not check whether ${target} has the VM's disk ${disk.target}`;
    const why = whyNotOwn(vm, { disk, kept, own, target }) ?? whyNotBelow(disk, below, target);
    if (why !== null) return why;
    if (proof?.opens.known === true && !proof.opens.value)
      return `${target} cannot open the VM's disk ${disk.target}: ${proof.why}`;
  }
  return null;
}

interface OwnImage {
  readonly disk: VmDisk;
  readonly kept: BackedUpDisk | undefined;
  readonly own: LayerProof;
  readonly target: HostName;
}

function whyNotOwn({ host }: BackedUpVm, { disk, kept, own, target }: OwnImage): string | null {
  const { found, image } = own;
  const place = kept?.images[0]?.image?.place;
  const wasLocal = place?.kind === "file" && place.mount !== undefined && isLocalType(place.mount.type);
  switch (found.kind) {
    case "same":
      return null;
    case "absent":
      return wasLocal
        ? `the VM's disk ${disk.target} is only on ${host}`
        : `${target} does not have the VM's disk ${disk.target}, ${image}: ${found.by}`;
    case "copy":
    case "different":
      return wasLocal
        ? `the VM's disk ${disk.target} is only on ${host}; ${target} has a different file at ${image}`
        : `the VM's disk ${disk.target} at ${image} differs between ${target} and ${host}: ${found.by}`;
    case "unknown":
      return `could not check whether ${target} has the VM's disk ${disk.target}: ${found.why}`;
  }
}

function whyNotBelow(disk: VmDisk, below: readonly LayerProof[], target: HostName): string | null {
  for (const { image, found, isUnlinked } of below) {
    const what = `the VM's disk ${disk.target} needs the backing file ${image}`;
    if (found.kind === "unknown") return `${what}; could not check whether ${target} has this file: ${found.why}`;
    if (isUnlinked === true) return `${what} on ${target}, but ${found.by}`;
    if (found.kind === "absent") return `${what}, which ${target} does not have`;
    if (found.kind === "different") return `${what}, but ${target} has a different file there: ${found.by}`;
  }
  return null;
}
