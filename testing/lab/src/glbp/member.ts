/**
 * The state machine of one member of a GLBP group. Pure: an event and the time result in the next state and a list of
 * effects.
 *
 * GLBP has no public specification. The active virtual gateway is elected with the HSRP state machine, except that GLBP
 * has only hello messages. Members send hellos in every state, because they may forward without being the gateway. A
 * member resigns by sending a different state.
 *
 * The gateway answers ARP requests for the group's address and assigns a forwarder to each host. Linux hosts later
 * refresh the entry with unicast requests, which their forwarder answers.
 */
import type { GlbpHello } from "@trunkline/packets";
import { dueMs as gatewayDueMs, initialGroup, step as stepGateway } from "../hsrp/state-machine.ts";
import type { Event as GatewayEvent, Group, GroupSettings } from "../hsrp/state-machine.ts";
import {
  acceptForwarder,
  assignForwarder,
  assignOwnForwarder,
  dueMs as forwardersDueMs,
  isHandedOut,
  ownForwarder,
  processHello,
  tick,
} from "./forwarders.ts";
import type {
  AdvertisedForwarder,
  Forwarder,
  Forwarders,
  ForwarderSettings,
  Given as Assignment,
  Speaker,
} from "./forwarders.ts";

/**
 * Selects the forwarder for a host that asks for the gateway's address (Cisco, "Configuring GLBP": load balancing).
 *
 * host-dependent: selects by the host's MAC, so a host keeps its forwarder while their number is the same. round-robin:
 * takes turns. weighted: distributes hosts in proportion to the forwarders' weights.
 */
type Balancing = "host-dependent" | "round-robin" | "weighted";

type Given = { readonly counts: Readonly<Record<number, number>>; readonly last: number };

const noAssignments: Given = { counts: {}, last: 0 };

function choose(
  settings: ForwarderSettings & { readonly balancing: Balancing },
  forwarders: Forwarders,
  given: Given,
  hostMac: string,
  nowMs: number,
): Forwarder | undefined {
  const candidates = forwarders.filter(
    (forwarder) => forwarder.aliveUntilMs > nowMs && isHandedOut(settings, forwarder, nowMs),
  );
  switch (settings.balancing) {
    case "host-dependent":
      return candidates[Number.parseInt(hostMac.replaceAll(":", ""), 16) % candidates.length];
    case "round-robin":
      return candidates.find(({ number }) => number > given.last) ?? candidates[0];
    case "weighted": {
      const countOf = ({ number }: Forwarder): number => given.counts[number] ?? 0;
      const loadOf = (forwarder: Forwarder): number => (countOf(forwarder) + 1) / forwarder.weight;
      const order = (left: Forwarder, right: Forwarder): number =>
        loadOf(left) - loadOf(right) || countOf(left) - countOf(right);
      return candidates.toSorted(order)[0];
    }
  }
}

function withAssignment({ counts }: Given, { number }: Forwarder): Given {
  return { counts: { ...counts, [number]: (counts[number] ?? 0) + 1 }, last: number };
}

export type MemberSettings = GroupSettings & ForwarderSettings & { readonly balancing: Balancing };

export type Member = {
  readonly gateway: Group;
  readonly activeGateway: string | undefined;
  readonly helloTimerMs: number | undefined;
  readonly forwarders: Forwarders;
  readonly given: Given;
};

export type ReceivedHello = {
  readonly speaker: Speaker;
  readonly hello: Pick<GlbpHello, "state" | "priority" | "holdTimeMs">;
  readonly forwarders: readonly AdvertisedForwarder[];
};

export type MemberEvent =
  | { readonly kind: "start" }
  | { readonly kind: "stop" }
  | { readonly kind: "time" }
  | { readonly kind: "heard"; readonly heard: ReceivedHello }
  | { readonly kind: "given"; readonly forwarder: Assignment };

export type MemberEffect =
  | { readonly kind: "hello" }
  | { readonly kind: "farewell"; readonly forwarders: readonly number[] }
  | { readonly kind: "give"; readonly to: Speaker; readonly forwarder: Assignment }
  | { readonly kind: "take-address" }
  | { readonly kind: "release-address" }
  | { readonly kind: "forward"; readonly forwarder: number }
  | { readonly kind: "stop-forwarding"; readonly forwarder: number };

export type MemberStep = { readonly member: Member; readonly effects: readonly MemberEffect[] };

/** Forwarder number in a hello that requests an assignment. */
export const REQUEST = 0;

export const initialMember: Member = {
  gateway: initialGroup,
  activeGateway: undefined,
  helloTimerMs: undefined,
  forwarders: [],
  given: noAssignments,
};

export function step(settings: MemberSettings, before: Member, event: MemberEvent, nowMs: number): MemberStep {
  if (event.kind === "stop") return stop(before);
  if (event.kind !== "start" && before.gateway.state === "initial") return { member: before, effects: [] };
  const { member, effects } = onGateway(settings, before, event, nowMs);
  const after = onForwarders(settings, member, event, nowMs);
  const changed = bearing(before.forwarders, after.member.forwarders);
  const isHelloDue = member.helloTimerMs === undefined || member.helloTimerMs <= nowMs;
  const hasChanges = isHelloDue || changed.length > 0 || effects.some(({ kind }) => kind === "send");
  const address = effects.flatMap(({ kind }): readonly MemberEffect[] => {
    if (kind === "take-over") return [{ kind: "take-address" }];
    return kind === "step-back" ? [{ kind: "release-address" }] : [];
  });
  return {
    member: hasChanges ? { ...after.member, helloTimerMs: nowMs + settings.helloTimeMs } : after.member,
    effects: [...address, ...changed, ...after.effects, ...(hasChanges ? [{ kind: "hello" } as const] : [])],
  };
}

