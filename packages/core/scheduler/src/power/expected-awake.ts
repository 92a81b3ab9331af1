/**
 * True while a host that was ordered to wake is expected to come up. A late host may never come up, so another one is
 * woken instead.
 */
import type { Moment } from "@trunkline/model";
import type { PoweredHost } from "./settings.ts";

export function isExpectedAwake(powered: PoweredHost | undefined, { at, timeline }: Moment): boolean {
  const { standby, figures } = powered ?? {};
  if (standby === undefined || figures === undefined) return false;
  if ((standby.phase !== "waking" && standby.phase !== "checking") || standby.staysInMaintenance) return false;
  if (standby.why !== null) return false;
  return timeline.msBetween(standby.asked?.at ?? standby.since, at) < lateFactor * figures.wakeMs;
}

/** Factor of the usual wake time. Start times vary by less. */
const lateFactor = 1.5;
