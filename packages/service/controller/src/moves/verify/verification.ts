import { withConnectedNics } from "@trunkline/migration";
import { hostName, messageOf, isBefore, timestampAfter } from "@trunkline/model";
import type { CheckResult, ClientFigures, MoveRequest, Unreached } from "@trunkline/model";
import { timelineOf } from "@trunkline/ports";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import type { JudgedMove } from "../judged-move.ts";
import { broadcastsReceived } from "./broadcasts.ts";
import { openSession } from "./client-session.ts";
import { watchEvpn } from "./evpn-watch.ts";
import { followAddresses } from "./guest-addresses.ts";
import { withPings } from "./listener.ts";
import { lostFrames } from "./lost-frames.ts";
import { watchLearning } from "./mac-learning.ts";
import type { Learning } from "./mac-learning.ts";
import { NetworkWatch } from "./network-watch.ts";
import { judgeBroadcasts, judgeReach, wayBack, withLostFrames } from "./reach.ts";
import type { Broadcast, Reach, Reception } from "./reach.ts";
import { receivesTraffic } from "./received-traffic.ts";

const limits = {
  /** Timeout for an answer after the move. The target then announces the VM again. */
  reachMs: 3_000,
  /** Timeout for VMs that did not answer before the move. */
  unheardMs: 1_000,
  /** A silence that began this long before the predicted pause of the guest was not caused by the switch-over. */
  earlierSilenceMs: 5_000,
} as const;

export interface VerificationResult {
  readonly client: ClientFigures | undefined;
  readonly switchLearnedMs: number | undefined;
  /** True if the VM answered after the move. Null: unknown. */
  readonly reached: boolean | null;
  readonly unreached?: readonly Unreached[] | undefined;
  readonly evidence: readonly CheckResult[];
}

export interface Verification {
  watchClosely(): void;
  /** Called when the target reports that the guest runs. Later calls are ignored. */
  guestResumed(): void;
  result(signal: AbortSignal): Promise<VerificationResult>;
  stop(): Promise<void>;
}

export async function startVerification(
  world: InformedWorld,
  {
    request,
    facts: early,
    predicted,
    late,
  }: Pick<JudgedMove, "request" | "facts" | "late"> & Partial<Pick<JudgedMove, "predicted">>,
  signal: AbortSignal,
): Promise<Verification> {
  const [opened, evpn] = await Promise.all([
    openSession(world, early, signal),
    watchEvpn(world, { request, facts: early }, signal),
  ]);
  const session = opened !== undefined && "end" in opened ? opened : undefined;
  const remarks = opened === undefined || "end" in opened ? [] : [opened];
  const pings = new NetworkWatch(world, request, early.vm);
  const listener = session === undefined ? pings : withPings(session, pings);
  // If the late checks fail, the migration ends before its switch-over.
  const facts = (await late?.catch(() => undefined))?.facts ?? early;
  const learn = async (until: AbortSignal): Promise<Learning> =>
    await watchLearning(world, facts.fabric, withConnectedNics(facts.vm), request.target, until);
  const stopped = new AbortController();
  let learning: Promise<Learning> | undefined;
  let following: Promise<readonly CheckResult[]> | undefined;
  const resumed = new AbortController();
  const nics = followAddresses(world, request, facts, AbortSignal.any([resumed.signal, stopped.signal]));
  const announce = async (): Promise<readonly CheckResult[]> =>
    (await Promise.all(nics.map(async (nic) => await nic.announce(request, stopped.signal)))).flat();
  let switchOver: { readonly earliestAt: string; readonly announced: Promise<readonly CheckResult[]> } | undefined;
  const noteSwitchOver = (): NonNullable<typeof switchOver> => {
    listener.guestResumed();
    resumed.abort();
    const earliestAt = timestampAfter(world.clock.timestamp(), -(predicted?.downtimeMs ?? 0) - limits.earlierSilenceMs);
    return (switchOver ??= { earliestAt, announced: announce() });
  };

  return {
    watchClosely: () => {
      listener.watchClosely();
    },
    guestResumed: () => {
      if (learning !== undefined) return;
      noteSwitchOver();
      learning = learn(AbortSignal.any([signal, stopped.signal]));
      learning.catch(() => undefined);
      following = evpn?.follow(AbortSignal.any([signal, stopped.signal]));
      following?.catch(() => undefined);
    },
    result: async (askSignal) => {
      const { earliestAt, announced } = noteSwitchOver();
      const answer = listener.isAnswered(listener.wasHeard ? limits.reachMs : limits.unheardMs);
      const broadcasts = listener.wasHeard ? undefined : broadcastsReceived(world, request, facts, askSignal);
      const [first, isAnswered] = await Promise.all([learning ?? learn(askSignal), answer]);
      const isMissed = !isAnswered && listener.wasHeard;
      const hasLearned = first.evidence.every(({ severity }) => severity !== "warn");
      let learned = first;
      if (isMissed || !hasLearned) {
        const again = await announceAgain(world, request, isMissed, askSignal);
        const [second] = await Promise.all([
          hasLearned ? first : learn(askSignal),
          isMissed && listener.isAnswered(listener.timeoutMs),
        ]);
        learned = { learnedMs: hasLearned ? first.learnedMs : undefined, evidence: [...second.evidence, again] };
      }
      const followed = (await (following ?? evpn?.follow(askSignal))) ?? [];
      const { heard, client, evidence } = await listener.end();
      const received = heard.map((one) => ({
        ...one,
        fellSilentEarlier: one.lastAnswerAt !== null && isBefore(timelineOf(world.clock), one.lastAnswerAt, earliestAt),
      }));
      const further = await announced;
      const answered = await reachOf(world, { request, facts }, received, (await broadcasts) ?? [], askSignal);
      const { trial = [], ...seen } = await withTrial(world, { request, facts }, answered, askSignal);
      const { reached, unreached, check } = withLostFrames(
        request,
        seen,
        await lostFrames(world, facts, nics, askSignal),
      );
      return {
        client,
        switchLearnedMs: learned.learnedMs,
        reached,
        unreached,
        evidence: [check, ...trial, ...remarks, ...evidence, ...further, ...learned.evidence, ...followed],
      };
    },
    stop: async () => {
      stopped.abort();
      await listener.end();
    },
  };
}

