/**
 * The virtual forwarders of a GLBP group from the perspective of one member (Cisco, "Configuring GLBP": virtual MAC
 * address assignment, virtual forwarder redundancy). All functions are pure and return a new table.
 *
 * The active virtual gateway assigns each member a forwarder: a number with a virtual MAC. The member becomes the
 * forwarder's owner. Other members learn this from hellos. If the owner fails, another member takes over the virtual
 * MAC. When the owner returns, it takes the forwarder back after a delay. If the owner stays away, new hosts do not get
 * this forwarder after the redirect time, and the forwarder is deleted after the timeout.
 *
 * Cisco does not document which member takes over. Here the first member to notice the failure does. If two members do
 * so at once, the higher weight wins, then the higher address.
 */
import { isHigherAddress } from "../hsrp/state-machine.ts";

export const FORWARDERS_MAX = 4;
/** Cisco routers send priority 167 for an owner. The lower value for other members is specific to the lab. */
const OWNER_PRIORITY = 167;
const OTHER_PRIORITY = 135;

export type ForwarderSettings = {
  readonly ownMac: string;
  readonly ownAddress: string;
  readonly weight: number;
  readonly holdTimeMs: number;
  readonly forwarderDelayMs: number;
  readonly redirectMs: number;
  readonly timeoutMs: number;
};

export type Forwarder = {
  readonly number: number;
  readonly owner: string | undefined;
  readonly isOurs: boolean;
  /** Address and weight of the forwarding member. It counts as failed after `aliveUntilMs`. */
  readonly holder: string;
  readonly weight: number;
  readonly aliveUntilMs: number;
  /** Time at which this member, as owner, takes the forwarder back. */
  readonly takeBackMs: number | undefined;
  readonly awaySinceMs: number | undefined;
};

export type Forwarders = readonly Forwarder[];

export type AdvertisedForwarder = {
  readonly forwarder: number;
  readonly isActive: boolean;
  readonly priority: number;
  readonly weight: number;
};

/** Assignment of a forwarder to a member. `isHeld` is true while another member forwards for it. */
export type Given = { readonly number: number; readonly isHeld: boolean };

export type Speaker = { readonly mac: string; readonly address: string };

export const priorityOf = (settings: ForwarderSettings, { owner }: Forwarder): number =>
  owner === settings.ownMac ? OWNER_PRIORITY : OTHER_PRIORITY;

export const ownForwarder = ({ ownMac }: ForwarderSettings, forwarders: Forwarders): Forwarder | undefined =>
  forwarders.find(({ owner }) => owner === ownMac);

export function processHello(
  settings: ForwarderSettings,
  forwarders: Forwarders,
  speaker: Speaker,
  advertised: readonly AdvertisedForwarder[],
  nowMs: number,
): Forwarders {
  return advertised
    .filter(({ forwarder }) => forwarder >= 1 && forwarder <= FORWARDERS_MAX)
    .reduce((known, one) => processAdvertisement(settings, known, speaker, one, nowMs), forwarders);
}

function processAdvertisement(
  settings: ForwarderSettings,
  forwarders: Forwarders,
  speaker: Speaker,
  advertised: AdvertisedForwarder,
  nowMs: number,
): Forwarders {
  const before = forwarders.find(({ number }) => number === advertised.forwarder);
  const isOwner = advertised.priority === OWNER_PRIORITY;
  if (!advertised.isActive) {
    // The member has resigned, so its hold time need not expire.
    return before === undefined || before.isOurs || before.holder !== speaker.address
      ? forwarders
      : replace(forwarders, { ...before, aliveUntilMs: nowMs });
  }
  if (before?.isOurs === true && isBetter(settings, before, speaker, advertised)) return forwarders;
  const owner = isOwner ? speaker.mac : before?.owner;
  const isTakenBack = !isOwner && owner === settings.ownMac;
  return replace(forwarders, {
    number: advertised.forwarder,
    owner,
    isOurs: false,
    holder: speaker.address,
    weight: advertised.weight,
    aliveUntilMs: nowMs + settings.holdTimeMs,
    takeBackMs: isTakenBack ? (before?.takeBackMs ?? nowMs + settings.forwarderDelayMs) : undefined,
    awaySinceMs: isOwner ? undefined : (before?.awaySinceMs ?? nowMs),
  });
}

function isBetter(
  settings: ForwarderSettings,
  ours: Forwarder,
  speaker: Speaker,
  theirs: AdvertisedForwarder,
): boolean {
  const priority = priorityOf(settings, ours);
  if (priority !== theirs.priority) return priority > theirs.priority;
  if (settings.weight !== theirs.weight) return settings.weight > theirs.weight;
  return isHigherAddress(settings.ownAddress, speaker.address);
}

