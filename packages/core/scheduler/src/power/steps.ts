/**
 * State machine for putting a host to sleep and waking it. Each call takes the stored record and the current status,
 * and returns the next record and at most one action. Pure: the same input gives the same result.
 *
 * DUTIES OF THE CALLER
 * 1. Store the returned record before running the action. After a crash, `hasOrdered` is false and the order is
 *    repeated, which is safe.
 * 2. Read `running` and `power` again for each step.
 * 3. Run the action `ask-services` at once: ask the host for its services, and repeat the step with `services` and a new
 *    status.
 *
 * INVARIANTS
 * - A host is turned off only if its own libvirt reported in the same step that no VM runs there, while the host
 *   accepts no VMs.
 * - A host is turned off only if it has just reported that no other machine depends on it, unless an administrator
 *   forced the sleep.
 * - After an order to turn off that may have been accepted, the host accepts no VMs until it was off and has woken: the
 *   order may take effect late.
 * - A host that failed to wake accepts no VMs, and is not put to sleep again until it has woken successfully.
 */
import type {
  HostPower,
  HostServices,
  HostStandby,
  PowerDuty,
  PowerMethod,
  PowerOrder,
  StandbyExit,
  Moment,
} from "@trunkline/model";
import { limits } from "../limits.ts";
import { whyServing } from "./what-host-serves.ts";

export interface StandbyStatus extends Moment {
  readonly evacuation: "none" | "running" | "stuck" | "done";
  readonly stuckWhy?: string;
  /** VMs with memory on the host, as its libvirt reports; null: no answer. */
  readonly running: readonly string[] | null;
  readonly power: HostPower;
  readonly controls: readonly PowerControl[];
  readonly against: string | null;
  /** Services of the host for other machines; absent: not asked in this step. */
  readonly services?: HostServices;
  readonly hasOrdered: boolean;
  /** The last power order was refused, or its result is unknown; null: accepted. */
  readonly refusal: { readonly why: string; readonly isSure: boolean } | null;
  /** Problem of the host's network; null: none; undefined: not checked. */
  readonly network?: string | null;
  readonly wakeMs: number;
}

export interface PowerControl {
  readonly method: PowerMethod;
  readonly can: readonly PowerDuty[];
}

export type StandbyAction =
  | { readonly kind: "empty" }
  | { readonly kind: "release" }
  | { readonly kind: "turn-off"; readonly method: PowerMethod; readonly how: "shut-down" | "cut" }
  | { readonly kind: "ask-services" }
  | { readonly kind: "wake"; readonly method: PowerMethod }
  | { readonly kind: "look-at-network" };

export interface StandbyStep {
  readonly standby: HostStandby;
  readonly action: StandbyAction | null;
}

export function nextStandbyStep(standby: HostStandby, status: StandbyStatus): StandbyStep {
  switch (standby.phase) {
    case "awake":
      return noAction(standby);
    case "emptying":
      return whileEmptying(standby, status);
    case "turning-off":
      return whileTurningOff(standby, status);
    case "asleep":
      return whileAsleep(standby, status);
    case "waking":
      return whileWaking(standby, status);
    case "checking":
      return whileChecking(standby, status);
    case "lost":
      return status.running === null ? noAction(standby) : noAction(inPhase(standby, "checking", status));
  }
}

export const neverSlept = (host: HostStandby["host"], at: string): HostStandby => ({
  host,
  phase: "awake",
  since: at,
  asked: null,
  wakesNext: false,
  why: null,
  orders: [],
  staysInMaintenance: false,
  size: null,
  vlans: [],
  lastExit: null,
  slept: [],
  automation: null,
});

/**
 * Handles a request to wake the host, in any phase.
 * @param isSilent libvirt does not answer. A silent host in phase `awake` is off, or will soon be found off.
 */
export function askedToWake(
  standby: HostStandby,
  asked: NonNullable<HostStandby["asked"]>,
  isSilent: boolean,
): HostStandby {
  const waking: HostStandby = { ...standby, phase: "waking", since: asked.at, asked, orders: [], why: null };
  switch (standby.phase) {
    case "asleep":
    case "lost":
      return waking;
    case "emptying":
      return cancelledStandby(standby, asked);
    case "turning-off":
      return { ...standby, wakesNext: true };
    case "awake":
      return isSilent ? waking : standby;
    case "waking":
    case "checking":
      return standby;
  }
}