export function dueMs(settings: MemberSettings, { gateway, helloTimerMs, forwarders }: Member): number {
  return Math.min(gatewayDueMs(gateway) ?? Infinity, helloTimerMs ?? Infinity, forwardersDueMs(settings, forwarders));
}

export const isAsking = (settings: MemberSettings, { activeGateway, forwarders }: Member): boolean =>
  activeGateway !== undefined && ownForwarder(settings, forwarders) === undefined;

export const forwardedBy = (forwarders: Forwarders): readonly number[] =>
  forwarders.filter(({ isOurs }) => isOurs).map(({ number }) => number);

/**
 * Selects the forwarder for a host's ARP request. Returns undefined if another member must answer.
 * @param asked the forwarder whose virtual MAC received the request, undefined for a broadcast
 */
export function answer(
  settings: MemberSettings,
  member: Member,
  hostMac: string,
  asked: number | undefined,
  nowMs: number,
): { readonly member: Member; readonly forwarder: number | undefined } {
  if (asked !== undefined) {
    const isOurs = member.forwarders.some(({ number, isOurs: ours }) => number === asked && ours);
    return { member, forwarder: isOurs ? asked : undefined };
  }
  if (member.gateway.state !== "active") return { member, forwarder: undefined };
  const chosen = choose(settings, member.forwarders, member.given, hostMac, nowMs);
  if (chosen === undefined) return { member, forwarder: undefined };
  return { member: { ...member, given: withAssignment(member.given, chosen) }, forwarder: chosen.number };
}

function onGateway(
  settings: MemberSettings,
  member: Member,
  event: Exclude<MemberEvent, { readonly kind: "stop" }>,
  nowMs: number,
): { readonly member: Member; readonly effects: ReturnType<typeof stepGateway>["effects"] } {
  const asked = gatewayEvent(member, event);
  if (asked === undefined) return { member, effects: [] };
  const { group, effects } = stepGateway(settings, member.gateway, asked, nowMs);
  return { member: { ...member, gateway: group, activeGateway: activeAfter(member, event) }, effects };
}

function gatewayEvent(
  { activeGateway }: Member,
  event: Exclude<MemberEvent, { readonly kind: "stop" }>,
): GatewayEvent | undefined {
  if (event.kind === "given") return undefined;
  if (event.kind !== "heard") return event;
  const { speaker, hello } = event.heard;
  if (hello.state === "unknown") return undefined;
  const hasGivenWay = activeGateway === speaker.address && hello.state !== "active";
  const message = hasGivenWay ? "resign" : "hello";
  return { kind: "heard", heard: { ...hello, state: hello.state, message, sender: speaker.address } };
}

function activeAfter({ activeGateway }: Member, event: MemberEvent): string | undefined {
  if (event.kind !== "heard") return activeGateway;
  const { speaker, hello } = event.heard;
  if (hello.state === "active") return speaker.address;
  return activeGateway === speaker.address ? undefined : activeGateway;
}

function onForwarders(
  settings: MemberSettings,
  member: Member,
  event: MemberEvent,
  nowMs: number,
): { readonly member: Member; readonly effects: readonly MemberEffect[] } {
  const isGateway = member.gateway.state === "active";
  let { forwarders } = member;
  const effects: MemberEffect[] = [];
  if (event.kind === "given") forwarders = acceptForwarder(settings, forwarders, event.forwarder, nowMs);
  if (event.kind === "heard") {
    const { speaker, forwarders: advertised } = event.heard;
    forwarders = processHello(settings, forwarders, speaker, advertised, nowMs);
    if (isGateway && advertised.some(({ forwarder }) => forwarder === REQUEST)) {
      const answered = assignForwarder(settings, forwarders, speaker, nowMs);
      forwarders = answered.forwarders;
      if (answered.given !== undefined) effects.push({ kind: "give", to: speaker, forwarder: answered.given });
    }
  }
  if (isGateway) forwarders = assignOwnForwarder(settings, forwarders, nowMs);
  return { member: { ...member, forwarders: tick(settings, forwarders, nowMs) }, effects };
}

function stop(before: Member): MemberStep {
  const ours = forwardedBy(before.forwarders);
  const isGateway = before.gateway.state === "active";
  const isKnown = before.gateway.state !== "initial";
  return {
    member: initialMember,
    effects: [
      ...(isKnown ? [{ kind: "farewell", forwarders: ours } as const] : []),
      ...ours.map((forwarder) => ({ kind: "stop-forwarding", forwarder }) as const),
      ...(isGateway ? [{ kind: "release-address" } as const] : []),
    ],
  };
}

function bearing(before: Forwarders, after: Forwarders): readonly MemberEffect[] {
  const [had, has] = [forwardedBy(before), forwardedBy(after)];
  return [
    ...had
      .filter((number) => !has.includes(number))
      .map((forwarder) => ({ kind: "stop-forwarding", forwarder }) as const),
    ...has.filter((number) => !had.includes(number)).map((forwarder) => ({ kind: "forward", forwarder }) as const),
  ];
}
