/**
 * State machine for a running evacuation. Each call takes the stored evacuation, the newest snapshot and the known
 * moves, and returns the next evacuation and the moves to request. Pure: the same input gives the same result.
 *
 * DUTIES OF THE CALLER
 * 1. `moves` lists every move that is queued, running or unsettled, whatever its origin, and every move that an entry
 *    of the evacuation names, with its end. A requested move is in the next list.
 * 2. Store the returned evacuation before making the requests. After a crash, the evacuation adopts the moves that are
 *    in the list, whatever their origin.
 *
 * INVARIANTS
 * - A VM with a move in the list gets no second one.
 * - No move is requested that the checks are known to refuse.
 * - No target is silent, in maintenance or too full for everything that is planned.
 * - Each VM is tried at most `limits.attemptsPerVm` times, and coming back counts as an attempt. So the evacuation ends
 *   as `done` or `stuck`.
 * - A VM waits at most `limits.obstacleMs` for a backup or a waking host.
 * - An optional evacuation requests nothing while one of its VMs cannot leave.
 * - While the host is silent, the evacuation does not end, and nothing is requested.
 * - While automation is paused, no shutdown and no disk move is requested. Migrations wait in the queue.
 */
import { isBlocked, holdsMemory, calendar, isBefore } from "@trunkline/model";
import type {
  BlockedVm,
  CheckResult,
  EvacuatedVm,
  Evacuation,
  HostName,
  MoveId,
  PlannedMove,
  Snapshot,
  VmId,
  VmObservation,
  Timeline,
} from "@trunkline/model";
import { longestFirst } from "../batch/order.ts";
import type { Length } from "../batch/order.ts";
import { limits } from "../limits.ts";
import { withoutRoom } from "./arrival.ts";
import { Rooms } from "../placement/rooms.ts";
import type { Arrival, MoveEnd } from "./arrival.ts";
import { passingObstacle, stayOptions, whyNowhere } from "./obstacle.ts";
import { noPrediction, placeVms } from "../placement/place-vms.ts";
import type { PlacementQuestion, VerdictOf } from "../placement/place-vms.ts";
import { withShownTargets } from "../placement/shown-targets.ts";
import { whyStays } from "./plan.ts";
import { hasCurrentData } from "../host/availability.ts";

export interface EvacuationMove extends Arrival {
  readonly id: MoveId;
  /** Result of the move. null: the move is queued, running, or its result is unknown. */
  readonly end: MoveEnd | null;
}

export interface WantedMove extends Pick<PlannedMove, "diskMoves" | "shutsDown"> {
  readonly vm: VmId;
  readonly name: string;
  readonly target: HostName;
  /** Disks that only this host has are copied with the VM. */
  readonly copiesDisks?: boolean;
}

export interface EvacuationDiskMove {
  readonly id: MoveId;
  readonly vm: VmId;
  /** null: the disk move has not ended. */
  readonly end: { readonly isCompleted: boolean; readonly why: string } | null;
}

export interface OtherWork {
  /** Absent in plans without a controller. */
  readonly timeline?: Timeline;
  /** All unfinished disk moves, and the finished ones that the evacuation refers to. */
  readonly diskMoves: readonly EvacuationDiskMove[];
  /** VMs that were shut down and moved, but cannot start, with the reason. */
  readonly failedStarts: ReadonlyMap<VmId, string>;
}

export interface EvacuationStep {
  readonly evacuation: Evacuation;
  /** With `diskMoves` or `shutsDown`, only this is requested. The migration follows in a later step. */
  readonly request: readonly WantedMove[];
  readonly start: readonly WantedMove[];
  /** Hosts in standby that VMs wait for. */
  readonly wake: readonly HostName[];
}

export type EvacuationOptions = Pick<
  Evacuation,
  "movesStopped" | "copiesDisks" | "shutDown" | "stopsLast" | "lastChoices" | "previewed" | "parent" | "isOptional"
>;

const noOtherWork: OtherWork = { diskMoves: [], failedStarts: new Map() };

export function beginEvacuation(
  host: HostName,
  requestedBy: string,
  requestedAt: string,
  options: EvacuationOptions = {},
): Evacuation {
  return { ...options, host, requestedBy, requestedAt, state: "running", vms: [] };
}