/** Valid only in the phase `emptying`, because an order to turn off cannot be taken back. */
export const cancelledStandby = (
  standby: HostStandby,
  { by, at }: { readonly by: string; readonly at: string },
): HostStandby => ({
  ...standby,
  phase: "awake",
  since: at,
  asked: null,
  wakesNext: false,
  why: `cancelled by ${by}`,
});

function whileEmptying(standby: HostStandby, status: StandbyStatus): StandbyStep {
  const { against, evacuation, running, controls } = status;
  if (against !== null) return backAwake(standby, status, against);
  if (evacuation === "none") return { standby, action: { kind: "empty" } };
  if (evacuation === "stuck") return backAwake(standby, status, status.stuckWhy ?? "not all of its VMs can leave");
  if (evacuation === "running" || running === null) return noAction(standby);
  if (running.length > 0)
    return backAwake(standby, status, `${running.join(", ")} was started there during the evacuation`);
  const control = controls.find(turnsOff);
  if (control === undefined) return backAwake(standby, status, "no power control can turn it off");
  return turnOffUnlessServing(
    standby,
    status,
    () => turnOff(inPhase(standby, "turning-off", status), control, status),
    (why) => backAwake(standby, status, why),
  );
}

function whileTurningOff(standby: HostStandby, status: StandbyStatus): StandbyStep {
  const { running, controls } = status;
  if (isSeenOff(standby, status)) {
    const slept = [
      ...standby.slept.filter((at) => status.timeline.msBetween(at, status.at) < limits.sleepRecordMs),
      status.at,
    ];
    return noAction({ ...inPhase(standby, "asleep", status), slept });
  }
  // A silent host may be shutting down, or run a VM that was started by hand. It gets no further order.
  if (running === null)
    return noAction(
      withTimeoutReason(standby, status, "it was ordered to turn off, does not answer, and is not confirmed off"),
    );
  if (running.length > 0)
    return noAction({ ...standby, why: `${running.join(", ")} runs there, although the host was ordered to turn off` });
  const orders = withOrderResult(standby, status);
  const last = orders.at(-1);
  if (
    last !== undefined &&
    status.refusal === null &&
    status.hasOrdered &&
    status.timeline.msBetween(last.at, status.at) < limits.shutdownMs
  )
    return noAction(standby);
  const updated = { ...standby, orders };
  const again = (after: HostStandby, control: PowerControl): StandbyStep =>
    turnOffUnlessServing(
      standby,
      status,
      () => turnOff(after, control, status),
      // An earlier order may still take effect, so the host accepts no VMs yet.
      (why) =>
        orders.some(({ isRefused }) => !isRefused) ? noAction({ ...updated, why }) : backAwake(updated, status, why),
    );
  if (!status.hasOrdered && status.refusal === null) {
    const same = controls.find(({ method }) => method === last?.method);
    if (same !== undefined) return again({ ...updated, orders: orders.slice(0, -1) }, same);
  }
  const next = controls.find((control) => turnsOff(control) && !orders.some(({ method }) => method === control.method));
  if (next !== undefined) return again(updated, next);
  const why = `it could not be turned off: ${status.refusal?.why ?? "it is still running"}`;
  if (orders.some(({ isRefused }) => !isRefused)) return noAction({ ...updated, why });
  return backAwake({ ...updated, lastExit: exitOf(standby, status, "failed", why) }, status, why);
}

function whileAsleep(standby: HostStandby, status: StandbyStatus): StandbyStep {
  // The host woke without an order, by its clock or its button. That neither tests nor times its power control.
  if (status.running !== null) return noAction({ ...inPhase(standby, "checking", status), asked: null });
  if (!standby.wakesNext && status.power !== "on") return noAction(standby);
  const asked = { by: standby.asked?.by ?? "somebody at the host", at: status.at };
  return noAction({ ...inPhase(standby, "waking", status), asked, wakesNext: false });
}

function whileWaking(standby: HostStandby, status: StandbyStatus): StandbyStep {
  const { running, refusal, controls, wakeMs } = status;
  if (running !== null) return noAction({ ...inPhase(standby, "checking", status), orders: standby.orders });
  const orders = withOrderResult(standby, status);
  const last = orders.at(-1);
  const wakeControls = controls.filter(({ can }) => can.includes("wake"));
  const [first] = wakeControls;
  if (last === undefined)
    return first === undefined ? lost(standby, status, "no power control can wake it") : wake(standby, first, status);
  const updated = { ...standby, orders };
  if (!status.hasOrdered) {
    const same = wakeControls.find(({ method }) => method === last.method);
    if (same !== undefined) return wake({ ...updated, orders: orders.slice(0, -1) }, same, status);
  }
  if (refusal === null && status.timeline.msBetween(last.at, status.at) < wakeMs * lateFactor) return noAction(standby);
  const why = refusal?.why ?? `its libvirt did not answer within ${Math.round((wakeMs * lateFactor) / 1_000)} s`;
  if (orders.length > 1 || first === undefined) return lost(updated, status, why);
  return wake({ ...updated, why }, wakeControls.find(({ method }) => method !== last.method) ?? first, status);
}

