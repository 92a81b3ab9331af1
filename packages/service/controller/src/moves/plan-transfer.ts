import {
  chooseTransfer,
  chooseTransport,
  closerSamples,
  CopyCorrector,
  diskCopiesOf,
  endsWithThrottling,
  fastestWrites,
  isOnEdge,
  knownRateBps,
  longSampleMs,
  memoryPathBps,
  needsSynchronousWrites,
  paceOf,
  portWaitMsOf,
  predict,
  shortSampleMs,
  usualDowntimeMs,
  withWorstLong,
  worstOf,
} from "@trunkline/migration";
import { defined, isDrillVm } from "@trunkline/model";
import type {
  EncryptionQuestion,
  IdleProcessors,
  MoveFacts,
  PredictionInput,
  TransferChoice,
} from "@trunkline/migration";
import type { DirtySample, DiskCopy, Inventory, MoveRequest, PostCopyPolicy, VmId } from "@trunkline/model";
import { msSince } from "@trunkline/ports";
import type { Journal } from "@trunkline/ports";
import { rateStepBps } from "@trunkline/scheduler";
import type { DirtyRates } from "../facts/dirty-rate-watch.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { JudgedMove } from "./judged-move.ts";
import { finished, finishedBeside, historyOf, isSamePath, recentOf } from "./move-history.ts";

const limits = {
  /** Maximum number of close measurements for a guest whose copy might not converge. Each takes about five seconds. */
  dirtyRateTimes: 3,
  historyRows: 100,
  /** Copies below this rate have met a slow link, whatever the capacities say. Faster ones may have waited for processors. */
  narrowBps: 0.8e9,
  /** From this predicted duration on, the measurements of the dirty rate add less than a fifth. */
  knownCopyMs: 45_000,
  /** Time after a migration in which the last reading of its VM may still cover its arrival. */
  arrivalMs: 4_000,
} as const;

export interface PlannedTransfer extends TransferChoice {
  readonly refined?: Promise<Pick<TransferChoice, "predicted" | "check">>;
  readonly predictWith?: JudgedMove["predictWith"];
  readonly correct?: JudgedMove["correct"];
}

