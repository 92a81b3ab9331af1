/**
 * The state machine of one router in one HSRP group (RFC 2281, section 5). Pure: an event and the time result in the
 * next state and a list of effects. The caller owns sockets and clock.
 *
 * Single letters in comments are the RFC's event names. The "learn" state is unused, because addresses and times are
 * always configured.
 *
 * The active timer expires if no active router was heard during its hold time. The standby timer does the same for the
 * standby router. An expired timer stays expired until a transition handles it, so a router that enters "standby"
 * without an active router takes over at once.
 */
import type { HsrpMessage, HsrpState } from "@trunkline/packets";

export type GroupSettings = {
  readonly priority: number;
  readonly preempts: boolean;
  readonly ownAddress: string;
  readonly helloTimeMs: number;
  readonly holdTimeMs: number;
};

/** Deadlines in milliseconds on the caller's clock. Undefined timers are stopped. */
export type Group = {
  readonly state: HsrpState;
  readonly activeTimerMs: number | undefined;
  readonly standbyTimerMs: number | undefined;
  readonly helloTimerMs: number | undefined;
};

export type ReceivedHello = {
  readonly message: HsrpMessage;
  readonly state: HsrpState;
  readonly priority: number;
  readonly sender: string;
  readonly holdTimeMs: number;
};

export type Event =
  | { readonly kind: "start" }
  | { readonly kind: "stop" }
  | { readonly kind: "time" }
  | { readonly kind: "heard"; readonly heard: ReceivedHello };

export type Effect =
  /** Send a message with the group's state after this step. */
  | { readonly kind: "send"; readonly message: HsrpMessage }
  | { readonly kind: "take-over" }
  | { readonly kind: "step-back" };

export type Step = { readonly group: Group; readonly effects: readonly Effect[] };

export const initialGroup: Group = {
  state: "initial",
  activeTimerMs: undefined,
  standbyTimerMs: undefined,
  helloTimerMs: undefined,
};

export function step(settings: GroupSettings, group: Group, event: Event, nowMs: number): Step {
  switch (event.kind) {
    case "start":
      return group.state === "initial" ? stay(withRestartedTimers(group, settings, nowMs, "listen")) : stay(group);
    case "stop":
      return stop(group);
    case "time":
      return onTime(settings, group, nowMs);
    case "heard":
      return onReceived(settings, group, event.heard, nowMs);
  }
}

export function dueMs(group: Group): number | undefined {
  const timers = [
    usesActiveTimer(group.state) ? group.activeTimerMs : undefined,
    usesStandbyTimer(group.state) ? group.standbyTimerMs : undefined,
    group.helloTimerMs,
  ].filter((timer) => timer !== undefined);
  return timers.length === 0 ? undefined : Math.min(...timers);
}

const usesActiveTimer = (state: HsrpState) => state === "listen" || state === "standby";
const usesStandbyTimer = (state: HsrpState) => state === "listen" || state === "speak" || state === "active";
const sendsHellos = (state: HsrpState) => state === "speak" || state === "standby" || state === "active";

function onTime(settings: GroupSettings, group: Group, nowMs: number): Step {
  const isOver = (timer: number | undefined) => timer !== undefined && timer <= nowMs;
  // c
  if (isOver(group.activeTimerMs) && usesActiveTimer(group.state)) {
    if (group.state === "standby") return takeOver(settings, group, nowMs, ["hello"]);
    return enter(settings, withRestartedTimers(group, settings, nowMs, "speak"), nowMs);
  }
  // d
  if (isOver(group.standbyTimerMs) && usesStandbyTimer(group.state)) {
    const without = { ...group, standbyTimerMs: undefined };
    if (group.state === "speak") return enter(settings, { ...without, state: "standby" }, nowMs);
    if (group.state === "active") return stay(without);
    return enter(settings, { ...without, state: "speak", standbyTimerMs: holdEnds(settings, nowMs) }, nowMs);
  }
  // e
  if (isOver(group.helloTimerMs)) return enter(settings, group, nowMs);
  return stay(group);
}

function onReceived(settings: GroupSettings, group: Group, received: ReceivedHello, nowMs: number): Step {
  if (group.state === "initial" || group.state === "learn") return stay(group);
  const isHigher = isHigherThan(settings, received);
  const senderHoldEndsMs = nowMs + received.holdTimeMs;
  switch (received.message) {
    case "resign":
      return onResign(settings, group, nowMs);
    case "coup":
      // j
      if (group.state !== "active" || !isHigher) return stay(group);
      return withResign(stepBack(settings, { ...group, activeTimerMs: senderHoldEndsMs }, nowMs));
    case "hello":
      break;
  }
  switch (received.state) {
    case "active":
      return isHigher
        ? onHigherActive(settings, group, senderHoldEndsMs, nowMs)
        : onLowerActive(settings, group, senderHoldEndsMs, nowMs);
    case "standby":
      return isHigher
        ? onHigherStandby(group, senderHoldEndsMs)
        : onLowerStandby(settings, group, senderHoldEndsMs, nowMs);
    case "speak":
      // f
      return isHigher && (group.state === "speak" || group.state === "standby")
        ? stay({ ...group, state: "listen", standbyTimerMs: holdEnds(settings, nowMs), helloTimerMs: undefined })
        : stay(group);
    case "initial":
    case "learn":
    case "listen":
      return stay(group);
  }
}

