/**
 * Chooses how memory travels: compressed if the link is the bottleneck, over parallel connections if one processor is,
 * and otherwise over one connection. Threads of a migration get only processors that are idle. QEMU compresses if
 * that is safe. Otherwise a relay does, which also compresses disks.
 */
import { isOlder, versionText } from "@trunkline/model";
import type { MoveOptions, Transport, TransportChoice, Version } from "@trunkline/model";
import type { MoveFacts } from "../checks/facts.ts";
import { knownProblems } from "../checks/version-checks.ts";
import { limits } from "../limits.ts";
import { compressionRatioOf, leastGain, oneConnectionOf, wasFast } from "./learn-transport.ts";
import { assumedPace } from "./pace.ts";
import type { FinishedMove } from "./pace.ts";
import { connectionsNeeded, connectionsWithinRate, knownRateBps, predict } from "./predict.ts";
import type { Compression, PredictionInput } from "./predict.ts";
import { relayBufferMs } from "./relayed-copy.ts";

export interface IdleProcessors {
  readonly host: string;
  /** Idle threads that this migration may use. Undefined: not measured. */
  readonly count: number | undefined;
  /** A VM of the host whose vCPUs wait for processors. */
  readonly starvedVm?: string | undefined;
}

/** The result of sending data from the source to the target for a moment. */
export interface PathTest {
  readonly bps: number;
  /** `limit`: the rate limit of the migration. Only with `path` is `bps` the rate of the path. */
  readonly bottleneck: "path" | "hosts" | "limit";
  /** Memory that one thread of the source compresses. */
  readonly compressionBps: number;
}

export interface TransportQuestion {
  readonly options: Pick<MoveOptions, "transport" | "connections" | "compress">;
  readonly facts: MoveFacts;
  readonly input: PredictionInput;
  /** Finished migrations of any VM between the two hosts, newest first. */
  readonly onPath: readonly FinishedMove[];
  readonly test?: PathTest | undefined;
  /** Both hosts. Empty: processors are no obstacle, which shows whether they need to be measured at all. */
  readonly idle: readonly IdleProcessors[];
  /** Why a host cannot run a relay. Absent: both can, or they were not asked yet. */
  readonly relayProblem?: string | undefined;
  /** True if the last migration of the VM failed with a relay. The next attempt then does without. */
  readonly hasRelayFailed?: boolean;
}

export interface ChosenTransport extends TransportChoice {
  readonly compression?: PredictionInput["compression"];
  /** True if the hosts do not support the requested transport. `reason` names the cause. */
  readonly isImpossible?: boolean;
}

/** False if no result of a test of the path could change the transport. */
export function needsPathTest({ options, facts, input, onPath: [last] }: TransportQuestion): boolean {
  const { transport = "auto", connections, compress } = options;
  const isOpen = transport === "auto" && connections === undefined && compress !== true;
  const isSurelySlow = (input.rateBps ?? Infinity) <= assumedThreadBps / 4;
  return isOpen && facts.stream?.mayPostCopy !== true && !isSurelySlow && (last === undefined || !wasFast(last));
}

export function chooseTransport(question: TransportQuestion): ChosenTransport {
  const { options, facts, input } = question;
  const { transport = "auto", connections, compress } = options;
  if (transport === "relay") return requestedRelay(question);
  if (transport !== "auto" && transport !== "plain") return requested(question, transport);
  if (compress === true || facts.stream?.mayPostCopy === true)
    return plain(1, `${compress === true ? "XBZRLE" : "post-copy"} needs a single connection`);
  if (connections !== undefined) return plain(connections, "as requested");
  const usual = (why: string): ChosenTransport => {
    const needed = connectionsNeeded(input);
    const mayCrash = knownProblems(facts).some(({ rule }) => rule === "tls-rekey");
    if (needed === 1 && !mayCrash) return plain(1, why);
    const problem = problemOfParallelConnections(facts);
    if (problem !== undefined) return plain(1, problem);
    if (needed === 1) return plain(2, "a large encrypted copy over one connection can crash the VM");
    return plain(needed, `one TCP window is too small for the round-trip time; ${why}`);
  };
  if (transport === "plain") return usual("as requested");
  const faster = withoutCompression(question) ?? withCompression(question);
  const problem = problemOfParallelConnections(facts);
  const byQemu = typeof faster === "string" ? usual(faster) : problem === undefined ? faster : usual(problem);
  const canQemuCompress = problem === undefined && whyNot(facts, "zstd") === undefined;
  if (canQemuCompress && input.disks === undefined) return byQemu;
  const relayed = withRelay(question, byQemu);
  if (typeof relayed !== "string") return relayed;
  if (byQemu.kind !== "plain") return byQemu;
  return plain(
    1,
    byQemu.reason === problem
      ? `${relayed}; this QEMU is safe only without its own compression and parallel connections`
      : relayed,
  );
}