export async function planTransfer(
  world: InformedWorld,
  journal: Journal,
  request: MoveRequest,
  {
    facts,
    rateBps,
    roomBps,
    dirtyRate,
    firstSample,
    mayGoAhead,
    isPlanned,
    isBusy,
    isQuiet,
    isCandidate,
    encryption,
    idleProcessors,
  }: {
    readonly facts: MoveFacts;
    readonly rateBps: number | undefined;
    /** The rate that other traffic leaves. It is no limit of the move, because that traffic may end. */
    readonly roomBps: number | undefined;
    readonly dirtyRate: DirtyRates;
    /** The running first measurement of the dirty rate; absent: use cached samples. */
    readonly firstSample: Promise<readonly DirtySample[]> | undefined;
    /** True if the move can begin during the measurement. */
    readonly mayGoAhead: boolean;
    readonly isPlanned: boolean;
    /** True if the guest is known to use much CPU time. */
    readonly isBusy: boolean;
    /** True if the guest is known to use little CPU time. */
    readonly isQuiet: boolean;
    /** Load balancing tries one VM after another, so it measures longer only if this can change the verdict. */
    readonly isCandidate: boolean;
    readonly encryption: EncryptionQuestion;
    readonly idleProcessors: (arrived: readonly VmId[]) => Promise<readonly IdleProcessors[]>;
  },
  signal: AbortSignal,
): Promise<PlannedTransfer> {
  const ofVm = await journal.pageMoves({ vm: request.vm, isOver: true, limit: limits.historyRows });
  const ofAny = await journal.pageMoves({ host: request.target, isOver: true, limit: limits.historyRows });
  const disks = diskCopiesOf(facts);
  const pathBps = memoryPathBps(facts.fabric, request.source, request.target);
  const declared = declaredBps(world.inventory, facts);
  const ofPair = finishedBeside(ofAny, (move) => isSamePath(move, request));
  // One copy does not overrule the speed of a link, and a drill visits each host, but not each pair of hosts.
  const isOfDrill = ({ vm, source, target }: MoveRequest): boolean =>
    isDrillVm(vm) && [source, target].some((host) => host === request.source || host === request.target);
  const onPath = recentOf(
    ofPair.length > 1 ? ofPair : finishedBeside(ofAny, (move) => isSamePath(move, request) || isOfDrill(move.request)),
  );
  const expectedBps = lowerOf(rateBps, roomBps);
  const [pace, portWaitMs] = [paceOf(onPath), portWaitMsOf(facts)];
  const known: PredictionInput = {
    memoryInUseBytes: facts.vm.memoryInUseBytes,
    ...(facts.vm.needs?.hugePageKiB === undefined ? {} : { hasHugePages: true }),
    memoryMiB: facts.vm.memoryMiB,
    history: historyOf(ofVm.flatMap((move) => finished(move, request.source))),
    pace: { ...pace, prepareMs: pace.prepareMs + portWaitMs },
    rateBps: lowerOf(expectedBps ?? declared, pathBps),
    // Compare with a tolerance of one step, because the requested rate is rounded to steps as well.
    isShare:
      expectedBps !== undefined &&
      expectedBps + rateStepBps <= Math.min(request.maxRateBps ?? Infinity, declared ?? Infinity),
    ...windowBoundOf(facts.migrationNetwork),
    roundTripMs: facts.migrationNetwork.roundTripMs,
    maxDowntimeMs: request.maxDowntimeMs ?? usualDowntimeMs(facts.migrationNetwork.roundTripMs),
    checksWithinRounds: facts.sourceHost.known && facts.sourceHost.value.hypervisorVersion.major >= 10,
    ...copiedDisksOf(disks, rateBps),
  };
  const reachedBps = knownRateBps({ ...known, rateBps: declared });
  const isNarrow = reachedBps !== undefined && reachedBps < limits.narrowBps;
  world.knowledge.pathRates.set(
    `${request.source} ${request.target}`,
    isNarrow ? reachedBps : (declared ?? reachedBps),
  );
  const question = { ...encryption, options: request, facts, input: known, idle: [] };
  // A copy that gains nothing from more connections does not need the load of the hosts.
  let transport = chooseTransport(question);
  if (transport.connections > 1) {
    const arrived = ofAny
      .filter(({ changedAt }) => msSince(world.clock, changedAt) < limits.arrivalMs)
      .map((move) => move.request.vm);
    transport = chooseTransport({ ...question, idle: await idleProcessors(arrived) });
  }
  const input = { ...known, compression: transport.compression, relayBps: transport.relayBps };
  const { mode = "precopy" } = request;
  const spec = { ...request, mode, transport, postCopyPolicy: postCopyPolicyOf(world.inventory, request) };
  const copied = { disks, ...(needsSynchronousWrites(facts) ? { synchronousWrites: true } : {}) };
  const linkBps = transport.compression && reachedBps;
  const rest = defined({
    ...(disks.length === 0 ? {} : copied),
    rateBps,
    linkBps,
    portWaitMs: portWaitMs === 0 ? undefined : portWaitMs,
  });
  const choose = (dirtied: readonly DirtySample[]): TransferChoice => {
    const choice = chooseTransfer(spec, request.vmName, { ...input, dirtied });
    return { ...choice, plan: { ...choice.plan, ...rest } };
  };
  const corrector = new CopyCorrector(input);
  const correctWith =
    (dirtied: () => readonly DirtySample[]): JudgedMove["correct"] =>
    (progress) => {
      const seen = corrector.observe(progress);
      if (seen === undefined) return undefined;
      const measuredSpec = { ...spec, transport: { ...transport, compression: seen.compression } };
      return chooseTransfer(measuredSpec, request.vmName, { ...seen, dirtied: dirtied() }).predicted;
    };
  const isSafe =
    (mayGoAhead || isPlanned) && !isCandidate && endsAnyway(spec, choose([fastestWrites(facts.vm.memoryMiB)]));
  const measured = dirtyRate.samplesOf(request.vm);
  if (mayGoAhead && firstSample !== undefined && measured.length <= 1 && request.guest === undefined) {
    const ahead = choose(measured);
    if (
      (isSafe && ahead.check.severity !== "block") ||
      (measured.length === 0 && !isBusy && goesAhead(ahead, isQuiet && input.history.length > 0))
    ) {
      let latest = measured;
      const refined = firstSample.then((first) => adviceOf(choose((latest = first))));
      return { ...ahead, refined, correct: correctWith(() => latest) };
    }
  }
  if (isPlanned && isSafe && isQuiet) return choose(measured);
  const first = (await firstSample) ?? dirtyRate.samplesOf(request.vm);
  const isEnough =
    first.length > 0 &&
    ((isSafe && choose(first).check.severity !== "block") ||
      (isQuiet && goesAhead(choose([...first, worstOf(first)]), true)) ||
      (isCandidate && predict({ ...input, dirtied: withWorstLong(first) }).verdict === "converges"));
  // A longer measurement could not refuse such a migration, and the copy itself corrects the prediction.
  const mayBegin = (samples: readonly DirtySample[]): boolean => {
    const choice = choose(samples);
    const isPlain = choice.plan.mode === "precopy" && facts.stream?.mayPostCopy !== true;
    return mayGoAhead && isPlain && endsAnyway(spec, choice) && endsWithThrottling(input, samples);
  };
  const dirtied =
    firstSample === undefined || isEnough
      ? first
      : await dirtyRateOf(first, { input, request, facts, dirtyRate, mayBegin }, signal);
  if (dirtied.length === 0) {
    const assumed = choose(dirtied);
    const hasFailed = firstSample !== undefined && !isCandidate && assumed.check.severity === "pass";
    const isEverySpeedFine =
      predict({ ...input, dirtied: [fastestWrites(facts.vm.memoryMiB)] }).verdict === "converges";
    if (!hasFailed || isEverySpeedFine) return assumed;
    const message = `it is unknown whether the copy finishes without slowing down the guest, because ${request.source} did not measure how fast the guest changes its memory`;
    return { ...assumed, check: { ...assumed.check, severity: "unknown", message } };
  }
  return {
    ...choose(dirtied),
    correct: correctWith(() => dirtied),
    predictWith: (share) => choose(dirtied.map((sample) => ({ ...sample, bytes: sample.bytes * share }))).predicted,
  };
}