/** Moves that would be requested now without a check result. Call again with the answers, until there are none. */
export function evacuationStepQuestions(
  evacuation: Evacuation,
  snapshot: Snapshot,
  moves: readonly EvacuationMove[],
  verdictOf: VerdictOf,
  other: OtherWork = noOtherWork,
): readonly PlacementQuestion[] {
  return nextEvacuationSteps(evacuation, snapshot, moves, verdictOf, other).request.flatMap(({ vm: id, target }) => {
    const vm = snapshot.vms.find((each) => each.id === id && each.host === evacuation.host);
    return vm === undefined || verdictOf(id, target) !== undefined ? [] : [{ vm, target }];
  });
}

/** @param verdictOf check results of moves. A move without a result is tried. */
export function nextEvacuationSteps(
  evacuation: Evacuation,
  snapshot: Snapshot,
  moves: readonly EvacuationMove[],
  verdictOf: VerdictOf = () => undefined,
  other: OtherWork = noOtherWork,
): EvacuationStep {
  if (evacuation.state !== "running") return { evacuation, request: [], start: [], wake: [] };
  const { host } = evacuation;
  const current = moves.filter((move) => move.end === null);
  const observer = new Observer(evacuation, snapshot, moves, other);
  const known = evacuation.vms.map((entry) => observer.updated(entry));
  const isUp = snapshot.hosts.some((candidate) => candidate.name === host && hasCurrentData(candidate));
  const start = known.flatMap(({ vm, name, target, ...entry }) =>
    isToStart(entry) && target !== null ? [{ vm, name, target }] : [],
  );
  if (!isUp) return { evacuation: { ...evacuation, vms: known }, request: [], start, wake: [] };

  const listed = new Set(known.map((entry) => entry.vm));
  const isLeftToUpdate = ({ vm, state }: EvacuatedVm): boolean =>
    state === "waiting" && evacuation.stopsLast?.includes(vm) === true;
  const all = [...known, ...observer.newEntries(listed)].map((entry) =>
    isLeftToUpdate(entry) ? { ...entry, why: "it is shut down when the other VMs have left" } : exhausted(entry),
  );
  const entries = all.filter((entry) => !isLeftToUpdate(entry));
  const { lastChoices = [], previewed = [], isOptional = false } = evacuation;
  const placed = chooseTargets(entries, observer, snapshot, { current, verdictOf, lastChoices, previewed, isOptional });
  const { obstacles } = placed;
  const isCalledOff = isOptional && (obstacles.size > 0 || entries.some(({ state }) => state === "stuck"));
  const chosen = isCalledOff ? new Map<VmId, PlannedMove>() : placed.chosen;
  const isAnyMoving = entries.some((entry) => entry.state === "moving") || current.some((move) => move.target === host);
  const mayChange = chosen.size > 0 || isAnyMoving || snapshot.hosts.some(isNotAskedYet);
  const isHeldBack = ({ diskMoves, shutsDown }: WantedMove): boolean =>
    snapshot.automation.paused && (diskMoves !== undefined || shutsDown === true);
  const vms = all.map((before): EvacuatedVm => {
    const { blockedSince = snapshot.takenAt, ...entry } = before;
    const move = chosen.get(entry.vm);
    if (move !== undefined && isHeldBack(move)) return { ...entry, target: move.target, why: "automation is paused" };
    if (move?.shutsDown === true)
      return { ...entry, target: move.target, shutDownAt: snapshot.takenAt, why: "its guest is shutting down" };
    if (move !== undefined)
      return { ...entry, target: move.target, why: before.blockedSince === undefined ? entry.why : null };
    const obstacle = obstacles.get(entry.vm);
    if (obstacle === undefined) return before;
    const { why, options, passing } = obstacle;
    const waits =
      passing !== undefined &&
      (other.timeline ?? calendar).msBetween(blockedSince, snapshot.takenAt) < limits.obstacleMs;
    if (waits) return { ...entry, blockedSince, why: passing, target: null, state: "waiting" };
    return { ...entry, blockedSince, why, options, target: null, state: mayChange ? "waiting" : givenUp(entry) };
  });
  const lengthOf = (move: PlannedMove): Length => {
    const vm = observer.vmOnHost(move.vm);
    const predictedMs = verdictOf(move.vm, move.target)?.predicted.totalMs;
    return { predictedMs, memoryMiB: vm === undefined ? 0 : withoutRoom(vm).memoryMiB };
  };
  const inOrder = [...chosen.values()].toSorted((one, other) => longestFirst(lengthOf(one), lengthOf(other)));
  const request = inOrder.map(({ vm, name, target, copiedDiskBytes, diskMoves, shutsDown }) => ({
    vm,
    name,
    target,
    copiesDisks: copiedDiskBytes === undefined ? undefined : true,
    diskMoves,
    shutsDown,
  }));
  const ofOthers = stateOf(
    vms.filter((entry) => !isLeftToUpdate(entry)),
    mayChange,
  );
  const state = ofOthers === "done" && vms.some(isLeftToUpdate) ? "running" : ofOthers;
  return {
    evacuation: { ...evacuation, vms, state: isCalledOff && !mayChange ? "stuck" : state },
    request: [...request, ...observer.shuttingDown(entries)].filter((move) => !isHeldBack(move)),
    start,
    wake: [...new Set([...obstacles.values()].flatMap(({ wakes }) => wakes ?? []))],
  };
}