function whileChecking(standby: HostStandby, status: StandbyStatus): StandbyStep {
  const { running, network } = status;
  // The host or its libvirt stopped again. The timeout still counts from the last wake order.
  if (running === null) return noAction({ ...inPhase(standby, "waking", status), orders: standby.orders });
  if (network === undefined) return { standby, action: { kind: "look-at-network" } };
  if (network === null) {
    const lastExit = standby.asked === null ? standby.lastExit : exitOf(standby, status, "succeeded", null);
    return release({ ...inPhase(standby, "awake", status), asked: null, lastExit });
  }
  const isLate =
    status.timeline.msBetween(standby.since, status.at) >= limits.networkRecoveryMs && standby.why === null;
  if (!isLate) return { standby, action: { kind: "look-at-network" } };
  return noAction({ ...standby, why: network, lastExit: exitOf(standby, status, "failed", network) });
}

/** Uses the reported power state. If no power control can read it, the host counts as off after a long silence. */
function isSeenOff({ since }: HostStandby, { running, power, controls, at, timeline }: StandbyStatus): boolean {
  if (running !== null) return false;
  if (controls.some(({ can }) => can.includes("tell"))) return power === "off";
  return timeline.waitedMs(since, at) >= limits.assumedOffMs;
}

const turnsOff = ({ can }: PowerControl): boolean => can.includes("shut-down") || can.includes("cut");

function turnOffUnlessServing(
  standby: HostStandby,
  { services }: StandbyStatus,
  order: () => StandbyStep,
  keep: (why: string) => StandbyStep,
): StandbyStep {
  if (standby.isForced === true) return order();
  if (services === undefined) return { standby, action: { kind: "ask-services" } };
  const why = whyServing(services);
  return why === null ? order() : keep(why);
}

function turnOff(standby: HostStandby, { method, can }: PowerControl, { at }: StandbyStatus): StandbyStep {
  const orders = [...standby.orders, { method, at, isRefused: false }];
  const how = can.includes("shut-down") ? "shut-down" : "cut";
  return { standby: { ...standby, orders }, action: { kind: "turn-off", method, how } };
}

function wake(standby: HostStandby, { method }: PowerControl, { at }: StandbyStatus): StandbyStep {
  return {
    standby: { ...standby, orders: [...standby.orders, { method, at, isRefused: false }] },
    action: { kind: "wake", method },
  };
}

function lost(standby: HostStandby, status: StandbyStatus, why: string): StandbyStep {
  const lastExit = exitOf(standby, status, "failed", why);
  return noAction({ ...inPhase(standby, "lost", status), why, lastExit });
}

function withOrderResult({ orders }: HostStandby, { refusal }: StandbyStatus): readonly PowerOrder[] {
  const last = orders.at(-1);
  if (last === undefined || refusal?.isSure !== true) return orders;
  return [...orders.slice(0, -1), { ...last, isRefused: true }];
}

function backAwake(standby: HostStandby, status: StandbyStatus, why: string): StandbyStep {
  return release({ ...inPhase(standby, "awake", status), asked: null, why });
}

const release = (standby: HostStandby): StandbyStep => ({
  standby: { ...standby, wakesNext: false },
  action: standby.staysInMaintenance ? null : { kind: "release" },
});

const noAction = (standby: HostStandby): StandbyStep => ({ standby, action: null });

const inPhase = (standby: HostStandby, phase: HostStandby["phase"], { at }: StandbyStatus): HostStandby => ({
  ...standby,
  phase,
  since: at,
  why: null,
  orders: [],
});

const withTimeoutReason = (standby: HostStandby, { at, timeline }: StandbyStatus, why: string): HostStandby =>
  timeline.msBetween(standby.since, at) < limits.shutdownMs ? standby : { ...standby, why };

function exitOf(
  { asked, since, orders }: HostStandby,
  { at, timeline }: StandbyStatus,
  outcome: StandbyExit["outcome"],
  why: string | null,
): StandbyExit {
  return {
    outcome,
    at,
    tookMs: timeline.msBetween(asked?.at ?? since, at),
    method: orders.at(-1)?.method ?? null,
    why,
  };
}

const lateFactor = 3;