/** The lower of the rates of the target's network card and of the links to it. */
export function declaredBps(
  { hosts }: Inventory,
  { source, target, fabric, migrationNetwork }: MoveFacts,
): number | undefined {
  const main = hosts.find(({ name }) => name === target)?.migration;
  const other = main?.also?.find(({ address }) => address === migrationNetwork.targetAddress);
  return lowerOf((other ?? main)?.rateBps ?? migrationNetwork.rateBps, memoryPathBps(fabric, source, target));
}

export const lowerOf = (one: number | undefined, other: number | undefined): number | undefined =>
  one === undefined || other === undefined ? (one ?? other) : Math.min(one, other);

function copiedDisksOf(disks: readonly DiskCopy[], boundBps: number | undefined): Pick<PredictionInput, "disks"> {
  if (disks.length === 0) return {};
  const sum = (bytes: (disk: DiskCopy) => number): number => disks.reduce((total, disk) => total + bytes(disk), 0);
  const size = {
    capacityBytes: sum(({ capacityBytes }) => capacityBytes),
    allocatedBytes: sum(({ allocatedBytes }) => allocatedBytes),
    largestBytes: Math.max(...disks.map(({ capacityBytes }) => capacityBytes)),
  };
  return { disks: { ...size, count: disks.length, boundBps } };
}

/**
 * For a short copy one dirty-rate measurement is enough. Auto-converge covers guests that write more than expected.
 * @param isKnown the guest is quiet, and earlier migrations or the first measurement have shown how much it writes.
 */
const goesAhead = ({ plan, predicted }: TransferChoice, isKnown: boolean): boolean =>
  plan.mode === "precopy" &&
  plan.autoConverge !== undefined &&
  predicted.verdict === "converges" &&
  (longSampleMs(predicted.totalMs) === undefined || (isKnown && predicted.totalMs < limits.knownCopyMs));