/** Returns the VMs that have not left yet, or wait for their start on another host. */
export const remainingVms = ({ vms }: Evacuation): readonly VmId[] =>
  vms.flatMap((entry) => ((entry.state === "moved" && !isToStart(entry)) || entry.state === "stays" ? [] : entry.vm));

/** Returns a stuck evacuation as a new attempt for the VMs that had no host. Undefined: there are none. */
export function resumedEvacuation(evacuation: Evacuation, at: string): Evacuation | undefined {
  const hadNoHost = ({ state, blockedSince }: EvacuatedVm): boolean => state === "stuck" && blockedSince !== undefined;
  if (evacuation.state !== "stuck" || evacuation.isOptional === true || !evacuation.vms.some(hadNoHost))
    return undefined;
  const vms = evacuation.vms.map((entry): EvacuatedVm =>
    hadNoHost(entry) ? { ...entry, state: "waiting", refusedBy: undefined } : entry,
  );
  return { ...evacuation, requestedAt: at, state: "running", vms };
}

type Restart = Pick<EvacuatedVm, "state" | "shutDownAt" | "startedAgain">;

const isToStart = ({ state, shutDownAt, startedAgain }: Restart): boolean =>
  state === "moved" && shutDownAt !== undefined && startedAgain === undefined;

/** A VM that was off before does not prevent maintenance. */
const givenUp = ({ isOff, shutDownAt }: EvacuatedVm): EvacuatedVm["state"] =>
  isOff === true && shutDownAt === undefined ? "stays" : "stuck";

function stateOf(vms: readonly EvacuatedVm[], mayChange: boolean): Evacuation["state"] {
  if (vms.some((vm) => vm.state === "waiting" || vm.state === "moving" || isToStart(vm)) || mayChange) return "running";
  return vms.some((vm) => vm.state === "stuck") ? "stuck" : "done";
}

class Observer {
  readonly #host: HostName;
  readonly #movesStopped: boolean;
  readonly #snapshot: Snapshot;
  readonly #timeline: Timeline;
  readonly #vmsOnHost: ReadonlyMap<VmId, VmObservation>;
  readonly #byId: ReadonlyMap<MoveId, EvacuationMove>;
  readonly #current: ReadonlyMap<VmId, EvacuationMove>;
  readonly #other: OtherWork;

  constructor(
    { host, movesStopped }: Evacuation,
    snapshot: Snapshot,
    moves: readonly EvacuationMove[],
    other: OtherWork,
  ) {
    this.#other = other;
    this.#host = host;
    this.#movesStopped = movesStopped === true;
    this.#snapshot = snapshot;
    this.#timeline = other.timeline ?? calendar;
    this.#vmsOnHost = new Map(snapshot.vms.filter((vm) => vm.host === host).map((vm) => [vm.id, vm]));
    this.#byId = new Map(moves.map((move) => [move.id, move]));
    const inOrder = moves.toSorted((left, right) => (left.id < right.id ? 1 : -1));
    this.#current = new Map(inOrder.filter((move) => move.end === null).map((move) => [move.vm, move]));
  }

  vmOnHost(vm: VmId): VmObservation | undefined {
    return this.#vmsOnHost.get(vm);
  }

  lastTarget(entry: EvacuatedVm | undefined): HostName | undefined {
    return typeof entry?.move === "string" ? this.#byId.get(entry.move)?.target : undefined;
  }

