/**
 * Describes the new image of a disk, and names what it cannot keep of the old one. Live migrations, moves of stopped VMs
 * and disk moves all create their images from this description.
 */
import { commandLine, defined, listText, sizeText } from "@trunkline/model";
import type { CheckResult, DiskPlace, ImageContents, NewImage, OfflineCopy } from "@trunkline/model";
import type { Known } from "../checks/known.ts";
import { folderOf } from "./place.ts";

export interface ImageFile {
  readonly mode: number;
  readonly userId: number;
  readonly groupId: number;
  readonly bytes: number;
  readonly allocatedBytes: number;
}

/** The user or group of the old file on the target. `id` is null if the target has none with this name. */
export interface TargetAccount {
  readonly name: string;
  readonly id: number | null;
}

/** The result of a trial in the folder of the new image. It is unknown if the host may not write there. */
export interface FolderTrial {
  readonly canPreallocate: boolean;
}

type Image = Pick<DiskPlace, "kind" | "path" | "format">;

export interface OldImageFacts {
  readonly from: Image;
  readonly to: Image;
  readonly slice: OfflineCopy["slice"];
  /** QEMU copies the disk, because the VM runs. */
  readonly isLive: boolean;
  /** Absent for a raw image, and for one without a path. */
  readonly contents?: Known<ImageContents> | undefined;
  readonly capacityBytes: number;
  /** Only for a copy from a file to a file. `allocatedBytes` includes the further files of the image. */
  readonly file?: Known<ImageFile> | undefined;
}

export interface NewImageFacts extends OldImageFacts {
  readonly vmName: string;
  readonly disk: string;
  readonly source: string;
  readonly target: string;
  /** Absent: the IDs of the old file are valid on the target. */
  readonly accounts?: Readonly<Record<"user" | "group", Known<TargetAccount>>> | undefined;
  /** Only if `needsFolderTrial`. */
  readonly trial?: Known<FolderTrial> | undefined;
}

export interface DescribedImage {
  /** Only if the VM is off. */
  readonly offline: OfflineCopy | undefined;
  /** Undefined: the image has the defaults of its place. */
  readonly image: NewImage | undefined;
  readonly imageChecks: readonly CheckResult[];
}

type Finding = Omit<CheckResult, "subject">;

interface Part {
  readonly kept?: NewImage;
  readonly findings?: readonly Finding[];
}

export function describeNewImage(facts: NewImageFacts): DescribedImage {
  const parts = [filesOf(facts), permissionsOf(facts), optionsOf(facts), preallocationOf(facts)];
  const image = parts.reduce<NewImage>((all, { kept }) => ({ ...all, ...kept }), {});
  const subject = `${facts.vmName}/${facts.disk}`;
  return {
    offline: offlineCopyOf(facts),
    image: Object.keys(image).length === 0 ? undefined : image,
    imageChecks: parts.flatMap(({ findings = [] }) => findings.map((finding) => ({ ...finding, subject }))),
  };
}

/** Only an image that is one whole file, and keeps its format, can be copied byte for byte. */
export function offlineCopyOf(facts: Omit<OldImageFacts, "capacityBytes">): OfflineCopy | undefined {
  const { from, to, slice, isLive, contents } = facts;
  if (isLive) return undefined;
  const { backingChain = [], dataFiles = [] } = contents?.known === true ? contents.value : {};
  const isOneFile = from.kind === "file" && slice === undefined && backingChain.length + dataFiles.length === 0;
  const staysAlike = to.kind === "file" && from.format === to.format;
  return { method: isOneFile && staysAlike ? "file" : "convert", ...(slice && { slice }) };
}

/** libvirt alone creates only thin images with the default options. */
export const needsFolderTrial = (facts: OldImageFacts): boolean =>
  wantedOptions(facts).length > 0 || wantedRoom(facts) !== undefined;

const copiesFile = (facts: OldImageFacts): boolean => offlineCopyOf(facts)?.method === "file";

/** libvirt reads the size and the files of these formats itself. */
const isCommonFormat = (format: string): boolean => format === "raw" || format === "qcow2";

/** Images in other formats round their size, have variants, or keep QEMU from migrating. */
const canCreate = (format: string): boolean => isCommonFormat(format) || format === "qed";

function filesOf(facts: NewImageFacts): Part {
  const { from, to, isLive, contents, file, vmName, disk, source } = facts;
  const convert = commandLine`trunkline disk move ${vmName} ${disk} --to ${from.kind === "file" ? folderOf(from.path) : "FOLDER"} --format qcow2`;
  const block = (message: string, fix: string): Part => ({
    findings: [{ rule: "disk-copy", severity: "block", message, fix }],
  });
  if (!isLive && !isCommonFormat(from.format) && contents?.known === false)
    return block(
      `it is unknown how large the ${from.format} image ${from.path} is, and which files belong to it: ${contents.why}`,
      `let the shell on ${source} read the image; or start ${vmName}, and convert the disk: ${convert}`,
    );
  if (copiesFile(facts))
    return isCommonFormat(to.format) || file?.known !== true ? {} : { kept: { rawBytes: file.value.bytes } };
  const others = contents?.known === true && contents.value.backingChain.length === 0 ? contents.value.dataFiles : [];
  const otherFiles = filesText(others ?? []);
  if (!canCreate(to.format))
    return block(
      `${from.path} ${otherFiles === "" ? "cannot be copied as a whole file" : `keeps its data in ${otherFiles}`}, and Trunkline creates no images in the format ${to.format}`,
      `convert the disk first: ${convert}`,
    );
  if (otherFiles === "") return {};
  return lost(
    "warn",
    `${from.path} keeps its data in ${otherFiles}. The copy is a single image with all data`,
    `the list of leftovers has only ${from.path}, so remove the other files on ${source} yourself when nothing needs them`,
  );
}

