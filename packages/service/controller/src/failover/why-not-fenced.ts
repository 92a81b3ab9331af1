/**
 * Decides against cutting the power of a silent host if that is useless or the controller itself may be disconnected.
 * Pure.
 */
import type { HostFailure, HostHold, HostName, Snapshot } from "@trunkline/model";

export interface FenceQuestion {
  readonly host: HostName;
  readonly snapshot: Snapshot;
  readonly failures: readonly HostFailure[];
  readonly vms: number;
  readonly isOffByOrder: (host: HostName) => boolean;
}

export function whyNotFenced({ host, snapshot, failures, vms, isOffByOrder }: FenceQuestion): string | null {
  const { automation, hosts } = snapshot;
  if (automation.paused) return `automation is paused by ${automation.by}: ${automation.reason}`;
  if (vms === 0) return "no VM ran on the host at its last answer, so its power is not cut";
  if (hosts.some(({ name, holds = [] }) => name === host && holds.some(isByPerson)))
    return "the host is in maintenance, so someone may be working on it";
  const other = failures.find((failure) => failure.host !== host && failure.phase === "fencing");
  if (other !== undefined) return `the power of ${other.host} is being cut, and only one host is handled at a time`;
  const expected = hosts.filter(({ name }) => !isOffByOrder(name));
  const silent = expected.filter(({ name, reach }) => reach.kind === "unreachable" && !isOff(name, failures));
  if (silent.length >= mostSilent && silent.length >= expected.length * silentShare)
    return `${silent.length} of ${expected.length} hosts do not answer, so the controller itself may be disconnected`;
  return hosts.some(({ reach }) => reach.kind === "up") ? null : "no other host answers";
}

const isByPerson = ({ by, kind }: HostHold): boolean => by === "operator" && kind === "maintenance";

const isOff = (host: HostName, failures: readonly HostFailure[]): boolean =>
  failures.some((failure) => failure.host === host && (failure.phase === "fenced" || failure.phase === "emptied"));

const mostSilent = 2;
const silentShare = 1 / 3;
