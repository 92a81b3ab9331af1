import pc from "picocolors";
import type { AnswerOf } from "@trunkline/api";
import { countText } from "@trunkline/model";
import type { EvacuatedVm, Evacuation, EvacuationPlan, PlannedMove } from "@trunkline/model";
import { networkCheckLines, vmStateText } from "./batch-text.ts";
import { progressText } from "./progress-bar.ts";
import { unknownLines } from "./text.ts";
import { roughly, size } from "./units.ts";

/** Lists blockers right after the result, because they need action. */
export function planText(plan: EvacuationPlan, verbose = false): string {
  const { host, blocked, waves, stays, predictedMs, network, unknowns } = plan;
  const count = waves.flat().length;
  const migrations = count === 0 ? "no migrations" : `${countText(count, "migration")}, about ${roughly(predictedMs)}`;
  const stopped = blocked.length === 0 ? "" : `, ${countText(blocked.length, "VM")} blocked`;
  const lines = [`evacuation of ${host}: ${migrations}${stopped}`];
  for (const vm of blocked) lines.push(`  ${pc.red("BLOCKED")}  ${vm.name}: ${vm.why}`, ...optionLines(vm));
  for (const [at, wave] of waves.entries())
    lines.push(`  wave ${at + 1}`, ...wave.map((move) => `    ${moveText(move)}${verbose ? ` (${move.reason})` : ""}`));
  for (const vm of stays) lines.push(`  stays    ${vm.name}: ${vm.why}`, ...optionLines(vm));
  return [...lines, ...networkCheckLines(network, verbose), ...unknownLines(unknowns)].join("\n");
}

const moveText = (move: PlannedMove): string =>
  `${move.name} to ${move.target}, ${roughly(move.predicted.totalMs)}${kindText(move)}`;

const optionLines = ({ options = [] }: Pick<EvacuatedVm, "options">): readonly string[] =>
  options.map(({ text }) => `           - ${text}`);

function kindText({ isOff, copiedDiskBytes, diskMoves = [], shutsDown }: PlannedMove): string {
  if (isOff === true) return ", off";
  if (shutsDown === true) return ", is shut down and starts there";
  if (diskMoves.length > 0)
    return `, after ${diskMoves.map(({ disk, pool, bytes }) => `${disk} (${size(bytes)}) has moved to ${pool}`).join(" and ")}`;
  return copiedDiskBytes === undefined ? "" : `, with ${size(copiedDiskBytes)} of local disks`;
}

export function evacuationText({ host, state, vms }: Evacuation): string {
  const headline = {
    done: `${host} is in maintenance mode: no VM runs on it`,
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
          `  Choose one option for each, then enter maintenance again: trunkline host maintenance enter ${host}`,
          `  Or end maintenance with: trunkline host maintenance exit ${host}`,
        ]
      : [];
  const cutOff = vms.filter(({ reached }) => reached === false).map(({ name }) => name);
  const first = cutOff.length === 0 ? [] : [`${pc.red("unreachable")} on their new host: ${cutOff.join(", ")}`];
  return [...first, headline, ...lines, ...next].join("\n");
}

export function maintenanceText({ host, evacuation, progress, away, returning }: AnswerOf<"maintenance.show">): string {
  const lines = [evacuation === null ? `${host} is not in maintenance` : evacuationText(evacuation)];
  if (evacuation === null && returning?.state === "running") lines.push(`${host} is getting its VMs back`);
  if (progress !== null)
    lines.push(`  copied ${progressText({ ratio: progress.ratio, remainingMs: progress.remainingMs ?? undefined })}`);
  if (evacuation === null && returning?.state !== "running" && away.length > 0)
    lines.push(
      `  ${countText(away.length, "VM")} left because of maintenance: ${away.map(({ name }) => name).join(", ")}`,
      `  migrate them back with: trunkline host maintenance exit ${host} --return`,
    );
  return lines.join("\n");
}
