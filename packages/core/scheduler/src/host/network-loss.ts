/** Decides when the VMs of a host have lost their network, and when it works again. Pure. */
import type { HostName, NetworkLoss, Moment } from "@trunkline/model";
import { limits } from "../limits.ts";

export interface BridgeLinks {
  readonly name: string;
  /** At least one uplink has a link. */
  readonly hasLink: boolean;
  readonly hasVms: boolean;
}

export interface CutOffHost extends NetworkLoss {
  /** Why the VMs stay on the host. null: they leave. */
  readonly whyKept: string | null;
}

export function nextNetworkLoss(
  before: NetworkLoss | undefined,
  { host, bridges }: { readonly host: HostName; readonly bridges: readonly BridgeLinks[] },
  { at, timeline }: Moment,
): NetworkLoss | undefined {
  // An unused bridge often has no cable. One that has lost its VMs because of the failure still counts.
  const lost = bridges
    .filter(({ name, hasLink, hasVms }) => !hasLink && (hasVms || before?.bridges.includes(name) === true))
    .map(({ name }) => name);
  if (lost.length > 0) return { host, bridges: lost, since: before?.since ?? at, worksSince: null };
  if (before === undefined || !isLasting(before, { at: before.worksSince ?? at, timeline })) return undefined;
  const worksSince = before.worksSince ?? at;
  return timeline.msBetween(worksSince, at) >= limits.networkReturnMs ? undefined : { ...before, worksSince };
}

export const isLasting = ({ since }: NetworkLoss, { at, timeline }: Moment): boolean =>
  timeline.msBetween(since, at) >= limits.networkLossMs;

/** @returns why the host keeps its VMs; null: they leave. */
export function whyNotEmptied(
  losses: readonly NetworkLoss[],
  hostCount: number,
  { isEnabled, isPaused }: { readonly isEnabled: boolean; readonly isPaused: boolean },
): string | null {
  if (!isEnabled) return "`failover.emptyCutOffHosts` is off";
  if (isPaused) return "automation is paused";
  const lost = losses.filter(({ worksSince }) => worksSince === null).length;
  return lost * 2 > hostCount ? "most hosts have lost their VM network, so a switch has probably failed" : null;
}