  refusal(vm: VmId, target: HostName): CheckResult {
    const refused = [...this.#byId.values()]
      .filter((move) => move.vm === vm && move.target === target && move.end?.outcome === "refused")
      .toSorted((left, right) => ((left.end?.at ?? "") < (right.end?.at ?? "") ? 1 : -1));
    const why = refused[0]?.end?.why ?? null;
    const message = `the checks rejected the VM${why === null ? "" : ` (${why})`}`;
    return { rule: "refused", severity: "block", subject: target, message };
  }

  /** The request is repeated, because a controller may have died before it, and guests may ignore the first one. */
  shuttingDown(entries: readonly EvacuatedVm[]): readonly WantedMove[] {
    return entries.flatMap(({ vm, name, target, ...entry }) =>
      target !== null && this.#isShuttingDown({ vm, ...entry }) ? [{ vm, name, target, shutsDown: true }] : [],
    );
  }

  /** True if the VM waits for something other than a choice of its target. */
  isBusy(entry: EvacuatedVm): boolean {
    return this.#openDiskMoveOf(entry.vm) !== undefined || this.#isShuttingDown(entry);
  }

  #isShuttingDown({ vm, state, shutDownAt }: Pick<EvacuatedVm, "vm" | "state" | "shutDownAt">): boolean {
    const found = this.#vmsOnHost.get(vm);
    return state === "waiting" && shutDownAt !== undefined && found !== undefined && holdsMemory(found);
  }

