import { countText } from "@trunkline/model";
import type { ClusterEvent, PlannedHostUpdate, UpdatePlan, UpdateRun, UpdatedHost } from "@trunkline/model";
import { table } from "./table.ts";
import { roughly } from "./text.ts";

export function updatePlanText({ hosts, leftOut }: UpdatePlan, atOnce = 1): string {
  const due = hosts.filter(({ isDue }) => isDue);
  const pace = atOnce === 1 ? "one after the other" : `up to ${atOnce} at a time; the table is for one at a time`;
  const overview = `${due.length} of ${countText(hosts.length, "host")} would be updated, ${pace}`;
  if (due.length === 0) return [overview, ...leftOutLines(leftOut)].join("\n");
  const total = `, in ${roughly(due.reduce((sum, { takesMs = 0 }) => sum + takesMs, 0))}`;
  const rows = table(due, [
    { title: "HOST", value: ({ host }) => host },
    { title: "UPDATES", value: ({ updates, isAsleep }) => (isAsleep ? "in standby" : String(updates)), isNumber: true },
    { title: "REBOOT", value: ({ reboot }) => reboot[0] ?? "if the updates need it" },
    { title: "QEMU", value: ({ qemu }) => (qemu === undefined ? "–" : `${qemu.from} to ${qemu.to}`) },
    { title: "VMS", value: ({ vms }) => String(vms.length), isNumber: true },
    { title: "GO TO", value: targetsOf },
    { title: "EMPTY AFTER", value: ({ emptyingMs }) => roughly(emptyingMs) },
    { title: "TAKES", value: ({ takesMs }) => (takesMs === undefined ? "–" : roughly(takesMs)) },
  ]);
  const problems = due.flatMap(({ host, problems: found }) => found.map((problem) => `  BLOCKED  ${host}: ${problem}`));
  const risks = due.flatMap(({ host, warnings = [] }) => warnings.map((warning) => `  WARNING  ${host}: ${warning}`));
  return [atOnce === 1 ? overview + total : overview, rows, ...problems, ...risks, ...leftOutLines(leftOut)].join("\n");
}

const leftOutLines = (hosts: UpdatePlan["leftOut"] = []): readonly string[] =>
  hosts.map(({ why }) => `  LEFT OUT  ${why}`);

const targetsOf = ({ vms }: PlannedHostUpdate): string =>
  [...new Set(vms.map(({ target }) => target))].toSorted().join(", ") || "–";

export function updateRunText({ id, state, why, hosts, leftOut, requestedBy }: UpdateRun): string {
  const headline = `update run ${id} of ${requestedBy} is ${state}${why === null ? "" : `: ${why}`}`;
  const rows = table(hosts, [
    { title: "HOST", value: ({ host }) => host },
    { title: "PHASE", value: ({ phase }) => phase },
    { title: "UPDATES", value: ({ packages }) => String(packages.length), isNumber: true },
    { title: "QEMU", value: versionsOf },
    { title: "TOOK", value: ({ tookMs, phase }) => (phase === "waiting" ? "–" : roughly(workMs(tookMs))) },
    { title: "REMARK", value: ({ why, remarks = [] }) => [...(why === null ? [] : [why]), ...remarks].join("; ") },
  ]);
  const next = state === "paused" || state === "stopped" ? [`continue with: trunkline host update continue`] : [];
  return [headline, rows, ...leftOutLines(leftOut), ...next].join("\n");
}

const versionsOf = ({ before, after }: UpdatedHost): string =>
  before === null
    ? "–"
    : after === null || after.qemu === before.qemu
      ? before.qemu
      : `${before.qemu} to ${after.qemu}`;

const workMs = (phases: UpdatedHost["tookMs"]): number =>
  Object.values(phases).reduce((sum, tookMs) => sum + tookMs, 0) - (phases.waiting ?? 0);

export function updateEventText(event: ClusterEvent, run: string): string | undefined {
  if (event.kind !== "host-update" || event.run !== run) return undefined;
  const why = event.why === null ? "" : `: ${event.why}`;
  return event.host === null ? `the run is ${event.state}${why}` : `${event.host}: ${event.phase ?? ""}${why}`;
}
