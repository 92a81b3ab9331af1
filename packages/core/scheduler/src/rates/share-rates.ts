/**
 * Divides the bandwidth of links among running migrations by weighted max-min fairness: the rate of a migration can
 * only rise if that of a slower or equal one falls. Pure.
 */
import { maxMin } from "@trunkline/fabric";
import type { MoveId } from "@trunkline/model";
import { rateStepBps } from "../limits.ts";

export interface SharingMove {
  readonly id: MoveId;
  /** Links with a limit on the path of the migration, without duplicates. */
  readonly links: readonly string[];
  readonly askedBps?: number;
  readonly weight?: number;
}

/**
 * @param leftBps bandwidth for migrations on each link.
 * @returns rates in whole steps of libvirt, at least one step so that every migration makes progress. Migrations
 * without a limit are left out. The order of the migrations has no effect.
 */
export function shareRates(
  moves: readonly SharingMove[],
  leftBps: ReadonlyMap<string, number>,
): ReadonlyMap<MoveId, number> {
  const ordered = moves.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const ids = [...new Set(ordered.flatMap(({ links }) => links))].filter((id) => leftBps.has(id)).toSorted();
  const place = new Map(ids.map((id, at) => [id, at]));
  const { ratesBps } = maxMin(
    ordered.map(({ links, askedBps, weight }) => ({
      path: links.flatMap((id) => place.get(id) ?? []),
      capBps: askedBps,
      weight,
    })),
    ids.map((id) => leftBps.get(id) ?? 0),
  );
  const bounded = ordered.flatMap((move, at) => {
    const bps = ratesBps[at] ?? Infinity;
    return Number.isFinite(bps) ? [{ move, bps, steps: wholeSteps(bps) }] : [];
  });
  distributeRemainder(bounded, leftBps);
  return new Map(bounded.map(({ move, steps }) => [move.id, steps * rateStepBps]));
}

interface InSteps {
  readonly move: SharingMove;
  readonly bps: number;
  steps: number;
}

const wholeSteps = (bps: number): number => Math.max(1, Math.floor(bps / rateStepBps));

/** Gives the bandwidth left by rounding to the migrations that lost most by it, at most one step each. */
function distributeRemainder(moves: readonly InSteps[], leftBps: ReadonlyMap<string, number>): void {
  const rest = new Map(leftBps);
  const take = ({ links }: SharingMove, bps: number): void => {
    for (const id of links) rest.set(id, (rest.get(id) ?? Infinity) - bps);
  };
  for (const { move, steps } of moves) take(move, steps * rateStepBps);
  const lost = ({ bps, steps }: InSteps): number => bps - steps * rateStepBps;
  for (const one of moves.toSorted((a, b) => lost(b) - lost(a))) {
    const { move, steps } = one;
    const isWanted = (steps + 1) * rateStepBps <= (move.askedBps ?? Infinity);
    const hasRoom = move.links.every((id) => (rest.get(id) ?? Infinity) >= rateStepBps);
    if (!isWanted || !hasRoom || lost(one) <= 0) continue;
    one.steps += 1;
    take(move, rateStepBps);
  }
}