  #openDiskMoveOf(vm: VmId): EvacuationDiskMove | undefined {
    return this.#other.diskMoves.find((move) => move.vm === vm && move.end === null);
  }

  updated(before: EvacuatedVm): EvacuatedVm {
    const move = this.#current.get(before.vm);
    if (move !== undefined && this.#concerns(before, move)) return this.#withMove(before, move);
    if (isToStart(before)) return this.#started(before);
    const entry = this.#withoutLateShutdown(this.#withDisks(this.#withEnd(before)));
    const vm = this.#vmsOnHost.get(entry.vm);
    const isUp = this.#snapshot.hosts.some((host) => host.name === this.#host && hasCurrentData(host));
    if (!isUp || (vm !== undefined && this.#isOutdated(entry, vm))) return entry;
    if (vm === undefined) return this.#left(entry);
    if (!holdsMemory(vm) && entry.state === "moved") return entry;
    if (!holdsMemory(vm)) return this.#withoutMemory(entry, vm);
    const { isOff: _, options: __, ...active } = entry;
    if (entry.state === "stays") return { ...active, state: "waiting", why: null };
    if (entry.state !== "moved") return active;
    return {
      ...active,
      state: "waiting",
      target: null,
      attempts: entry.attempts + 1,
      why: `it came back to ${this.#host}`,
    };
  }

  #withoutMemory(entry: EvacuatedVm, vm: VmObservation): EvacuatedVm {
    const why = whyStays(vm, this.#snapshot, this.#movesStopped || entry.shutDownAt !== undefined);
    if (why !== undefined)
      return { ...entry, state: "stays", target: null, why, options: stayOptions(vm, [], () => undefined) };
    const isTried = entry.state === "stays" && entry.attempts >= limits.attemptsPerVm;
    return isTried ? entry : { ...entry, state: "waiting", isOff: true };
  }

  #started(entry: EvacuatedVm): EvacuatedVm {
    const why = this.#other.failedStarts.get(entry.vm);
    if (this.#snapshot.vms.some((vm) => vm.id === entry.vm && holdsMemory(vm) && !vm.isLastSeen))
      return { ...entry, startedAgain: true, why: null };
    return why === undefined ? entry : { ...entry, startedAgain: false, why: `it is off and cannot start: ${why}` };
  }

  #withDisks(entry: EvacuatedVm): EvacuatedVm {
    if (entry.state !== "waiting") return entry;
    const open = this.#openDiskMoveOf(entry.vm);
    if (open !== undefined) return { ...entry, diskMove: open.id, why: "its disks move to shared storage first" };
    const end = this.#other.diskMoves.find(({ id }) => id === entry.diskMove)?.end ?? undefined;
    const { diskMove: _, ...rest } = entry;
    if (end === undefined) return entry;
    if (end.isCompleted) return { ...rest, why: null };
    return { ...rest, attempts: entry.attempts + 1, keepsDisks: true, why: end.why };
  }

  #withoutLateShutdown(entry: EvacuatedVm): EvacuatedVm {
    const { takenAt } = this.#snapshot;
    if (!this.#isShuttingDown(entry)) return entry;
    if (this.#timeline.msBetween(entry.shutDownAt ?? takenAt, takenAt) < limits.guestShutdownMs) return entry;
    const why = `its guest did not shut down within ${limits.guestShutdownMs / 60_000} minutes`;
    // The request stays in the entry, so that a guest that obeys it later is still moved and started.
    return { ...entry, state: "stuck", target: null, why, blockedSince: takenAt };
  }

  /** VMs of the host without an entry: all VMs at the beginning, and later newly started VMs. */
  newEntries(listed: ReadonlySet<VmId>): readonly EvacuatedVm[] {
    return [...this.#vmsOnHost.values()]
      .filter((vm) => !listed.has(vm.id))
      .toSorted((left, right) => (`${left.name} ${left.id}` < `${right.name} ${right.id}` ? -1 : 1))
      .map((vm) =>
        this.updated({ vm: vm.id, name: vm.name, state: "waiting", target: null, attempts: 0, move: null, why: null }),
      );
  }

  /** Moves of a VM between other hosts do not concern the evacuation after the VM has left. */
  #concerns({ state, vm, isOff, move }: EvacuatedVm, { id, target }: EvacuationMove): boolean {
    const vmOnHost = this.#vmsOnHost.get(vm);
    const hasVm = vmOnHost !== undefined && (holdsMemory(vmOnHost) || (isOff === true && state !== "moved"));
    return target === this.#host || state === "moving" || hasVm || id === move;
  }

  #withMove(entry: EvacuatedVm, { id, target }: EvacuationMove): EvacuatedVm {
    if (target === this.#host) return { ...entry, state: "waiting", target: null, why: "it is arriving" };
    return { ...entry, state: "moving", target, move: id };
  }

  /** Records the end of the VM's move: it has left the host, or used up an attempt. */
  #withEnd(entry: EvacuatedVm): EvacuatedVm {
    const move = entry.move === null ? undefined : this.#byId.get(entry.move);
    const end = move?.end ?? null;
    // A move can be refused or fail before any step has seen it.
    const hasFailed = end?.outcome === "refused" || end?.outcome === "failed";
    const isUncounted = entry.state === "waiting" && hasFailed && entry.move !== entry.countedMove;
    if (entry.state !== "moving" && !isUncounted) return entry;
    // If the network does not reach the VM, the entry says so, because a person has to fix that.
    if (end?.outcome === "completed") {
      const { reached: _, ...moved } = { ...entry, state: "moved", why: end.why } as const;
      return end.isCutOff === true ? { ...moved, reached: false } : moved;
    }
    if (end?.skippedBy !== undefined) {
      // A VM that is off is tried again as long as it has attempts left.
      const attempts = entry.isOff === true ? limits.attemptsPerVm : entry.attempts;
      return {
        ...entry,
        state: givenUp(entry),
        target: null,
        attempts,
        skippedBy: end.skippedBy,
        why: `${end.skippedBy} cancelled its migration`,
      };
    }
    const attempts = entry.attempts + 1;
    const why =
      end === null ? "its last migration has no record" : (end.why ?? `its last migration was ${end.outcome}`);
    const refused = end?.outcome === "refused" && move !== undefined ? [move.target] : [];
    const refusedBy = [...new Set([...(entry.refusedBy ?? []), ...refused])];
    const counted = hasFailed ? { countedMove: move?.id } : {};
    return { ...entry, ...counted, state: "waiting", attempts, why, ...(refusedBy.length === 0 ? {} : { refusedBy }) };
  }

  #isOutdated(entry: EvacuatedVm, vm: VmObservation): boolean {
    const end = entry.move === null ? undefined : this.#byId.get(entry.move)?.end;
    return (
      entry.state === "moved" && end !== undefined && end !== null && !isBefore(this.#timeline, end.at, vm.observedAt)
    );
  }

  #left(entry: EvacuatedVm): EvacuatedVm {
    if (entry.state === "moved") return entry;
    const end = entry.move === null ? undefined : this.#byId.get(entry.move)?.end;
    if (end?.outcome === "completed") return { ...entry, state: "moved", why: end.why };
    const elsewhere = this.#snapshot.vms.find(
      (vm) => vm.id === entry.vm && vm.host !== this.#host && (holdsMemory(vm) || entry.isOff === true),
    );
    // A VM that is off moves within a second, so its move may never have been observed.
    const isOurs = elsewhere !== undefined && elsewhere.host === entry.target;
    const other =
      elsewhere === undefined ? `it is not on ${this.#host}` : `another request migrated it to ${elsewhere.host}`;
    const why = isOurs ? null : other;
    return { ...entry, state: "moved", target: elsewhere?.host ?? null, why };
  }
}

