import { countText, tableLines, updateProgressOf } from "@trunkline/model";
import type {
  ClusterEvent,
  PlannedHostUpdate,
  UpdateOptions,
  UpdatePhase,
  UpdatePlan,
  UpdateRun,
  UpdatedHost,
} from "@trunkline/model";
import { updateDurationMs } from "@trunkline/scheduler";
import type { Progress } from "./progress-bar.ts";
import { roughly } from "./units.ts";
import type { Lines } from "./lines.ts";

export function updatePlanText(
  { hosts, leftOut, closedWindow }: UpdatePlan,
  { atOnce = 1, reboot: when, install }: Partial<UpdateOptions> = {},
  verbose = false,
): Lines {
  const due = hosts.filter(({ isDue }) => isDue);
  const pace = atOnce === 1 ? "one after the other" : `up to ${atOnce} at a time; the table is for one at a time`;
  const overview = `${due.length} of ${countText(hosts.length, "host")} would be ${install === false ? "rebooted" : "updated"}, ${pace}`;
  const problems = hosts.flatMap(({ host, problems: found }) =>
    found.map((problem) => `  BLOCKED  ${host}: ${problem}`),
  );
  if (due.length === 0) return [overview, ...problems, ...leftOutLines(leftOut)];
  const total = `, in ${roughly(due.reduce((sum, { takesMs = 0 }) => sum + takesMs, 0))}`;
  const rows = tableLines(
    due,
    [
      { title: "HOST", value: ({ host }) => host },
      {
        title: "UPDATES",
        value: ({ updates, isAsleep }) => (isAsleep ? "in standby" : String(updates)),
        isNumber: true,
      },
      {
        title: "REBOOT",
        value: ({ reboot }) => (when === "never" ? "no" : when === "always" || reboot.length > 0 ? "yes" : "if needed"),
      },
      { title: "QEMU", value: ({ qemu }) => (qemu === undefined ? "–" : `${qemu.from} to ${qemu.to}`) },
      { title: "VMS", value: ({ vms }) => String(vms.length), isNumber: true },
      { title: "GO TO", value: targetsOf, isDetail: true },
      { title: "EMPTY AFTER", value: ({ emptyingMs }) => roughly(emptyingMs) },
      { title: "TAKES", value: ({ takesMs }) => (takesMs === undefined ? "–" : roughly(takesMs)) },
      { title: "REASON TO REBOOT", value: ({ reboot }) => reboot[0] ?? "", isDetail: true },
    ],
    verbose,
  );
  const risks = due.flatMap(({ host, warnings = [] }) => warnings.map((warning) => `  WARNING  ${host}: ${warning}`));
  const removals = due.flatMap(({ host, removes }) =>
    removes === undefined ? [] : [`  REMOVES  ${host}: ${removes.join(", ")}`],
  );
  return [
    atOnce === 1 ? overview + total : overview,
    ...(closedWindow === undefined ? [] : [`the run would wait: ${closedWindow}`]),
    rows,
    ...removals,
    ...problems,
    ...risks,
    ...leftOutLines(leftOut),
  ];
}

const leftOutLines = (hosts: UpdatePlan["leftOut"] = []): readonly string[] =>
  hosts.map(({ why }) => `  LEFT OUT  ${why}`);

const targetsOf = ({ vms }: PlannedHostUpdate): string =>
  [...new Set(vms.map(({ target }) => target))].toSorted().join(", ") || "–";

export function updateRunText(
  { id, state, why, hosts, leftOut, requestedBy, options }: UpdateRun,
  nowMs: number,
): Lines {
  const headline = `${options.install === false ? "reboot" : "update"} run ${id} of ${requestedBy} is ${state}${why === null ? "" : `: ${why}`}`;
  const remarkOf = ({ host, why: reason, remarks = [] }: UpdatedHost): string => {
    const isInHeadline = why?.includes(`${host}: ${reason}`) === true;
    return [...(reason === null ? [] : [isInHeadline ? "see above" : reason]), ...remarks].join("; ");
  };
  const rows = tableLines(hosts, [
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
  return [headline, rows, ...details, ...leftOutLines(leftOut), ...next];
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

/** Phases that get a line in a pipe. The final report says why a run has stopped or paused. */
const mainPhases: ReadonlySet<UpdatePhase | null> = new Set(["emptying", "installing", "rebooting", "done", "failed"]);

/** Returns the line for an event of the run. What a host waits for always gets a line. */
export function updateEventText(
  event: ClusterEvent,
  run: string,
  { verbose, hasBar }: { readonly verbose: boolean; readonly hasBar: boolean },
): string | undefined {
  if (event.kind !== "host-update" || event.run !== run) return undefined;
  if (event.host === null) return verbose ? `the run is ${event.state}` : undefined;
  const why = event.why === null || event.phase === "failed" ? "" : `: ${event.why}`;
  const isPrinted = verbose || why !== "" || (!hasBar && mainPhases.has(event.phase));
  return isPrinted ? `${event.host}: ${event.phase ?? ""}${why}` : undefined;
}

/**
 * Each host is expected to take as long as the updated hosts of this run, or else of the last run. Without either, the
 * plan's assumption applies.
 */
export function updateProgress(run: UpdateRun, last: UpdateRun | undefined, nowMs: number): Progress {
  const { hosts, options } = run;
  const finished = [run, last]
    .map((one) => one?.hosts.filter(({ phase, after }) => phase === "done" && after !== null) ?? [])
    .find((some) => some.length > 0);
  const hostMs =
    finished === undefined
      ? updateDurationMs(0, options, undefined)
      : finished.reduce((sum, host) => sum + workMs(host, nowMs), 0) / finished.length;
  const open = hosts.filter(({ phase }) => phase !== "done" && phase !== "failed");
  const working = open.filter(({ phase }) => phase !== "waiting");
  // The phase bounds the estimate for a host that is early or late.
  const leftMs = (host: UpdatedHost): number => {
    const byPhaseMs = (1 - updateProgressOf(host)) * hostMs;
    return host.phase === "waiting"
      ? hostMs
      : Math.min(byPhaseMs, Math.max(hostMs - workMs(host, nowMs), byPhaseMs / 2));
  };
  const done = hosts.length - open.length;
  const counts = `${hosts.filter(({ phase }) => phase === "done").length} of ${countText(hosts.length, "host")} done`;
  return {
    ratio: (done + working.reduce((sum, host) => sum + updateProgressOf(host), 0)) / Math.max(1, hosts.length),
    remainingMs:
      open.reduce((sum, host) => sum + leftMs(host), 0) / Math.max(1, Math.min(options.atOnce ?? 1, open.length)),
    activity: [counts, ...working.map(({ host, phase }) => `${host} ${phase}`)].join(", "),
  };
}
