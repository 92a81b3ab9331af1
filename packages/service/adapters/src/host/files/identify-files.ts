/** Reads where a host stores images. Uses only plain words, which every login shell accepts, and changes nothing. */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { DeviceIds, ImageMount, ImageObservation, ImagePlace } from "@trunkline/model";
import { sharedLimits, unidentified } from "@trunkline/ports";
import type { Inode } from "@trunkline/ports";
import {
  bootIdCommand,
  bootIdIn,
  errorOutputOf,
  isAbsent,
  lastLine,
  linesIn,
  neverRan,
  unknownOnError,
} from "../../shell/commands.ts";
import type { HostShell } from "../../shell/host-shell.ts";
import { areUnlisted, isMissing, mayMeanMissing } from "../../shell/missing-path.ts";
import { runAllowed } from "../../shell/privileges.ts";
import { mountOf } from "./mounts.ts";

export async function identifyFiles(
  shell: HostShell,
  paths: readonly string[],
  signal: AbortSignal,
): Promise<readonly ImageObservation[]> {
  try {
    const [boot, ...places] = await Promise.all([
      shell.run(bootIdCommand, { timeoutMs: sharedLimits.shellMs, signal }),
      ...paths.map(async (path) => await placeOf(shell, path, signal)),
    ]);
    const bootId = boot.status === 0 ? bootIdIn(boot.stdout) : undefined;
    return places.map((place) => ({ bootId, place }));
  } catch (error) {
    return unidentified(paths, messageOf(error));
  }
}

/** Keeps a command below 128 KiB, the limit of Linux for the single argument in which ssh passes it. */
const pathsAtOnce = 200;

const statFields = "%d:%i:%s:%f:%t:%T:%Y";

export async function readInodes(
  shell: HostShell,
  paths: readonly string[],
  signal: AbortSignal,
): Promise<Known<ReadonlyMap<string, Inode>>> {
  if (paths.some((path) => path.includes("\n"))) return unknown("the name of an image contains a line break");
  return await unknownOnError<ReadonlyMap<string, Inode>>(async () => {
    const inodes = new Map<string, Inode>();
    for (let at = 0; at < paths.length; at += pathsAtOnce) {
      const asked = paths.slice(at, at + pathsAtOnce);
      const answer = await runAllowed(shell, ["stat", "-L", "-c", `${statFields} %n`, ...asked], signal);
      if (neverRan.includes(answer.status)) return unknown(errorOutputOf(answer));
      for (const [, fields = "", path = ""] of answer.stdout.matchAll(/(\S+) ([^\n]+)/g))
        inodes.set(path, inodeIn(fields));
      // A missing file has no inode. Any other error leaves the question open.
      const errors = linesIn(answer.stderr).filter((line) => line.startsWith("stat: "));
      if (answer.status === 0 || (errors.length > 0 && errors.every(isAbsent))) continue;
      const failed = asked.filter((path) => !inodes.has(path));
      if (!mayMeanMissing(answer.stderr) || !(await areUnlisted(shell, failed, signal)))
        return unknown(errors.find((line) => !isAbsent(line)) ?? errorOutputOf(answer));
    }
    return known(inodes);
  });
}

function inodeIn(fields: string): Inode {
  const [device, inode = "", bytes, mode = "", major, minor, modified] = fields.split(":");
  return isBlockDevice(mode)
    ? { id: `device ${major}:${minor}`, file: undefined }
    : { id: `${device}:${inode}`, file: { inode, bytes: Number(bytes), modifiedS: Number(modified) } };
}

async function placeOf(shell: HostShell, path: string, signal: AbortSignal): Promise<ImagePlace> {
  if (!path.startsWith("/")) return { kind: "unseen", why: "this kind of storage has no path" };
  const answer = await runAllowed(shell, ["stat", "-L", "-c", statFields, path], signal);
  if (await isMissing(shell, path, answer, signal)) return { kind: "absent", by: "no such file or directory" };
  const [device = "", inode = "", bytes = "", mode = "", major = "", minor = "", modified] = answer.stdout
    .trim()
    .split(":");
  if (answer.status !== 0 || minor === "") return { kind: "unseen", why: lastLine(answer.stderr) };
  if (isBlockDevice(mode)) {
    const number = `${Number.parseInt(major, 16)}:${Number.parseInt(minor, 16)}`;
    const ids = await idsOf(shell, path, number, signal);
    return { kind: "device", number, ids };
  }
  const mount = await mountAt(shell, path, numberOf(device), signal);
  const modifiedS = modified === undefined ? undefined : Number(modified);
  return { kind: "file", device, inode, bytes: Number(bytes), modifiedS, mount };
}