/** Takes over forwarders of failed members, takes back the own forwarder, and deletes forwarders after the timeout. */
export function tick(settings: ForwarderSettings, forwarders: Forwarders, nowMs: number): Forwarders {
  return forwarders
    .filter(({ awaySinceMs }) => awaySinceMs === undefined || nowMs < awaySinceMs + settings.timeoutMs)
    .map((forwarder) => {
      const isDue = forwarder.aliveUntilMs <= nowMs || (forwarder.takeBackMs ?? Infinity) <= nowMs;
      return forwarder.isOurs || !isDue ? forwarder : taken(settings, forwarder, nowMs);
    });
}

export function dueMs(settings: ForwarderSettings, forwarders: Forwarders): number {
  return Math.min(
    ...forwarders.flatMap(({ isOurs, aliveUntilMs, takeBackMs, awaySinceMs }) => [
      ...(isOurs ? [] : [aliveUntilMs, takeBackMs ?? Infinity]),
      awaySinceMs === undefined ? Infinity : awaySinceMs + settings.timeoutMs,
    ]),
  );
}

export function assignForwarder(
  settings: ForwarderSettings,
  forwarders: Forwarders,
  member: Speaker,
  nowMs: number,
): { readonly forwarders: Forwarders; readonly given: Given | undefined } {
  const known = forwarders.find(({ owner }) => owner === member.mac);
  if (known !== undefined) {
    const isHeld = known.holder !== member.address && known.aliveUntilMs > nowMs;
    return { forwarders, given: { number: known.number, isHeld } };
  }
  const number = freeNumber(forwarders);
  if (number === undefined) return { forwarders, given: undefined };
  const promised: Forwarder = {
    number,
    owner: member.mac,
    isOurs: false,
    holder: member.address,
    weight: settings.weight,
    aliveUntilMs: nowMs + settings.holdTimeMs,
    takeBackMs: undefined,
    awaySinceMs: undefined,
  };
  return { forwarders: replace(forwarders, promised), given: { number, isHeld: false } };
}

/**
 * Assigns a forwarder to the active gateway itself. After a restart it does not know its previous number, so it prefers
 * a forwarder without a known owner.
 */
export function assignOwnForwarder(settings: ForwarderSettings, forwarders: Forwarders, nowMs: number): Forwarders {
  if (ownForwarder(settings, forwarders) !== undefined) return forwarders;
  const orphan = forwarders.find(({ owner }) => owner === undefined);
  const number = orphan?.number ?? freeNumber(forwarders);
  if (number === undefined) return forwarders;
  return acceptForwarder(
    settings,
    forwarders,
    { number, isHeld: orphan !== undefined && orphan.aliveUntilMs > nowMs },
    nowMs,
  );
}

function freeNumber(forwarders: Forwarders): number | undefined {
  const numbers = Array.from({ length: FORWARDERS_MAX }, (_, index) => index + 1);
  return numbers.find((candidate) => forwarders.every(({ number }) => number !== candidate));
}

/** Accepts an assigned forwarder: at once, or after the delay if another member forwards for it. */
export function acceptForwarder(
  settings: ForwarderSettings,
  forwarders: Forwarders,
  { number, isHeld }: Given,
  nowMs: number,
): Forwarders {
  if (ownForwarder(settings, forwarders) !== undefined) return forwarders;
  const before = forwarders.find((forwarder) => forwarder.number === number);
  const unheard = { isOurs: false, holder: "", weight: settings.weight, aliveUntilMs: nowMs + settings.holdTimeMs };
  const own = { ...unheard, awaySinceMs: undefined, ...before, number, owner: settings.ownMac };
  if (own.isOurs || !isHeld) return replace(forwarders, taken(settings, { ...own, takeBackMs: undefined }, nowMs));
  return replace(forwarders, { ...own, takeBackMs: nowMs + settings.forwarderDelayMs });
}

export function isHandedOut({ redirectMs }: ForwarderSettings, { awaySinceMs }: Forwarder, nowMs: number): boolean {
  return awaySinceMs === undefined || nowMs < awaySinceMs + redirectMs;
}

function taken(settings: ForwarderSettings, forwarder: Forwarder, nowMs: number): Forwarder {
  const isOwner = forwarder.owner === settings.ownMac;
  return {
    ...forwarder,
    isOurs: true,
    holder: settings.ownAddress,
    weight: settings.weight,
    aliveUntilMs: Infinity,
    takeBackMs: undefined,
    awaySinceMs: isOwner ? undefined : (forwarder.awaySinceMs ?? nowMs),
  };
}

function replace(forwarders: Forwarders, forwarder: Forwarder): Forwarders {
  const others = forwarders.filter(({ number }) => number !== forwarder.number);
  return [...others, forwarder].toSorted((left, right) => left.number - right.number);
}
