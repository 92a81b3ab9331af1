import type { AnswerOf } from "@trunkline/api";
import { commandLine, countText, currentTaskText, hostStateTexts, listText } from "@trunkline/model";
import type { Batch, EvacuatedVm, Evacuation, EvacuationPlan, PlannedMove, HostActivity } from "@trunkline/model";
import { batchLines, batchText, planSummaryLines, vmStateText } from "./batch-text.ts";
import { progressText } from "./progress-bar.ts";
import { roughly, size } from "./units.ts";
import { colours } from "./colours.ts";
import type { Lines } from "./lines.ts";

/** Lists blockers right after the result, because they need action. */
export function planText(plan: EvacuationPlan, verbose = false): Lines {
  const { host, hosts = [host], blocked, waves, stays, predictedMs, waitsFor } = plan;
  const count = waves.flat().length;
  const migrations = count === 0 ? "no migrations" : `${countText(count, "migration")}, about ${roughly(predictedMs)}`;
  const stopped = blocked.length === 0 ? "" : `, ${countText(blocked.length, "VM")} blocked`;
  const lines = [`evacuation of ${listText(hosts)}: ${migrations}${stopped}`];
  if (waitsFor !== undefined && count > 0) lines.push(`  ${colours.yellow("waits")}    ${waitsFor}`);
  for (const vm of blocked) lines.push(`  ${colours.red("BLOCKED")}  ${vm.name}: ${vm.why}`, ...optionLines(vm));
  for (const [at, wave] of waves.entries())
    lines.push(`  wave ${at + 1}`, ...wave.map((move) => `    ${moveText(move)}${verbose ? ` (${move.reason})` : ""}`));
  if (count > 0) lines.push("  the targets are chosen for the present load, and may still change");
  for (const vm of stays) lines.push(`  stays    ${vm.name}: ${vm.why}`, ...optionLines(vm));
  if (plan.managerStep !== undefined) lines.push(`  ${plan.managerStep}`);
  return [...lines, ...planSummaryLines(plan, verbose)];
}

const moveText = (move: PlannedMove & { readonly source?: string }): string =>
  `${move.name}${move.source === undefined ? "" : ` from ${move.source}`} to ${move.target}, ${roughly(move.predicted.totalMs)}${kindText(move)}`;

const optionLines = ({ options = [] }: Pick<EvacuatedVm, "options">): readonly string[] =>
  options.map(({ text }) => `           - ${text}`);

function kindText({ isOff, copiedDiskBytes, diskMoves = [], shutsDown }: PlannedMove): string {
  if (isOff === true) return ", off";
  if (shutsDown === true) return ", is shut down and starts there";
  if (diskMoves.length > 0)
    return `, after ${diskMoves.map(({ disk, pool, bytes }) => `${disk} (${size(bytes)}) has moved to ${pool}`).join(" and ")}`;
  return copiedDiskBytes === undefined ? "" : `, with ${size(copiedDiskBytes)} of local disks`;
}

const emptyHostText = (host: string): string => `${host} is in maintenance mode: no VM runs on it`;

function evacuatedHostText(host: Evacuation["host"], { state, task, powerOff }: HostActivity): Lines {
  if (powerOff.isSafe) return emptyHostText(host);
  const headline =
    state === "maintenance" ? `${host} is in maintenance mode` : `${host}: ${hostStateTexts[state].toLowerCase()}`;
  return [headline, ...(task === null ? [] : [`  ${currentTaskText(task)}`]), `  ${powerOff.advice}`];
}

function evacuationText(evacuation: Evacuation, activity?: HostActivity): Lines {
  const { host, state, vms, containers = [], stays, managerStep } = evacuation;
  const headline = {
    done: activity === undefined ? emptyHostText(host) : evacuatedHostText(host, activity),
    running: `${host} is being evacuated`,
    stuck: `${host} could not be evacuated: some VMs stay, for the reasons below`,
    cancelled: `the evacuation of ${host} was cancelled`,
  }[state];
  const lines = vms.flatMap(({ name, state: at, target, why, options }) => {
    const where = target === null ? "" : ` to ${target}`;
    const line = `  ${vmStateText(at).padEnd(9)} ${name}${where}${why === null ? "" : `: ${why}`}`;
    return [line, ...(at === "stuck" || at === "stays" ? optionLines({ options }) : [])];
  });
  const next =
    state === "stuck"
      ? [
          ...(vms.some(({ blockedSince }) => blockedSince !== undefined)
            ? ["  A running controller continues by itself as soon as a host can take a VM."]
            : []),
          `  Choose one option for each, then enter maintenance again: ${commandLine`trunkline host maintenance enter ${host}`}`,
          `  Or end maintenance with: ${commandLine`trunkline host maintenance exit ${host}`}`,
        ]
      : [];
  const cutOff = vms.filter(({ reached }) => reached === false).map(({ name }) => name);
  const first = cutOff.length === 0 ? [] : [`${colours.red("unreachable")} on their new host: ${cutOff.join(", ")}`];
  const left =
    stays?.flatMap((vm) => [`  stays     ${vm.name}: ${vm.why}`, ...optionLines(vm)]) ??
    containers.map((name) => `  stays     ${name}: this container still runs on ${host}`);
  return [...first, headline, ...lines, ...left, ...(managerStep === undefined ? [] : [`  ${managerStep}`]), ...next];
}

/** The result of `maintenance enter`, with the command that ends it. */
export function enteredText(evacuation: Evacuation): Lines {
  const { host, state, vms } = evacuation;
  const option = { "--return": vms.some((vm) => vm.state === "moved") };
  const next =
    state === "done"
      ? [`  end maintenance with: ${commandLine`trunkline host maintenance exit ${host} ${option}`}`]
      : [];
  return [evacuationText(evacuation), ...next];
}

type Status = AnswerOf<"maintenance.show">;

export const exitedText = (status: Pick<Status, "host" | "away" | "returning">): Lines => [
  `${status.host} accepts VMs again`,
  ...awayLines(status),
];

/** The ID of the batch appears only if the user may need it. */
export function returnedText(host: string, batch: Batch | null, verbose = false): Lines {
  const first = `${host} accepts VMs again`;
  if (batch === null) return [first, "no VM has to return"];
  return [first, ...(batch.state === "completed" && !verbose ? batchLines(batch) : [batchText(batch, verbose)])];
}

function awayLines({ host, away, returning }: Pick<Status, "host" | "away" | "returning">): readonly string[] {
  if (returning?.state === "running" || away.length === 0) return [];
  return [
    `  ${countText(away.length, "VM")} left because of maintenance: ${away.map(({ name }) => name).join(", ")}`,
    `  migrate them back with: ${commandLine`trunkline host maintenance exit ${host} --return`}`,
  ];
}

export function maintenanceText(
  { host, evacuation, progress, away, returning }: Status,
  activity: HostActivity | undefined,
): Lines {
  const lines = [evacuation === null ? `${host} is not in maintenance` : evacuationText(evacuation, activity)];
  if (evacuation === null && returning?.state === "running") lines.push(`${host} is getting its VMs back`);
  if (progress !== null)
    lines.push(`  copied ${progressText({ ratio: progress.ratio, remainingMs: progress.remainingMs ?? undefined })}`);
  if (evacuation === null) lines.push(...awayLines({ host, away, returning }));
  return lines;
}
