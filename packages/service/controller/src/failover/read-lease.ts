/** Judges what sanlock on a host reports: whether the host's lease would prove that the host is off, and when. */
import { commandLine } from "@trunkline/model";
import type { HostLease, HostName } from "@trunkline/model";
import { softdog } from "@trunkline/ports";
import type { LeaseManager, LeaseStatus } from "@trunkline/ports";
import { isOverdue } from "@trunkline/scheduler";
import type { LeaseObservation } from "@trunkline/scheduler";
import { softwareWatchdog } from "./lease-setup/plan-lease.ts";
import { resetTimeOf } from "./watchdog-time.ts";

export interface LeaseReading {
  readonly own: HostLease;
  /** `waiting`: the host has booted, and takes its lease when the controller asks it to. `missing`: it was asked. */
  readonly state: "held" | "waiting" | "missing";
  readonly renewedAgoS: number;
  /** The end of the lease fires the watchdog. Also true if the lease is no proof because the reset time is unknown. */
  readonly resetsHost: boolean;
  /** Leases of all hosts by their numbers, as this host sees them. Empty while this host cannot renew its own lease. */
  readonly seen: ReadonlyMap<number, LeaseObservation>;
}

/** @returns undefined if the host has no lease. @throws host.failed, host.unreachable. */
export const readLease = async (
  host: HostName,
  manager: LeaseManager,
  signal: AbortSignal,
): Promise<LeaseReading | undefined> => leaseReadingOf(host, await manager.status(signal));

export function leaseReadingOf(host: HostName, status: LeaseStatus): LeaseReading | undefined {
  const { held, owner, watchdogFireS, acceptsReset } = status;
  if (held === undefined) return notHeld(host, status);
  const { renewedAgoS } = held;
  const renewS = 2 * held.ioTimeoutS;
  const reset = watchdogTimeOf(host, status);
  const lease: HostLease = {
    host,
    number: held.number,
    generation: held.generation,
    owner,
    renewS,
    deadAfterS: 4 * renewS + Math.max(watchdogFireS, typeof reset === "number" ? reset : 0),
    problem: whyNoProof(status) ?? (typeof reset === "string" ? reset : null),
    path: held.path,
    acceptsReset,
    warnings: warningsOf(status, renewS),
  };
  const resetsHost = whyNoProof(status) === null;
  // sanlock reports its own lease as LIVE even without storage, and then reports the leases of healthy hosts as DEAD.
  if (isOverdue(lease, renewedAgoS))
    return { own: { ...lease, isOverdue: true }, state: "held", renewedAgoS, resetsHost, seen: new Map() };
  const seen = new Map(status.stored.map(({ number, ...stored }) => [number, { by: host, ...stored }]));
  return { own: lease, state: "held", renewedAgoS, resetsHost, seen };
}

/** Returns undefined unless the host was prepared. Its record then keeps its number from being given to another host. */
function notHeld(
  host: HostName,
  { configured, owner, watchdogFireS, isWanted }: LeaseStatus,
): LeaseReading | undefined {
  if (configured === undefined) return undefined;
  const { number, path, ioTimeoutS } = configured;
  const renewS = 2 * ioTimeoutS;
  const problem =
    "the host has not taken its lease. If this lasts, run there: journalctl -u trunkline-lease -u sanlock";
  return {
    own: { host, owner, number, generation: 0, renewS, deadAfterS: 4 * renewS + watchdogFireS, problem, path },
    state: isWanted ? "missing" : "waiting",
    renewedAgoS: 0,
    resetsHost: false,
    seen: new Map(),
  };
}

function warningsOf(
  { watchdogs, startsAtBoot, acceptsReset, accessesMs }: LeaseStatus,
  renewS: number,
): readonly string[] {
  const found: string[] = [];
  if (watchdogs.some(({ identity }) => identity === softdog)) found.push(softwareWatchdog);
  if (!startsAtBoot)
    found.push("the host will not take its lease after its next boot. Run there: systemctl enable trunkline-lease");
  if (!acceptsReset)
    found.push("sanlk-resetd does not run, so the host cannot be reset through the storage if its network fails");
  const halfTimeoutS = renewS / 4;
  if (accessesMs.some((ms) => ms > halfTimeoutS * 1_000))
    found.push(`the storage took over ${halfTimeoutS} s for a recent renewal, and renewals fail after twice that time`);
  return found;
}

function whyNoProof({ usesWatchdog, held }: LeaseStatus): string | null {
  if (!usesWatchdog) return "sanlock runs without a watchdog (option -w 0)";
  if (held?.isUsed !== true) return "the lease is not marked as used, so its end does not reset the host";
  return null;
}

/** Returns the seconds until the watchdog resets the host, or why the watchdog proves nothing. */
function watchdogTimeOf(
  host: HostName,
  { watchdogs, watchdogFireS, isSoftResetDisabled, trial }: LeaseStatus,
): number | string {
  if (watchdogs.length === 0) return "no watchdog device is active";
  if (!watchdogs.every(({ timeoutS }) => timeoutS <= watchdogFireS))
    return `it is not known that its watchdog fires within ${watchdogFireS} s`;
  if (watchdogs.some(({ identity }) => identity === softdog) && isSoftResetDisabled)
    return "its software watchdog has the option soft_noboot, so it does not reset the host";
  const reset = resetTimeOf(watchdogs, trial);
  if (typeof reset === "number" || trial?.outcome === "running") return reset;
  return `${reset}. To measure it, run in maintenance: ${commandLine`trunkline failover prepare --try-watchdog ${host}`}`;
}
