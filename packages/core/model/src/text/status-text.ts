import { isInStandby } from "../hosts/in-standby.ts";
import type { HostObservation } from "../records/host.ts";
import type { StatusVerdict } from "../records/verdict.ts";
import { countText } from "./count-text.ts";

/** Says "no problems" only if every check that is on has passed. */
export function problemsText(problems: number, verdicts: readonly StatusVerdict[]): string {
  if (problems > 0) return countText(problems, "problem");
  return verdicts.every(({ state, isOff }) => state === "good" || isOff === true) ? "no problems" : "no alarms";
}

export function connectedText(hosts: readonly HostObservation[]): string {
  const up = hosts.filter(({ reach, manager }) => reach.kind === "up" && manager?.silentSince === undefined).length;
  const asleep = hosts.filter(isInStandby).length;
  return `${up} of ${countText(hosts.length, "host")} connected${asleep === 0 ? "" : `, ${asleep} in standby`}`;
}