/** True if no dirty rate could refuse the migration or choose post-copy. The copy itself then shows whether to throttle. */
const endsAnyway = (
  { mode, deadlineMs }: Pick<MoveRequest, "mode" | "deadlineMs">,
  { plan, predicted }: TransferChoice,
): boolean => mode === "auto" && deadlineMs === undefined && plan.autoConverge !== undefined && predicted.converges;

/** Turns a block into a warning: the running move throttles the guest if necessary and is cancelled if it cannot converge. */
const adviceOf = ({ predicted, check }: TransferChoice): Pick<TransferChoice, "predicted" | "check"> => ({
  predicted,
  check: check.severity === "block" ? { ...check, severity: "warn" } : check,
});

interface DirtyRateQuestion {
  readonly input: PredictionInput;
  readonly request: MoveRequest;
  readonly facts: MoveFacts;
  readonly dirtyRate: DirtyRates;
  readonly mayBegin: (samples: readonly DirtySample[]) => boolean;
}

/**
 * Measures the dirty rate for one second, longer for long moves, and in short intervals if the copy might not converge (dirty-samples.ts of
 * @trunkline/migration). Borderline results are measured again.
 */
async function dirtyRateOf(
  first: readonly DirtySample[],
  { input, request: { vm, source }, facts: { sourceState }, dirtyRate, mayBegin }: DirtyRateQuestion,
  signal: AbortSignal,
): Promise<readonly DirtySample[]> {
  const isIdle = sourceState.kind === "present" && sourceState.power === "running" && sourceState.job === "none";
  // Use the existing samples if there are several, because they come from an earlier, complete measurement.
  if (first.length !== 1 || !isIdle) return first;
  const measure = async (overMs: number): Promise<readonly DirtySample[]> => {
    const samples = await dirtyRate.measure(source, vm, overMs, signal);
    // The samples can expire during a measurement that fails.
    return samples.length > 0 ? samples : first;
  };
  const longMs = longSampleMs(predict({ ...input, dirtied: first }).totalMs);
  if (longMs === undefined) return first;
  if (mayBegin(first)) {
    // Only a short measurement shows a guest that rewrites a few pages very fast.
    const close = await measure(shortSampleMs);
    if (mayBegin(close)) return close;
  }
  let seen = await measure(longMs);
  if (predict({ ...input, dirtied: [...seen, worstOf(seen)] }).verdict === "converges") return seen;
  let cannotMs = 0;
  for (let time = 0; time < limits.dirtyRateTimes; time += 1) {
    for (const overMs of closerSamples(input.maxDowntimeMs, longMs)) {
      // Skips intervals that are too short for the hypervisor.
      if (overMs <= cannotMs) continue;
      const before = seen.length;
      seen = await measure(overMs);
      if (seen.length === before) cannotMs = overMs;
    }
    if (!isOnEdge({ ...input, dirtied: seen })) break;
  }
  return seen;
}

/** A move that copies disks or runs peer-to-peer cannot use post-copy, so `allowed` counts as `asked` for it. */
export function postCopyPolicyOf({ hosts }: Inventory, request: MoveRequest): PostCopyPolicy {
  const { source, target, driver, copyStorage } = request;
  const isPossible = driver === "client" && copyStorage === undefined;
  const ends = hosts.filter(({ name }) => name === source || name === target);
  const text = new Set(ends.map(({ migration }) => migration?.postCopy ?? "asked"));
  return text.has("never") ? "never" : text.has("asked") || !isPossible ? "asked" : "allowed";
}

/** TCP sends at most one window per round trip (RFC 9293, 3.8.6). */
function windowBoundOf({
  windowBytes,
  roundTripMs,
}: MoveFacts["migrationNetwork"]): Pick<PredictionInput, "windowBps"> {
  if (windowBytes === undefined || roundTripMs === undefined || roundTripMs <= 0) return {};
  return { windowBps: (windowBytes * 8 * 1000) / roundTripMs };
}
