/**
 * Chooses the simplest way to copy memory that is expected to end, and gives the reason. If there is none, the move
 * is blocked and the alternatives are listed, unless the operator requested this mode.
 */
import type {
  CheckResult,
  DirtySample,
  MoveMode,
  MoveOptions,
  PostCopyPolicy,
  Prediction,
  TransferPlan,
} from "@trunkline/model";
import { samplesAtKeptRates, showsNoWrites, withHiddenRate, withWorstLong } from "./dirty-samples.ts";
import { firstDowntimeMs } from "./downtime-ladder.ts";
import type { ChosenTransport } from "./choose-transport.ts";
import { predict } from "./predict.ts";
import type { PredictionInput } from "./predict.ts";

export interface TransferChoice {
  readonly plan: TransferPlan;
  readonly predicted: Prediction;
  readonly check: CheckResult;
}

export interface TransferSpec extends Pick<MoveOptions, "mode" | "deadlineMs" | "allowPostCopy" | "compress"> {
  readonly transport: ChosenTransport;
  readonly postCopyPolicy?: PostCopyPolicy;
}

export function chooseTransfer(
  {
    mode,
    deadlineMs = Infinity,
    allowPostCopy: isRequested = false,
    postCopyPolicy = "asked",
    transport: { compression, relayBps, refusal, ...transport },
    compress,
  }: TransferSpec,
  subject: string,
  asked: PredictionInput,
): TransferChoice {
  const allowPostCopy = postCopyPolicy === "allowed" || (isRequested && postCopyPolicy === "asked");
  // On a very slow link the buffers take longer than the limit, as QEMU's own socket would.
  const bufferMs = Math.min(compression?.relay?.bufferMs ?? 0, Math.floor(asked.maxDowntimeMs / 2));
  const maxDowntimeMs = asked.maxDowntimeMs - bufferMs;
  const downtimeRises = mode === "auto";
  const firstLimitMs = firstDowntimeMs(asked.roundTripMs);
  const { kind, connections } = transport;
  const isSingle = kind === "plain" || (kind === "relay" && connections === 1);
  const input = { ...asked, maxDowntimeMs, downtimeRises, connections, compression, relayBps };
  const plain = predict(input);
  const throttled = predict({ ...input, autoConverge: defaultThrottle });
  const isBounded = deadlineMs !== Infinity;
  const bounds = {
    maxDowntimeMs,
    downtimeRises,
    ...(downtimeRises && firstLimitMs > firstDowntimeMs() ? { firstDowntimeMs: firstLimitMs } : {}),
    ...(isSingle ? {} : { connections }),
    ...(kind === "plain" || kind === "parallel" ? {} : { transport: kind }),
    ...(relayBps === undefined ? {} : { isRelayed: true }),
    ...(compress === true ? { compress } : {}),
    ...(allowPostCopy && isBounded ? { postCopy: "at-deadline" as const } : {}),
  };
  const choices: Readonly<Record<Exclude<MoveMode, "auto">, Omit<TransferChoice, "check">>> = {
    precopy: { plan: { mode: "precopy", ...bounds }, predicted: plain },
    "auto-converge": {
      plan: { mode: "auto-converge", autoConverge: defaultThrottle, ...bounds },
      predicted: throttled,
    },
    postcopy: {
      plan: { mode: "postcopy", ...bounds, postCopy: "after-first-round" },
      predicted: predict({ ...input, postCopy: true }),
    },
  };
  const judged = (
    choice: Omit<TransferChoice, "check">,
    severity: CheckResult["severity"],
    message: string,
    fix?: string,
  ): TransferChoice => {
    const check = { rule: "convergence", severity, subject, message, fix } as const;
    return { plan: choice.plan, predicted: { ...choice.predicted, transport }, check };
  };
  if (refusal !== undefined)
    return { ...judged(choices.precopy, "block", refusal.message), check: { ...refusal, severity: "block", subject } };
  if (mode === "postcopy" && postCopyPolicy === "never")
    return judged(
      choices.postcopy,
      "block",
      "one of the hosts does not allow post-copy",
      "use --mode auto, or change migration.postCopy of the inventory",
    );
  if (mode === "postcopy") return judged(choices.postcopy, "warn", `as requested, ${postCopyRisk}`);
  if (mode !== "auto") {
    const choice = choices[mode];
    if (choice.predicted.verdict === "converges") return judged(choice, "pass", `${ends} with ${mode}, as requested`);
    const isSure = choice.predicted.verdict === "does-not-converge";
    const message = `${isSure ? doesNotEnd : mayNotEnd} with ${mode}, as requested`;
    return judged(choice, isSure ? "warn" : "unknown", message, remedies(mode));
  }
  if (allowPostCopy && plain.verdict !== "converges")
    return judged(
      choices.postcopy,
      "warn",
      `${plain.verdict === "uncertain" ? mayNotEnd : doesNotEnd}: ${postCopyRisk}`,
    );
  const withFallback = { ...choices.precopy, plan: { ...choices.precopy.plan, autoConverge: fallbackThrottle } };
  const isInTime = ({ totalMs }: Prediction): boolean => totalMs <= deadlineMs;
  if (plain.verdict === "converges" && (isInTime(plain) || !isInTime(throttled)))
    return isInTime(plain)
      ? judged(withFallback, "pass", `${ends} without slowing down the guest`)
      : judged(withFallback, "warn", tooLate(plain, deadlineMs), "use a higher --rate, or a later --deadline");
  if (plain.verdict === "converges")
    return judged(
      choices["auto-converge"],
      "warn",
      `${tooLate(plain, deadlineMs)}; if the guest is slowed down, it finishes in time`,
    );
  const { dirtied = [] } = input;
  if (showsNoWrites(dirtied) && !(dirtied.length === 0 ? throttled : plain).converges) {
    const predicted = {
      ...predict({ ...input, dirtied: [{ overMs: 1_000, bytes: 0 }] }),
      verdict: "uncertain",
    } as const;
    return judged({ ...withFallback, predicted }, "unknown", tooSlowToMeasure);
  }
  if (throttled.converges) {
    const doubt = plain.converges ? undefined : throttleDoubt(input);
    if (doubt !== undefined) return judged(choices["auto-converge"], "block", doubt, remedies("auto", "auto-converge"));
    const why = plain.verdict === "uncertain" ? mayNotEnd : doesNotEnd;
    // On a slow link, the source has enough CPU time to send only the changes of repeated pages.
    const isSlow = (asked.rateBps ?? Infinity) <= slowBps && isSingle && compress !== false;
    const compressed = isSlow ? ", and for repeated pages only the changes are sent" : "";
    const message = `${why}: the guest is slowed down as much as necessary (auto-converge)${compressed}`;
    const { plan, predicted } = choices["auto-converge"];
    const choice = { plan: isSlow ? { ...plan, compress: true } : plan, predicted };
    // The copy itself will show whether throttling is needed, so an uncertain prediction is no warning.
    return judged(choice, plain.verdict === "uncertain" ? "pass" : "warn", message);
  }
  return judged(choices["auto-converge"], "block", `${doesNotEnd}, even if the guest is slowed down`, remedies("auto"));
}

