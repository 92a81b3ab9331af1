import { OpenFlowError } from "../errors.ts";
import {
  MAX_ACTIONS_PER_FLOW,
  MAX_COOKIE,
  MAX_ETHER_TYPE,
  MAX_FLOWS_PER_CALL,
  MAX_PORT_NUMBER,
  MAX_QUEUE,
  MAX_PRIORITY,
  MAX_TIMEOUT_S,
  MAX_VLAN,
  MIN_ETHER_TYPE,
  MIN_VLAN,
} from "../limits.ts";
import { LOCAL_PORT_NUMBER } from "../wire/ports.ts";

export interface Flow {
  /** Identifies the owner: 1 to 2^64 - 2. The bridge's own NORMAL flow has cookie 0. */
  readonly cookie: bigint;
  /** 0 to 65535. The matching flow with the highest priority applies. The bridge's own NORMAL flow has 0. */
  readonly priority: number;
  readonly table?: 0;
  readonly idleTimeoutS?: number;
  /** The flow is deleted after this time. Adding the flow again restarts the timeout. */
  readonly hardTimeoutS?: number;
  readonly match: FlowMatch;
  readonly actions: readonly FlowAction[];
}

/** Missing fields match everything. Port numbers are those of the column `ofport`. 65534 is the bridge's own port. */
export interface FlowMatch {
  readonly inPort?: number;
  /** VLAN tag of the received frame. Frames from an access port are untagged. */
  readonly vlan?: number | "untagged";
  readonly destinationMac?: string;
  readonly sourceMac?: string;
  readonly etherType?: number;
}

/** `output` does not change VLAN tags, and never sends a frame back to its input port (section 4.5). */
export type FlowAction =
  | { readonly kind: "output"; readonly port: number }
  | { readonly kind: "pop-vlan" }
  | { readonly kind: "push-vlan"; readonly vlan: number }
  /** Queue of the output port. Works in the kernel datapath, but not in Open vSwitch's userspace datapath (netdev). */
  | { readonly kind: "set-queue"; readonly queue: number }
  | { readonly kind: "normal" }
  | { readonly kind: "drop" };

/** Selects flows whose cookie equals `cookie` in the bits of `cookieMask`. Default: all bits. */
export interface CookieFilter {
  readonly cookie: bigint;
  readonly cookieMask?: bigint;
}

const macAddress = /^[0-9A-Fa-f]{2}(?::[0-9A-Fa-f]{2}){5}$/u;
const allOnes = 0xffff_ffff_ffff_ffffn;

export function checkFlows(flows: readonly Flow[]): void {
  if (flows.length > MAX_FLOWS_PER_CALL)
    throw new OpenFlowError(
      "openflow.refused",
      `${flows.length} flows exceed the limit of ${MAX_FLOWS_PER_CALL} per call.`,
    );
  for (const [index, flow] of flows.entries()) {
    const why = problemOf(flow);
    if (why === undefined) continue;
    throw new OpenFlowError("openflow.refused", `Flow ${index + 1} of ${flows.length} cannot be sent: ${why}.`, {
      details: { request: index },
    });
  }
}

/** Without its NORMAL flow (cookie 0), a bridge without controller forwards nothing. */
export function checkDeletion(filter: CookieFilter): void {
  checkFilter(filter);
  if ((filter.cookie & (filter.cookieMask ?? allOnes)) === 0n)
    throw new OpenFlowError("openflow.refused", "Flows were not deleted: the filter includes the bridge's own flow.", {
      hint: "Use a cookie other than 0 for your flows, and delete them by this cookie.",
    });
}

export function checkFilter({ cookie, cookieMask = allOnes }: CookieFilter): void {
  if (cookie < 0n || cookie > allOnes || cookieMask < 0n || cookieMask > allOnes)
    throw new OpenFlowError("openflow.refused", "The cookie or its mask does not fit into 64 bits.");
}

export function checkPort(port: number): void {
  if (!isPort(port)) throw new OpenFlowError("openflow.refused", `${port} is not a valid port number.`);
}

function problemOf(flow: Flow): string | undefined {
  if (flow.cookie < 1n || flow.cookie > MAX_COOKIE) return `its cookie ${flow.cookie} is not in 1 to 2^64 - 2`;
  if (!isWithin(flow.priority, 0, MAX_PRIORITY)) return `its priority ${flow.priority} is not in 0 to ${MAX_PRIORITY}`;
  for (const timeoutS of [flow.idleTimeoutS, flow.hardTimeoutS]) {
    if (timeoutS !== undefined && !isWithin(timeoutS, 1, MAX_TIMEOUT_S))
      return `its timeout of ${timeoutS} s is not in 1 to ${MAX_TIMEOUT_S}`;
  }
  return problemOfMatch(flow.match) ?? problemOfActions(flow.actions);
}

function problemOfMatch({ inPort, vlan, destinationMac, sourceMac, etherType }: FlowMatch): string | undefined {
  if (inPort !== undefined && !isPort(inPort)) return `${inPort} is not a valid port number`;
  if (vlan !== undefined && vlan !== "untagged" && !isWithin(vlan, MIN_VLAN, MAX_VLAN))
    return `${vlan} is not a valid VLAN`;
  for (const mac of [destinationMac, sourceMac]) {
    if (mac !== undefined && !macAddress.test(mac)) return `${JSON.stringify(mac)} is not a MAC address`;
  }
  if (etherType !== undefined && !isWithin(etherType, MIN_ETHER_TYPE, MAX_ETHER_TYPE))
    return `${etherType} is not an ether type`;
  return undefined;
}

function problemOfActions(actions: readonly FlowAction[]): string | undefined {
  if (actions.length === 0) return "it has no actions (use drop to discard frames)";
  if (actions.length > MAX_ACTIONS_PER_FLOW) return `it has more than ${MAX_ACTIONS_PER_FLOW} actions`;
  for (const action of actions) {
    if (action.kind === "drop" && actions.length > 1) return "drop must be its only action";
    if (action.kind === "output" && !isPort(action.port)) return `${action.port} is not a valid port number`;
    if (action.kind === "push-vlan" && !isWithin(action.vlan, MIN_VLAN, MAX_VLAN))
      return `${action.vlan} is not a valid VLAN`;
    if (action.kind === "set-queue" && !isWithin(action.queue, 0, MAX_QUEUE))
      return `${action.queue} is not a valid queue number`;
  }
  return undefined;
}

function isPort(port: number): boolean {
  return port === LOCAL_PORT_NUMBER || isWithin(port, 1, MAX_PORT_NUMBER);
}

function isWithin(value: number, smallest: number, largest: number): boolean {
  return Number.isInteger(value) && value >= smallest && value <= largest;
}