/** g */
function onHigherActive(settings: GroupSettings, group: Group, senderHoldEndsMs: number, nowMs: number): Step {
  const updated = { ...group, activeTimerMs: senderHoldEndsMs };
  return group.state === "active" ? stepBack(settings, updated, nowMs) : stay(updated);
}

/** h */
function onLowerActive(settings: GroupSettings, group: Group, senderHoldEndsMs: number, nowMs: number): Step {
  if (group.state === "active") return { group, effects: [{ kind: "send", message: "coup" }] };
  if (!settings.preempts) return stay({ ...group, activeTimerMs: senderHoldEndsMs });
  const standbyTimerMs = holdEnds(settings, nowMs);
  return takeOver(settings, { ...group, standbyTimerMs }, nowMs, ["coup", "hello"]);
}

/** i */
function onResign(settings: GroupSettings, group: Group, nowMs: number): Step {
  switch (group.state) {
    case "listen":
      return enter(settings, withRestartedTimers(group, settings, nowMs, "speak"), nowMs);
    case "speak":
      return stay({ ...group, activeTimerMs: holdEnds(settings, nowMs) });
    case "standby":
      return takeOver(settings, group, nowMs, ["hello"]);
    case "initial":
    case "learn":
    case "active":
      return stay(group);
  }
}

/** k */
function onHigherStandby(group: Group, senderHoldEndsMs: number): Step {
  const updated = { ...group, standbyTimerMs: senderHoldEndsMs };
  const givesWay = group.state === "speak" || group.state === "standby";
  return stay(givesWay ? { ...updated, state: "listen", helloTimerMs: undefined } : updated);
}

/** l */
function onLowerStandby(settings: GroupSettings, group: Group, senderHoldEndsMs: number, nowMs: number): Step {
  switch (group.state) {
    case "listen":
      return enter(settings, { ...group, state: "speak", standbyTimerMs: holdEnds(settings, nowMs) }, nowMs);
    case "speak":
      return enter(settings, { ...group, state: "standby", standbyTimerMs: undefined }, nowMs);
    case "active":
      return stay({ ...group, standbyTimerMs: senderHoldEndsMs });
    case "initial":
    case "learn":
    case "standby":
      return stay(group);
  }
}

function takeOver(settings: GroupSettings, group: Group, nowMs: number, messages: readonly HsrpMessage[]): Step {
  const helloTimerMs = nowMs + settings.helloTimeMs;
  return {
    group: { ...group, state: "active", activeTimerMs: undefined, helloTimerMs },
    effects: [{ kind: "take-over" }, ...messages.map((message) => ({ kind: "send" as const, message }))],
  };
}

function stepBack(settings: GroupSettings, group: Group, nowMs: number): Step {
  const standbyTimerMs = holdEnds(settings, nowMs);
  const { group: speaking, effects } = enter(settings, { ...group, state: "speak", standbyTimerMs }, nowMs);
  return { group: speaking, effects: [{ kind: "step-back" }, ...effects] };
}

/** b. An active router resigns, so that the standby router takes over at once. */
function stop(group: Group): Step {
  if (group.state !== "active") return stay(initialGroup);
  return { group: initialGroup, effects: [{ kind: "send", message: "resign" }, { kind: "step-back" }] };
}

function withResign({ group, effects }: Step): Step {
  return { group, effects: [{ kind: "send", message: "resign" }, ...effects] };
}

function enter(settings: GroupSettings, group: Group, nowMs: number): Step {
  if (!sendsHellos(group.state)) return stay({ ...group, helloTimerMs: undefined });
  const helloTimerMs = nowMs + settings.helloTimeMs;
  return { group: { ...group, helloTimerMs }, effects: [{ kind: "send", message: "hello" }] };
}

function withRestartedTimers(group: Group, settings: GroupSettings, nowMs: number, state: HsrpState): Group {
  const ends = holdEnds(settings, nowMs);
  return { ...group, state, activeTimerMs: ends, standbyTimerMs: ends };
}

function stay(group: Group): Step {
  return { group, effects: [] };
}

function holdEnds(settings: GroupSettings, nowMs: number): number {
  return nowMs + settings.holdTimeMs;
}

/** Compares priorities, then addresses (RFC 2281, 5.1). */
function isHigherThan(settings: GroupSettings, received: ReceivedHello): boolean {
  if (received.priority !== settings.priority) return received.priority > settings.priority;
  return isHigherAddress(received.sender, settings.ownAddress);
}

export function isHigherAddress(one: string, other: string): boolean {
  const [left, right] = [one, other].map((address) => address.split(".").map(Number));
  const index = (left ?? []).findIndex((part, place) => part !== right?.[place]);
  return index >= 0 && (left?.[index] ?? 0) > (right?.[index] ?? 0);
}
