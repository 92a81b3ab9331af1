/**
 * Decides whether a controller that cannot reach all hosts may lead: only if no other controller reaches clearly more.
 * Pure.
 */

export interface Reach {
  readonly up: number;
  readonly hosts: number;
}

export interface LeadVerdict {
  readonly mayLead: boolean;
  readonly why: string | null;
}

export function judgeLead({ up, hosts }: Reach, others: readonly Reach[]): LeadVerdict {
  const silent = hosts - up;
  const clearly = Math.max(fewest, Math.ceil(hosts * share));
  if (silent < clearly) return { mayLead: true, why: null };
  const most = Math.max(0, ...others.map((other) => other.up));
  const what = `${silent} of ${hosts} hosts do not answer this controller`;
  if (most - up >= clearly) return { mayLead: false, why: `${what}, and another controller reaches ${most} hosts` };
  return {
    mayLead: true,
    why: `${what}, but no other controller reaches clearly more hosts, so this controller stays the leader`,
  };
}

/** The same limits as for cutting the power of a host. */
const fewest = 2;
const share = 1 / 3;
