import { countText, table } from "@trunkline/model";
import type { ClusterEvent, PlannedHostUpdate, UpdatePlan, UpdateRun, UpdatedHost } from "@trunkline/model";
import { roughly } from "./text.ts";

export function updatePlanText({ hosts, leftOut }: UpdatePlan, atOnce = 1): string {
  const due = hosts.filter(({ isDue }) => isDue);
  const pace = atOnce === 1 ? "one after the other" : `up to ${atOnce} at a time; the table is for one at a time`;
  const overview = `${due.length} of ${countText(hosts.length, "host")} would be updated, ${pace}`;
  const problems = hosts.flatMap(({ host, problems: found }) =>
    found.map((problem) => `  BLOCKED  ${host}: ${problem}`),
  );
  if (due.length === 0) return [overview, ...problems, ...leftOutLines(leftOut)].join("\n");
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
  const risks = due.flatMap(({ host, warnings = [] }) => warnings.map((warning) => `  WARNING  ${host}: ${warning}`));
  const removals = due.flatMap(({ host, removes }) =>
    removes === undefined ? [] : [`  REMOVES  ${host}: ${removes.join(", ")}`],
  );
  return [
    atOnce === 1 ? overview + total : overview,
    rows,
    ...removals,
    ...problems,
    ...risks,
    ...leftOutLines(leftOut),
  ].join("\n");
}

const leftOutLines = (hosts: UpdatePlan["leftOut"] = []): readonly string[] =>
  hosts.map(({ why }) => `  LEFT OUT  ${why}`);

const targetsOf = ({ vms }: PlannedHostUpdate): string =>
  [...new Set(vms.map(({ target }) => target))].toSorted().join(", ") || "–";

export function updateRunText({ id, state, why, hosts, leftOut, requestedBy }: UpdateRun, nowMs: number): string {
  const headline = `update run ${id} of ${requestedBy} is ${state}${why === null ? "" : `: ${why}`}`;
  const remarkOf = ({ host, why: reason, remarks = [] }: UpdatedHost): string => {
    const isInHeadline = why?.includes(`${host}: ${reason}`) === true;
    return [...(reason === null ? [] : [isInHeadline ? "see above" : reason]), ...remarks].join("; ");
  };
  const rows = table(hosts, [
    { title: "HOST", value: ({ host }) => host },
    { title: "PHASE", value: ({ phase }) => phase },
    { title: "UPDATES", value: updatesOf, isNumber: true },
    { title: "REBOOTED", value: rebootOf },
    { title: "QEMU", value: versionsOf },
    { title: "TOOK", value: (host) => (host.phase === "waiting" ? "–" : roughly(workMs(host, nowMs))) },
    { title: "REMARK", value: remarkOf },
  ]);
  const details = hosts.flatMap(({ host, removes = [], logFile, after }) => [
    ...(removes.length === 0 || after === null ? [] : [`  REMOVES  ${host}: ${removes.join(", ")}`]),
    ...(logFile === undefined ? [] : [`  LOG  ${host}: ${logFile}`]),
  ]);
  const repair = hosts.some(({ phase }) => phase === "failed") ? "remove the cause, then " : "";
  const next =
    state === "paused" || state === "stopped" ? [`${repair}continue with: trunkline host update continue`] : [];
  return [headline, rows, ...details, ...leftOutLines(leftOut), ...next].join("\n");
}

const updatesOf = ({ packages, removes, before, phase }: UpdatedHost): string =>
  removes === undefined && before === null && phase !== "done" ? "–" : String(packages.length);

function rebootOf({ orders, before, after, phase, tookMs }: UpdatedHost): string {
  if (orders.length > 0) return phase !== "checking" && tookMs.checking === undefined ? "ordered" : "yes";
  if (after === null) return "–";
  return after.bootId === before?.bootId ? "no" : "yes";
}

const versionsOf = ({ before, after }: UpdatedHost): string =>
  before === null
    ? "–"
    : after === null || after.qemu === before.qemu
      ? before.qemu
      : `${before.qemu} to ${after.qemu}`;

/** Includes the time in the current phase. */
function workMs({ phase, since, tookMs }: UpdatedHost, nowMs: number): number {
  const currentMs = phase === "done" || phase === "failed" ? 0 : Math.max(0, nowMs - Date.parse(since));
  return Object.values({ ...tookMs, waiting: 0 }).reduce((sum, ms) => sum + ms, currentMs);
}

/**
 * Returns the line for an event of the run. Omits why the run has stopped or paused, because the final report says so.
 */
export function updateEventText(event: ClusterEvent, run: string): string | undefined {
  if (event.kind !== "host-update" || event.run !== run) return undefined;
  if (event.host === null) return `the run is ${event.state}`;
  return `${event.host}: ${event.phase ?? ""}${event.why === null || event.phase === "failed" ? "" : `: ${event.why}`}`;
}
