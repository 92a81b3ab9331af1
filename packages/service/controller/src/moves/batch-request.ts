import { TrunklineError, vmsNamed } from "@trunkline/model";
import type { Batch, BatchPlan, BatchStep, Snapshot, VmId, VmObservation } from "@trunkline/model";
import type { PlacedSpec } from "@trunkline/scheduler";
import { chooseVm } from "../state/choose-vm.ts";
import type { BatchMoveSpec, BatchSpec } from "../plane/control-plane.ts";
import { moveRequest } from "./move-request.ts";
import type { RequestWorld } from "./move-request.ts";

/** @throws vm.unknown, vm.ambiguous, host.unknown, usage.invalid. */
export function placedRequests(
  world: RequestWorld,
  snapshot: Snapshot,
  { moves, options }: BatchSpec,
): readonly PlacedSpec[] {
  const meant = moves.map((spec) => ({ spec, vm: chooseVm(snapshot, spec.vm, spec.target) }));
  refuseTwice(meant.map(({ vm }) => vm));
  const asked = { by: "preview", origin: "operator", outlivesProcess: false } as const;
  for (const { spec, vm } of meant)
    if (spec.target !== undefined) moveRequest(world, snapshot, { ...options, vm: vm.id, target: spec.target }, asked);
  const specs = meant.map(({ spec, vm }): PlacedSpec => ({
    vm,
    target: spec.target,
    after: spec.after.map((name) => idOf(name, spec, meant)),
    why: spec.reason,
    mayBeOff: options.allowOffline,
  }));
  refuseCircles(specs);
  return specs;
}

type Meant = readonly { readonly spec: BatchMoveSpec; readonly vm: VmObservation }[];

function idOf(name: string, { vm }: BatchMoveSpec, meant: Meant): VmId {
  const found = vmsNamed(
    meant.map(({ vm: one }) => one),
    name,
  );
  if (found[0] !== undefined) return found[0].id;
  throw new TrunklineError("usage.invalid", `${vm} must wait for ${name}, which is not in the batch`, {
    hint: "Add all VMs to the batch that others wait for.",
  });
}

function refuseTwice(vms: readonly VmObservation[]): void {
  const seen = new Set<VmId>();
  for (const { id, name } of vms) {
    if (seen.has(id)) throw new TrunklineError("usage.invalid", `${name} is in the batch twice`);
    seen.add(id);
  }
}

function refuseCircles(specs: readonly PlacedSpec[]): void {
  let left = specs;
  for (;;) {
    const waiting = new Set(left.map(({ vm }) => vm.id));
    const next = left.filter(({ after }) => after.some((id) => waiting.has(id)));
    if (next.length === 0) return;
    if (next.length === left.length) {
      const names = next.map(({ vm }) => vm.name).join(", ");
      throw new TrunklineError("usage.invalid", `the VMs ${names} wait for each other, so none of them can start`);
    }
    left = next;
  }
}

type Request = Pick<
  Batch,
  "id" | "requestedBy" | "origin" | "requestedAt" | "outlivesProcess" | "parent" | "returnsTo"
>;

/**
 * @param placed the requested VMs.
 * @throws batch.refused if no VM can move, or if a VM is blocked and the batch stops on failure.
 */
export function batchOf(
  { onFailure, options }: BatchSpec,
  { steps, blocked, stays, predictedMs, facts }: BatchPlan,
  placed: readonly PlacedSpec[],
  request: Request,
): Batch {
  if (blocked.length > 0 && (onFailure === "stop" || steps.length + stays.length === 0)) {
    const reasons = blocked.map(({ name, why }) => `${name}: ${why}`);
    throw new TrunklineError("batch.refused", `the batch cannot be carried out: ${reasons.join("; ")}`, {
      details: { blocked: reasons },
    });
  }
  const base = { after: [], roomAfter: [], predictedMs: 0, move: null };
  const specOf = (id: VmId): PlacedSpec => {
    const found = placed.find(({ vm }) => vm.id === id);
    if (found === undefined) throw new TypeError(`the plan contains a VM ${id} that was not requested`);
    return found;
  };
  const others = [
    ...stays.map((one) => ({ ...one, state: "moved" as const })),
    ...blocked.map(({ vm, name, why }) => ({ vm, name, why, state: "failed" as const })),
  ].map(({ vm, name, why, state }, at): BatchStep => {
    const { vm: observed, target = null } = specOf(vm);
    return { ...base, step: steps.length + at, vm, name, source: observed.host, target, state, why };
  });
  const planned = steps.map((one): BatchStep => {
    const { step, vm, name, source, target, after, roomAfter, predicted, copiedDiskBytes, accepted } = one;
    const expected = { predictedMs: predicted.totalMs, state: "waiting", move: null, why: null } as const;
    return {
      step,
      vm,
      name,
      source,
      target,
      after,
      roomAfter,
      copiedDiskBytes,
      accepted,
      ...expected,
      reason: specOf(vm).why,
    };
  });
  const all = [...planned, ...others];
  const isOver = planned.length === 0;
  const state = !isOver ? "running" : blocked.length === 0 ? "completed" : "failed";
  return { ...request, onFailure, options, state, calledOff: null, predictedMs, facts, steps: all };
}
