/**
 * Tracks how much of each budget is used, and by which moves. A host has a budget for incoming and one for outgoing
 * moves, a link has one for each direction. Each has a number of slots. A link may also have a rate to divide.
 *
 * INVARIANT: no move is admitted beyond a budget's slots or rate. Running moves may exceed them, because budgets can be
 * lowered at any time.
 */
import { linkId } from "@trunkline/fabric";
import type { MigrationPath, PathFinder } from "@trunkline/fabric";
import type { HostName, Network, NetworkLink, MoveRequest } from "@trunkline/model";
import { limits, rateStepBps } from "../limits.ts";

export interface MoveClaim extends Pick<MoveRequest, "id" | "vm" | "vmName" | "source" | "target" | "maxRateBps"> {
  /** The HA manager of Proxmox VE ignores rate limits, so such a move takes the whole rate of its links. */
  readonly manager?: { readonly isHaManaged: boolean };
  /** Set for a disk move, which stays on its host: the storage pools that it reads and writes. */
  readonly pools?: readonly string[];
  /** Links between the host of a disk move and its network storage, each with the device that sends. */
  readonly links?: readonly { readonly link: string; readonly from: string }[];
}

export interface Budget {
  readonly kind: "host-out" | "host-in" | "link" | "disks" | "pool";
  readonly subject: string;
  readonly slots: number;
  readonly rateBps: number | undefined;
  readonly shareBps: number;
  readonly holders: MoveClaim[];
  takenBps: number;
  unsettled: number;
  unsettledBps: number;
  /** First waiting move that needs this budget. It gets the next free slot. */
  reservedFor: { readonly move: MoveClaim; readonly rateBps: number } | undefined;
}

export interface Claim {
  readonly budgets: readonly Budget[];
  /** Infinity: the whole rate of each link. */
  readonly rateBps: number | undefined;
  readonly remark: string | undefined;
}

export class Ledger {
  readonly #hosts: ReadonlyMap<string, Network["hosts"][number]>;
  readonly #hasBudgets: boolean;
  readonly #links: readonly NetworkLink[];
  readonly #pathOf: PathFinder;
  readonly #into = new Map<string, Budget>();
  readonly #out = new Map<string, Budget>();
  readonly #on = new Map<string, Map<string, Budget>>();
  readonly #disks = new Map<string, Budget>();

  constructor({ hosts, links }: Network, pathOf: PathFinder) {
    this.#hosts = new Map(hosts.map((host) => [host.name, host]));
    this.#hasBudgets = links.some(hasBudget);
    this.#links = links;
    this.#pathOf = pathOf;
  }

  claimOf(move: MoveClaim): Claim {
    if (move.pools !== undefined) return this.#diskClaim(move);
    const out = this.#hostBudget("host-out", move.source);
    const into = this.#hostBudget("host-in", move.target);
    const path: MigrationPath | undefined = !this.#hasBudgets ? undefined : this.#pathOf(move.source, move.target);
    const remark =
      path?.kind === "unknown"
        ? `only the limits of ${move.source} and ${move.target} apply, not those of links: ${path.why}`
        : undefined;
    const budgets = [out, into];
    let rateBps = move.maxRateBps ?? Infinity;
    for (const { id, link, from } of path?.kind === "known" ? path.links : []) {
      const budget = this.#linkBudget(id, link, from);
      if (budget === undefined) continue;
      budgets.push(budget);
      rateBps = Math.min(rateBps, budget.shareBps);
    }
    if (move.manager?.isHaManaged === true) return { budgets, rateBps: Infinity, remark };
    return { budgets, rateBps: Number.isFinite(rateBps) ? rateBps : undefined, remark };
  }

  #diskClaim({ source: host, pools = [], links = [], maxRateBps = Infinity }: MoveClaim): Claim {
    const budget = (kind: "disks" | "pool", subject: string, slots: number): Budget =>
      remembered(this.#disks, `${kind} ${subject}`, () => emptyBudget(kind, subject, slots, {}));
    const ofPools = [...new Set(pools)].map((pool) => budget("pool", `${pool} on ${host}`, limits.poolCopies));
    const ofLinks = (this.#hasBudgets ? links : []).flatMap(({ link: id, from }) => {
      const link = this.#links.find((one) => linkId(one) === id);
      return (link && this.#linkBudget(id, link, from)) ?? [];
    });
    const rateBps = Math.min(maxRateBps, ...ofLinks.map(({ shareBps }) => shareBps));
    const budgets = [budget("disks", host, limits.hostCopies), ...ofPools, ...new Set(ofLinks)];
    return { budgets, rateBps: Number.isFinite(rateBps) ? rateBps : undefined, remark: undefined };
  }

