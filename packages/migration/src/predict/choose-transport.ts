/**
 * Chooses how memory travels: compressed if the link is the bottleneck, over parallel connections if one processor is,
 * and otherwise over one connection. Threads of a migration get only processors that are idle.
 */
import { isOlder, versionText } from "@trunkline/model";
import type { MoveOptions, Transport, TransportChoice, Version } from "@trunkline/model";
import type { MoveFacts } from "../checks/facts.ts";
import { knownProblems } from "../checks/version-checks.ts";
import { limits } from "../limits.ts";
import { compressionRatioOf, compressionSpeedOf, leastGain, oneConnectionOf } from "./learn-transport.ts";
import type { FinishedMove } from "./pace.ts";
import { connectionsNeeded, connectionsWithinRate, knownRateBps, predict } from "./predict.ts";
import type { PredictionInput } from "./predict.ts";

export interface IdleProcessors {
  readonly host: string;
  /** Idle threads that this migration may use. Undefined: not measured. */
  readonly count: number | undefined;
  /** A VM of the host whose vCPUs wait for processors. */
  readonly starvedVm?: string | undefined;
}

export interface TransportQuestion {
  readonly options: Pick<MoveOptions, "transport" | "connections" | "compress">;
  readonly facts: MoveFacts;
  readonly input: PredictionInput;
  /** Finished migrations of any VM, newest first: between the two hosts, and away from the source. */
  readonly onPath: readonly FinishedMove[];
  readonly fromSource: readonly FinishedMove[];
  /** Both hosts. Empty: processors are no obstacle, which shows whether they need to be measured at all. */
  readonly idle: readonly IdleProcessors[];
}

export interface ChosenTransport extends TransportChoice {
  readonly compression?: PredictionInput["compression"];
  /** True if the hosts do not support the requested transport. `reason` names the cause. */
  readonly isImpossible?: boolean;
}

export function chooseTransport(question: TransportQuestion): ChosenTransport {
  const { options, facts, input } = question;
  const { transport = "auto", connections, compress } = options;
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
  if (typeof faster === "string") return usual(faster);
  const problem = problemOfParallelConnections(facts);
  return problem === undefined ? faster : usual(problem);
}

const plain = (connections: number, reason: string): ChosenTransport => ({
  kind: connections > 1 ? "parallel" : "plain",
  connections,
  reason,
});

function requested(question: TransportQuestion, kind: Exclude<Transport, "plain">): ChosenTransport {
  const { options, facts, input, fromSource } = question;
  const connections = options.connections ?? Math.max(2, connectionsNeeded(input));
  const obstacle = facts.stream?.mayPostCopy === true ? "post-copy needs a single connection" : whyNot(facts, kind);
  if (obstacle !== undefined) return { ...plain(1, obstacle), isImpossible: true };
  const chosen = { kind, connections, reason: "as requested" };
  if (kind !== "zstd") return chosen;
  const bps = connections * compressionSpeedOf(fromSource, knownRateBps(input) ?? Infinity);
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

function withCompression({ facts, input, fromSource, idle }: TransportQuestion): ChosenTransport | string {
  const linkBps = knownRateBps(input);
  if (linkBps === undefined) return "the rate of the link is not known yet";
  const obstacle = whyNot(facts, "zstd");
  if (obstacle !== undefined) return obstacle;
  const learned = compressionRatioOf(input.history);
  if (learned.ratio < leastGain) return "the VM's memory hardly compressed in its last migration";
  const threadBps = compressionSpeedOf(fromSource, linkBps);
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
  if (savedMs < leastSavedMs) return "the copy is too short to gain from compression";
  const reason = `the link of ${rateText(linkBps)} is the bottleneck, and both hosts have idle processors`;
  return { kind: "zstd", connections, reason, compression };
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
 * libvirt's NEWS.rst: zero-copy since 8.5, zstd for parallel migrations since 9.4. QEMU 7.2 counts the bytes before
 * compression, so that its rate limit and its figures would not describe the link. QEMU 8.2 counts what it sends
 * (migration/multifd.c).
 */
const firstReleases = {
  parallel: { libvirt: [5, 2], QEMU: [4, 0] },
  "zero-copy": { libvirt: [8, 5], QEMU: [7, 1] },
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

const leastSavedMs = 500;
const leastTrialMs = 2_000;
/** Idle processors that round to two threads. */
const leastIdleForTwo = 1.5;
/** Parts of the memory compress better than the mean, and need more threads to keep the link busy. */
const spareThreads = 2;
