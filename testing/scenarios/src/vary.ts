/**
 * Varies a scenario: CPU demand drifts, and hosts fail. The seed determines all events before the run, so that each
 * policy gets the same conditions. Seed 1 keeps the demand of the scenario.
 */
import type { FaultLevel } from "@trunkline/api";
import { SeededRandom } from "@trunkline/simulator";
import type { Scenario } from "./read-scenario.ts";
import type { ScenarioEvent } from "./scenario-schema.ts";
import { minutesOf, timeOf } from "./time-of-day.ts";

const faultsOf: Readonly<Record<FaultLevel, readonly [least: number, most: number]>> = {
  none: [0, 0],
  some: [1, 2],
  many: [3, 5],
};

export interface Variation {
  readonly seed: number;
  readonly faults: FaultLevel;
}

export function varyScenario(scenario: Scenario, { seed, faults }: Variation): Scenario {
  const random = new SeededRandom(seed);
  const [ofDemand, ofFaults] = [random.fork(), random.fork()];
  const written = seed === 1 ? scenario.events : driftingDemand(scenario, ofDemand);
  const allFaults = [...written, ...drawFaults(scenario, faults, ofFaults)];
  return { ...scenario, events: [...allFaults, ...restarts(allFaults, scenario)].toSorted(byTime) };
}

function driftingDemand({ cluster, events }: Scenario, random: SeededRandom): readonly ScenarioEvent[] {
  const around = (spread: number): number => 1 + spread * (2 * random.next() - 1);
  const usual = new Map(cluster.vms.map(({ name, cpuDemand }) => [name, cpuDemand]));
  const leaning = new Map(cluster.vms.map(({ name }) => [name, around(drift.always)]));
  let now = new Map<string, number>();
  const asked = (names: Iterable<string>): Record<string, number> =>
    Object.fromEntries(
      [...names].map((name) => [name, tenth((usual.get(name) ?? 0) * (leaning.get(name) ?? 1) * (now.get(name) ?? 1))]),
    );
  const steps: ScenarioEvent[] = [];
  const left = [...events];
  for (let minute = minutesOf(cluster.begins); minute < minutesOf(cluster.ends); minute += drift.everyMinutes) {
    now = new Map(cluster.vms.map(({ name }) => [name, around(drift.moment)]));
    steps.push({ at: timeOf(minute), kind: "load", cpuDemand: asked(usual.keys()) });
    while (left[0] !== undefined && minutesOf(left[0].at) < minute + drift.everyMinutes) {
      const [event] = left.splice(0, 1);
      if (event?.kind !== "load") {
        if (event !== undefined) steps.push(event);
        continue;
      }
      for (const [name, threads] of Object.entries(event.cpuDemand)) usual.set(name, threads);
      steps.push({ ...event, cpuDemand: asked(Object.keys(event.cpuDemand)) });
    }
  }
  return steps;
}

/**
 * Faults do not overlap with each other or with unavailable hosts of the scenario. They end some time before the
 * scenario.
 */
function drawFaults({ cluster, events }: Scenario, level: FaultLevel, random: SeededRandom): readonly ScenarioEvent[] {
  const [least, most] = faultsOf[level];
  const begins = minutesOf(cluster.begins);
  const minutes = minutesOf(cluster.ends) - quietMinutes - begins;
  const wanted = least + random.below(most - least + 1);
  const count = Math.max(0, Math.min(wanted, Math.floor(minutes / leastSlotMinutes)));
  const slot = Math.floor(minutes / Math.max(1, count));
  const away = spansAway(events, cluster.ends);
  return Array.from({ length: count }, (_, at) => {
    const lasts = 2 + random.below(Math.min(longestMinutes, slot - 2) - 1);
    const from = begins + at * slot + 1 + random.below(slot - lasts);
    const host = cluster.hosts[random.below(cluster.hosts.length)]?.name ?? "";
    const isPower = random.below(2) === 0;
    const isFree = away.every((span) => from + lasts < span.from || from > span.to);
    return { from, lasts, host, isPower, isFree };
  }).flatMap(({ from, lasts, host, isPower, isFree }): readonly ScenarioEvent[] =>
    isFree
      ? [
          { at: timeOf(from), kind: isPower ? "host-fails" : "daemon-hangs", host },
          { at: timeOf(from + lasts), kind: isPower ? "host-returns" : "daemon-answers", host },
        ]
      : [],
  );
}

/**
 * Returns the times when the scenario itself makes a host unavailable. A host that does not return is unavailable until
 * the end.
 */
function spansAway(
  events: readonly ScenarioEvent[],
  ends: string,
): readonly { readonly from: number; readonly to: number }[] {
  return events.flatMap((event, at) => {
    if (!("host" in event) || !Object.hasOwn(endOf, event.kind)) return [];
    const back = events
      .slice(at + 1)
      .find((other) => "host" in other && other.host === event.host && other.kind === endOf[event.kind]);
    return [{ from: minutesOf(event.at), to: minutesOf(back?.at ?? ends) }];
  });
}

const endOf: Readonly<Record<string, ScenarioEvent["kind"]>> = {
  "host-fails": "host-returns",
  "daemon-hangs": "daemon-answers",
  "maintenance-begins": "maintenance-ends",
  "quarantine-begins": "quarantine-ends",
};

/** Restarts lost VMs after each host failure. The policy determines which VMs were on the host. */
const restarts = (events: readonly ScenarioEvent[], { cluster }: Scenario): readonly ScenarioEvent[] =>
  events.flatMap(({ at, kind }) => {
    const minute = minutesOf(at) + restartMinutes;
    return kind === "host-fails" && minute < minutesOf(cluster.ends)
      ? [{ at: timeOf(minute), kind: "lost-vms-start" }]
      : [];
  });

const byTime = (one: ScenarioEvent, other: ScenarioEvent): number => minutesOf(one.at) - minutesOf(other.at);
const tenth = (threads: number): number => Math.round(threads * 10) / 10;

/** Relative changes of demand. Together they change the demand of a VM by a third at most. */
const drift = { always: 0.15, moment: 0.15, everyMinutes: 10 } as const;
/** Time without faults before the end, so that the final state contains no recent failure. */
const quietMinutes = 10;
const leastSlotMinutes = 4;
const longestMinutes = 10;
const restartMinutes = 5;
