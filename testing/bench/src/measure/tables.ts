/** Turns figures into the tables of the manual and the README. The key of a table is the heading above it. */
import { faults, phases } from "../faults/faults.ts";
import { spreadOf } from "../paired.ts";
import type { Rows } from "./page.ts";
import type { Figures, Spread } from "./results.ts";

/** Two digits, because the runs differ by more than a third one. */
const short = (value: number): string =>
  Number(value.toPrecision(2)).toLocaleString("en", { maximumFractionDigits: 6 });
const whole = (value: number): string => Math.round(value).toLocaleString("en");
const seconds = (ms: number): string => `${short(ms / 1_000)} s`;
const percent = (share: number): string => `${whole(Math.abs(share) * 100)} %`;
const rate = (bps: number): string => (bps < 1e9 ? `${whole(bps / 1e6)} Mbit/s` : `${short(bps / 1e9)} Gbit/s`);

function ranged({ min, median, max }: Spread, text: (value: number) => string, unit = ""): string {
  const range = text(min) === text(max) ? "" : ` (${text(min)} to ${text(max)})`;
  return `${text(median)}${unit}${range}`;
}

const rangedSeconds = (ms: Spread): string => ranged(ms, (value) => short(value / 1_000), " s");

const contentOf = ({ memory, rateBps }: Figures["transfer"]["cases"][number]): string =>
  `${memory === "random" ? "random data" : memory} in memory, at ${rate(rateBps)}`;

const durationsOf = (figures: Figures) => [
  ...figures.transfer.cases.map((one) => ({ ...one, work: contentOf(one), ratio: one.toDefault })),
  ...figures["migrate-command"].cases.map(({ work, ratio, virshMs, oursMs }) => ({
    work: work.replace("xargs -P4", "`xargs -P4`").replace("one migration", "unlimited link: one migration"),
    ratio,
    virshMs: virshMs.median,
    oursMs: oursMs.median,
  })),
];

function switchOverOf({ "switch-over": { runs } }: Figures, method: string) {
  const own = runs.filter((run) => run.method === method);
  return {
    lost: spreadOf(own.map(({ packetsLost }) => packetsLost)),
    pauseMs: spreadOf(own.map(({ downtimeMs }) => downtimeMs)),
    outageMs: spreadOf(own.map(({ outageMs }) => outageMs)),
  };
}

export function readmeTables(figures: Figures): Readonly<Record<string, Rows>> {
  const both = ["virsh", "Trunkline"].map((method) => switchOverOf(figures, method));
  return {
    Figures: [
      ["work", "`virsh migrate`", "Trunkline"],
      ["packets lost between Linux bridges, of one every 5 ms", ...both.map(({ lost }) => whole(lost.median))],
      ["client outage, at 250 Mbit/s", ...both.map(({ outageMs }) => seconds(outageMs.median))],
      ...durationsOf(figures).map(({ work, virshMs, oursMs }) => [work, seconds(virshMs), seconds(oursMs)]),
    ],
  };
}

export function manualTables(figures: Figures): Readonly<Record<string, Rows>> {
  return { ...migrationTables(figures), ...faultTables(figures), ...clusterTables(figures), ...sizeTables(figures) };
}

const methods = {
  virsh: "`virsh migrate --live`",
  "virsh with our limit": "the same with Trunkline's first downtime limit",
  Trunkline: "Trunkline",
};

function migrationTables(figures: Figures): Readonly<Record<string, Rows>> {
  const disk = figures["disk-move"];
  return {
    "Client outage": [
      ["method", "datagrams lost", "pause", "client outage"],
      ...Object.entries(methods).map(([method, title]) => {
        const { lost, pauseMs, outageMs } = switchOverOf(figures, method);
        return [title, ranged(lost, whole), rangedSeconds(pauseMs), rangedSeconds(outageMs)];
      }),
    ],
    "Duration of a migration": [
      ["work", "virsh", "Trunkline", "ratio"],
      ...durationsOf(figures).map(({ work, virshMs, oursMs, ratio }) => [
        work,
        seconds(virshMs),
        seconds(oursMs),
        ranged(ratio, (value) => value.toFixed(2)),
      ]),
    ],
    Predictions: [
      ["error of the predicted duration", "first migration", "later ones"],
      ...figures.transfer.cases.map((one) => [contentOf(one), percent(one.firstError), percent(one.laterError)]),
    ],
    "Migrations beside other traffic": [
      ["concurrent migrations", "rates and queue", "rate of the connection", "duration", "optimum"],
      ...figures.gentle.rounds.map(({ moves, follows, foregroundBps, makespanMs, optimumMs }) => [
        String(moves),
        follows ? "on" : "off",
        rate(foregroundBps),
        ...[makespanMs, optimumMs].map((ms) => `${whole(ms / 1_000)} s`),
      ]),
    ],
    "Disk moves": [
      ["tool", "duration"],
      ["`qemu-img convert` and `sync`, which only copy", rangedSeconds(disk.convertMs)],
      ["`virsh blockcopy --wait --pivot`", rangedSeconds(disk.virshMs)],
      ["`trunkline disk move`, with its start and checks", rangedSeconds(disk.oursMs)],
    ],
  };
}