const plain = (connections: number, reason: string): ChosenTransport => ({
  kind: connections > 1 ? "parallel" : "plain",
  connections,
  reason,
});

function requested(question: TransportQuestion, kind: Exclude<Transport, "plain" | "relay">): ChosenTransport {
  const { options, facts, input } = question;
  const connections = options.connections ?? Math.max(2, connectionsNeeded(input));
  const obstacle = facts.stream?.mayPostCopy === true ? "post-copy needs a single connection" : whyNot(facts, kind);
  if (obstacle !== undefined) return { ...plain(1, obstacle), isImpossible: true };
  const chosen = { kind, connections, reason: "as requested" };
  if (kind !== "zstd") return chosen;
  const bps = connections * threadBpsOf(question);
  return { ...chosen, compression: { ...compressionRatioOf(input.history), bps } };
}

/** Returns undefined if one connection is fast enough for the link, and a reason if nothing can be done about it. */
function withoutCompression({ facts, input, onPath, idle }: TransportQuestion): ChosenTransport | string | undefined {
  const one = oneConnectionOf(onPath);
  if (one === undefined) return undefined;
  // Only a second connection shows whether a link that nothing describes carries more.
  const copyMs = ((input.memoryInUseBytes ?? 0) * 8 * 1000) / one.bps;
  const rateBps = input.rateBps ?? (one.isLearned && copyMs >= leastTrialMs ? 2 * one.bps : 0);
  if (rateBps < one.bps * leastGain) return undefined;
  const processors = processorsOf(idle, leastIdleForTwo);
  if (typeof processors === "string") return processors;
  const connections = Math.min(limits.connections, processors.threads, Math.ceil(rateBps / one.bps));
  // Zero-copy pins all memory of the VM, which changes nothing only for huge pages.
  const isZeroCopy = input.hasHugePages === true && whyNot(facts, "zero-copy") === undefined;
  const offer = input.rateBps === undefined ? "may offer more" : `offers ${rateText(rateBps)}`;
  const reason = `one connection carries about ${rateText(one.bps)}, and the link ${offer}`;
  return { kind: isZeroCopy ? "zero-copy" : "parallel", connections, reason };
}

const threadBpsOf = ({ test }: TransportQuestion): number => test?.compressionBps ?? assumedThreadBps;

/** Returns the rate of the link, or the reason why compression is no option. */
function bottleneckOf({ input, test }: TransportQuestion): number | string {
  if (test?.bottleneck === "hosts") return "the processors limit the copy, not the link";
  return knownRateBps(input) ?? "the rate of the link is not known yet";
}

