import { known, unknown } from "@trunkline/migration";
import type { DiskProof, Known, LayerProof, ImageIdentity } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { DiskBacking, VmDisk } from "@trunkline/model";
import type { HostShell } from "@trunkline/ports";
import { compareImages } from "./disk-compare.ts";
import { nameOf } from "./disk-identity.ts";
import { volumePath } from "./disk-volume.ts";
import { lastLine, neverRan, noShell, sharedLimits } from "@trunkline/ports";

export async function tryDisk(
  source: HostShell | undefined,
  target: HostShell | undefined,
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
    isOnNetwork && !opened.known ? { kind: "unknown", why: opened.why } : own?.found;
  return {
    target: disk.target,
    opens: opened.known ? known(opened.value === "") : opened,
    why: opened.known ? opened.value : opened.why,
    layers: own === undefined || found === undefined ? [] : [{ ...own, found }, ...below],
  };
}

/**
 * Opens the disk on the target, read-only and without a lock (`qemu-img info -U`), while the source writes to it.
 * @returns the error; empty on success.
 */
export async function openedBy(
  shell: HostShell | undefined,
  disk: VmDisk,
  signal: AbortSignal,
): Promise<Known<string>> {
  const image = locationOf(disk);
  if (image === undefined) return unknown("this kind of disk cannot be tested");
  if (shell === undefined) return unknown(noShell);
  try {
    const command = ["qemu-img", "info", "-U", "-f", disk.format, image];
    const answer = await shell.run(command, { timeoutMs: sharedLimits.shellMs, signal });
    const why = lastLine(answer.stderr);
    if (answer.status === 0) return known("");
    // QEMU's user may have permissions that the login user lacks.
    const isOurs = neverRan.includes(answer.status) || /permission denied|operation not permitted/i.test(why);
    return isOurs ? unknown(why) : known(why);
  } catch (error) {
    // qemu-img hangs if a storage network drops packets. If the host still runs commands, this counts as a failed access.
    if (!(await runsCommands(shell, signal))) return unknown(messageOf(error));
    return known(`no answer within ${sharedLimits.shellMs} ms`);
  }
}

export const isOwnAddress = (name: string): boolean => /^(?:127\.|::1$|localhost|\/|$)/.test(name);

async function foundOf(
  source: HostShell | undefined,
  target: HostShell | undefined,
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
        ? await Promise.all([source, target].map(async (shell) => await volumePath(shell, backing, signal)))
        : [known(backing.path), known(backing.path)];
    const [there, here] = paths;
    if (there?.known !== true) return { kind: "unknown", why: there?.why ?? "" };
    if (here?.known !== true) return { kind: "unknown", why: here?.why ?? "" };
    return await compareImages([source, there.value], [target, here.value], isWritten, signal);
  } catch (error) {
    return { kind: "unknown", why: messageOf(error) };
  }
}

async function runsCommands(shell: HostShell, signal: AbortSignal): Promise<boolean> {
  try {
    return (await shell.run(["true"], { timeoutMs: sharedLimits.shellMs, signal })).status === 0;
  } catch {
    return false;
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
