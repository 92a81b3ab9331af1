/**
 * Chooses how memory travels. It goes through the relay, which decides about compression while it copies. Only the
 * number of connections is fixed beforehand: as many as the link needs and idle processors allow.
 */
import { isOlder, versionText } from "@trunkline/model";
import type { CheckResult, Encryption, MoveOptions, Transport, TransportChoice, Version } from "@trunkline/model";
import type { MoveFacts, StreamFacts } from "../checks/facts.ts";
import { knownProblems } from "../checks/version-checks.ts";
import { limits } from "../limits.ts";
import { chooseEncryption } from "./choose-encryption.ts";
import type { EncryptionQuestion, Refusal } from "./choose-encryption.ts";
import { compressionRatioOf } from "./learn-transport.ts";
import { assumedPace } from "./pace.ts";
import { connectionsNeeded, connectionsWithinRate, knownRateBps, predict } from "./predict.ts";
import type { PredictionInput } from "./predict.ts";
import { relayBufferMs } from "./relayed-copy.ts";

export interface IdleProcessors {
  readonly host: string;
  /** Idle threads that this migration may use. Undefined: not measured. */
  readonly count: number | undefined;
  /** A VM of the host whose vCPUs wait for processors. */
  readonly starvedVm?: string | undefined;
}

export interface TransportQuestion extends EncryptionQuestion {
  readonly options: Pick<MoveOptions, "transport" | "connections" | "compress">;
  readonly facts: MoveFacts;
  readonly input: PredictionInput;
  /** Both hosts. Empty: processors are no obstacle, which shows whether they need to be measured at all. */
  readonly idle: readonly IdleProcessors[];
}

export interface ChosenTransport extends TransportChoice, Pick<PredictionInput, "compression" | "relayBps"> {
  /** Set if the hosts cannot do what the request or the policy demands. */
  readonly refusal?: Refusal;
}

interface Route {
  readonly encryption: Encryption;
  readonly isRelayed: boolean;
  /** The relay, QEMU or nothing compresses. */
  readonly kind: Transport;
}

type Connections = Pick<TransportChoice, "connections" | "reason">;

export function chooseTransport(question: TransportQuestion): ChosenTransport {
  const { facts, options } = question;
  // Other checks block a migration whose hosts do not answer.
  const doHostsAnswer = facts.sourceHost.known && facts.targetHost.known;
  const relayProblem = doHostsAnswer ? (question.relayProblem ?? whyNot(facts, "relay")) : undefined;
  const encryption = chooseEncryption({ ...question, relayProblem });
  if (typeof encryption !== "string")
    return { kind: "plain", connections: 1, reason: encryption.message, refusal: encryption };
  const whyUncompressed = whyNoCompression(question, encryption, relayProblem);
  const { transport = "auto" } = options;
  const obstacle = transport === "relay" ? whyUncompressed : obstacleOf(facts, transport, encryption);
  if (obstacle !== undefined) {
    // A user who accepts the block gets the usual transport.
    const usual = chooseTransport({ ...question, options: { ...options, transport: "auto" } });
    return { ...usual, refusal: { rule: "transport", message: obstacle, fix: "omit --transport" } };
  }
  const whyPlain = whyUncompressed ?? slowDiskProblem(question.input);
  const kind = transport !== "auto" ? transport : whyPlain === undefined ? "relay" : "plain";
  const route = { encryption, kind, isRelayed: encryption === "relay" || kind === "relay" };
  const { connections, reason } = connectionsOf(question, route);
  return {
    kind: kind === "plain" && connections > 1 ? "parallel" : kind,
    connections,
    reason: transport === "auto" && whyPlain !== undefined ? `${whyPlain}; ${reason}` : reason,
    encryption,
    ...workOf(question, route, connections),
  };
}

/** What the checks of versions need to know about a transport. */
export const streamOn = (
  { stream, driver }: Pick<MoveFacts, "stream" | "driver">,
  { encryption, isRelayed }: { readonly encryption?: Encryption | undefined; readonly isRelayed: boolean },
  connections: number,
): StreamFacts => ({
  mayPostCopy: stream?.mayPostCopy === true,
  isEncrypted: encryption === "qemu",
  // Between peers, nobody may be left to cancel the migration.
  isHeldByRelay: isRelayed && driver === "client",
  isSingleConnection: connections === 1,
});

function obstacleOf(facts: MoveFacts, kind: Transport | "auto", encryption: Encryption): string | undefined {
  if (kind === "auto" || kind === "plain") return undefined;
  if (kind === "zero-copy" && encryption !== "none") return "zero-copy cannot be encrypted, and needs --tls off";
  return facts.stream?.mayPostCopy === true ? "post-copy needs a single connection" : whyNot(facts, kind);
}

function whyNoCompression(
  { facts }: TransportQuestion,
  encryption: Encryption,
  relayProblem: string | undefined,
): string | undefined {
  if (relayProblem !== undefined) return relayProblem;
  if (encryption === "qemu") return "the relay cannot compress what QEMU has encrypted";
  return facts.driver === "client" ? undefined : "a compressed copy needs the controller to keep its downtime";
}

const slowDiskProblem = ({ disks }: PredictionInput): string | undefined =>
  (disks?.boundBps ?? Infinity) < (disks?.count ?? 1) * leastRelayedDiskBps
    ? "at this rate limit, compression would delay the guest's writes to its disks"
    : undefined;

