/**
 * Divides the bandwidth of a host uplink between traffic classes, as VMware's Network I/O Control does: first
 * reservations, then the rest by shares up to the limits. Unused bandwidth goes to other classes, so shares matter only
 * under contention. Applies only to sent traffic. No class gets more than its demand or limit, and the link is never
 * idle while a class needs more.
 */
import { assert } from "@trunkline/model";
import type { TrafficClass } from "../fabric.ts";
import { maxMin } from "./max-min.ts";

export interface ClassDemand {
  readonly demandBps: number;
  readonly reservationBps?: number;
  readonly shares?: number;
  readonly limitBps?: number;
}

export function shapeClasses(classes: readonly ClassDemand[], capacityBps: number): readonly number[] {
  assert(capacityBps >= 0, "a capacity is not negative");
  const wanted = classes.map(({ demandBps, limitBps }) => Math.min(demandBps, limitBps ?? Infinity));
  const reserved = classes.map(({ reservationBps }, at) => Math.min(reservationBps ?? 0, wanted[at] ?? 0));
  // If the reservations exceed the capacity, they are reduced proportionally.
  const granted = fillUp(reserved, reserved, capacityBps);
  const more = fillUp(
    wanted.map((bps, at) => bps - (granted[at] ?? 0)),
    classes.map(({ shares }) => shares ?? 1),
    Math.max(0, capacityBps - sum(granted)),
  );
  return granted.map((bps, at) => bps + (more[at] ?? 0));
}

/** Applies the host's settings to all classes. The default is one share, no reservation and no limit. */
export function shapeHost(
  shaping: readonly TrafficClass[],
  demandsBps: Readonly<Record<TrafficClass["name"], number>>,
  capacityBps: number,
): Readonly<Record<TrafficClass["name"], number>> {
  const rates = shapeClasses(
    trafficClasses.map((name) => ({ ...shaping.find((one) => one.name === name), demandBps: demandsBps[name] })),
    capacityBps,
  );
  const rateOf = (name: TrafficClass["name"]): number => rates[trafficClasses.indexOf(name)] ?? 0;
  return {
    migration: rateOf("migration"),
    vm: rateOf("vm"),
    storage: rateOf("storage"),
    management: rateOf("management"),
  };
}

export const trafficClasses = ["migration", "vm", "storage", "management"] as const satisfies TrafficClass["name"][];

function fillUp(capsBps: readonly number[], weights: readonly number[], capacityBps: number): number[] {
  const active = [...capsBps.keys()].filter((at) => (capsBps[at] ?? 0) > 0 && (weights[at] ?? 0) > 0);
  const flows = active.map((at) => ({ path: [0], capBps: capsBps[at] ?? 0, weight: weights[at] ?? 1 }));
  const { ratesBps } = maxMin(flows, [capacityBps]);
  const rates = capsBps.map(() => 0);
  active.forEach((at, place) => {
    rates[at] = ratesBps[place] ?? 0;
  });
  return rates;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
