import { known, unknown } from "@trunkline/migration";
import type { HostSettings, ImageMount, Known, StreamFacts } from "@trunkline/migration";
import type { VmDescription } from "@trunkline/model";
import type { HostShell } from "@trunkline/ports";
import { inspectPaths, runAllowed } from "./disk-look.ts";
import { askShell, lastLine, noShell, sharedLimits } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";

export async function hostSettings(
  [source, target]: readonly [HostShell | undefined, HostShell | undefined],
  vm: VmDescription,
  stream: StreamFacts | undefined,
  signal: AbortSignal,
): Promise<HostSettings> {
  const [imageMounts, userfaultfd] = await Promise.all([
    imageMountsOf(source, target, vm, signal),
    stream?.mayPostCopy === true ? userfaultfdOf(target, signal) : undefined,
  ]);
  return { imageMounts, userfaultfd };
}

/**
 * Returns the mounts that contain the VM's images. Empty if a host cannot be checked, or if both hosts have the same
 * kernel, because mounts then do not show whether storage is shared.
 */
async function imageMountsOf(
  source: HostShell | undefined,
  target: HostShell | undefined,
  { disks }: VmDescription,
  signal: AbortSignal,
): Promise<readonly ImageMount[]> {
  const files = disks.flatMap(({ target: disk, backing, isReadOnly }) =>
    backing.kind === "file" && !isReadOnly ? [{ disk, path: backing.path }] : [],
  );
  if (source === undefined || target === undefined || files.length === 0) return [];
  const paths = files.map(({ path }) => path);
  const [seen, [there], config] = await Promise.all([
    inspectPaths(source, paths, signal),
    inspectPaths(target, ["/"], signal),
    qemuConfigOf(source, signal),
  ]);
  return files.flatMap(({ disk, path }, at): readonly ImageMount[] => {
    const { bootId, place } = seen[at] ?? {};
    if (place?.kind !== "file" || place.mount === undefined || bootId === there?.bootId) return [];
    const isDeclared = config.known ? known(isWithin(path, config.value.sharedFolders)) : config;
    return [{ disk, path, type: place.mount.type, isDeclared }];
  });
}

const isWithin = (path: string, folders: readonly string[]): boolean =>
  folders.some((folder) => path.startsWith(folder.endsWith("/") ? folder : `${folder}/`));

/** Post-copy needs userfaultfd(2), which root may always use. */
async function userfaultfdOf(
  shell: HostShell | undefined,
  signal: AbortSignal,
): Promise<NonNullable<HostSettings["userfaultfd"]>> {
  const [setting, device, config] = await Promise.all([
    askShell(
      shell,
      ["cat", "/proc/sys/vm/unprivileged_userfaultfd"],
      signal,
      ({ stdout }) => stdout.trim() || undefined,
    ),
    askShell(shell, ["test", "-e", "/dev/userfaultfd"], signal, ({ status }) =>
      status > 1 ? undefined : status === 0,
    ),
    qemuConfigOf(shell, signal),
  ]);
  if (!setting.known) return setting;
  if (setting.value === "1" || (config.known && config.value.runsAsRoot)) return known("allowed");
  if (!device.known) return device;
  return known(device.value ? "by-device" : "denied");
}

interface QemuConfig {
  readonly sharedFolders: readonly string[];
  readonly runsAsRoot: boolean;
}

async function qemuConfigOf(shell: HostShell | undefined, signal: AbortSignal): Promise<Known<QemuConfig>> {
  if (shell === undefined) return unknown(noShell);
  const answer = await tryRead(runAllowed(shell, ["cat", "/etc/libvirt/qemu.conf"], signal, sharedLimits.shellMs));
  if (!answer.known) return answer;
  const { status, stdout, stderr } = answer.value;
  return status === 0 ? known(readQemuConfig(stdout)) : unknown(lastLine(stderr));
}

export function readQemuConfig(text: string): QemuConfig {
  const settings = text.replaceAll(/^\s*#.*$/gm, "");
  const [, folders = ""] = /^\s*shared_filesystems\s*=\s*\[([^\]]*)\]/m.exec(settings) ?? [];
  const [, user = ""] = /^\s*user\s*=\s*"([^"]*)"/m.exec(settings) ?? [];
  return {
    sharedFolders: [...folders.matchAll(/"([^"]+)"/g)].flatMap(([, folder]) => folder ?? []),
    runsAsRoot: user === "root" || user === "+0" || user === "0",
  };
}