function connectionsOf(question: TransportQuestion, route: Route): Connections {
  const { options, facts, input } = question;
  const { transport = "auto", connections, compress = false } = options;
  if (compress || facts.stream?.mayPostCopy === true)
    return { connections: 1, reason: `${compress ? "XBZRLE" : "post-copy"} needs a single connection` };
  if (connections !== undefined) return { connections, reason: "as requested" };
  const forWindows = connectionsNeeded(input);
  if (route.kind !== "plain" && route.kind !== "relay")
    return { connections: Math.max(2, forWindows), reason: "as requested" };
  const mayCrash = problemsOf(question, route, 1).some(({ rule }) => rule === "tls-rekey");
  const needs = [
    transport === "plain" ? { connections: 1, reason: "as requested" } : forProcessors(question, route),
    { connections: forWindows, reason: "one TCP window is too small for the round-trip time" },
    { connections: mayCrash ? 2 : 1, reason: "a large encrypted copy over one connection can crash the VM" },
  ];
  const most = needs.reduce((one, other) => (other.connections > one.connections ? other : one));
  const problem = most.connections > 1 ? problemOfParallelConnections(question, route) : undefined;
  return problem === undefined ? most : { connections: 1, reason: problem };
}

function forProcessors(question: TransportQuestion, route: Route): Connections {
  const { input, idle } = question;
  const { connectionBps } = input.pace ?? assumedPace;
  const linkBps = knownRateBps(input) ?? assumedPace.rateBps;
  const compressedBps = perProcess.compressedBps / compressionRatioOf(input.history).ratio;
  const oneBps = route.kind === "relay" ? compressedBps : route.isRelayed ? perProcess.plainBps : connectionBps;
  // Earlier copies that the processors have limited say nothing about the link.
  const offeredBps = linkBps < perProcess.plainBps / 2 ? linkBps : (input.rateBps ?? 2 * linkBps);
  const wanted = Math.min(Math.ceil(offeredBps / oneBps), connectionsWithinRate(input));
  if (wanted <= 1) return { connections: 1, reason: "one processor keeps up with the link" };
  const totalMs = (connections: number): number =>
    predict({ ...input, connections, ...workOf({ ...question, idle: [] }, route, connections) }).totalMs;
  const mayBeFaster = offeredBps > linkBps && totalMs(1) > leastTrialMs;
  if (totalMs(1) - totalMs(wanted) < leastSavedMs && !mayBeFaster)
    return { connections: 1, reason: "the copy is too short to gain from more" };
  const spare = spareConnections(idle);
  if (typeof spare === "string") return { connections: 1, reason: spare };
  return {
    connections: Math.min(wanted, spare),
    reason: `the link of ${rateText(offeredBps)} needs several processors`,
  };
}

/** Returns the connections for which both hosts have idle processors, or the reason why that is only one. */
function spareConnections(idle: readonly IdleProcessors[]): number | string {
  let most: number = limits.connections;
  for (const { host, count, starvedVm } of idle) {
    if (starvedVm !== undefined) return `${starvedVm} already waits for the processors of ${host}`;
    if (count === undefined) return `the processor load of ${host} is unknown`;
    most = Math.min(most, Math.floor(count / processorsPerConnection));
    if (most < 2) return `${host} has too few idle processors for more`;
  }
  return most;
}

/** Estimates how fast the hosts can compress and relay. A host without idle processors shares one with a guest. */
function workOf(
  { input, idle }: TransportQuestion,
  { kind, isRelayed }: Route,
  connections: number,
): Pick<ChosenTransport, "compression" | "relayBps"> {
  const processors = Math.max(sharedProcessor, Math.min(connections, ...idle.map(({ count = Infinity }) => count)));
  const wireBps = Math.min(knownRateBps(input) ?? assumedPace.rateBps, input.windowBps ?? Infinity);
  const relay = { bufferMs: relayBufferMs(wireBps), diskRatio: compressionRatioOf([]).ratio };
  const compression = { ...compressionRatioOf(input.history), bps: processors * perProcess.compressedBps };
  return {
    ...(isRelayed && { relayBps: processors * perProcess.plainBps }),
    ...(kind === "zstd" && { compression }),
    ...(kind === "relay" && { compression: { ...compression, relay } }),
  };
}

function problemsOf({ facts }: TransportQuestion, route: Route, connections: number): readonly CheckResult[] {
  return knownProblems({ ...facts, stream: streamOn(facts, route, connections) });
}

function problemOfParallelConnections(question: TransportQuestion, route: Route): string | undefined {
  const known = new Set(problemsOf(question, route, 1).map(({ rule }) => rule));
  return problemsOf(question, route, 2).find(({ rule }) => !known.has(rule))?.message;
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

/** Memory that one process of the relay carries with TLS, without compression and at level 1 of zstd (bench copy). */
const perProcess = { plainBps: 7e9, compressedBps: 2e9 } as const;
/** The relay's process, and QEMU's thread. */
const processorsPerConnection = 1.4;
const sharedProcessor = 0.5;
/** Writes of the guest wait behind the 16 MiB that QEMU has in flight for each disk: at this rate, for two seconds. */
const leastRelayedDiskBps = 67e6;
/** Measuring the load of the hosts, and starting more connections, takes up to this long. */
const leastSavedMs = 500;
/** A copy of this length tries more connections if only they can show what the link carries. */
const leastTrialMs = 3_000;
