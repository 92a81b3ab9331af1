/**
 * Properties of a running evacuation, checked on random clusters, in which moves end in any way and people interfere.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hostName, moveId, holdsMemory } from "@trunkline/model";
import type { Evacuation, HostObservation, Snapshot, VmObservation } from "@trunkline/model";
import { limits } from "../limits.ts";
import { planEvacuation } from "./plan.ts";
import { at, host, predicted, snapshot, vm } from "./snapshot.fixture.ts";
import { beginEvacuation, nextEvacuationSteps } from "./steps.ts";
import type { MoveEnd } from "./arrival.ts";
import type { EvacuationMove, WantedMove } from "./steps.ts";

const leaving = hostName("h1");

const observed = fc.record({
  memoryMiB: fc.integer({ min: 1, max: 8 }).map((gib) => gib * 1024),
  reach: fc.constantFrom("up" as const, "up" as const, "up" as const, "unreachable" as const),
  maintenance: fc.constantFrom("no" as const, "no" as const, "no" as const, "in" as const),
});
const machine = fc.record({
  host: fc.constantFrom("h1", "h1", "h1", "h2", "h3"),
  gib: fc.integer({ min: 1, max: 4 }),
  power: fc.constantFrom("running", "running", "running", "paused", "shutoff"),
});
const cluster = fc.record({
  hosts: fc.array(observed, { minLength: 1, maxLength: 4 }),
  vms: fc.array(machine, { maxLength: 8 }),
});
type Cluster = typeof cluster extends fc.Arbitrary<infer Value> ? Value : never;

const event = fc.record({
  ends: fc.array(
    fc.record({
      which: fc.nat(9),
      outcome: fc.constantFrom(
        "completed" as const,
        "completed" as const,
        "failed" as const,
        "refused" as const,
        "cancelled" as const,
      ),
    }),
    { maxLength: 4 },
  ),
  interference: fc.constantFrom("none", "none", "start", "stop", "return", "silence", "lose a move"),
});
type Event = typeof event extends fc.Arbitrary<infer Value> ? Value : never;

class World {
  evacuation: Evacuation = beginEvacuation(leaving, "ada", at(0));
  moves: EvacuationMove[] = [];
  /** The violated properties. */
  readonly violations: string[] = [];
  #hosts: readonly HostObservation[];
  #vms: VmObservation[];
  #second = 0;
  #count = 0;

  constructor({ hosts, vms }: Cluster) {
    const others = hosts.map(({ memoryMiB, ...change }, index) => host(`h${index + 2}`, memoryMiB, change));
    this.#hosts = [host("h1", 65_536, { maintenance: "entering" }), ...others];
    const names = new Set<string>(this.#hosts.map(({ name }) => name));
    this.#vms = vms.flatMap(({ host: on, gib, power }, index) =>
      names.has(on) ? [vm(`vm${index + 1} ${on} ${gib * 1024} ${power}`)] : [],
    );
  }

  get snapshotNow(): Snapshot {
    return snapshot(this.#hosts, this.#vms);
  }

  /** Checks the requested moves and returns them. */
  step(): readonly WantedMove[] {
    const { snapshotNow, moves } = this;
    const step = nextEvacuationSteps(this.evacuation, snapshotNow, moves);
    const same = JSON.stringify(step);
    if (JSON.stringify(nextEvacuationSteps(step.evacuation, snapshotNow, moves)) !== same)
      this.violations.push(`another result for the same input: ${same}`);
    if (JSON.stringify(nextEvacuationSteps(this.evacuation, snapshotNow, moves.toReversed())) !== same)
      this.violations.push(`another result for another order of moves: ${same}`);
    for (const wanted of step.request) this.violations.push(...problemsOf(wanted, snapshotNow, moves));
    this.violations.push(...overfull(snapshotNow, moves, step.request));
    this.evacuation = step.evacuation;
    for (const { vm: id, target } of step.request) {
      const memoryMiB = this.#vms.find((candidate) => candidate.id === id)?.memoryMiB ?? 0;
      this.#count += 1;
      this.moves.push({ id: moveId(`m${this.#count}`), vm: id, target, memoryMiB, end: null });
    }
    // The evacuation sees the requested moves before any of them can end.
    this.evacuation = nextEvacuationSteps(this.evacuation, this.snapshotNow, this.moves).evacuation;
    return step.request;
  }

  end(which: number, outcome: MoveEnd["outcome"]): void {
    const current = this.moves.filter((move) => move.end === null);
    const move = current[which % Math.max(1, current.length)];
    if (move === undefined) return;
    this.#second += 1;
    const end = { outcome, at: at(this.#second), why: outcome };
    this.moves = this.moves.map((candidate) => (candidate === move ? { ...candidate, end } : candidate));
    if (outcome === "completed") this.#change(move.vm, { host: move.target });
  }

  happen({ ends, interference }: Event): void {
    for (const { which, outcome } of ends) this.end(which, outcome);
    this.#second += 1;
    const busy = new Set(this.moves.filter((move) => move.end === null).map((move) => move.vm));
    const idle = this.#vms.filter((candidate) => !busy.has(candidate.id));
    const one = idle[this.#second % Math.max(1, idle.length)];
    if (interference === "silence")
      this.#hosts = this.#hosts.map((candidate, index) =>
        index === 1 ? host("h2", 4096, { reach: "unreachable" }) : candidate,
      );
    if (interference === "lose a move") this.moves = this.moves.slice(1);
    if (one === undefined) return;
    if (interference === "start") this.#change(one.id, { power: "running" });
    if (interference === "stop") this.#change(one.id, { power: "shutoff" });
    if (interference === "return") this.#change(one.id, { host: leaving, power: "running" });
  }

  #change(id: string, change: Partial<VmObservation>): void {
    this.#vms = this.#vms.map((candidate) =>
      candidate.id === id ? { ...candidate, ...change, observedAt: at(this.#second) } : candidate,
    );
  }
}

function problemsOf(
  { vm: id, target }: WantedMove,
  snapshotNow: Snapshot,
  moves: readonly EvacuationMove[],
): readonly string[] {
  const onto = snapshotNow.hosts.find((candidate) => candidate.name === target);
  return [
    ...(onto?.reach.kind === "up" && onto.maintenance === "no" && target !== leaving
      ? []
      : [`${target} accepts no VMs`]),
    ...(moves.some((move) => move.end === null && move.vm === id) ? [`${id} already has a move`] : []),
    ...(snapshotNow.vms.some((candidate) => candidate.id === id && candidate.host === leaving)
      ? []
      : [`${id} is not on ${leaving}`]),
  ];
}

/** Hosts that would need more memory than they have, for the VMs on them and on their way to them. */
function overfull(
  snapshotNow: Snapshot,
  moves: readonly EvacuationMove[],
  request: readonly WantedMove[],
): readonly string[] {
  const memoryOf = (id: string): number => snapshotNow.vms.find((candidate) => candidate.id === id)?.memoryMiB ?? 0;
  const current = moves.filter((move) => move.end === null);
  return snapshotNow.hosts.flatMap(({ name, figures }) => {
    const coming = request.filter(({ target }) => target === name);
    if (coming.length === 0) return [];
    const ids = new Set<string>([
      ...snapshotNow.vms.filter((candidate) => candidate.host === name && holdsMemory(candidate)).map(({ id }) => id),
      ...current.filter((move) => move.target === name).map((move) => move.vm),
      ...coming.map((wanted) => wanted.vm),
    ]);
    const sum = [...ids].reduce((total, id) => total + memoryOf(id), 0);
    return sum > (figures?.memoryMiB ?? 0) ? [name] : [];
  });
}

describe("properties of a running evacuation", () => {
  it("requests only possible moves, never two for one VM, and gives the same result for the same input", async () => {
    await fc.assert(
      fc.property(cluster, fc.array(event, { maxLength: 12 }), (made, events) => {
        const world = new World(made);
        for (const what of events) {
          const asked = world.step().map((wanted) => wanted.vm);
          expect(new Set(asked).size).toBe(asked.length);
          world.happen(what);
        }
        expect(world.violations).toEqual([]);
      }),
      { numRuns: 200 },
    );
  });

  it("ends as done with no running VM left, or as stuck with a reason for each VM", async () => {
    const outcomes = fc.array(fc.constantFrom("completed" as const, "failed" as const, "refused" as const), {
      minLength: 1,
      maxLength: 9,
    });
    await fc.assert(
      fc.property(cluster, fc.array(event, { maxLength: 5 }), outcomes, (made, events, results) => {
        const world = new World(made);
        for (const what of events) {
          world.step();
          world.happen(what);
        }
        // Each round ends every move, and each VM has a bounded number of attempts.
        const bound = (made.vms.length + 1) * (limits.attemptsPerVm + 1);
        let rounds = 0;
        let resultIndex = 0;
        for (; rounds <= bound && world.evacuation.state === "running"; rounds += 1) {
          world.step();
          while (world.moves.some((move) => move.end === null)) {
            world.end(0, results[resultIndex % results.length] ?? "failed");
            resultIndex += 1;
          }
        }
        const { state, vms } = world.evacuation;
        expect(world.violations).toEqual([]);
        expect(rounds).toBeLessThanOrEqual(bound);
        expect(["done", "stuck"]).toContain(state);
        const stuck = vms.filter((entry) => entry.state === "stuck");
        expect(stuck.length > 0).toBe(state === "stuck");
        expect(stuck.filter((entry) => entry.why === null)).toEqual([]);
      }),
      { numRuns: 200 },
    );
  });
});

describe("properties of an evacuation plan", () => {
  it("lists every VM of the host once, and fills no host beyond its memory", async () => {
    const refusals = fc.array(fc.boolean(), { minLength: 40, maxLength: 40 });
    await fc.assert(
      fc.property(cluster, refusals, (made, refused) => {
        const { snapshotNow } = new World(made);
        const check = {
          rule: "disk-reachable",
          severity: "block",
          subject: "vda",
          message: "it cannot be opened",
        } as const;
        const plan = planEvacuation({
          host: leaving,
          snapshot: snapshotNow,
          arrivals: [],
          verdictOf: (id, target) => ({
            checks: refused[(Number(`0x${id.slice(-2)}`) * 5 + Number(target.slice(1))) % 40] === true ? [check] : [],
            predicted: predicted(1000),
          }),
        });
        const moves = plan.waves.flat();
        const named = [...moves, ...plan.blocked, ...plan.stays].map((entry) => entry.vm).toSorted();
        expect(named).toEqual(
          snapshotNow.vms
            .filter((entry) => entry.host === leaving)
            .map((entry) => entry.id)
            .toSorted(),
        );
        expect(moves.flatMap((move) => problemsOf(move, snapshotNow, []))).toEqual([]);
        expect(overfull(snapshotNow, [], moves)).toEqual([]);
        expect(plan.predictedMs).toBe(plan.waves.length * 1000);
        for (const wave of plan.waves) expect(wave.length).toBeLessThanOrEqual(2);
      }),
      { numRuns: 200 },
    );
  });
});
