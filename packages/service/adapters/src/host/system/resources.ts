/** Asks for the resources that a VM needs on a host, and parses the answers. */
import { known, unknown } from "@trunkline/migration";
import type { Known, Virtiofsd } from "@trunkline/migration";
import type { HostResources, PathStatus, ResourceFacts, ResourceRequest } from "@trunkline/ports";
import type { HostShell } from "../../shell/host-shell.ts";
import { isMissing } from "../../shell/missing-path.ts";
import { askHost, problemIn } from "./host-questions.ts";
import type { HostAnswer, HostQuestion } from "./host-questions.ts";

const limits = {
  /** Space that libvirt needs to start a VM: definition, key and start of a log. */
  hostRoomBytes: 64 * 1024,
} as const;

const questionsFor: Readonly<Record<keyof ResourceFacts, readonly HostQuestion[]>> = {
  availableMiB: ["memory"],
  fullFolders: ["room"],
  listening: ["addresses", "listening"],
  vsockIds: ["vsock"],
};

export async function readResources(
  shell: HostShell,
  { facts, paths, virtiofsds }: ResourceRequest,
  signal: AbortSignal,
): Promise<HostResources> {
  const programs = virtiofsds.map((path) => `virtiofsd:${path}` as const);
  const questions = [...facts.flatMap((fact) => questionsFor[fact]), ...paths.filter(isAbsolute), ...programs];
  const answers = await askHost(shell, [...new Set(questions)], signal);
  /** @param read returns undefined if the answer is an error. */
  const parsed = <Found>(question: HostQuestion, read: (answer: HostAnswer) => Found | undefined): Known<Found> => {
    const answer = answers.get(question) ?? unknown("the host was not queried");
    if (!answer.known) return answer;
    const found = read(answer.value);
    return found === undefined ? unknown(problemIn(answer.value)) : known(found);
  };
  const printed = <Found>(question: HostQuestion, read: (text: string) => Found): Known<Found> =>
    parsed(question, ({ status, text }) => (status === 0 ? read(text) : undefined));
  const statusOf = async (path: string): Promise<Known<PathStatus>> => {
    if (!isAbsolute(path)) return unknown("the path is not absolute");
    const answer = parsed(path, ({ status, text }) => ({ status, stderr: text }));
    if (answer.known && (await isMissing(shell, path, answer.value, signal))) return known({ exists: false });
    return printed(path, (text) => ({ exists: true, bytes: /^\d+$/.test(text) ? Number(text) : undefined }));
  };
  const listening = (): ResourceFacts["listening"] => {
    const addresses = printed("addresses", addressesIn);
    const ports = printed("listening", (text) => ({ ports: portsIn(text, "tcp"), udpPorts: portsIn(text, "udp") }));
    if (!addresses.known) return addresses;
    return ports.known ? known({ addresses: addresses.value, ...ports.value }) : ports;
  };
  return {
    // The answers about memory and room are usable even if one of their files is missing.
    ...(facts.includes("availableMiB") && { availableMiB: parsed("memory", ({ text }) => availableIn(text)) }),
    ...(facts.includes("fullFolders") && {
      fullFolders: parsed("room", ({ text }) => (/^\d+ \d+ /m.test(text) ? [...new Set(fullIn(text))] : undefined)),
    }),
    ...(facts.includes("listening") && { listening: listening() }),
    ...(facts.includes("vsockIds") && { vsockIds: printed("vsock", vsockIdsIn) }),
    paths: new Map(await Promise.all(paths.map(async (path) => [path, await statusOf(path)] as const))),
    virtiofsds: programs.map((question) => printed(question, readVirtiofsd)),
  };
}

const isAbsolute = (path: string): path is `/${string}` => path.startsWith("/");

/** Matches `guest-cid=3` and the JSON format `guest-cid":3`. */
const vsockIdsIn = (text: string): readonly number[] =>
  [...text.matchAll(/guest-cid\D{0,3}(\d+)/g)].map(([, id]) => Number(id));

/** Parses lines such as `2: eth0    inet 192.0.2.1/24 brd …`. */
export const addressesIn = (text: string): readonly string[] =>
  [...text.matchAll(/\sinet6?\s+([0-9a-f.:]+)/g)].flatMap(([, address]) => address ?? []);

/** Parses lines such as `tcp LISTEN 0 128 [::]:22 [::]:*`. */
export const portsIn = (text: string, protocol: "tcp" | "udp"): readonly number[] =>
  text.split("\n").flatMap((line) => {
    const [kind, , , , local = ""] = line.trim().split(/\s+/);
    const port = /:(\d+)$/.exec(local)?.[1];
    return kind !== protocol || port === undefined ? [] : [Number(port)];
  });

/** Adds MemAvailable (proc(5), Linux 3.14 and later) and the ZFS cache above its minimum (`size` and `c_min`, bytes), which Linux does not count. */
export function availableIn(text: string): number | undefined {
  const kib = /^MemAvailable:\s+(\d+) kB$/m.exec(text)?.[1];
  if (kib === undefined) return undefined;
  const arc = (name: string): number =>
    Number(new RegExp(String.raw`^${name}\s+\d+\s+(\d+)$`, "m").exec(text)?.[1] ?? 0);
  return Math.floor(Number(kib) / 1024 + Math.max(0, arc("size") - arc("c_min")) / 2 ** 20);
}

/**
 * Parses stat(1) output: block size, free blocks, inodes, free inodes, path. Unlike `df`, free blocks include those reserved for root. Btrfs reports 0 inodes.
 */
export const fullIn = (text: string): readonly string[] =>
  text.split("\n").flatMap((line) => {
    if (line.startsWith("read-only /")) return line.slice("read-only ".length);
    const [, blockBytes, blocks, inodes, freeInodes, path] = /^(\d+) (\d+) (\d+) (\d+) (.+)$/.exec(line) ?? [];
    if (path === undefined) return [];
    const hasRoom = Number(blockBytes) * Number(blocks) >= limits.hostRoomBytes;
    return hasRoom && (Number(inodes) === 0 || Number(freeInodes) > 0) ? [] : [path];
  });

/**
 * libvirt checks the same capability (qemuVhostUserFillFSCapabilities), which virtiofsd has since 1.11. The older virtiofsd of QEMU has QEMU's version number
 * and cannot migrate.
 */
export function readVirtiofsd(text: string): Virtiofsd {
  const version = /^.*?virtiofsd (?:version )?(\d[\w.]*)/m.exec(text)?.[1] ?? "of unknown version";
  return { name: `virtiofsd ${version}`, canMigrate: text.includes('"migrate-precopy"') };
}
