import { known, unknown } from "@trunkline/migration";
import type { DiskProof, Known, LayerProof, ImageIdentity } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { DiskBacking, VmDisk } from "@trunkline/model";
import type { HostFiles } from "@trunkline/ports";
import { compareImages } from "./disk-compare.ts";
import { nameOf } from "./disk-identity.ts";
import { noShell } from "@trunkline/ports";

export async function tryDisk(
  source: HostFiles | undefined,
  target: HostFiles | undefined,
  disk: VmDisk,
  signal: AbortSignal,
): Promise<DiskProof> {
  const isWritten = disk.device === "disk" && !disk.isReadOnly;
  const layers = [disk.backing, ...(disk.backingChain ?? [])];
  const [opened, ...proofs] = await Promise.all([
    openedBy(target, disk, signal),
    ...layers.map(async (backing, at): Promise<LayerProof> => ({
      image: nameOf(backing),
      found: await foundOf(source, target, backing, isWritten && at === 0, signal),
    })),
  ]);
  const isOnNetwork = disk.backing.kind === "network";
  const [own, ...below] = proofs;
  // Equal network addresses mean the same volume. Only the test on the target shows whether it can be reached.
  const found: ImageIdentity | undefined =
    isOnNetwork && !opened.opens.known ? { kind: "unknown", why: opened.why } : own?.found;
  return {
    target: disk.target,
    ...opened,
    layers: own === undefined || found === undefined ? [] : [{ ...own, found }, ...below],
  };
}

/** Opens the disk on the target, while the source may write to it. */
export async function openedBy(
  files: HostFiles | undefined,
  disk: VmDisk,
  signal: AbortSignal,
): Promise<Pick<DiskProof, "opens" | "why">> {
  const location = locationOf(disk);
  const error: Known<string | null> =
    location === undefined
      ? unknown("this kind of disk cannot be tested")
      : ((await files?.tryOpen(location, disk.format, signal)) ?? unknown(noShell));
  return error.known
    ? { opens: known(error.value === null), why: error.value ?? "" }
    : { opens: error, why: error.why };
}

export const isOwnAddress = (name: string): boolean => /^(?:127\.|::1$|localhost|\/|$)/.test(name);

async function foundOf(
  source: HostFiles | undefined,
  target: HostFiles | undefined,
  backing: DiskBacking,
  isWritten: boolean,
  signal: AbortSignal,
): Promise<ImageIdentity> {
  if (backing.kind === "empty") return { kind: "same", by: "" };
  if (backing.kind === "network") {
    return backing.hosts.some(({ name }) => isOwnAddress(name))
      ? { kind: "unknown", why: "the disk's address is local, so each host would connect to its own server" }
      : { kind: "same", by: "" };
  }
  if (source === undefined || target === undefined) return { kind: "unknown", why: noShell };
  try {
    const paths =
      backing.kind === "volume"
        ? await Promise.all(
            [source, target].map(async (files) => await files.volumePath(backing.pool, backing.volume, signal)),
          )
        : [known(backing.path), known(backing.path)];
    const [there, here] = paths;
    if (there?.known !== true) return { kind: "unknown", why: there?.why ?? "" };
    if (here?.known !== true) return { kind: "unknown", why: here?.why ?? "" };
    return await compareImages([source, there.value], [target, here.value], isWritten, signal);
  } catch (error) {
    return { kind: "unknown", why: messageOf(error) };
  }
}

function locationOf({ backing }: VmDisk): string | undefined {
  switch (backing.kind) {
    case "file":
    case "block":
      return backing.path;
    case "network": {
      const [host] = backing.hosts;
      if (backing.hasSecret || host === undefined) return undefined;
      const authority = host.port === undefined ? host.name : `${host.name}:${host.port}`;
      if (backing.protocol === "iscsi") {
        // libvirt writes "iqn…/LUN"; a missing LUN means 0 (formatdomain, "Disks").
        const unit = backing.name.includes("/") ? backing.name : `${backing.name}/0`;
        return `iscsi://${authority}/${unit}`;
      }
      return backing.protocol === "nbd" ? `nbd://${authority}/${backing.name}` : undefined;
    }
    case "volume":
    case "empty":
      return undefined;
  }
}
