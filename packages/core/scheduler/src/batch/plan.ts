/**
 * Plans moves of several VMs as one request: a target for each VM, an order in which every host has room at every step,
 * waves within the budgets, and the total duration. VMs that cannot move come first. Pure: the caller runs checks and
 * predictions on the hosts, and answers questions as for an evacuation.
 *
 * INVARIANTS
 * - However the moves of the plan end, no host needs more memory than it has, as long as each move starts after those
 *   in its `after` and `roomAfter`.
 * - No storage pool gets more than it has room for, and no path gets two disks.
 * - The order in which VMs are listed has no effect.
 */
import type { PathFinder } from "@trunkline/fabric";
import { acceptedIn, holdsMemory, isBlocked, networkOf, ordinaryMemoryMiB, propertiesOf } from "@trunkline/model";
import type {
  BatchPlan,
  BlockedVm,
  CheckResult,
  HostName,
  PlannedStep,
  Snapshot,
  VmId,
  VmObservation,
} from "@trunkline/model";
import { withoutRoom } from "../evacuation/arrival.ts";
import type { Arrival } from "../evacuation/arrival.ts";
import type { HostOrder, MoveVerdict, PlacementQuestion, VerdictOf } from "../placement/place-vms.ts";
import { Rooms } from "../placement/rooms.ts";
import { placeVms } from "../placement/place-vms.ts";
import { byName, orderOf } from "./order.ts";
import type { Leg, Ordering } from "./order.ts";
import { timelineOf } from "./timeline.ts";
import { roomEdges, wavesOf } from "./waves.ts";
import type { WaveStep } from "./waves.ts";
import { limits } from "../limits.ts";
import type { HostMemory } from "./host-memory.ts";

export interface BatchInput {
  readonly specs: readonly PlacedSpec[];
  readonly snapshot: Snapshot;
  readonly arrivals: readonly Arrival[];
  readonly verdictOf: VerdictOf;
  /** Absent: the shortest cables. */
  readonly pathOf?: PathFinder;
  readonly isUnlikely?: HostOrder["isUnlikely"];
  /** Hosts that a VM gets only if no other can take it. */
  readonly lastChoices?: readonly HostName[];
}

export interface PlacedSpec {
  readonly vm: VmObservation;
  /** Requested target. Absent: the best host is chosen. */
  readonly target?: HostName;
  readonly after: readonly VmId[];
  readonly why?: string;
  /** The VM also moves if it is off. */
  readonly mayBeOff?: boolean;
}

/** Answer all questions first: a VM without a result for its target is listed as blocked. */
export function planBatch(input: BatchInput): BatchPlan {
  return planned(input).plan;
}

export function batchQuestions(input: BatchInput): readonly PlacementQuestion[] {
  return planned(input).questions;
}

interface MovingVm {
  readonly vm: VmObservation;
  readonly target: HostName;
  readonly reason: string;
  readonly after: readonly VmId[];
  readonly verdict: MoveVerdict;
}

interface Planned {
  readonly plan: BatchPlan;
  readonly questions: readonly PlacementQuestion[];
}