/** A VMDK has a file for every 2 GiB. */
const namedFiles = 3;

const filesText = (paths: readonly string[]): string =>
  listText(paths.length > namedFiles ? [...paths.slice(0, namedFiles - 1), "further files"] : paths);

const groupBits = 0o070;

/** With `dynamic_ownership = 0` or `relabel='no'`, libvirt leaves the owner alone, and QEMU must be able to open the file. */
function permissionsOf({ from, to, target, file, accounts }: NewImageFacts): Part {
  if (file === undefined) return {};
  const consequence = `Unless libvirt changes the owner at each start, QEMU cannot open ${to.path}`;
  const fix = `afterwards, on ${target}: ${commandLine`chown USER:GROUP ${to.path}`}`;
  if (!file.known)
    return lost(
      "unknown",
      `the owner and the preallocation of ${from.path} are unknown: ${file.why}. ${consequence}`,
      fix,
    );
  const findings: Finding[] = [];
  // The same number may stand for another user on the target, who must not get the disk.
  const idOf = (kind: "user" | "group", own: number): number | undefined => {
    const account = accounts?.[kind];
    if (account === undefined || own === 0) return own;
    if (account.known && account.value.id !== null) return account.value.id;
    const why = account.known ? `${target} has no ${kind} ${account.value.name}` : account.why;
    const message = `the copy cannot get the ${kind} of ${from.path}: ${why}. ${consequence}`;
    findings.push({ rule: "disk-properties", severity: account.known ? "warn" : "unknown", message, fix });
    return undefined;
  };
  const [userId, groupId] = [idOf("user", file.value.userId), idOf("group", file.value.groupId)];
  const mode = groupId === undefined ? file.value.mode & ~groupBits : file.value.mode;
  return { kept: { permissions: { mode, ...defined({ userId, groupId }) } }, findings };
}

const getsOptions = (facts: OldImageFacts): boolean =>
  facts.from.format === "qcow2" && facts.to.format === "qcow2" && !copiesFile(facts);

const wantedOptions = (facts: OldImageFacts): readonly string[] =>
  getsOptions(facts) && facts.contents?.known === true ? (facts.contents.value.options ?? []) : [];

function optionsOf(facts: NewImageFacts): Part {
  const { from, target, contents, trial } = facts;
  if (getsOptions(facts) && contents?.known === false)
    return lost(
      "unknown",
      `the copy gets the default options of qcow2, because ${from.path} cannot be read: ${contents.why}`,
    );
  const options = wantedOptions(facts).join(",");
  if (options === "" || trial === undefined) return {};
  if (trial.known) return { kept: { options } };
  return lost(
    "warn",
    `the copy loses the options ${options} of ${from.path}, because the shell on ${target} cannot create it: ${trial.why}`,
    `give the shell on ${target} root or sudo`,
  );
}

/** An image counts as preallocated from this share of its size on. QEMU may have freed a few blocks. */
const preallocatedShare = 0.99;

function wantedRoom({ to, file, capacityBytes }: OldImageFacts): number | undefined {
  if (file?.known !== true || capacityBytes === 0) return undefined;
  const { allocatedBytes } = file.value;
  if (allocatedBytes < preallocatedShare * capacityBytes) return undefined;
  // Other formats also need room for their tables.
  return to.format === "raw" ? capacityBytes : Math.max(capacityBytes, allocatedBytes);
}

function preallocationOf(facts: NewImageFacts): Part {
  const { from, to, target, trial } = facts;
  const bytes = wantedRoom(facts);
  if (bytes === undefined || trial === undefined) return {};
  if (trial.known && trial.value.canPreallocate) return { kept: { preallocatedBytes: bytes } };
  const why = trial.known
    ? `the file system of ${folderOf(to.path)} on ${target} reserves no room`
    : `the shell on ${target} cannot reserve room: ${trial.why}`;
  return lost(
    "warn",
    `${from.path} has its full size of ${sizeText(bytes)} allocated, but the copy may be thin, because ${why}. The guest stops if the storage fills up`,
    trial.known ? "choose another place, or watch its free space" : preallocateFix(target, to.path, bytes),
  );
}

export const preallocateFix = (host: string, path: string, bytes: number): string =>
  `after the copy, on ${host}: ${commandLine`fallocate --keep-size --length ${String(bytes)} ${path}`}`;

const lost = (severity: "warn" | "unknown", message: string, fix?: string): Part => ({
  findings: [{ rule: "disk-properties", severity, message, ...defined({ fix }) }],
});

/** Debian and Ubuntu run QEMU as libvirt-qemu:kvm or libvirt-qemu:libvirt-qemu, the others as qemu:qemu. */
const qemuAccounts = ["libvirt-qemu", "qemu"];

/** Returns the names under which the target may know an account of the source, the best one first. */
export const namesOnTarget = (name: string): readonly string[] =>
  qemuAccounts.includes(name) ? [name, ...qemuAccounts.filter((other) => other !== name)] : [name];
