/**
 * Finds the router that receives the frames of a device to its gateway address. Switches learn a virtual MAC from the
 * router's frames, so the result depends on which frames reach the sender:
 * - hsrp, vrrp: the active router whose virtual MAC reaches the sender. With two active routers, switches follow the
 *   last sender. With none, the frame is flooded. If the active router is in an MLAG pair, its peer forwards frames to
 *   the virtual MAC too.
 * - glbp: the forwarder in the sender's ARP cache. A migration does not change this cache.
 * - anycast, proxy, mlag: the nearest member with the address. Members without the address bridge the frame.
 * - central, static: the only member, or the nearest of several.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Gateway, GatewayMember, Nic } from "../fabric.ts";
import { activesIn, isMemberUp } from "./election.ts";
import type { Domains } from "./frame-reach.ts";
import { areTogether, frameUncertainties, frameReach } from "./frame-reach.ts";
import { hiddenWayToMember } from "./hidden-member.ts";
import { nearestOf } from "./nearest.ts";

export type GatewayChoice =
  | { readonly kind: "known"; readonly device: string }
  | {
      readonly kind: "one-of";
      readonly candidates: readonly GatewayCandidate[];
      /**
       * True if an MLAG pair distributes flows by hash, so all candidates are used. False if the used candidate is
       * unknown.
       */
      readonly isHashed: boolean;
      readonly why: string;
    }
  /** No router receives the frame. `why` says what happens to the frame. */
  | { readonly kind: "none"; readonly why: string }
  | { readonly kind: "unknown"; readonly why: string };

export interface GatewayCandidate {
  readonly device: string;
  readonly probability: number;
}

/** Treatment of links with unknown settings: "sure" assumes closed, "possible" assumes open. */
type Guess = "sure" | "possible";

/** GLBP default weight of a forwarder. */
const defaultWeight = 100;

const choices = memoTable<GatewayChoice>("gateway choices");

export function gatewayChoice(
  index: FabricIndex,
  gateway: Gateway,
  fromDevice: string,
  nic?: Pick<Nic, "forwarder">,
): GatewayChoice {
  const forwarder = gateway.kind === "glbp" ? nic?.forwarder : undefined;
  return index.remember(choices, `${gateway.name}\u0000${fromDevice}\u0000${forwarder ?? ""}`, () => {
    if (!gateway.members.some(isMemberUp)) return { kind: "none", why: `no member of ${gateway.name} is up` };
    const choice = describedChoice(index, gateway, fromDevice, forwarder);
    // A member behind an unknown cable may be the only gateway, or may win the election.
    const isOpen = choice.kind === "none" || (choice.kind !== "unknown" && isElected(gateway));
    const why = isOpen ? hiddenWayToMember(index, gateway, fromDevice, upMembers(gateway)) : undefined;
    return why === undefined ? choice : { kind: "unknown", why };
  });
}

const isElected = ({ kind }: Gateway): boolean => kind === "hsrp" || kind === "vrrp";

function describedChoice(index: FabricIndex, gateway: Gateway, from: string, forwarder?: string): GatewayChoice {
  switch (gateway.kind) {
    case "hsrp":
    case "vrrp":
      return elected(index, gateway, from);
    case "glbp": {
      const { doubts } = frameReach(index, gateway, "virtualMac");
      return certain(doubts, (guess) => forwarderOf(index, gateway, from, forwarder, guess));
    }
    case "anycast":
    case "proxy":
    case "mlag":
    case "central":
    case "static":
      return certain(frameUncertainties(index, gateway, "virtualMac"), (guess) => nearest(index, gateway, from, guess));
  }
}

function elected(index: FabricIndex, gateway: Gateway, from: string): GatewayChoice {
  const hellos = frameReach(index, gateway, "hello");
  const uncertainties = (["hello", "virtualMac", "gatewayArp"] as const).flatMap(
    (frame) => frameReach(index, gateway, frame).doubts,
  );
  const received = (domains: Domains) => (guess: Guess) =>
    heardActive(index, gateway, from, activesIn(gateway, domains), guess);
  return certain(uncertainties, received(hellos.sure), [received(hellos.possible)]);
}

function heardActive(
  index: FabricIndex,
  gateway: Gateway,
  from: string,
  actives: readonly string[],
  guess: Guess,
): GatewayChoice {
  const received = frameReach(index, gateway, "virtualMac");
  const answers = frameReach(index, gateway, "gatewayArp");
  const reached = actives.filter((device) => areTogether(received[guess], from, device));
  if (reached.length === 0) return dropped(gateway, from, actives, received.barriers);
  const pair = pairOf(index, gateway, reached);
  if (reached.length > 1 && pair.length === 0) return anyOf(reached, lastSpeaker(gateway, reached));
  if (!reached.some((device) => areTogether(answers[guess], from, device)))
    return {
      kind: "none",
      why: `ARP requests for ${gateway.address} get no answer at ${from}: they are dropped on ${answers.barriers.join(", ")}`,
    };
  const nearest = nearestOf(index, gateway, from, pair, guess);
  return nearest.length === 0 ? anyOf(reached, "") : anyOf(nearest, equallyNear(nearest, from), true);
}

/**
 * Returns the gateway members in the MLAG domain of the active routers. Empty if the routers are in no domain or in
 * several.
 */
