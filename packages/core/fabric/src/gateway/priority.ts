/**
 * Elects the active router of a group. HSRP (RFC 2281, 5.1 and 5.2): the higher priority wins, then the higher address.
 * A router with preemption replaces any weaker active router. VRRP (RFC 9568, 6.4): a backup takes over only with a
 * higher priority, so the active router stays if priorities are equal. The address decides between two routers that are
 * active at the same time. The owner of the address has priority 255 and always preempts. The fabric does not record
 * which router started first. If this matters and no incumbent is known, the election assumes that all routers start
 * together, and `assumes` says so.
 */
import type { IpAddress } from "../address/ip.ts";
import { compareAddresses, parseInterfaceAddress } from "../address/ip.ts";
import type { Gateway, GatewayMember } from "../fabric.ts";

/** Default priority in HSRP (RFC 2281, 5.1) and VRRP (RFC 9568, 5.2.4). */
const defaultPriority = 100;
const ownerPriority = 255;

export interface Elected {
  readonly active: string;
  readonly standby?: string;
  /** An unproven assumption of the result. */
  readonly assumes?: string;
}

interface Candidate {
  readonly device: string;
  readonly priority: number;
  readonly address: string | undefined;
  readonly isPreempting: boolean;
  readonly isIncumbent: boolean;
}

export function electActive(
  gateway: Gateway,
  members: readonly GatewayMember[],
  incumbents: ReadonlySet<string>,
): Elected | undefined {
  const ranking = members.map((member) => candidateOf(gateway, member, incumbents)).toSorted(byRank);
  const [best] = ranking;
  if (best === undefined) return undefined;
  // If two routers are active and receive each other's hellos, the lower one yields regardless of preemption.
  const holder = ranking.find((candidate) => candidate.isIncumbent);
  const active = holder === undefined ? best : (ranking.find((one) => takesOver(gateway, one, holder)) ?? holder);
  const standby = ranking.find((candidate) => candidate !== active);
  const assumes = assumption(gateway, ranking, active, holder);
  return {
    active: active.device,
    standby: standby?.device,
    assumes,
  };
}

export function priorityOf(gateway: Gateway, member: GatewayMember): number {
  return isOwner(gateway, member) ? ownerPriority : (member.priority ?? defaultPriority);
}

function candidateOf(gateway: Gateway, member: GatewayMember, incumbents: ReadonlySet<string>): Candidate {
  const priority = priorityOf(gateway, member);
  const isPreempting = member.preempts ?? gateway.kind === "vrrp";
  return {
    device: member.device,
    priority,
    address: member.address,
    isPreempting: isPreempting || (gateway.kind === "vrrp" && priority === ownerPriority),
    isIncumbent: incumbents.has(member.device),
  };
}

/** RFC 9568, 6.1: the owner is the router whose own address is the group's address. */
function isOwner(gateway: Gateway, member: GatewayMember): boolean {
  if (gateway.kind !== "vrrp") return false;
  return member.priority === ownerPriority || addressOrder(member.address, gateway.address) === "same";
}

/** Sorts by priority, then by address. Routers without a known address come last, sorted by name. */
function byRank(left: Candidate, right: Candidate): number {
  if (left.priority !== right.priority) return right.priority - left.priority;
  const [a, b] = [addressOf(left.address), addressOf(right.address)];
  if (a !== undefined && b !== undefined) {
    const order = compareAddresses(b, a);
    if (order !== 0) return order;
  } else if (a !== b) return a === undefined ? 1 : -1;
  return left.device < right.device ? -1 : 1;
}

function takesOver(gateway: Gateway, challenger: Candidate, holder: Candidate): boolean {
  if (challenger === holder || !challenger.isPreempting) return false;
  if (challenger.priority !== holder.priority) return challenger.priority > holder.priority;
  return gateway.kind === "hsrp" && addressOrder(challenger.address, holder.address) === "higher";
}

function assumption(
  gateway: Gateway,
  ranking: readonly Candidate[],
  active: Candidate,
  holder: Candidate | undefined,
): string | undefined {
  const twin = ranking.find(
    (one) =>
      one !== active &&
      one.priority === active.priority &&
      !["higher", "lower"].includes(addressOrder(active.address, one.address)),
  );
  if (twin !== undefined && holder !== active)
    return `${active.device} and ${twin.device} both have priority ${active.priority}, and their addresses, which decide in this case, are unknown`;
  if (holder !== undefined) return undefined;
  const other = ranking.find((one) => one !== active && !takesOver(gateway, active, one));
  if (other === undefined) return undefined;
  return `${active.device} does not preempt ${other.device}, and it is unknown which of them is active now`;
}

function addressOrder(left: string | undefined, right: string | undefined): "higher" | "lower" | "same" | "unknown" {
  const [a, b] = [addressOf(left), addressOf(right)];
  if (a === undefined || b === undefined || a.version !== b.version) return "unknown";
  const order = compareAddresses(a, b);
  if (order === 0) return "same";
  return order > 0 ? "higher" : "lower";
}

const addressOf = (text: string | undefined): IpAddress | undefined =>
  text === undefined ? undefined : parseInterfaceAddress(text);