function faultTables({ faults: { cells, pauses }, failover }: Figures): Readonly<Record<string, Rows>> {
  const fateOf = (fault: string, phase: string): string => {
    const cell = cells.find((one) => one.fault === fault && one.phase === phase);
    if (cell === undefined) return "not measured";
    if (cell.copies.length === 0) return "lost";
    return cell.outcome === "completed" ? "migrated" : "stayed";
  };
  const pauseText = (pauseS: number): string => (pauseS === Infinity ? "until the repair" : seconds(pauseS * 1_000));
  const guarded = pauses.filter(({ promise }) => promise === undefined).map(({ pauseS }) => pauseS ?? Infinity);
  return {
    "Faults during a migration": [
      ["what fails", ...phases],
      ...faults.map((fault) => [fault, ...phases.map((phase) => fateOf(fault, phase))]),
    ],
    "Pause after a fault": [
      ["fault", "longest pause"],
      ["the command, the target or a link hangs or fails before the permit", pauseText(Math.max(...guarded))],
      ...pauses
        .filter(({ promise }) => promise === "decided")
        .map(({ name, pauseS }) => [
          name.replace("/finish", " after the permit").replace("/", " in the "),
          pauseText(pauseS ?? Infinity),
        ]),
    ],
    Failover: [
      ["VM", "answers again after"],
      ["the first of four", ranged(failover.firstS, whole, " s")],
      ["the last", ranged(failover.lastS, whole, " s")],
    ],
  };
}

/** The policies of `drs-day`, in its order. */
const policies = [
  "no balancing",
  "from the busiest to the least busy host",
  "Ganeti's score with Trunkline's search",
  "ProxLB's method",
  "Trunkline without wait times, history and reserves",
  "Trunkline",
];

const clusterTables = (figures: Figures): Readonly<Record<string, Rows>> => ({
  "Load balancing": [
    ["policy", "unmet demand", "migrations a day", "copied a day"],
    ...figures["drs-day"].summaries.map(({ name, unmetPercent, movesPerDay, gibPerDay }, at) => [
      policies[at] ?? name,
      `${short(unmetPercent)} %`,
      whole(movesPerDay),
      `${short(gibPerDay)} GiB`,
    ]),
  ],
  Standby: [
    ["load", "hosts", "energy, optimum = 1", "unmet demand", "migrations a day"],
    ...figures["dpm-week"].weeks.flatMap(({ name, ours, alwaysOn }) =>
      Object.entries({ "always on": alwaysOn, standby: ours }).map(([hosts, { kwh, unmetPercent, movesPerDay }]) => [
        name,
        hosts,
        (kwh / ours.leastKwh).toFixed(2),
        `${unmetPercent.toFixed(4)} %`,
        whole(movesPerDay),
      ]),
    ),
  ],
});

function sizeTables({ views, web, "report-scale": reports }: Figures): Readonly<Record<string, Rows>> {
  const { look, hungStatus, hungPlan, idle } = views.large;
  const countOf = ({ questions }: typeof look): number => Object.values(questions).reduce((sum, one) => sum + one, 0);
  const asked = {
    "`status` and the map": look,
    "`status` while a host hangs": hungStatus,
    "evacuation plan while a target hangs": hungPlan,
  };
  const waits = {
    "first list of VMs": web.firstListMs,
    "first map of the Overview": web.overviewMs,
    "list after a key press in its filter": web.filterMs,
    "*Select all* with its plan": web.planMs,
  };
  const inputs = { "50 switches, 2,000 VMs": reports.small, "500 switches, 20,000 VMs": reports.large };
  return {
    "Load on 50 hosts": [
      ["situation", "questions to hosts", "wait for hosts"],
      ...Object.entries(asked).map(([what, cost]) => [what, whole(countOf(cost)), seconds(cost.waitMs)]),
      ["one idle minute with automatic balancing and failover", whole(countOf(idle) / views.minutes), ""],
    ],
    "Web pages": [
      ["action", "wait"],
      ...Object.entries(waits).map(([what, ms]) => [what, rangedSeconds(spreadOf(ms))]),
    ],
    "Reports from files": [
      ["input", "duration", "memory"],
      ...Object.entries(inputs).map(([what, { wallS, peakMiB }]) => [
        what,
        seconds(wallS * 1_000),
        `${short(peakMiB)} MiB`,
      ]),
    ],
  };
}