function exhausted(entry: EvacuatedVm): EvacuatedVm {
  if (entry.state !== "waiting" || entry.attempts < limits.attemptsPerVm) return entry;
  return {
    ...entry,
    state: givenUp(entry),
    target: null,
    why: `tried ${entry.attempts} times; the last time: ${entry.why ?? "it failed"}`,
  };
}

interface Obstacle extends Pick<EvacuatedVm, "why" | "options">, Pick<BlockedVm, "wakes"> {
  /** Set if the obstacle ends by itself. */
  readonly passing?: string | undefined;
}

/** Plans all VMs that wait, like a batch without requested targets. A move without a check result is tried. */
function chooseTargets(
  entries: readonly EvacuatedVm[],
  observer: Observer,
  snapshot: Snapshot,
  {
    current,
    verdictOf,
    lastChoices,
    previewed,
    isOptional,
  }: {
    readonly isOptional: boolean;
    readonly current: readonly EvacuationMove[];
    readonly verdictOf: VerdictOf;
    readonly lastChoices: readonly HostName[];
    readonly previewed: NonNullable<Evacuation["previewed"]>;
  },
): {
  readonly chosen: ReadonlyMap<VmId, PlannedMove>;
  readonly obstacles: ReadonlyMap<VmId, Obstacle>;
} {
  const busy = new Set(current.map((move) => move.vm));
  const waiting = new Map(
    entries
      .filter((entry) => entry.state === "waiting" && !busy.has(entry.vm) && !observer.isBusy(entry))
      .map((entry) => [entry.vm, entry]),
  );
  const leaving = [...waiting].flatMap(([id, { shutDownAt }]) => {
    const vm = observer.vmOnHost(id);
    return vm === undefined ? [] : [shutDownAt === undefined ? withoutRoom(vm) : vm];
  });
  // The checks of the waiting VMs may be older than these copies, and do not count queued ones.
  const begun = entries.flatMap((entry) => {
    const verdict = entry.target === null ? undefined : verdictOf(entry.vm, entry.target);
    if (busy.has(entry.vm)) return (verdict?.withCopy ?? verdict)?.claims ?? [];
    return observer.isBusy(entry) ? (verdict?.claims ?? []) : [];
  });
  const failedOn = (vm: VmId): HostName | undefined => observer.lastTarget(waiting.get(vm));
  const shown = previewed.filter(({ vm }) => failedOn(vm) === undefined);
  // Another host may do better than the host of the last failed attempt.
  const isLastChoice = (vm: VmId, target: HostName): boolean => target === failedOn(vm) || lastChoices.includes(target);
  const { moves, blocked, questions } = placeVms(
    leaving,
    () => {
      const rooms = new Rooms(snapshot, current, leaving);
      rooms.claims.take(begun);
      return rooms;
    },
    withShownTargets(shown, (vm, target) => {
      const verdict = verdictOf(vm, target);
      const isRefused = !isBlocked(verdict?.checks ?? []) && waiting.get(vm)?.refusedBy?.includes(target) === true;
      return isRefused ? { checks: [observer.refusal(vm, target)], predicted: noPrediction } : verdict;
    }),
    { isLastChoice },
  );
  const unchecked = questions.map(({ vm: { id, name }, target }): PlannedMove => ({
    vm: id,
    name,
    target,
    predicted: noPrediction,
    reason: "not checked",
  }));
  return {
    chosen: new Map([...moves, ...unchecked].map((move) => [move.vm, move])),
    obstacles: new Map(
      blocked.map((one): readonly [VmId, Obstacle] => {
        const vm = observer.vmOnHost(one.vm);
        const lasting = {
          why: whyNowhere(one, one.candidates),
          options: vm && stayOptions(vm, one.candidates, verdictOf),
        };
        // No host is woken for a VM that is off, or so that another host can sleep.
        const waits =
          !isOptional && vm !== undefined && (holdsMemory(vm) || waiting.get(vm.id)?.shutDownAt !== undefined);
        return [one.vm, waits ? { ...lasting, wakes: one.wakes, passing: passingObstacle(one) } : lasting];
      }),
    ),
  };
}

const isNotAskedYet = ({ reach }: Snapshot["hosts"][number]): boolean => reach.kind === "not-asked-yet";