function withCompression(question: TransportQuestion): ChosenTransport | string {
  const { facts, input, idle } = question;
  const linkBps = bottleneckOf(question);
  if (typeof linkBps === "string") return linkBps;
  const obstacle = whyNot(facts, "zstd");
  if (obstacle !== undefined) return obstacle;
  const learned = compressionRatioOf(input.history);
  if (learned.ratio < leastGain) return hardlyCompressed;
  const threadBps = threadBpsOf(question);
  const processors = processorsOf(idle, (linkBps * leastGain) / threadBps);
  if (typeof processors === "string") return processors;
  const busyThreads = (linkBps * learned.ratio) / threadBps;
  // The link is idle while a single thread compresses. A second thread takes no time from guests if the idle processors
  // keep up with the link.
  const least = idle.every(({ count = 0 }) => count >= busyThreads) ? 2 : 1;
  const wanted = Math.min(Math.ceil(busyThreads * spareThreads), processors.threads);
  const threads = Math.min(Math.max(least, wanted), connectionsWithinRate(input));
  const connections = Math.max(threads, connectionsNeeded(input));
  const compression = { ...learned, bps: Math.min(connections, processors.threads) * threadBps };
  if (compression.bps < linkBps * leastGain) return `compression is not faster than the link of ${rateText(linkBps)}`;
  const savedMs = predict({ ...input, connections }).totalMs - predict({ ...input, connections, compression }).totalMs;
  if (savedMs < leastSavedMs) return tooShort;
  return { kind: "zstd", connections, reason: bottleneckText(linkBps), compression };
}

function requestedRelay(question: TransportQuestion): ChosenTransport {
  const obstacle = whyNoRelay(question);
  if (obstacle !== undefined) return { ...plain(1, obstacle), isImpossible: true };
  return { kind: "relay", connections: 1, reason: "as requested", compression: relayCompressionOf(question) };
}

/** Returns the relay if it is faster than `other`, and otherwise the reason. */
function withRelay(question: TransportQuestion, other: ChosenTransport): ChosenTransport | string {
  const { input, idle, hasRelayFailed = false } = question;
  if (hasRelayFailed) return "the VM's last migration failed with a relay";
  const bottleneck = bottleneckOf(question);
  if (typeof bottleneck === "string") return bottleneck;
  const [linkBps, compression] = [relayWireBps(input), relayCompressionOf(question)];
  if (compression.bps < linkBps * leastGain) return "compression is not faster than this link";
  if (compression.ratio < leastGain && input.disks === undefined) return hardlyCompressed;
  const otherMs = predict({ ...input, connections: other.connections, compression: other.compression }).totalMs;
  if (otherMs - predict({ ...input, compression }).totalMs < leastSavedMs) return tooShort;
  const obstacle =
    whyNoRelay(question) ?? processorsOf(idle, Math.min(1, (linkBps * compression.ratio) / compression.bps));
  if (typeof obstacle === "string") return obstacle;
  if ((input.disks?.boundBps ?? Infinity) < (input.disks?.count ?? 1) * leastRelayedDiskBps)
    return "at this rate limit, compression would delay the guest's writes to its disks";
  return { kind: "relay", connections: 1, reason: bottleneckText(linkBps), compression };
}

const relayWireBps = (input: PredictionInput): number =>
  Math.min(knownRateBps(input) ?? assumedPace.rateBps, input.windowBps ?? Infinity);

function relayCompressionOf(question: TransportQuestion): Compression {
  const { input } = question;
  const relay = { bufferMs: relayBufferMs(relayWireBps(input)), diskRatio: compressionRatioOf([]).ratio };
  return { ...compressionRatioOf(input.history), bps: threadBpsOf(question), relay };
}

function whyNoRelay({ options, facts, input, relayProblem }: TransportQuestion): string | undefined {
  if (facts.stream?.isEncrypted === true) return "a relay cannot compress what QEMU has encrypted";
  if (facts.stream?.mayPostCopy === true) return "in post-copy, the failure of a relay would stop the VM";
  if (facts.driver !== "client") return "a peer-to-peer migration cannot use a relay";
  if ((options.connections ?? 1) > 1) return "a relay has a single connection for the memory";
  if (facts.migrationNetwork.targetAddress === undefined)
    return `a relay needs the migration address of ${facts.target}`;
  const bufferMs = relayBufferMs(relayWireBps(input));
  if (bufferMs > input.maxDowntimeMs * mostBufferShare)
    return `the buffers of a relay would take ${bufferMs} ms of the allowed downtime of ${input.maxDowntimeMs} ms`;
  return whyNot(facts, "relay") ?? relayProblem;
}