function pairOf(index: FabricIndex, gateway: Gateway, actives: readonly string[]): readonly string[] {
  const [domain, ...others] = new Set(actives.map((device) => index.device(device)?.mlag));
  if (domain === undefined || others.length > 0) return [];
  return gateway.members
    .filter((member) => isMemberUp(member) && index.device(member.device)?.mlag === domain)
    .map(({ device }) => device);
}

const equallyNear = (devices: readonly string[], from: string): string =>
  `${devices.join(" and ")} are equally near to ${from}`;

const lastSpeaker = (gateway: Gateway, actives: readonly string[]): string =>
  `${actives.join(" and ")} are both active for ${gateway.name}, and switches send frames to whichever sent a packet last`;

function dropped(
  gateway: Gateway,
  from: string,
  actives: readonly string[],
  barriers: readonly string[],
): GatewayChoice {
  const where = barriers.length > 0 ? `dropped on ${barriers.join(", ")}` : "not answered";
  return {
    kind: "none",
    why: `${from} does not learn the virtual MAC address of ${gateway.name} (active: ${actives.join(", ")}): frames to it are flooded, and ${where}`,
  };
}

function forwarderOf(
  index: FabricIndex,
  gateway: Gateway,
  from: string,
  forwarder: string | undefined,
  guess: Guess,
): GatewayChoice {
  const received = frameReach(index, gateway, "virtualMac");
  const members = gateway.members.filter(
    (member) => isMemberUp(member) && areTogether(received[guess], from, member.device),
  );
  if (members.length === 0) return dropped(gateway, from, upMembers(gateway), received.barriers);
  const holder = members.find(({ device }) => device === forwarder);
  if (holder !== undefined) return { kind: "known", device: holder.device };
  const total = members.reduce((sum, member) => sum + weightOf(member), 0);
  const candidates = members.map((member) => ({
    device: member.device,
    probability: total === 0 ? 1 / members.length : weightOf(member) / total,
  }));
  const why =
    forwarder === undefined
      ? `it is unknown which forwarder of ${gateway.name} is in the ARP cache`
      : `the forwarder ${forwarder} is not available, and it is unknown which member of ${gateway.name} took over its virtual MAC address`;
  return oneOf(
    candidates.filter(({ probability }) => probability > 0),
    why,
  );
}

const weightOf = (member: GatewayMember): number => member.weight ?? defaultWeight;

function nearest(index: FabricIndex, gateway: Gateway, from: string, guess: Guess): GatewayChoice {
  const members = new Map(gateway.members.filter(isMemberUp).map((member) => [member.device, member]));
  const owning = [...members.values()].filter(({ hasAddress }) => hasAddress !== "no").map(({ device }) => device);
  const found = nearestOf(index, gateway, from, owning, guess);
  const doubtful = found.find((device) => members.get(device)?.hasAddress === "unknown");
  if (doubtful !== undefined)
    return { kind: "unknown", why: `it is unknown whether ${doubtful} has the address of gateway ${gateway.name}` };
  if (found.length === 0)
    return {
      kind: "none",
      why: `${from} reaches no member of gateway ${gateway.name} that has the address ${gateway.address}`,
    };
  const domains = new Set(found.map((device) => index.device(device)?.mlag ?? device));
  const isHashed = gateway.kind === "mlag" || domains.size === 1;
  return anyOf(found, equallyNear(found, from), isHashed);
}

const upMembers = (gateway: Gateway): readonly string[] =>
  gateway.members
    .filter(isMemberUp)
    .map(({ device }) => device)
    .toSorted();

function anyOf(devices: readonly string[], why: string, isHashed = false): GatewayChoice {
  return oneOf(
    devices.map((device) => ({ device, probability: 1 / devices.length })),
    why,
    isHashed,
  );
}

function oneOf(candidates: readonly GatewayCandidate[], why: string, isHashed = false): GatewayChoice {
  const sorted = candidates.toSorted((left, right) => (left.device < right.device ? -1 : 1));
  const [only, second] = sorted;
  if (only !== undefined && second === undefined) return { kind: "known", device: only.device };
  return { kind: "one-of", candidates: sorted, isHashed, why };
}

/** Returns the result if all assumptions about unknown links agree, otherwise "unknown". */
function certain(
  uncertainties: readonly string[],
  answer: (guess: Guess) => GatewayChoice,
  more: readonly ((guess: Guess) => GatewayChoice)[] = [],
): GatewayChoice {
  const first = answer("sure");
  if (uncertainties.length === 0) return first;
  const others = [answer, ...more].flatMap((ask) => [ask("sure"), ask("possible")]);
  if (others.every((other) => isSame(first, other))) return first;
  return { kind: "unknown", why: listed([...new Set(uncertainties)].toSorted()) };
}

const reasonsShown = 3;

function listed(reasons: readonly string[]): string {
  const more = reasons.length - reasonsShown;
  return [...reasons.slice(0, reasonsShown), ...(more > 0 ? [`and ${more} more`] : [])].join("; ");
}

function isSame(left: GatewayChoice, right: GatewayChoice): boolean {
  if (left.kind === "known") return right.kind === "known" && left.device === right.device;
  if (left.kind === "one-of")
    return (
      right.kind === "one-of" &&
      left.candidates.length === right.candidates.length &&
      left.candidates.every(({ device }, at) => device === right.candidates[at]?.device)
    );
  return left.kind === right.kind;
}
