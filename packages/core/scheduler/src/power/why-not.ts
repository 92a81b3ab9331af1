/** Reasons that keep a single host awake or asleep, whatever the cluster needs. */
import { commandLine } from "@trunkline/model";
import type { StandbyReason, Moment } from "@trunkline/model";
import { limits } from "../limits.ts";
import { whyServing } from "./what-host-serves.ts";
import type { PoweredHost, PowerSettings } from "./settings.ts";

export function whyAwake(
  powered: PoweredHost | undefined,
  settings: PowerSettings,
  now: Moment,
): StandbyReason | undefined {
  if (powered === undefined || !powered.hasPowerControl)
    return { kind: "no-way", message: "the inventory has no power control that can turn it off and wake it" };
  const { host, standby, needed } = powered;
  if (powered.automation === "off") return { kind: "automation", message: "it is configured to stay awake" };
  if (needed !== null) return needed;
  const serving = whyServing(powered.services);
  if (serving !== null)
    return { kind: powered.services.kind === "unknown" ? "unknown-state" : "needed", message: serving };
  const exit = standby?.lastExit ?? null;
  if (exit === null)
    return {
      kind: "not-proven",
      message: `it has never been woken successfully; test it with: ${commandLine`trunkline host test-wake ${host}`}`,
    };
  if (exit.outcome === "failed")
    return { kind: "failed-wake", message: `it did not wake at ${exit.at}: ${exit.why ?? "for an unknown reason"}` };
  const today = (standby?.slept ?? []).filter((at) => now.timeline.msBetween(at, now.at) < limits.sleepRecordMs).length;
  if (today < settings.sleepsPerDay) return undefined;
  return { kind: "wear", message: `it entered standby ${today} times within a day, which is the maximum` };
}

export function whyNotWoken(powered: PoweredHost | undefined): StandbyReason | undefined {
  if (powered === undefined || !powered.hasPowerControl)
    return { kind: "no-way", message: "the inventory has no power control that can wake it" };
  if (powered.automation === "off") return { kind: "automation", message: "its power automation is off" };
  if (powered.standby?.staysInMaintenance === true)
    return { kind: "automation", message: "it was in maintenance when it entered standby, so it would not accept VMs" };
  const exit = powered.standby?.lastExit;
  if (exit?.outcome !== "failed") return undefined;
  return { kind: "failed-wake", message: `it did not wake at ${exit.at}: ${exit.why ?? "for an unknown reason"}` };
}