/** A trial needs a result even if the VM answers no ping. Received traffic is weak evidence, because its host may send it. */
async function withTrial(
  world: InformedWorld,
  { request, facts }: Pick<JudgedMove, "request" | "facts">,
  reach: Reach,
  signal: AbortSignal,
): Promise<Reach & { readonly trial?: readonly CheckResult[] }> {
  const { vmName, target, isTrial } = request;
  const receives =
    isTrial === true && reach.reached === null ? await receivesTraffic(world, request, signal) : undefined;
  if (receives?.known !== true) return reach;
  if (receives.value)
    return {
      ...reach,
      trial: [
        { rule: "network-trial", severity: "pass", subject: target, message: `${vmName} still receives traffic` },
      ],
    };
  const message = `${vmName} runs on ${target}, but receives no traffic any more`;
  const unreached = withConnectedNics(facts.vm).nics.map(({ mac }): Unreached => ({ nic: mac, test: "traffic" }));
  return { reached: false, unreached, check: { ...reach.check, severity: "warn", message, fix: wayBack(request) } };
}

/**
 * Falls back to a broadcast test if the VM answers no ping.
 * @param early results from just after the switch-over. A failed test is repeated, because the path may not have been ready.
 */
async function reachOf(
  world: InformedWorld,
  { request, facts }: Pick<JudgedMove, "request" | "facts">,
  received: readonly Reception[],
  early: readonly Broadcast[],
  signal: AbortSignal,
): Promise<Reach> {
  const seen = judgeReach(request, received, "no host or client could monitor the VM");
  const answers = received.some(({ from, answeredAfter }) => from !== "target" && answeredAfter);
  if (seen.reached !== null || answers) return seen;
  const havePassed = withConnectedNics(facts.vm).nics.every(({ mac }) =>
    early.some(({ nic, hasArrived }) => nic === mac && hasArrived),
  );
  const broadcasts = havePassed ? early : await broadcastsReceived(world, request, facts, signal);
  if (broadcasts.length === 0) return seen;
  const heard = judgeBroadcasts(request, broadcasts);
  return heard.reached === null && received.some(({ fellSilentEarlier }) => fellSilentEarlier === true) ? seen : heard;
}

/** Repeats QEMU's announcement (RARP) from the target, in case the first one was lost or the path was not ready. */
async function announceAgain(
  world: InformedWorld,
  { vm, vmName, target }: MoveRequest,
  isMissed: boolean,
  signal: AbortSignal,
): Promise<CheckResult> {
  const what = isMissed
    ? `${vmName} did not answer in the network`
    : `switches did not learn the new port of ${vmName}`;
  const known = { rule: "announced-again", severity: "warn", subject: vmName } as const;
  const after = `${what} within ${limits.reachMs / 1000} s`;
  try {
    await world.hypervisor(hostName(target)).announce(vm, signal);
    return { ...known, message: `${after}, so ${target} announced the VM again` };
  } catch (error) {
    return { ...known, message: `${after}, and ${target} could not announce the VM again: ${messageOf(error)}` };
  }
}
