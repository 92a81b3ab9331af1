import type { Command } from "commander";
import { TrunklineError, parseDuration } from "@trunkline/model";
import type { MoveMode, MoveOptions, StorageCopy, StreamSecurity } from "@trunkline/model";

export interface MoveOptionTexts {
  readonly p2p?: boolean;
  readonly handover?: boolean;
  readonly allowPostcopy?: boolean;
  readonly rate?: string;
  readonly maxDowntime?: string;
  readonly connections?: string;
  readonly compress?: boolean;
  readonly transport?: string;
  readonly mode?: string;
  readonly deadline?: string;
  readonly tls?: string;
  readonly copyStorage?: string;
  readonly network?: readonly string[];
  readonly storage?: readonly string[];
  readonly priority?: string;
  readonly accept?: readonly string[];
  readonly allowOffline?: boolean;
}

export function addMoveOptions(command: Command): Command {
  return command
    .option("--priority <n>", "priority in the queue, -100 to 100; higher values start first", "0")
    .option("--p2p", "peer-to-peer: the source's libvirt drives the migration (trunkline help state-machine)")
    .option(
      "--no-handover",
      "do not forward network frames to the target while the guest is paused (trunkline help client-outage)",
    )
    .option("--rate <bps>", "bandwidth limit in bits per second, such as 200M or 1G")
    .option("--max-downtime <ms>", "longest pause of the guest that QEMU aims for, such as 300 or 1s")
    .option("--connections <n>", "number of TCP connections (default: as many as the link needs)")
    .option("--compress", "compress memory pages that are sent again; uses more CPU")
    .option("--transport <auto|plain|parallel|zstd|zero-copy|relay>", "how memory travels (trunkline help prediction)")
    .option("--mode <auto|precopy|auto-converge|postcopy>", "how memory is copied", "auto")
    .option("--tls <off|opportunistic|required|certificates>", "encryption of memory and disks (default: encrypted)")
    .option("--deadline <seconds>", "cancel the migration if the copy takes longer, such as 600 or 10m")
    .option(
      "--allow-postcopy",
      "use post-copy at the --deadline, or if --mode auto predicts that the copy may not finish (trunkline help prediction)",
    )
    .option(
      "--accept <check>",
      "migrate although this check blocks, if it can be accepted; repeatable (trunkline help checks)",
      repeated,
    )
    .option("--copy-storage <full|incremental>", "copy disks that are not on shared storage")
    .option(
      "--network <old=new>",
      "use another bridge, libvirt network or NETWORK/PORTGROUP on the target; repeatable",
      repeated,
    )
    .option(
      "--storage <place>",
      "copy the disks into this pool or folder of the target; DISK=PLACE for one disk; repeatable",
      repeated,
    )
    .option("--allow-offline", "if the VM is off, move its definition and files");
}

export function moveOptionsOf(options: MoveOptionTexts): MoveOptions {
  const maxRateBps = options.rate === undefined ? undefined : rateOf("--rate", options.rate);
  const tls = options.tls === undefined ? undefined : securityOf(options.tls);
  const deadlineMs = options.deadline === undefined ? undefined : durationOf("--deadline", options.deadline, "s");
  const maxDowntimeMs =
    options.maxDowntime === undefined ? undefined : durationOf("--max-downtime", options.maxDowntime, "ms");
  const connections =
    options.connections === undefined ? undefined : positiveInteger("--connections", options.connections);
  return {
    driver: options.p2p === true ? "peer-to-peer" : "client",
    mode: modeOf(options.mode ?? "auto"),
    handover: options.handover !== false,
    ...(options.allowPostcopy === true ? { allowPostCopy: true } : {}),
    accept: options.accept,
    allowOffline: options.allowOffline,
    networks: options.network?.map(networkOf),
    storage: options.storage?.map(placeOf),
    priority: wholeNumber("--priority", options.priority ?? "0"),
    maxRateBps,
    maxDowntimeMs,
    connections,
    compress: options.compress,
    ...(options.transport === undefined ? {} : { transport: transportOf(options.transport) }),
    deadlineMs,
    tls,
    ...(options.copyStorage === undefined ? {} : { copyStorage: storageCopyOf(options.copyStorage) }),
  };
}