function planned(input: BatchInput): Planned {
  const specs = input.specs
    .map((spec) => ({ ...spec, vm: withoutRoom(spec.vm) }))
    .toSorted((left, right) => (keyOf(left.vm) < keyOf(right.vm) ? -1 : 1));
  const stays = specs.filter((spec) => spec.vm.host === spec.target && canLeave(spec));
  const blocked = new Blocked();
  const leaving = specs.filter((spec) => !stays.includes(spec));
  const rooms = new Rooms(input.snapshot, input.arrivals);
  for (const spec of leaving) {
    const why = whyBlocked(spec, input, rooms);
    if (why !== undefined) blocked.add(spec.vm, why.text, why.candidates);
  }
  const { going, questions } = withTargets(
    leaving.filter(({ vm }) => !blocked.has(vm.id)),
    input,
    blocked,
  );
  const openQuestions = [...questions];
  // Each iteration blocks at least one VM, or ends the loop.
  for (;;) {
    const order = ordered(going, input, rooms, blocked, openQuestions);
    const { waves, never } = wavesOf(
      stepsOf(order, going, input),
      rooms.memory(),
      networkOf(input.snapshot),
      input.pathOf,
    );
    for (const { step, why } of never) blocked.add({ id: step.vm, name: step.name }, why);
    if (never.length > 0) continue;
    const plan = planOf(waves, rooms, input);
    const others = stays.map(({ vm }) => ({
      vm: vm.id,
      name: vm.name,
      why: `it ${holdsMemory(vm) ? "already runs" : "is already"} on ${vm.host}`,
    }));
    return { plan: { ...plan, blocked: blocked.list(), stays: others }, questions: openQuestions };
  }
}

class Blocked {
  readonly #vms = new Map<VmId, BlockedVm>();

  add(
    vm: { readonly id: VmId; readonly name: string },
    why: string,
    candidates: BlockedVm["candidates"] = [],
    wakes?: HostName,
  ): void {
    if (!this.has(vm.id)) this.#vms.set(vm.id, { vm: vm.id, name: vm.name, candidates, why, wakes });
  }

  has(vm: VmId): boolean {
    return this.#vms.has(vm);
  }

  nameOf(vm: VmId): string | undefined {
    return this.#vms.get(vm)?.name;
  }

  list(): readonly BlockedVm[] {
    return [...this.#vms.values()].toSorted((left, right) =>
      `${left.name} ${left.vm}` < `${right.name} ${right.vm}` ? -1 : 1,
    );
  }
}

const keyOf = (vm: VmObservation): string => `${vm.name} ${vm.id}`;

const canLeave = ({ vm, mayBeOff = false }: PlacedSpec): boolean =>
  holdsMemory(vm) || (mayBeOff && vm.power === "shutoff");

function whyBlocked(
  spec: PlacedSpec,
  { snapshot, arrivals }: BatchInput,
  rooms: Rooms,
): { readonly text: string; readonly candidates: BlockedVm["candidates"] } | undefined {
  const { vm, target } = spec;
  const withoutCandidates = (text: string) => ({ text, candidates: [] });
  const underWay = arrivals.find((arrival) => arrival.vm === vm.id);
  if (underWay !== undefined) return withoutCandidates(`its migration to ${underWay.target} is already requested`);
  if (!canLeave(spec)) return withoutCandidates(`it is not running (${vm.power}), so it cannot be migrated live`);
  const source = snapshot.hosts.find(({ name }) => name === vm.host);
  if (source?.reach.kind !== "up")
    return withoutCandidates(`${vm.host} does not answer, so no VM can be migrated away from it`);
  const closed = target === undefined ? undefined : rooms.closed(target);
  if (target === undefined || closed === undefined) return undefined;
  return { text: closed.message, candidates: [{ host: target, checks: [closed] }] };
}

