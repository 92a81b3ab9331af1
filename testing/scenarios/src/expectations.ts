/**
 * The file `expected.yaml` of a scenario: where VMs must run at certain times, and which migrations must never happen.
 * Expectations do not depend on the wording or the figures of the log. Pure.
 */
import { z } from "zod";
import { name, time } from "./scenario-schema.ts";

const count = z.int().min(0);

/** The state of the cluster at the start of a minute, before the events of that minute. */
const stateSchema = z.strictObject({
  /** Default: the end of the scenario. */
  at: time.optional(),
  /** Host of each listed VM. null: the VM runs nowhere. */
  vms: z.record(name, name.nullable()).default({}),
  /** Number of VMs on each listed host, for VMs that are interchangeable. */
  vmCounts: z.record(name, count).default({}),
  hosts: z.record(name, z.enum(["open", "maintenance", "quarantine", "off"])).default({}),
  rules: z.record(name, z.enum(["kept", "broken", "suspended"])).default({}),
  /** Number of migrations since the start, whatever their outcome. */
  migrations: count.optional(),
});

export const expectationsSchema = z.strictObject({
  states: z.array(stateSchema).default([]),
  neverMoved: z.array(name).default([]),
  neverTargets: z.array(name).default([]),
  /** No VM returns to a host within this time after it left. */
  noReturnMinutes: count.default(0),
});

export type Expectations = z.output<typeof expectationsSchema>;
type ExpectedState = z.output<typeof stateSchema>;

export interface ObservedState {
  /** The hosts on which each VM runs. */
  readonly vms: ReadonlyMap<string, readonly string[]>;
  readonly hosts: ReadonlyMap<string, ExpectedState["hosts"][string]>;
  readonly rules: ReadonlyMap<string, string>;
  readonly migrations: number;
}

export interface ObservedMove {
  readonly atMs: number;
  readonly vm: string;
  readonly source: string;
  readonly target: string;
}

/** @returns one sentence for each difference between an expected state and the cluster. */
export function stateDifferences(expected: ExpectedState, observed: ObservedState): readonly string[] {
  const placeOf = (vm: string): string => observed.vms.get(vm)?.join(" and ") || "nowhere";
  const countOn = (host: string): number => [...observed.vms.values()].filter((hosts) => hosts.includes(host)).length;
  return [
    ...Object.entries(expected.vms).flatMap(([vm, host]) => differs(`host of ${vm}`, host ?? "nowhere", placeOf(vm))),
    ...Object.entries(expected.vmCounts).flatMap(([host, vms]) => differs(`VMs on ${host}`, vms, countOn(host))),
    ...Object.entries(expected.hosts).flatMap(([host, state]) =>
      differs(`host ${host}`, state, observed.hosts.get(host)),
    ),
    ...Object.entries(expected.rules).flatMap(([rule, state]) =>
      differs(`rule ${rule}`, state, observed.rules.get(rule)),
    ),
    ...(expected.migrations === undefined ? [] : differs("migrations", expected.migrations, observed.migrations)),
  ];
}

/** @returns one sentence for each migration that the expectations forbid. `moves` are in the order of their ends. */
export function forbiddenMoves(expected: Expectations, moves: readonly ObservedMove[]): readonly string[] {
  const { neverMoved, neverTargets, noReturnMinutes } = expected;
  return moves.flatMap(({ atMs, vm, target }, index) => {
    const departure = moves.slice(0, index).findLast((move) => move.vm === vm && move.source === target);
    const isEarlyReturn = departure !== undefined && atMs - departure.atMs < noReturnMinutes * 60_000;
    return [
      ...(neverMoved.includes(vm) ? [`${vm} must never migrate, but was migrated to ${target}`] : []),
      ...(neverTargets.includes(target) ? [`${target} must never be a target, but ${vm} was migrated there`] : []),
      ...(isEarlyReturn ? [`${vm} returned to ${target} within ${noReturnMinutes} minutes`] : []),
    ];
  });
}

const differs = (subject: string, expected: string | number, actual: string | number | undefined): readonly string[] =>
  expected === actual ? [] : [`${subject}: expected ${expected}, found ${actual ?? "none"}`];
