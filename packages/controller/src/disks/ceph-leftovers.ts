/** The reasons to keep an RBD image that a VM left behind, besides its use by VMs. */
import { unknown } from "@trunkline/migration";
import { commandLine } from "@trunkline/model";
import type { DiskLeftover, NetworkBacking } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { HostFiles } from "@trunkline/ports";
import { placeOfCephImage } from "../facts/network-disks.ts";

export async function whyKeepCephImage(
  files: HostFiles | undefined,
  { id, host, image }: DiskLeftover,
  ceph: NetworkBacking,
  signal: AbortSignal,
): Promise<string | undefined> {
  const before = image?.place;
  if (before?.kind !== "network") return `${host} could not identify the image when the VM left it`;
  const [now, use = unknown(noShell)] = await Promise.all([
    placeOfCephImage(files, ceph, signal),
    files?.cephImageUse(ceph, signal),
  ]);
  if (now.kind === "unseen") return `${host} could not identify the image: ${now.why}`;
  if (now.kind === "absent")
    return `Ceph has no such image. To remove it from the list: ${commandLine(["trunkline", "disk", "leftovers", "--remove", id])}`;
  if (now.kind !== "network" || now.id !== before.id || now.modifiedAt !== before.modifiedAt)
    return "the image was changed or replaced after the VM left it";
  if (!use.known) return `the image may be open or have snapshots: ${use.why}`;
  const { snapshots, watchers } = use.value;
  if (snapshots.length > 0) return `the image has the only copy of these snapshots: ${snapshots.join(", ")}`;
  return watchers.length > 0 ? `a client of Ceph has the image open: ${watchers.join(", ")}` : undefined;
}
