/**
 * Properties of a batch, checked on random clusters: its plan, and its run while moves end in any order and with any
 * result.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { batchId, hostName, moveId } from "@trunkline/model";
import type { Batch, BatchPlan, BatchStep, HostName, Snapshot, VmObservation } from "@trunkline/model";
import { host, predicted, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { nextBatchTransition } from "./next-steps.ts";
import type { BatchMove } from "./next-steps.ts";
import { planBatch } from "./plan.ts";
import type { BatchInput, PlacedSpec } from "./plan.ts";

const names = ["h1", "h2", "h3", "h4"] as const;

/** Small hosts, most of them nearly full, because there the order of moves matters. */
const cluster = fc.record({
  hosts: fc.array(fc.integer({ min: 2, max: 5 }), { minLength: 2, maxLength: 4 }),
  vms: fc.array(
    fc.record({
      on: fc.nat(3),
      gib: fc.integer({ min: 1, max: 3 }),
      to: fc.option(fc.nat(3), { freq: 6 }),
      isRequested: fc.constantFrom(true, true, true, false),
      after: fc.option(fc.nat(9), { freq: 1, nil: undefined }),
    }),
    { minLength: 3, maxLength: 9 },
  ),
});
type Cluster = typeof cluster extends fc.Arbitrary<infer Value> ? Value : never;

/** Hosts have room for their VMs. A VM may only wait for an earlier one, so there are no cycles. */
function inputOf({ hosts, vms }: Cluster): BatchInput {
  const left = hosts.map((gib) => gib);
  const nameAt = (at: number): string => names[at % hosts.length] ?? "h1";
  const placed = vms.flatMap(({ on, gib, ...spec }, index) => {
    const at = on % hosts.length;
    if ((left[at] ?? 0) < gib) return [];
    left[at] = (left[at] ?? 0) - gib;
    return [{ ...spec, vm: vm(`vm${index + 1} ${nameAt(at)} ${gib * 1024}`) }];
  });
  const cluster = snapshot(
    hosts.map((gib, at) => host(nameAt(at), gib * 1024)),
    placed.map((one) => one.vm),
  );
  const requested = placed.filter(({ isRequested }) => isRequested);
  const specs = requested.map(({ vm: one, to, after }, at): PlacedSpec => {
    const before = after === undefined || after === null || at === 0 ? undefined : requested[after % at];
    return {
      vm: one,
      ...(to === null ? {} : { target: hostName(nameAt(to)) }),
      after: before === undefined ? [] : [before.vm.id],
    };
  });
  return {
    specs,
    snapshot: cluster,
    arrivals: [],
    verdictOf: (id) => ({ checks: [], predicted: predicted(1000 * (1 + ((id.codePointAt(35) ?? 0) % 3))) }),
  };
}

/** Memory in use. A target's counts from the start of a move, a source's until its end. */
class Ledger {
  readonly #usedMiB = new Map<HostName, number>();
  readonly #sizes = new Map<string, number>();
  readonly #capacity: ReadonlyMap<HostName, number>;
  readonly places = new Map<string, HostName>();

  constructor({ hosts, vms }: Snapshot) {
    this.#capacity = new Map(hosts.map(({ name, figures }) => [name, figures?.memoryMiB ?? 0]));
    for (const one of vms) this.#settle(one);
  }

  #settle({ id, host: on, memoryMiB }: VmObservation): void {
    this.#sizes.set(id, memoryMiB);
    this.places.set(id, on);
    this.#add(on, memoryMiB);
  }

  begin({ vm: id, target }: Pick<BatchStep, "vm" | "target">): void {
    if (target !== null) this.#add(target, this.#sizes.get(id) ?? 0);
  }

  end({ vm: id, source, target }: Pick<BatchStep, "vm" | "source" | "target">, isMoved: boolean): void {
    const left = isMoved ? source : target;
    if (left !== null) this.#add(left, -(this.#sizes.get(id) ?? 0));
    if (isMoved && target !== null) this.places.set(id, target);
  }

  #add(on: HostName, memoryMiB: number): void {
    this.#usedMiB.set(on, (this.#usedMiB.get(on) ?? 0) + memoryMiB);
  }

  overfull(): readonly string[] {
    return [...this.#usedMiB].filter(([on, used]) => used > (this.#capacity.get(on) ?? 0)).map(([on]) => on);
  }
}

const batchOf = ({ steps }: BatchPlan, onFailure: Batch["onFailure"]): Batch => ({
  id: batchId("b1"),
  requestedBy: "ada",
  requestedAt: "2026-11-22T10:00:00.000Z",
  onFailure,
  outlivesProcess: true,
  options: { driver: "client", mode: "auto", handover: true, priority: 0 },
  state: "running",
  calledOff: null,
  predictedMs: 0,
  steps: steps.map(({ step, vm: id, name, source, target, after, roomAfter, predicted: { totalMs } }) => ({
    step,
    vm: id,
    name,
    source,
    target,
    after,
    roomAfter,
    predictedMs: totalMs,
    state: "waiting",
    move: null,
    why: null,
  })),
});

