import { known, unknown } from "@trunkline/migration";
import type { HostSettings, ImageMount, StreamFacts } from "@trunkline/migration";
import { renamedVm } from "@trunkline/model";
import type { HostName, Renames, VmDescription } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { imagesOf } from "../disks/planned-copies.ts";
import { readSelinuxDenials } from "./selinux.ts";

type SettingsWorld = Pick<World, "files" | "system" | "processes">;
/** The source is undefined if it does not answer. */
type Ends = readonly [source: HostName | undefined, target: HostName];

export async function hostSettings(
  world: SettingsWorld,
  [source, target]: Ends,
  vm: VmDescription,
  stream: StreamFacts | undefined,
  signal: AbortSignal,
  renames?: Renames,
): Promise<HostSettings> {
  const offsetOf = async (host: HostName) => (await world.system(host)?.utcOffset(signal)) ?? unknown(noShell);
  const images = renamedVm(vm, renames).disks.flatMap(({ backing, backingChain = [] }) => [backing, ...backingChain]);
  const [imageMounts, selinux, userfaultfd, avoidsRekeying, gnuTls, utcOffsets] = await Promise.all([
    imageMountsOf(world, [source, target], vm, signal),
    readSelinuxDenials(world, target, images, signal),
    stream?.mayPostCopy === true ? (world.system(target)?.userfaultfd(signal) ?? unknown(noShell)) : undefined,
    stream?.isEncrypted === true ? forbidsAes(world, [source, target], signal) : undefined,
    stream?.isEncrypted === true ? gnuTlsOf(world, [source, target], vm, signal) : undefined,
    vm.needs?.hasLocalTime === true && source !== undefined
      ? Promise.all([offsetOf(source), offsetOf(target)])
      : undefined,
  ]);
  return { imageMounts, selinux, userfaultfd, avoidsRekeying, gnuTls, utcOffsets };
}

async function gnuTlsOf(
  world: SettingsWorld,
  [source, target]: Ends,
  { id }: VmDescription,
  signal: AbortSignal,
): Promise<HostSettings["gnuTls"]> {
  if (source === undefined) return undefined;
  const pid = await world.processes(source)?.qemuPid(id, signal);
  if (pid?.known !== true || pid.value === undefined) return undefined;
  const on = async (host: HostName, of?: number) => (await world.system(host)?.gnuTls(of, signal)) ?? unknown(noShell);
  return await Promise.all([on(source, pid.value), on(target)]);
}

/** TLS 1.3 renews only the keys of AES. One host is enough to rule it out. */
async function forbidsAes(world: SettingsWorld, ends: Ends, signal: AbortSignal): Promise<boolean> {
  const configs = await Promise.all(ends.map(async (host) => host && (await world.system(host)?.qemuConfig(signal))));
  return configs.some((config) => {
    const words = config?.known === true ? (config.value.tlsPriority?.split(":") ?? []) : [];
    return ["-AES-256-GCM", "-AES-128-GCM", "-AES-128-CCM"].every((word) => words.includes(word));
  });
}

/**
 * Returns the mounts that contain the VM's images. Empty if a host cannot be checked, or if both hosts have the same
 * kernel, because mounts then do not show whether storage is shared.
 */
async function imageMountsOf(
  world: SettingsWorld,
  [source, target]: Ends,
  vm: VmDescription,
  signal: AbortSignal,
): Promise<readonly ImageMount[]> {
  const [sourceFiles, targetSystem, system] = [
    source && world.files(source),
    world.system(target),
    source && world.system(source),
  ];
  if (sourceFiles === undefined || targetSystem === undefined || system === undefined) return [];
  const images = await imagesOf(sourceFiles, vm, signal);
  const files = images.flatMap(({ disk, from }) => (from.kind === "file" ? { ...from, target: disk.target } : []));
  if (files.length === 0) return [];
  const paths = files.map(({ path }) => path);
  const [seen, targetBoot, config] = await Promise.all([
    sourceFiles.identify(paths, signal),
    targetSystem.bootId(signal),
    system.qemuConfig(signal),
  ]);
  return files.flatMap(({ target: disk, path }, at): readonly ImageMount[] => {
    const { bootId, place } = seen[at] ?? {};
    if (place?.kind !== "file" || place.mount === undefined || (targetBoot.known && bootId === targetBoot.value))
      return [];
    const isDeclared = config.known ? known(isWithin(path, config.value.sharedFolders)) : config;
    return [{ disk, path, type: place.mount.type, isDeclared }];
  });
}

const isWithin = (path: string, folders: readonly string[]): boolean =>
  folders.some((folder) => path.startsWith(folder.endsWith("/") ? folder : `${folder}/`));