/** Requested targets come first, and the other VMs get the room that is left. */
function withTargets(
  specs: readonly PlacedSpec[],
  { snapshot, arrivals, verdictOf, isUnlikely, lastChoices = [] }: BatchInput,
  blocked: Blocked,
): { readonly going: readonly MovingVm[]; readonly questions: readonly PlacementQuestion[] } {
  const questions: PlacementQuestion[] = [];
  const going: MovingVm[] = [];
  const settle = (spec: PlacedSpec, target: HostName, reason: string, isCopied = false): void => {
    const { vm, after } = spec;
    const judged = verdictOf(vm.id, target);
    const verdict = (isCopied ? judged?.withCopy : undefined) ?? judged;
    if (verdict === undefined) {
      questions.push({ vm, target });
      blocked.add(vm, `it has not been checked yet whether ${target} can take ${vm.name}`);
      return;
    }
    const blocks = blocksOf(verdict);
    const [first] = blocks;
    if (first === undefined) going.push({ vm, target, reason, after, verdict });
    else blocked.add(vm, first.message, [{ host: target, checks: blocks }]);
  };
  for (const spec of specs) if (spec.target !== undefined) settle(spec, spec.target, "requested");
  const requested = going.flatMap(({ verdict }) => verdict.claims ?? []);
  const free = specs.filter(({ target }) => target === undefined);
  const roomsOf = (): Rooms => {
    const rooms = new Rooms(
      snapshot,
      arrivals,
      specs.map(({ vm }) => vm),
    );
    for (const { vm, target } of specs) if (target !== undefined) rooms.place(vm, target);
    rooms.claims.take(requested);
    return rooms;
  };
  const placement = placeVms(
    free.map(({ vm }) => vm),
    roomsOf,
    verdictOf,
    { isUnlikely, isLastChoice: (_, target) => lastChoices.includes(target) },
  );
  for (const { vm, target } of placement.questions) {
    questions.push({ vm, target });
    blocked.add(vm, `it has not been checked yet whether ${target} can take ${vm.name}`);
  }
  for (const one of placement.blocked) {
    const spec = free.find(({ vm }) => vm.id === one.vm);
    if (spec !== undefined) blocked.add(spec.vm, one.why, one.candidates, one.wakes);
  }
  for (const { vm: id, target, reason, copiedDiskBytes } of placement.moves) {
    const spec = free.find(({ vm }) => vm.id === id);
    if (spec !== undefined) settle(spec, target, reason, copiedDiskBytes !== undefined);
  }
  return { going, questions };
}

/** Returns the blocking checks, except that of memory: a target that is full now may have room when the move starts. */
const blocksOf = ({ checks }: MoveVerdict): readonly CheckResult[] =>
  checks.filter((check) => isBlocked([check]) && propertiesOf(check.rule).cause !== "room");

function ordered(
  going: readonly MovingVm[],
  { snapshot, verdictOf }: BatchInput,
  rooms: Rooms,
  blocked: Blocked,
  questions: PlacementQuestion[],
): readonly Leg[] {
  const byVm = new Map(going.map((one) => [one.vm.id, one]));
  const memory = rooms.memory();
  const hostsFor = ({ vm: id, target }: Leg): readonly HostName[] => {
    const vm = byVm.get(id)?.vm;
    if (vm === undefined) return [];
    const best = rooms.candidatesFor([vm], "spread").fit.map(({ host }) => host);
    const others = snapshot.hosts.map(({ name }) => name).toSorted();
    return [...new Set([...best, ...others])].filter((host) => {
      const isEnd = host === vm.host || host === target;
      const verdict = verdictOf(id, host);
      return !isEnd && rooms.closed(host) === undefined && (verdict === undefined || blocksOf(verdict).length === 0);
    });
  };
  const withClaims = (leg: Leg): Leg => {
    const one = byVm.get(leg.vm);
    if (one === undefined) return leg;
    const disks = (leg.isLast ? one.verdict : verdictOf(leg.vm, leg.target))?.claims ?? [];
    const claims = [...rooms.pageClaimsOn(one.vm, leg.target), ...disks];
    return { ...leg, claims, releases: rooms.pageClaimsOn(one.vm, leg.source) };
  };
  for (;;) {
    const legs = withoutOrphans(going, blocked).map((one) => ({
      ...withClaims(legOf(one)),
      predictedMs: verdictOf(one.vm.id, one.target)?.predicted.totalMs,
    }));
    const ordering = orderWithDetours(legs, memory, hostsFor, withClaims);
    const paths = ordering.order.filter(({ hop, isLast }) => hop === 0 && !isLast);
    for (const { vm: id, target } of paths) {
      const vm = byVm.get(id)?.vm;
      if (vm !== undefined && verdictOf(id, target) === undefined) questions.push({ vm, target });
    }
    if (ordering.stuck.length === 0) return ordering.order;
    const texts = ordering.stuck.map((leg) => ({ leg, ...whyStuck(leg, ordering, memory) }));
    for (const { leg, why, check } of texts)
      blocked.add({ id: leg.vm, name: leg.name }, why, check && [{ host: leg.target, checks: [check] }]);
  }
}