/** Runs a batch to its end. `draws` choose which move ends next, and with which result. */
function play(input: BatchInput, onFailure: Batch["onFailure"], draws: readonly number[], mayFail: boolean) {
  const ledger = new Ledger(input.snapshot);
  const moves = new Map<string, BatchMove>();
  const running = new Map<string, BatchStep>();
  let batch = batchOf(planBatch(input), onFailure);
  let count = 0;
  for (let turn = 0; ; turn += 1) {
    const next = nextBatchTransition(batch, [...moves.values()], () => moveId(`m${(count += 1)}`));
    ({ batch } = next);
    for (const { step, move } of next.request) {
      moves.set(move, { id: move, isWaiting: false, end: null });
      running.set(move, step);
      ledger.begin(step);
      // After a failure, a target may be fuller than planned. Then the memory check of the move stops it.
      expect(mayFail ? [] : ledger.overfull()).toEqual([]);
    }
    if (batch.state !== "running") return { batch, ledger, moves };
    expect(running.size).toBeGreaterThan(0);
    const draw = draws[turn % draws.length] ?? 0;
    const [id, step] = [...running][draw % running.size] ?? [];
    if (id === undefined || step === undefined) throw new Error("no move is running");
    const isMoved = !mayFail || draw % 4 !== 0;
    ledger.end(step, isMoved);
    running.delete(id);
    const end = isMoved
      ? ({ outcome: "completed", why: null } as const)
      : ({ outcome: "failed", why: "broke" } as const);
    moves.set(id, { id: moveId(id), isWaiting: false, end });
  }
}

const draws = fc.array(fc.nat(1000), { minLength: 1, maxLength: 40 });
/** A fixed seed, because the tests also check that hard cases occur. */
const runs = { numRuns: 600 };

describe("a batch", () => {
  it("never exceeds the memory of a host, in whichever order its moves end, and every VM arrives", async () => {
    let detours = 0;
    let waits = 0;
    await fc.assert(
      fc.property(cluster, draws, (drawn, order) => {
        const input = inputOf(drawn);
        const plan = planBatch(input);
        detours += plan.steps.filter(({ reason }) => reason.includes("detour")).length;
        waits += plan.steps.filter(({ roomAfter }) => roomAfter.length > 0).length;
        const { batch, ledger } = play(input, "stop", order, false);
        expect(batch.state).toBe("completed");
        const stopped = new Set(plan.blocked.map((blocked) => blocked.vm));
        const lost = input.specs.filter(
          ({ vm: one, target }) => target !== undefined && !stopped.has(one.id) && ledger.places.get(one.id) !== target,
        );
        expect(lost).toEqual([]);
        const listed = new Set([...plan.blocked, ...plan.stays, ...plan.steps].map((one) => one.vm));
        expect(listed).toEqual(new Set(input.specs.map((spec) => spec.vm.id)));
      }),
      runs,
    );
    // Checks that hard cases occurred.
    expect(detours).toBeGreaterThan(0);
    expect(waits).toBeGreaterThan(0);
  });

  it("has the same plan for any order of its VMs", async () => {
    await fc.assert(
      fc.property(cluster, fc.iterator(fc.double({ min: 0, max: 1, noNaN: true })), (drawn, chance) => {
        const input = inputOf(drawn);
        const keyed = input.specs.map((spec) => ({ spec, key: chance.next().value ?? 0 }));
        const shuffled = keyed.toSorted((left, right) => left.key - right.key).map(({ spec }) => spec);
        expect(planBatch({ ...input, specs: shuffled })).toEqual(planBatch(input));
      }),
      runs,
    );
  });

  it("ends after any failures: every step has a result and, unless it was moved, a reason; no move is requested twice", async () => {
    await fc.assert(
      fc.property(cluster, draws, fc.constantFrom("stop", "continue"), (drawn, order, onFailure) => {
        const input = inputOf(drawn);
        const { batch, moves } = play(input, onFailure, order, true);
        const asked = batch.steps.flatMap(({ move }) => move ?? []);
        expect(new Set(asked).size).toBe(asked.length);
        expect(moves.size).toBe(asked.length);
        expect(batch.steps.filter(({ state, why }) => state !== "moved" && why === null)).toEqual([]);
        const hasFailed = batch.steps.some(({ state }) => state === "failed");
        expect(batch.state).toBe(batch.steps.every(({ state }) => state === "moved") ? "completed" : "failed");
        expect(batch.calledOff?.kind).toBe(onFailure === "stop" && hasFailed ? "failure" : undefined);
        const states = new Map(batch.steps.map(({ step, state }) => [step, state]));
        const early = batch.steps.filter(
          ({ after, state }) => state === "moved" && after.some((other) => states.get(other) !== "moved"),
        );
        expect(early).toEqual([]);
      }),
      runs,
    );
  });
});
