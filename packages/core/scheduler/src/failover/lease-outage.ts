/**
 * Decides which hosts must give up their lease because storage has failed for many hosts. Otherwise the watchdogs of
 * all these hosts would reset them. A single host keeps its lease: its VMs are better off on other hosts. Pure.
 */
import type { HostLease, HostName } from "@trunkline/model";

export interface LeaseRenewal {
  readonly host: HostName;
  readonly renewedAgoS: number;
}

export function leasesToRelease(leases: readonly HostLease[], renewals: readonly LeaseRenewal[]): readonly HostName[] {
  const known = new Map(leases.map((lease) => [lease.host, lease]));
  const overdue = renewals.filter(({ host, renewedAgoS }) => {
    const lease = known.get(host);
    return lease !== undefined && lease.releasedAt === undefined && isOverdue(lease, renewedAgoS);
  });
  const released = leases.filter(({ releasedAt }) => releasedAt !== undefined).length;
  const failing = overdue.length + released;
  return failing >= leastHosts && failing >= leases.length * leastShare ? overdue.map(({ host }) => host) : [];
}

/**
 * Returns `size` leases at even distances, because hosts that share storage often have consecutive names. Each round
 * shifts the sample by one lease.
 */
export function spreadSample<T>(leases: readonly T[], size: number, round: number): readonly T[] {
  const count = leases.length;
  const positions = new Set(
    Array.from({ length: size }, (_, step) => (round + Math.floor((step * count) / size)) % count),
  );
  return leases.filter((_, position) => positions.has(position));
}

/** True after two intervals without a renewal. The lease is lost after four. */
export const isOverdue = ({ renewS }: HostLease, renewedAgoS: number): boolean => renewedAgoS >= 2 * renewS;

const leastHosts = 2;
const leastShare = 1 / 3;
