import type { HostLease, HostName } from "@trunkline/model";

/** What another host reports about the lease of a silent host. */
export interface LeaseObservation {
  readonly by: HostName;
  /** States of sanlock. Only `DEAD` means that the watchdog has reset the host. */
  readonly state: "LIVE" | "FAIL" | "DEAD" | "FREE" | "UNKNOWN";
  readonly generation: number;
  readonly owner: string;
  readonly renewedAgoS: number;
  /** Time from the last renewal that `by` noticed until its last successful read of the storage. */
  readonly unchangedS: number;
}

export interface LeaseVerdict {
  /** `renewed`: the host has renewed its lease since it became silent, so it is running. */
  readonly state: "dead" | "renewed" | "unknown";
  /** null: the host has no lease. */
  readonly why: string | null;
  /** Another host reports the lease as LIVE, which it also does for 80 s after the last renewal. */
  readonly isLive?: boolean;
  /** Only for `renewed`: the host that can request a reset through the storage, or the reason why none can. */
  readonly reset?: { readonly by: HostName; readonly withinS: number } | string;
}

export const noLease: LeaseVerdict = { state: "unknown", why: null };

export function judgeLease(
  lease: HostLease | undefined,
  observations: readonly LeaseObservation[],
  silentS: number,
): LeaseVerdict {
  if (lease === undefined) return noLease;
  const verdict = verdictOf(lease, observations, silentS);
  return observations.some(({ state, owner }) => state === "LIVE" && owner === lease.owner)
    ? { ...verdict, isLive: true }
    : verdict;
}

function verdictOf(lease: HostLease, observations: readonly LeaseObservation[], silentS: number): LeaseVerdict {
  const renewed = observations.find((observation) => isRenewed(lease, observation, silentS));
  if (renewed !== undefined) {
    const why = `${renewed.by} sees that the host renews its lease on the shared storage`;
    return {
      state: "renewed",
      why,
      reset: whyNoReset(lease, renewed) ?? { by: renewed.by, withinS: lease.deadAfterS },
    };
  }
  const invalid = whyNoProof(lease);
  if (invalid !== null) return { state: "unknown", why: invalid };
  const [first] = observations;
  if (first === undefined) return { state: "unknown", why: "no other host can read its lease" };
  const other = observations.find(({ generation, owner }) => generation !== lease.generation || owner !== lease.owner);
  if (other !== undefined)
    return { state: "unknown", why: `${other.by} sees another lease than the one that the host had` };
  // sanlock reports DEAD by its own timers, even if it has not read the storage since the lease could be renewed.
  if (observations.every(({ state, unchangedS }) => state === "DEAD" && unchangedS >= lease.deadAfterS))
    return { state: "dead", why: `${first.by} reports its lease on the shared storage as dead` };
  const useless = observations.find(({ state }) => state === "FREE" || state === "UNKNOWN");
  if (useless !== undefined)
    return { state: "unknown", why: `${useless.by} reports its lease as ${useless.state}, which proves nothing` };
  const leftS = Math.max(1, ...observations.map(({ renewedAgoS }) => lease.deadAfterS - renewedAgoS));
  return { state: "unknown", why: `its lease on the shared storage ends in ${Math.ceil(leftS)} s` };
}

function whyNoProof({ releasedAt, problem }: HostLease): string | null {
  if (releasedAt !== undefined) return "it had to give up its lease because shared storage failed for many hosts";
  return problem === null ? null : `the end of its lease would not prove that it is off: ${problem}`;
}

/** A reset only helps if the dead lease proves it afterwards. */
export function whyNoReset(lease: HostLease, { generation }: Pick<LeaseObservation, "generation">): string | null {
  if (generation !== lease.generation) return "it has taken a new lease since it last answered";
  return whyNoProof(lease) ?? (lease.acceptsReset === true ? null : "sanlk-resetd does not run on the host");
}

/** Other hosts notice a renewal up to one interval after it. Another owner is another host with the same number. */
const isRenewed = (
  lease: HostLease,
  { state, generation, owner, renewedAgoS }: LeaseObservation,
  silentS: number,
): boolean =>
  state === "LIVE" && owner === lease.owner && generation >= lease.generation && renewedAgoS + lease.renewS < silentS;