/** File type in st_mode (inode(7)). */
const fileTypeBits = 0o17_0000;
const blockDevice = 0o06_0000;
const isBlockDevice = (mode: string): boolean => (Number.parseInt(mode, 16) & fileTypeBits) === blockDevice;

/** Converts a device number of stat(1) to the format of mountinfo (makedev(3) of glibc). */
export function numberOf(device: string): string {
  const value = BigInt(/^\d+$/.test(device) ? device : 0);
  const major = ((value >> 8n) & 0xf_ffn) | ((value >> 32n) & ~0xf_ffn);
  const minor = (value & 0xffn) | ((value >> 12n) & 0xff_ff_ff_00n);
  return `${major}:${minor}`;
}

async function mountAt(
  shell: HostShell,
  path: string,
  number: string,
  signal: AbortSignal,
): Promise<ImageMount | undefined> {
  const options = { timeoutMs: sharedLimits.shellMs, signal };
  const { stdout } = await shell.run(["grep", "-wF", number, "/proc/self/mountinfo"], options);
  const mounts = stdout
    .split("\n")
    .flatMap((line) => mountOf(line) ?? [])
    .filter(({ device }) => device === number);
  // Mounts of one file system may have different root folders. Then its share has no single path.
  const [first] = mounts;
  if (first !== undefined) {
    const { type, source = "" } = first;
    const isOneShare = mounts.every(({ share }) => share === first.share);
    return { type, source, ...(isOneShare && first.share !== undefined ? { share: first.share } : {}) };
  }
  // mountinfo does not list the device numbers of btrfs subvolumes.
  const type = await shell.run(["stat", "-f", "-L", "-c", "%T", path], options);
  return type.status === 0 ? { type: type.stdout.trim() } : undefined;
}

async function idsOf(
  shell: HostShell,
  path: string,
  number: string,
  signal: AbortSignal,
): Promise<DeviceIds | undefined> {
  const options = { timeoutMs: sharedLimits.shellMs, signal };
  const folder = `/sys/dev/block/${number}`;
  const [tree, own] = await Promise.all([
    shell.run(["lsblk", "-s", "-n", "-P", "-o", "TYPE,WWN,PARTUUID", path], options),
    shell.run(
      ["grep", "-sH", ".", `${folder}/dm/uuid`, ...rbdNames.map((name) => `${folder}/device/${name}`)],
      options,
    ),
  ]);
  return deviceIds(tree.stdout, own.stdout);
}

/** Attributes of a mapped Ceph image (Documentation/ABI/testing/sysfs-bus-rbd). */
const rbdNames = ["cluster_fsid", "pool_id", "image_id", "current_snap"];

/** @param tree output of lsblk(8) for the device and all devices below it. @param own sysfs attributes, one `path:value` per line. */
export function deviceIds(tree: string, own: string): DeviceIds | undefined {
  const line = /^\/sys\/dev\/block\/[\d:]+\/(?:dm|device)\/([a-z_]+):(.*)$/gm;
  const output = new Map([...own.matchAll(line)].map(([, name = "", value = ""]) => [name, value]));
  const image = rbdNames.map((name) => output.get(name) ?? "");
  if (image[0] !== "" && image[2] !== "") return { part: image.slice(1).join("/"), disks: [`Ceph ${image[0]}`] };
  const rows = tree
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const value = (name: string): string => new RegExp(`${name}="([^"]*)"`).exec(line)?.[1] ?? "";
      return { type: value("TYPE"), wwn: value("WWN"), partition: value("PARTUUID") };
    });
  // The disks below an array or a replicated device do not identify it.
  if (rows.some(({ type }) => !plainTypes.has(type))) return undefined;
  const physical = rows.filter(({ type }) => type === "disk");
  if (physical.length === 0 || physical.some(({ wwn }) => wwn === "")) return undefined;
  const uuid = output.get("uuid") ?? "";
  const part = uuid.startsWith("mpath-") ? "" : uuid;
  return {
    part: part === "" ? (rows[0]?.type === "part" ? (rows[0]?.partition ?? "") : "") : part,
    disks: [...new Set(physical.map(({ wwn }) => wwn))].toSorted(),
  };
}

const plainTypes = new Set(["disk", "part", "lvm", "mpath", "crypt"]);
