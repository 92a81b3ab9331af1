/** Decides whether the leases would be on the storage that VMs use. Pure. */
import type { BackedUpImage, BackedUpVm, ImagePlace } from "@trunkline/model";
import { isLocalType } from "../../facts/disks/disk-place.ts";
import { isCephImage } from "../../facts/disks/network-disks.ts";
import { writtenDisks } from "../../definitions/images-of-run.ts";

/** Nothing shows whether two LUNs belong to one array, so all of them count as one storage. */
const blocks = "block storage";
const ceph = "Ceph";
const local = "local";

/** Returns undefined if a VM uses the same storage or may use it, or if no VM has a shared disk yet. */
export function otherStorageText(
  path: string,
  place: ImagePlace | undefined,
  vms: readonly BackedUpVm[],
): string | undefined {
  const own = storageAt(place);
  const used = new Set(vms.flatMap(writtenImages).map(storageOf));
  used.delete(local);
  if (own === undefined || own === local || used.size === 0 || used.has(own) || used.has(undefined)) return undefined;
  return `${path} is on ${own}, but the VMs use ${[...used].join(" and ")}. A loss of the leases would reset healthy hosts, and a loss of the VMs' storage would start no failover. Put the leases on the storage of the VMs`;
}

function writtenImages({ description, disks = [] }: BackedUpVm): readonly BackedUpImage[] {
  const written = new Set(description && writtenDisks(description).map(({ target }) => target));
  return disks.flatMap(({ target, images }) => (written.has(target) ? images.slice(0, 1) : []));
}

function storageOf({ backing, image }: BackedUpImage): string | undefined {
  if (backing.kind !== "network") return storageAt(image?.place);
  if (backing.protocol === "iscsi") return blocks;
  return isCephImage(backing) ? ceph : undefined;
}

/** All exports of one file server count as one storage. Undefined: unknown. */
function storageAt(place: ImagePlace | undefined): string | undefined {
  if (place?.kind === "device") return place.ids?.disks.some((disk) => disk.startsWith(ceph)) === true ? ceph : blocks;
  if (place?.kind !== "file" || place.mount === undefined) return undefined;
  const { type, share = "" } = place.mount;
  if (isLocalType(type)) return local;
  if (type === "gfs2" || type === "ocfs2") return blocks;
  if (type === "ceph" || type.startsWith("fuse.ceph")) return ceph;
  const server = /^(?:NFS|SMB) (.+?):\//.exec(share)?.[1];
  return server === undefined ? undefined : `the file server ${server}`;
}
