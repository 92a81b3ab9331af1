/**
 * Decides which waiting moves may start now, and explains why the others wait. Pure, and independent of the order of
 * its input.
 *
 * 1. A budget limits the number of moves and the bandwidth of a host or link. No start exceeds it. All running moves
 *    count until their VM has arrived, including unsettled ones.
 * 2. A VM has one move at a time. Its moves start in the order of their requests, whatever their priority.
 * 3. Order of the queue: higher priority, then earlier request. A move that cannot start delays no other, except by
 *    rule 4.
 * 4. Later moves may overtake, but no move waits forever: the first waiting move gets the next free slot of each budget
 *    that it needs. So does each later move if no move before it has reserved any of its budgets.
 * 5. No slot is reserved for a move that cannot start when others end: an earlier move of its VM is not over, a budget
 *    is 0, or unsettled moves hold all slots.
 * 6. While automation is paused, only moves that an operator requested take part. The others delay no move, not even
 *    later ones of their own VM.
 * 7. Every waiting move has at least one reason.
 */
import { countText, pauseText } from "@trunkline/model";
import { pathFinder } from "@trunkline/fabric";
import type { PathFinder } from "@trunkline/fabric";
import type { Asked, Automation, MoveId, Network, VmId, WaitReason } from "@trunkline/model";
import { Ledger, isFull, isHeldByUnsettled, isReserved, take } from "./ledger.ts";
import type { Claim, MoveClaim, Budget } from "./ledger.ts";
import { limits } from "../limits.ts";

/** Explains why moves have not started. The text about a budget is created once for all moves that wait for it. */
type Paused = Extract<Automation, { readonly paused: true }>;

class ReasonTexts {
  readonly #admitted: ReadonlySet<string>;
  readonly #full = new Map<Budget, WaitReason>();
  readonly #reserved = new Map<Budget, WaitReason>();

  constructor(admitted: ReadonlySet<string>) {
    this.#admitted = admitted;
  }