/** Returns why throttling may not be enough for writes that the samples do not show. */
function throttleDoubt(input: PredictionInput): string | undefined {
  const endsWith = (dirtied: readonly DirtySample[]): boolean =>
    predict({ ...input, dirtied, autoConverge: defaultThrottle }).converges;
  if (!endsWith(withHiddenRate(input.dirtied ?? []))) return tooFastToMeasure;
  return endsWith(samplesAtKeptRates(input)) ? undefined : `${mayNotEnd}, even if the guest is slowed down`;
}

/** True if throttling ends the copy of the worst guest that could be behind the samples. */
export const endsWithThrottling = (input: PredictionInput, dirtied: readonly DirtySample[]): boolean =>
  predict({ ...input, dirtied: withWorstLong(dirtied), downtimeRises: true, autoConverge: fallbackThrottle }).converges;

const tooLate = ({ totalMs }: Prediction, deadlineMs: number): string =>
  `the copy finishes, but only after ${Math.ceil(totalMs / 1000)} s, and the deadline is ${Math.round(deadlineMs / 1000)} s`;

const ends = "the copy finishes";
const postCopyRisk =
  "after one round, the guest continues on the target while the rest is sent (post-copy); from then on, the VM is lost if either " +
  "host fails, and paused while the hosts cannot reach each other";
const mayNotEnd = "the copy may not finish";
const doesNotEnd = "the guest changes its memory faster than it can be sent, so the copy does not finish";

const tooSlowToMeasure =
  "no write of the guest was measured, but on this slow link a few can keep the copy from finishing; the guest is then slowed down, and the migration is cancelled if that does not help";
const tooFastToMeasure = `the guest rewrites its memory faster than can be measured, so ${mayNotEnd} even if the guest is slowed down`;

const remedies = (mode: MoveMode, trial: MoveMode = "precopy"): string =>
  [
    "use a higher --rate, or a longer --max-downtime",
    ...(mode === "precopy" ? ["use --mode auto, which slows the guest down"] : []),
    "migrate when the guest writes less",
    ...(mode === "auto" ? ["--allow-postcopy always finishes the copy", `--mode ${trial} tries it anyway`] : []),
  ].join("; ");

/**
 * QEMU compares 2 to 2.5 GB of pages per second (docs/xbzrle.txt), in the thread that sends. Far below this rate,
 * compression delays nothing. The rate from which it no longer pays off was not measured.
 */
const slowBps = 1e9;

/** QEMU's defaults for `cpu-throttle-initial` and `cpu-throttle-increment`. */
const defaultThrottle = { initial: 20, increment: 10 } as const;
/**
 * Throttling for a guest that turns out to be busier than predicted. Without it, the copy would never end if the guest
 * dirties nearly as much memory as is sent.
 */
const fallbackThrottle = { ...defaultThrottle, share: 90 } as const;