  #hostBudget(kind: "host-out" | "host-in", host: HostName): Budget {
    return remembered(kind === "host-in" ? this.#into : this.#out, host, () => {
      const declared = this.#hosts.get(host)?.moveBudget;
      const slots = kind === "host-in" ? (declared?.in ?? limits.movesIn) : (declared?.out ?? limits.movesOut);
      return emptyBudget(kind, host, slots, {});
    });
  }

  #linkBudget(id: string, link: NetworkLink, from: string): Budget | undefined {
    const declared = link.moveBudget;
    if (declared === undefined || !hasBudget(link)) return undefined;
    const directions = remembered(this.#on, id, () => new Map<string, Budget>());
    return remembered(directions, from, () => emptyBudget("link", id, declared.moves ?? limits.linkMoves, declared));
  }
}

function remembered<Value>(budgets: Map<string, Value>, name: string, make: () => Value): Value {
  const known = budgets.get(name);
  if (known !== undefined) return known;
  const made = make();
  budgets.set(name, made);
  return made;
}

/** @param rateBps undefined: the move takes the whole rate of each of its links. */
export function take(claim: Claim, move: MoveClaim, rateBps: number | undefined, isUnsettled: boolean): void {
  for (const budget of claim.budgets) {
    const takenBps = rateIn(budget, rateBps ?? Infinity);
    budget.holders.push(move);
    budget.takenBps += takenBps;
    if (!isUnsettled) continue;
    budget.unsettled += 1;
    budget.unsettledBps += takenBps;
  }
}

const rateIn = (budget: Budget, rateBps: number): number => (rateBps === Infinity ? (budget.rateBps ?? 0) : rateBps);

export function isFull(budget: Budget, rateBps: number): boolean {
  return (
    budget.holders.length >= budget.slots || budget.takenBps + rateIn(budget, rateBps) > (budget.rateBps ?? Infinity)
  );
}

export function isReserved(budget: Budget, move: MoveClaim, rateBps: number): boolean {
  const { reservedFor } = budget;
  if (reservedFor === undefined || reservedFor.move.id === move.id) return false;
  return (
    budget.holders.length + 1 >= budget.slots ||
    budget.takenBps + rateIn(budget, reservedFor.rateBps) + rateIn(budget, rateBps) > (budget.rateBps ?? Infinity)
  );
}

/** No slot becomes free when other moves end, because unsettled moves hold too many. */
export function isHeldByUnsettled(budget: Budget, rateBps: number): boolean {
  return (
    budget.unsettled >= budget.slots || budget.unsettledBps + rateIn(budget, rateBps) > (budget.rateBps ?? Infinity)
  );
}

type LinkBudget = { readonly moves?: number | undefined; readonly rateBps?: number | undefined };

export function fixedShareBps({ moves, rateBps }: LinkBudget): number | undefined {
  return rateBps === undefined ? undefined : wholeSteps(rateBps / (moves ?? limits.linkMoves));
}

function emptyBudget(kind: Budget["kind"], subject: string, slots: number, declared: LinkBudget): Budget {
  const { rateBps } = declared;
  const shareBps = fixedShareBps(declared) ?? Infinity;
  return {
    kind,
    subject,
    slots,
    rateBps,
    shareBps,
    holders: [],
    takenBps: 0,
    unsettled: 0,
    unsettledBps: 0,
    reservedFor: undefined,
  };
}

/** Rounded down to libvirt's unit, so that libvirt's own rounding cannot exceed the budget. */
function wholeSteps(bps: number): number {
  return bps < rateStepBps ? Math.max(1, Math.floor(bps)) : Math.floor(bps / rateStepBps) * rateStepBps;
}

const hasBudget = ({ moveBudget }: NetworkLink): boolean =>
  moveBudget?.moves !== undefined || moveBudget?.rateBps !== undefined;
