/** Gives each alarm its one action. `status`, the Overview and the pages of hosts and VMs show the result. */
import type { Alarm } from "./records/alarm.ts";
import type { ClusterProblem, ProblemAction, ProblemList } from "./records/problem.ts";
import { commandLine } from "./text/shell-words.ts";

/** Controllers of earlier versions send only alarms. */
export const problemsIn = ({ items, problems }: ProblemList): readonly ClusterProblem[] =>
  problems ?? items.map(problemOfAlarm);

export function problemOfAlarm(alarm: Alarm): ClusterProblem {
  const [why = "", ...fix] = alarm.why.split(". Fix: ");
  const { command, ...link } = actionOf(alarm);
  const hasOwnCommand = /\b(?:trunkline|virsh) [a-z]/.test(why);
  const step = fix.length > 0 ? { fix: fix.join(". Fix: ") } : hasOwnCommand ? {} : { command };
  return { ...alarm, why, isAlarm: true, action: { ...link, ...step } };
}

const show = (subject: string, page: string, command?: string): ProblemAction => ({
  label: `Show ${subject}`,
  page,
  command,
});

export const showRecommendations = show("recommendations", "/recommendations", "trunkline balance");

export const hostPage = (host: string): string => `/hosts/${encodeURIComponent(host)}`;

function actionOf({ id, kind, move, vm, vms: [name] = [], host, failedHost, hasFix }: Alarm): ProblemAction {
  const failover = show("failover", "/high-availability", "trunkline failover status");
  if (hasFix === true)
    return { label: "Fix …", page: `/fabric?fix=${encodeURIComponent(id.slice(id.indexOf(":") + 1))}` };
  if (kind === "move-failed" && move !== undefined)
    return show("migration", `/moves/${move}`, commandLine`trunkline migration show ${move}`);
  if (kind === "update-paused" || kind === "update-failed") return show("updates", "/updates");
  if (kind === "vm-unprotected" && host !== undefined)
    return { ...failover, command: commandLine`trunkline failover explain ${host}` };
  if (kind === "failover-reserve") return { ...failover, command: "trunkline failover explain" };
  if (kind === "other-controller") return failover;
  if (kind === "failover-unprotected" || failedHost !== undefined || id.startsWith("name-unmatched:setting failover."))
    return failover;
  if (kind === "host-cpu" || kind === "host-memory") return showRecommendations;
  if (kind === "rule-broken") return show("rules", "/rules", "trunkline balance");
  if (kind === "storage-filling") return show("storage", "/storage");
  if (kind === "notification-failed") return show("receivers", "/settings?show=alarms");
  if (kind === "store-failed" || kind === "controller-overloaded")
    return show("settings", "/settings", "trunkline doctor");
  if (id.startsWith("name-unmatched:pool ")) return show("resource pools", "/cluster");
  if (id.startsWith("name-unmatched:rule ")) return show("rules", "/rules");
  if (vm !== undefined) return show("VM", `/vms/${vm}`, commandLine`trunkline vm show ${name ?? vm}`);
  if (host === undefined || kind === "network-missing")
    return show("network checks", "/fabric", "trunkline network check");
  if (kind === "evacuation-stuck")
    return show(host, `${hostPage(host)}/maintenance`, commandLine`trunkline host maintenance enter ${host} --dry-run`);
  if (kind === "power-control") return show(host, hostPage(host), commandLine`trunkline host power test ${host}`);
  return show(host, hostPage(host), commandLine`trunkline host show ${host}`);
}
