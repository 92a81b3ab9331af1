/**
 * Finds the time from the last keepalive until the watchdog resets a host. sanlock assumes that this is the timeout that
 * the driver reports, which is wrong for some hardware. Pure.
 */
import { softdog } from "@trunkline/ports";
import type { Watchdog, WatchdogTrial } from "@trunkline/ports";

/** Number of timeouts until the reset, by the identity of the driver. Sources are in Linux, `drivers/watchdog`. */
const timeoutsUntilReset: ReadonlyMap<string, number> = new Map([
  // The timer counts down twice, and `iTCO_wdt_set_timeout` corrects this only for the oldest chipsets (kernel bug
  // 213809). wdmd 3.9.5 therefore sets half the timeout, and wdmd 3.8.5 does not. sysfs shows which one was set.
  ["iTCO_wdt", 2],
  // `esb_timer_set_heartbeat` gives each of the two stages half of the timeout.
  ["i6300ESB timer", 1],
  // `tco_timer_set_timeout` writes seconds to a single counter.
  ["SP5100 TCO timer", 1],
  // `hpwdt_start` loads a single counter. Its interrupt before the reset stops the kernel.
  ["HPE iLO2+ HW Watchdog Timer", 1],
  [softdog, 1],
]);

/**
 * Margin that is added to the time that a trial measured. The host writes once a second during a trial, and the last
 * writes may be lost.
 */
const trialMarginS = 5;
/** A trial of a known driver may exceed the expected time by this much, because timers and records are inexact. */
const trialToleranceS = 2;

/** Returns the time until the reset in seconds, or the reason why it is unknown. */
export function resetTimeOf(active: readonly Watchdog[], trial: WatchdogTrial | undefined): number | string {
  const tried = trial !== undefined && namesOf(trial.watchdogs) === namesOf(active) ? trial : undefined;
  if (tried?.outcome === "running") return "its watchdog is being tried";
  if (tried?.outcome === "failed")
    return `its watchdog ${namesOf(active)} did not reset it when it was last tried. Enable the watchdog in the firmware, or load another driver`;
  // It is not known which of several active watchdogs belongs to wdmd, so the slowest counts.
  const expectedS = Math.max(...active.map(expectedResetS));
  const measuredS = tried && measuredResetS(tried, active);
  if (measuredS !== undefined && (Number.isNaN(expectedS) || measuredS > expectedS + trialToleranceS))
    return measuredS + trialMarginS;
  return Number.isNaN(expectedS) ? `it is not known when its watchdog ${namesOf(active)} resets it` : expectedS;
}

export const isKnownWatchdog = (identity: string): boolean => timeoutsUntilReset.has(identity);

const expectedResetS = ({ identity, timeoutS }: Watchdog): number =>
  (timeoutsUntilReset.get(identity) ?? Number.NaN) * timeoutS;

/** A trial counts only for the same timeouts. A host that stopped long before its timeout had another fault. */
function measuredResetS({ watchdogs, aliveS }: WatchdogTrial, active: readonly Watchdog[]): number | undefined {
  const isSame = active.every(({ timeoutS }, at) => watchdogs[at]?.timeoutS === timeoutS);
  return isSame && active.every(({ timeoutS }) => aliveS >= 0.75 * timeoutS) ? aliveS : undefined;
}

const namesOf = (watchdogs: readonly Watchdog[]): string =>
  watchdogs.map(({ identity }) => identity || "without a name").join(" or ");
