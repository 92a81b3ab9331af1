/**
 * Groups planned moves into waves that run side by side, as admission would start them and as the memory of the hosts
 * allows.
 *
 * INVARIANT: during a wave, each target has room for everything that arrives and for everything that was there when the
 * wave began. What leaves in a wave makes room only for the next one.
 */
import { pathFinder } from "@trunkline/fabric";
import type { Network } from "@trunkline/model";
import { admit } from "../admission/admit.ts";
import { tightHosts } from "./host-memory.ts";
import type { HostMemory, MemoryUse } from "./host-memory.ts";
import { queued } from "./queued-step.ts";
import type { QueuedStep } from "./queued-step.ts";

export interface WaveStep extends MemoryUse, QueuedStep {
  readonly after: readonly number[];
}

export interface Waves<Step extends WaveStep> {
  readonly waves: readonly (readonly Step[])[];
  /** Steps that no budget allows, or whose dependencies can never start. */
  readonly never: readonly { readonly step: Step; readonly why: string }[];
}

/** @param steps in an order in which they fit one after the other. */
export function wavesOf<Step extends WaveStep>(
  steps: readonly Step[],
  before: HostMemory,
  network: Network,
  pathOf = pathFinder(network),
): Waves<Step> {
  const memory = before.copy();
  const tight = tightHosts(steps, before);
  const waves: Step[][] = [];
  const over = new Set<number>();
  let left = [...steps];
  while (left.length > 0) {
    const candidates = candidatesOf(left, memory, tight, over);
    const waiting = candidates.map(queued);
    const admission = admit({ waiting, inFlight: [], network, automation: { paused: false }, pathOf });
    const started = new Set<string>(admission.start.map(({ id }) => id));
    const wave = inTurn(left, tight, (step) => started.has(idOf(step)));
    if (wave.length === 0) {
      const reasons = new Map(admission.waiting.map(({ id, waitsFor }) => [id, waitsFor]));
      const whyOf = (step: Step): string =>
        reasons
          .get(idOf(step))
          ?.map(({ message }) => message)
          .join("; ") ?? "its dependencies can never start";
      return { waves, never: left.map((step) => ({ step, why: whyOf(step) })) };
    }
    waves.push([...wave]);
    for (const step of wave) memory.arrive(step);
    for (const step of wave) {
      memory.depart(step);
      over.add(step.step);
    }
    left = left.filter(({ step }) => !over.has(step));
  }
  return { waves, never: [] };
}

/** Moves with no pending dependencies and enough memory on the target. */
function candidatesOf<Step extends WaveStep>(
  left: readonly Step[],
  memory: HostMemory,
  tight: ReadonlySet<string>,
  over: ReadonlySet<number>,
): readonly Step[] {
  const waits = new Set(left.map(({ step }) => step));
  const during = memory.copy();
  return inTurn(left, tight, (step) => {
    if (step.after.some((other) => waits.has(other) && !over.has(other)) || !during.fits(step)) return false;
    during.arrive(step);
    return true;
  });
}

/** Keeps the order on tight hosts: a move out of turn could take the room that lets other VMs leave. */
function inTurn<Step extends WaveStep>(
  left: readonly Step[],
  tight: ReadonlySet<string>,
  mayStart: (step: Step) => boolean,
): readonly Step[] {
  const closed = new Set<string>();
  return left.filter((step) => {
    if (closed.has(step.target)) return false;
    if (mayStart(step)) return true;
    if (tight.has(step.target)) closed.add(step.target);
    return false;
  });
}

/**
 * Steps that must end before each step, so that its target has room whatever the others do: all moves away from the
 * target in earlier waves. Empty if everything that arrives up to this wave fits without any VM leaving.
 */
export function roomEdges(
  waves: readonly (readonly WaveStep[])[],
  before: HostMemory,
): ReadonlyMap<number, readonly number[]> {
  const arrived = before.copy();
  const edges = new Map<number, readonly number[]>();
  for (const [at, wave] of waves.entries()) {
    for (const step of wave) arrived.arrive(step);
    for (const arrival of wave) {
      const { step, target } = arrival;
      const leaving = waves.slice(0, at).flatMap((earlier) => earlier.filter(({ source }) => source === target));
      edges.set(step, arrived.isOverdrawn(arrival) ? leaving.map((one) => one.step) : []);
    }
  }
  return edges;
}

const idOf = (step: WaveStep) => queued(step).request.id;
