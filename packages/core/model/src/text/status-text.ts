import { isInStandby } from "../hosts/in-standby.ts";
import type { ClusterProblem } from "../records/problem.ts";
import type { HostObservation } from "../records/host.ts";
import type { StatusVerdict } from "../records/verdict.ts";
import { countText } from "./count-text.ts";

/** Says "no problems" only if every check that is on has passed. */
export function problemsText(
  all: readonly Pick<ClusterProblem, "severity">[],
  verdicts: readonly StatusVerdict[],
): string {
  const problems = all.filter(({ severity }) => severity !== "info");
  const critical = problems.filter(({ severity }) => severity === "critical").length;
  const counts = [
    ...(critical > 0 ? [countText(critical, "critical problem")] : []),
    ...(problems.length > critical ? [countText(problems.length - critical, "warning")] : []),
  ];
  if (counts.length > 0) return counts.join(", ");
  return verdicts.every(({ state, isOff }) => state === "good" || isOff === true) ? "no problems" : "no alarms";
}

export function connectedText(
  hosts: readonly Pick<HostObservation, "reach" | "manager" | "maintenance" | "standby">[],
): string {
  const up = hosts.filter(({ reach, manager }) => reach.kind === "up" && manager?.silentSince === undefined).length;
  const awake = hosts.filter((host) => !isInStandby(host));
  const others = Object.entries({
    "entering maintenance": awake.filter(({ maintenance }) => maintenance === "entering").length,
    "in maintenance": awake.filter(({ maintenance }) => maintenance === "in").length,
    "in standby": hosts.length - awake.length,
  }).flatMap(([state, count]) => (count === 0 ? [] : [`${count} ${state}`]));
  return [`${up} of ${countText(hosts.length, "host")} connected`, ...others].join(", ");
}