function withoutOrphans(going: readonly MovingVm[], blocked: Blocked): readonly MovingVm[] {
  const left = going.filter(({ vm }) => !blocked.has(vm.id));
  const orphans = left.filter(({ after }) => after.some((id) => blocked.has(id)));
  for (const { vm, after } of orphans) {
    const [first] = after.flatMap((id) => blocked.nameOf(id) ?? []);
    blocked.add(vm, `it depends on ${first}, which cannot be migrated`);
  }
  return orphans.length === 0 ? left : withoutOrphans(left, blocked);
}

const legOf = ({ vm, target, after }: MovingVm): Leg => ({
  vm: vm.id,
  name: vm.name,
  hop: 0,
  isLast: true,
  source: vm.host,
  target,
  memoryMiB: ordinaryMemoryMiB(vm),
  freesMiB: vm.hasHugePages === true ? 0 : (vm.memoryInUseMiB ?? vm.memoryMiB),
  after,
});

type Step = Omit<PlannedStep, "roomAfter" | "startMs"> & WaveStep;

function stepsOf(order: readonly Leg[], going: readonly MovingVm[], { verdictOf }: BatchInput): readonly Step[] {
  const byVm = new Map(going.map((one) => [one.vm.id, one]));
  const lastOf = new Map(order.flatMap((leg, step) => (leg.isLast ? [[leg.vm, step] as const] : [])));
  const firstOf = new Map(order.flatMap((leg, step) => (leg.hop === 0 ? [[leg.vm, step] as const] : [])));
  return order.flatMap((leg, step) => {
    const one = byVm.get(leg.vm);
    if (one === undefined) return [];
    const before = leg.hop === 1 ? [firstOf.get(leg.vm)] : one.after.map((id) => lastOf.get(id));
    const after = before.flatMap((known) => known ?? []);
    // The VM has never run on the host of its detour. So the move from there uses the prediction for the direct move.
    const { predicted, checks } = (leg.isLast ? one.verdict : verdictOf(leg.vm, leg.target)) ?? one.verdict;
    const { vm, name, source, target, memoryMiB, freesMiB, claims, releases } = leg;
    const use = { source, target, memoryMiB, freesMiB, claims, releases };
    const reason = leg.isLast && leg.hop === 0 ? one.reason : detourText(leg, one.target);
    const isOff = holdsMemory(one.vm) ? undefined : true;
    const { copiedDiskBytes } = one.verdict;
    const accepted = acceptedIn(checks);
    return [
      {
        step,
        vm,
        name,
        ...use,
        predicted,
        reason,
        after,
        isOff,
        copiedDiskBytes,
        ...(accepted.length > 0 && { accepted }),
      },
    ];
  });
}

function planOf(waves: readonly (readonly Step[])[], rooms: Rooms, { snapshot, pathOf }: BatchInput): BatchPlan {
  const numbers = new Map(waves.flat().map(({ step }, at) => [step, at]));
  const numberOf = (step: number): number => numbers.get(step) ?? step;
  const edges = roomEdges(waves, rooms.memory());
  const timed = waves.flat().map((one) => ({
    ...one,
    step: numberOf(one.step),
    after: one.after.map(numberOf),
    roomAfter: (edges.get(one.step) ?? []).map(numberOf),
  }));
  const timeline = timelineOf(timed, networkOf(snapshot), pathOf);
  return {
    blocked: [],
    steps: timed.map(
      ({ step, vm, name, source, target, after, roomAfter, reason, isOff, copiedDiskBytes }): PlannedStep => {
        const times = { predicted: timeline.predicted(step), startMs: timeline.startMs(step) };
        return { step, vm, name, source, target, ...times, reason, after, roomAfter, isOff, copiedDiskBytes };
      },
    ),
    waves: waves.map((wave) => wave.map(({ step }) => numberOf(step))),
    stays: [],
    predictedMs: timeline.totalMs,
    network: [],
  };
}