/** Returns the threads that both hosts can spare, or the reason why they have fewer idle processors than needed. */
function processorsOf(idle: readonly IdleProcessors[], needed: number): { readonly threads: number } | string {
  let threads: number = limits.connections;
  if (needed > threads) return "compression is not faster than this link";
  for (const { host, count, starvedVm } of idle) {
    if (starvedVm !== undefined) return `${starvedVm} already waits for the processors of ${host}`;
    if (count === undefined) return `the processor load of ${host} is unknown`;
    if (count < needed) return `${host} has too few idle processors`;
    threads = Math.min(threads, Math.max(1, Math.round(count)));
  }
  return { threads };
}

function problemOfParallelConnections(facts: MoveFacts): string | undefined {
  const { stream } = facts;
  if (stream === undefined) return undefined;
  const known = new Set(knownProblems(facts).map(({ rule }) => rule));
  const parallel = knownProblems({ ...facts, stream: { ...stream, isSingleConnection: false } });
  return parallel.find(({ rule }) => !known.has(rule))?.message;
}

/**
 * libvirt's NEWS.rst: a URI for disks since 6.8, zero-copy since 8.5, zstd for parallel migrations since 9.4. QEMU 7.2 counts the bytes before
 * compression, so that its rate limit and its figures would not describe the link. QEMU 8.2 counts what it sends
 * (migration/multifd.c).
 */
const firstReleases = {
  parallel: { libvirt: [5, 2], QEMU: [4, 0] },
  "zero-copy": { libvirt: [8, 5], QEMU: [7, 1] },
  relay: { libvirt: [6, 8], QEMU: [4, 0] },
  zstd: { libvirt: [9, 4], QEMU: [8, 2] },
} as const;

function whyNot(facts: MoveFacts, kind: keyof typeof firstReleases): string | undefined {
  if (kind === "zero-copy" && facts.stream?.isEncrypted === true) return "zero-copy is not possible with TLS";
  for (const [name, host] of [
    [facts.source, facts.sourceHost],
    [facts.target, facts.targetHost],
  ] as const) {
    if (!host.known) return `the versions of ${name} are unknown`;
    const versions: Readonly<Record<"libvirt" | "QEMU", Version>> = {
      libvirt: host.value.libvirtVersion,
      QEMU: host.value.hypervisorVersion,
    };
    for (const program of ["libvirt", "QEMU"] as const) {
      const [major, minor] = firstReleases[kind][program];
      if (isOlder(versions[program], { major, minor, patch: 0 }))
        return `${kind} needs ${program} ${major}.${minor}, and ${name} has ${versionText(versions[program])}`;
    }
  }
  return undefined;
}

const rateText = (bps: number): string =>
  bps < 1e9 ? `${Math.round(bps / 1e6)} Mbit/s` : `${Number((bps / 1e9).toFixed(1))} Gbit/s`;

const bottleneckText = (linkBps: number): string =>
  `the link of ${rateText(linkBps)} is the bottleneck, and both hosts have idle processors`;
const hardlyCompressed = "the VM's memory hardly compressed in its last migration";
const tooShort = "the copy is too short to gain from compression";

/** Writes of the guest wait behind the 16 MiB that QEMU has in flight for each disk: at this rate, for two seconds. */
const leastRelayedDiskBps = 67e6;
/** The rest of the allowed downtime is for the last pages. */
const mostBufferShare = 2 / 3;
/** Starting and ending a compressed copy takes up to this long. */
const leastSavedMs = 1_000;
/** Without a test: one thread of a slow host compresses about 150 MB/s with zstd at level 1 (bench transfer). */
const assumedThreadBps = 1.2e9;
const leastTrialMs = 2_000;
/** Idle processors that round to two threads. */
const leastIdleForTwo = 1.5;
/** Parts of the memory compress better than the mean, and need more threads to keep the link busy. */
const spareThreads = 2;