export const repeated = (text: string, before: readonly string[] = []): readonly string[] => [...before, text];

function networkOf(text: string): { readonly from: string; readonly to: string } {
  const [, from, to] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (from !== undefined && to !== undefined) return { from, to };
  throw new TrunklineError("usage.invalid", `--network ${text} is not OLD=NEW, such as br0=br-lan`);
}

/** A folder may contain an equals sign. */
function placeOf(text: string): { readonly disk?: string; readonly to: string } {
  const [, disk, to = text] = /^([^=/]*)=(.*)$/.exec(text) ?? [];
  if (disk !== "" && to !== "") return { disk, to };
  throw new TrunklineError("usage.invalid", `--storage ${text} is neither PLACE nor DISK=PLACE, such as vda=fast`);
}

function storageCopyOf(text: string): StorageCopy {
  if (text === "full" || text === "incremental") return text;
  throw new TrunklineError("usage.invalid", `--copy-storage ${text} is neither full nor incremental`);
}

function modeOf(text: string): MoveMode {
  const mode = modes.find((known) => known === text);
  if (mode !== undefined) return mode;
  throw new TrunklineError("usage.invalid", `--mode ${text} is not valid; choose one of ${modes.join(", ")}`);
}

function transportOf(text: string): MoveOptions["transport"] {
  const transport = transports.find((known) => known === text);
  if (transport !== undefined) return transport;
  throw new TrunklineError("usage.invalid", `--transport ${text} is not valid; choose one of ${transports.join(", ")}`);
}

const transports = ["auto", "plain", "parallel", "zstd", "zero-copy", "relay"] as const;

function securityOf(text: string): StreamSecurity {
  if (text === "off" || text === "opportunistic" || text === "required" || text === "certificates") return text;
  throw new TrunklineError(
    "usage.invalid",
    `--tls ${text} is not valid; choose off, opportunistic, required or certificates`,
  );
}

const modes: readonly MoveMode[] = ["auto", "precopy", "auto-converge", "postcopy"];

export function rateOf(what: string, text: string): number {
  const match = /^(\d+(?:\.\d+)?)([kMG]?)$/.exec(text);
  const factor = { "": 1, k: 1e3, M: 1e6, G: 1e9 }[match?.[2] ?? ""] ?? 1;
  const rate = Number(match?.[1]) * factor;
  if (!Number.isFinite(rate) || rate <= 0)
    throw new TrunklineError(
      "usage.invalid",
      `${what} ${text} is not a rate; write bits per second, such as 200M or 1G`,
    );
  return rate;
}

/** @param unit of a number without a unit. @returns milliseconds. */
export function durationOf(option: string, text: string, unit: "ms" | "s"): number {
  const ms = parseDuration(text, unit) ?? 0;
  if (ms > 0) return ms;
  throw new TrunklineError("usage.invalid", `${option} ${text} is not a duration such as 300ms, 30s or 10m`);
}

/** A number without a unit means MiB. @returns MiB. */
export function memoryOf(option: string, text: string): number {
  const [, count, unit = "M"] = /^(\d+(?:\.\d+)?) ?(?:([MGT])(?:i?B)?)?$/i.exec(text) ?? [];
  const mebibytes = Number(count) * 1_024 ** "MGT".indexOf(unit.toUpperCase());
  if (Number.isInteger(mebibytes) && mebibytes > 0) return mebibytes;
  throw new TrunklineError("usage.invalid", `${option} ${text} is not a size such as 512M or 4G`);
}

export function positiveInteger(option: string, text: string): number {
  if (!/^[1-9]\d*$/.test(text))
    throw new TrunklineError("usage.invalid", `${option} ${text} is not a positive whole number`);
  return Number(text);
}

export function wholeNumber(option: string, text: string): number {
  if (!/^-?\d{1,3}$/.test(text)) throw new TrunklineError("usage.invalid", `${option} ${text} is not a whole number`);
  return Number(text);
}