const detourText = ({ isLast }: Leg, end: HostName): string =>
  isLast ? "second step of its detour" : `temporary, until ${end} has room`;

/**
 * Lets VMs that need each other's room swap hosts, while one VM waits on a third host. Each VM takes at most one
 * detour, the smallest first, because its memory is sent twice. Pure.
 */
function orderWithDetours(
  direct: readonly Leg[],
  memory: HostMemory,
  hostsFor: (leg: Leg) => readonly HostName[],
  withClaims: (leg: Leg) => Leg,
): Ordering {
  let legs = direct;
  let best = orderOf(legs, memory, limits.orderEvaluations);
  let evaluationsLeft = limits.detourEvaluations;
  while (best.stuck.length > 0) {
    const before = best;
    for (const [leg, host] of detoursFor(best.stuck, hostsFor)) {
      if (evaluationsLeft <= 0) break;
      const tried = legs.flatMap((one) => (one === leg ? throughHost(leg, host).map(withClaims) : [one]));
      const found = orderOf(tried, memory, Math.min(evaluationsLeft, limits.evaluationsPerDetour));
      evaluationsLeft -= found.evaluations;
      if (vmsIn(found.stuck) >= vmsIn(best.stuck)) continue;
      best = found;
      legs = tried;
      break;
    }
    if (best === before) return best;
  }
  return best;
}

function* detoursFor(
  stuck: readonly Leg[],
  hostsFor: (leg: Leg) => readonly HostName[],
): Generator<readonly [Leg, HostName]> {
  const undetoured = stuck.filter(({ hop, isLast }) => hop === 0 && isLast);
  for (const leg of undetoured.toSorted((left, right) => left.memoryMiB - right.memoryMiB || byName(left, right)))
    for (const host of hostsFor(leg)) yield [leg, host];
}

const throughHost = (leg: Leg, host: HostName): readonly Leg[] => [
  { ...leg, target: host, isLast: false },
  { ...leg, source: host, hop: 1, after: [], freesMiB: leg.memoryMiB },
];

const vmsIn = (legs: readonly Leg[]): number => new Set(legs.map(({ vm }) => vm)).size;

/** Explains why a move of a batch fits into no order. */
function whyStuck(
  leg: Leg,
  { order, stuck }: Ordering,
  before: HostMemory,
): { readonly why: string; readonly check?: CheckResult } {
  const { name, target, memoryMiB } = leg;
  const awaited = stuck.find(({ vm, isLast }) => isLast && leg.after.includes(vm));
  if (awaited !== undefined) return { why: `it depends on ${awaited.name}, which cannot be migrated` };
  const memory = before.copy();
  for (const done of order) {
    memory.arrive(done);
    memory.depart(done);
  }
  const refusal = memory.claims.refusal(leg.claims ?? [], `${name} needs`);
  if (refusal !== undefined) return { why: refusal.message, check: refusal };
  const leftMiB = Math.max(0, memory.leftMiB(target));
  const needs = `${name} needs ${memoryMiB} MiB on ${target}, which has ${leftMiB} MiB left`;
  const leavers = stuck.filter(({ source, vm }) => source === target && vm !== leg.vm);
  if (leavers.length === 0) return { why: `${needs} after all planned arrivals` };
  const names = leavers.map((one) => `${one.name} has left for ${one.target}`).join(" and ");
  return { why: `${needs} until ${names}, which also waits for memory; no other host has room for a detour` };
}
