/**
 * Calculates how long several moves take together. Simulates admission and the links from one end of a move to the
 * next. Each move has its predicted rate, or less if it shares the budget or the free capacity of a link (weighted
 * max-min fairness, as for running moves) or the migration interface of a host. Pure.
 */
import { maxMin, pathFinder } from "@trunkline/fabric";
import type { PathFinder, PathLink } from "@trunkline/fabric";
import type { Network, Prediction } from "@trunkline/model";
import { admit } from "../admission/admit.ts";
import type { MoveInFlight } from "../admission/admit.ts";
import { queued } from "./queued-step.ts";
import type { QueuedStep } from "./queued-step.ts";
import { otherTrafficBps } from "@trunkline/model";
import { rateBeside } from "../rates/link-yield.ts";
import { sumOf } from "../sum-of.ts";

export interface TimedStep extends QueuedStep {
  readonly predicted: Prediction;
  /** Steps that must end before this one is requested. Steps that are not in the list count as ended. */
  readonly after: readonly number[];
  readonly roomAfter?: readonly number[];
}

export class Timeline {
  readonly totalMs: number;
  readonly #times: ReadonlyMap<number, Times>;
  readonly #steps: ReadonlyMap<number, TimedStep>;

  constructor(steps: readonly TimedStep[], times: ReadonlyMap<number, Times>) {
    this.#steps = new Map(steps.map((step) => [step.step, step]));
    this.#times = times;
    this.totalMs = Math.round(Math.max(0, ...[...times.values()].map(({ endMs }) => endMs)));
  }

  startMs(step: number): number {
    return Math.round(this.#times.get(step)?.startMs ?? 0);
  }

  /** Prediction for the step among the others. It takes longer if they leave it less bandwidth. */
  predicted(step: number): Prediction {
    const predicted = this.#steps.get(step)?.predicted ?? noPrediction;
    const times = this.#times.get(step);
    const tookMs = times === undefined ? 0 : Math.round(times.endMs - times.startMs);
    if (tookMs <= predicted.totalMs) return predicted;
    const bps = (predicted.bytes * 8 * 1000) / tookMs;
    const share = `limited to ${Math.round(bps / 1e6)} Mbit/s, its share of the links`;
    return { ...predicted, totalMs: tookMs, basis: `${predicted.basis}, ${share}` };
  }
}

interface Times {
  readonly startMs: number;
  readonly endMs: number;
}

interface Flying {
  readonly step: TimedStep;
  readonly claim: MoveInFlight;
  readonly startMs: number;
  leftMs: number;
}

/** Steps that can never start have no time. `wavesOf` lists them. */
export function timelineOf(steps: readonly TimedStep[], network: Network, pathOf = pathFinder(network)): Timeline {
  const times = new Map<number, Times>();
  const present = new Set(steps.map(({ step }) => step));
  let waiting = [...steps];
  let flying: Flying[] = [];
  let nowMs = 0;
  for (;;) {
    const due = waiting.filter(({ after, roomAfter = [] }) =>
      [...after, ...roomAfter].every((step) => !present.has(step) || times.has(step)),
    );
    const inFlight = flying.map(({ claim }) => claim);
    const { start: started } = admit({
      waiting: due.map(queued),
      inFlight,
      network,
      automation: { paused: false },
      pathOf,
    });
    const start = new Map<string, number | undefined>(started.map(({ id, rateBps }) => [id, rateBps]));
    for (const step of due) {
      const { request } = queued(step);
      if (!start.has(request.id)) continue;
      const rateBps = start.get(request.id);
      const claim = { ...request, ...(rateBps === undefined ? {} : { maxRateBps: rateBps }) };
      flying.push({ step, claim, startMs: nowMs, leftMs: step.predicted.totalMs });
    }
    waiting = waiting.filter((step) => !start.has(queued(step).request.id));
    if (flying.length === 0) return new Timeline(steps, times);
    const speeds = speedsOf(flying, network, pathOf);
    const untilMs = Math.min(...flying.map(({ leftMs }, at) => leftMs / (speeds[at] ?? 1)));
    nowMs += untilMs;
    for (const [at, one] of flying.entries()) one.leftMs -= untilMs * (speeds[at] ?? 1);
    for (const { step, startMs, leftMs } of flying)
      if (leftMs <= roundingMs) times.set(step.step, { startMs, endMs: nowMs });
    flying = flying.filter(({ leftMs }) => leftMs > roundingMs);
  }
}

const roundingMs = 1e-6;

/** Speed of each move as a share of its speed alone. */
function speedsOf(flying: readonly Flying[], network: Network, pathOf: PathFinder): readonly number[] {
  const links = new Map<string, { readonly at: number; readonly rateBps: number }>();
  const numbersOf = (direction: string, rateBps: number | undefined): readonly number[] => {
    if (rateBps === undefined || rateBps === Infinity) return [];
    const known = links.get(direction) ?? { at: links.size, rateBps };
    links.set(direction, known);
    return [known.at];
  };
  const interfaceBps = new Map(network.hosts.map(({ name, migration }) => [name, migration?.rateBps]));
  const flows = flying.map(({ step: { source, target, predicted } }) => {
    const flowPath = network.links.length === 0 ? undefined : pathOf(source, target);
    const path = [
      ...(flowPath?.kind === "known" ? flowPath.links : []).flatMap(({ id, from, link }) =>
        numbersOf(`${id} from ${from}`, link.moveBudget?.rateBps),
      ),
      ...[...Map.groupBy(flowPath?.kind === "known" ? flowPath.links : [], ({ hop }) => hop).values()].flatMap(
        (parallel) =>
          numbersOf(parallel.map(({ id, from }) => `room of ${id} from ${from}`).join(), sumOf(parallel, roomBps)),
      ),
      ...numbersOf(`sent by ${source}`, interfaceBps.get(source)),
      ...numbersOf(`received by ${target}`, interfaceBps.get(target)),
    ];
    return { path: [...new Set(path)], capBps: aloneBps(predicted) };
  });
  const { ratesBps } = maxMin(
    flows,
    [...links.values()].map(({ rateBps }) => rateBps),
  );
  return flows.map(({ capBps }, at) => Math.min(1, (ratesBps[at] ?? capBps) / capBps));
}

/** The rate that the limiter of running moves will allow beside the measured traffic. */
function roomBps({ link: { a, capacityBps, measured }, from }: PathLink): number {
  if (capacityBps === undefined) return Infinity;
  return rateBeside(capacityBps, otherTrafficBps(measured, a.device === from) ?? 0);
}

const aloneBps = ({ bytes, totalMs }: Prediction): number => Math.max(1, (bytes * 8 * 1000) / Math.max(1, totalMs));

const noPrediction: Prediction = {
  totalMs: 0,
  downtimeMs: 0,
  bytes: 0,
  rounds: 0,
  converges: true,
  basis: "not predicted",
};