  reasons(move: MoveClaim, claim: Claim, before: MoveClaim | undefined): readonly WaitReason[] {
    const rateBps = claim.rateBps ?? 0;
    const reserved = claim.budgets.filter((budget) => !isFull(budget, rateBps) && isReserved(budget, move, rateBps));
    return [
      ...(before === undefined ? [] : [this.#vm(move, before)]),
      ...this.fullBudgets(claim),
      ...reserved.map((budget) => remembered(this.#reserved, budget, reservedReason)),
    ];
  }

  fullBudgets(claim: Claim): readonly WaitReason[] {
    const full = claim.budgets.filter((budget) => isFull(budget, claim.rateBps ?? 0));
    return full.map((budget) => remembered(this.#full, budget, fullReason));
  }

  paused(automation: Paused): WaitReason {
    return { kind: "paused", subject: "automation", message: pauseText(automation) };
  }

  #vm(move: MoveClaim, before: MoveClaim): WaitReason {
    if (before.pools !== undefined) {
      const is = this.#admitted.has(before.id) ? "is being moved" : "moves first";
      return { kind: "vm", subject: move.vmName, message: `a disk of ${move.vmName} ${is}` };
    }
    const path = `from ${before.source} to ${before.target}`;
    const message = this.#admitted.has(before.id)
      ? `${move.vmName} is already migrating ${path}`
      : `an earlier migration of ${move.vmName} ${path} comes first`;
    return { kind: "vm", subject: move.vmName, message };
  }
}

function fullReason(budget: Budget): WaitReason {
  const { kind, subject, holders } = budget;
  if (kind === "disks" || kind === "pool") {
    const what = kind === "disks" ? subject : `the storage pool ${subject}`;
    return { kind: "turn", subject, message: `${what} already copies as many disks as allowed (${namesOf(holders)})` };
  }
  return { kind, subject, message: fullText({ ...budget, kind }) };
}

function fullText(budget: Budget & { readonly kind: "host-out" | "host-in" | "link" }): string {
  const { kind, subject, slots, holders } = budget;
  const doing = { "host-in": "receives", "host-out": "sends", link: "carries" }[kind];
  if (slots === 0) return `${subject} ${doing} no migrations: its limit is 0`;
  const names = namesOf(holders);
  const noun = { "host-in": "incoming migration", "host-out": "outgoing migration", link: "migration" }[kind];
  if (holders.length >= slots) return `${subject} is at its limit of ${countText(slots, noun)} (${names})`;
  const rate = `${mbit(budget.takenBps)} of ${mbit(budget.rateBps ?? 0)} Mbit/s`;
  return `the migrations that ${subject} carries already use ${rate} (${names})`;
}

function reservedReason(budget: Budget): WaitReason {
  const { subject, reservedFor, kind } = budget;
  const { vmName, source, target } = reservedFor?.move ?? { vmName: "another VM", source: "?", target: "?" };
  const slot = {
    "host-in": `for migrations to ${subject}`,
    "host-out": `for migrations from ${subject}`,
    link: `of ${subject}`,
    disks: `for disk copies on ${subject}`,
    pool: `of the storage pool ${subject}`,
  }[kind];
  const ahead =
    reservedFor?.move.pools === undefined
      ? `the migration of ${vmName} from ${source} to ${target}`
      : `a disk of ${vmName}`;
  return {
    kind: "turn",
    subject,
    message: `the next slot ${slot} is reserved for ${ahead}, which is ahead in the queue`,
  };
}

function namesOf(holders: readonly MoveClaim[]): string {
  const names = holders.map((move) => move.vmName).toSorted();
  const more = names.length - limits.namesInReason;
  return names.slice(0, limits.namesInReason).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

function remembered(known: Map<Budget, WaitReason>, budget: Budget, make: (budget: Budget) => WaitReason): WaitReason {
  const made = known.get(budget) ?? make(budget);
  known.set(budget, made);
  return made;
}

const mbit = (bps: number): number => Math.round(bps / 1e6);

export interface AdmissionInput {
  readonly waiting: readonly MoveWaiting[];
  /** Started moves that are not over. `maxRateBps` is the rate that they were granted. */
  readonly inFlight: readonly MoveInFlight[];
  readonly network: Network;
  readonly automation: Automation;
  /** Caches paths between calls. Absent: paths are calculated each time. */
  readonly pathOf?: PathFinder;
}

export interface MoveWaiting {
  /** `source` is the last known host of the VM. */
  readonly request: MoveClaim & { readonly asked: Pick<Asked, "origin" | "priority"> };
  readonly askedAt: string;
  /** Orders requests of the same millisecond; absent: their ids do. */
  readonly sequence?: number;
}

export interface MoveInFlight extends MoveClaim {
  /**
   * True if the result of the move is unknown because a host has not reported whether it runs the VM. The move keeps
   * its slots.
   */
  readonly isUnsettled?: boolean;
  /** The copy has ended, and the next move waits for the rest by itself. The move holds no slots. */
  readonly hasArrived?: boolean;
}

export interface Admission {
  readonly start: readonly AdmittedMove[];
  /** In queue order. Moves that wait for paused automation come last. */
  readonly waiting: readonly { readonly id: MoveId; readonly waitsFor: readonly WaitReason[] }[];
}

export interface AdmittedMove {
  readonly id: MoveId;
  readonly rateBps?: number;
  readonly remark?: string;
}

interface Candidate {
  readonly move: MoveWaiting["request"];
  readonly claim: Claim;
  readonly before: MoveClaim | undefined;
}

export function admit(input: AdmissionInput): Admission {
  const { network, automation } = input;
  const ledger = new Ledger(network, input.pathOf ?? pathFinder(network));
  const busy = new Map<VmId, MoveClaim>();
  for (const move of byId(input.inFlight)) {
    busy.set(move.vm, move);
    if (move.hasArrived === true) continue;
    const rateBps = move.manager?.isHaManaged === true ? undefined : move.maxRateBps;
    take(ledger.claimOf(move), move, rateBps, move.isUnsettled === true);
  }

  const waitingRequests = input.waiting.toSorted(earlierFirst);
  const isHeldBack = ({ request }: MoveWaiting): boolean => automation.paused && request.asked.origin !== "operator";
  const candidates = waitingRequests
    .filter((waiting) => !isHeldBack(waiting))
    .map(({ request }): Candidate => {
      const before = busy.get(request.vm);
      if (before === undefined) busy.set(request.vm, request);
      return { move: request, claim: ledger.claimOf(request), before };
    })
    .toSorted((left, right) => right.move.asked.priority - left.move.asked.priority);

  const start: AdmittedMove[] = [];
  const remaining = candidates.filter((candidate) => {
    const { move, claim } = candidate;
    if (mayStart(candidate)) {
      take(claim, move, claim.rateBps, false);
      start.push(admitted(candidate));
      return false;
    }
    reserveSlots(candidate);
    return true;
  });

  // Create the reasons last, because waiting moves may wait for moves that start now.
  const texts = new ReasonTexts(new Set([...input.inFlight, ...start].map((move) => move.id)));
  const queued = remaining.map(({ move, claim, before }) => ({
    id: move.id,
    waitsFor: texts.reasons(move, claim, before),
  }));
  if (!automation.paused) return { start, waiting: queued };
  const heldBack = waitingRequests.filter(isHeldBack).map(({ request }) => ({
    id: request.id,
    waitsFor: [texts.paused(automation), ...texts.reasons(request, ledger.claimOf(request), busy.get(request.vm))],
  }));
  return { start, waiting: [...queued, ...heldBack] };
}

function mayStart({ move, claim, before }: Candidate): boolean {
  const rateBps = claim.rateBps ?? 0;
  return (
    before === undefined &&
    claim.budgets.every((budget) => !isFull(budget, rateBps) && !isReserved(budget, move, rateBps))
  );
}

/** Reserves the next free slots for a waiting move (rule 4 above), unless the move could not start anyway (rule 5). */
function reserveSlots({ move, claim, before }: Candidate): void {
  const rateBps = claim.rateBps ?? 0;
  if (before !== undefined) return;
  if (claim.budgets.some((budget) => budget.reservedFor !== undefined || isHeldByUnsettled(budget, rateBps))) return;
  for (const budget of claim.budgets) budget.reservedFor = { move, rateBps };
}

function admitted({ move, claim }: Candidate): AdmittedMove {
  return {
    id: move.id,
    rateBps: claim.rateBps === Infinity ? undefined : claim.rateBps,
    remark: claim.remark,
  };
}

function earlierFirst(left: MoveWaiting, right: MoveWaiting): number {
  if (left.askedAt !== right.askedAt) return left.askedAt < right.askedAt ? -1 : 1;
  const apart = (left.sequence ?? 0) - (right.sequence ?? 0);
  if (apart !== 0) return apart;
  return left.request.id < right.request.id ? -1 : 1;
}

const byId = <Move extends MoveClaim>(moves: readonly Move[]): readonly Move[] =>
  moves.toSorted((left, right) => (left.id < right.id ? -1 : 1));
