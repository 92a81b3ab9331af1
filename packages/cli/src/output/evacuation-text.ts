import pc from "picocolors";
import type { AnswerOf } from "@trunkline/api";
import { countText } from "@trunkline/model";
import type { EvacuatedVm, Evacuation, EvacuationPlan, PlannedMove } from "@trunkline/model";
import { checkLines, mib, ms, roughly, unknownLines } from "./text.ts";

/** Lists blockers first, because they need action. */
export function planText({ host, blocked, waves, stays, predictedMs, network, unknowns }: EvacuationPlan): string {
  const lines = [`evacuation of ${host}`];
  for (const vm of blocked) {
    lines.push(`  ${pc.red("BLOCKED")}  ${vm.name}: ${vm.why}`, ...optionLines(vm));
  }
  for (const [at, wave] of waves.entries()) {
    lines.push(`  wave ${at + 1}`);
    for (const move of wave)
      lines.push(`    ${move.name} to ${move.target}, ${ms(move.predicted.totalMs)}${kindText(move)} (${move.reason})`);
  }
  for (const vm of stays) lines.push(`  stays    ${vm.name}: ${vm.why}`, ...optionLines(vm));
  if (network.length > 0) lines.push("  network:", indented(checkLines(network, true)));
  lines.push(...unknownLines(unknowns));
  const count = waves.reduce((sum, wave) => sum + wave.length, 0);
  lines.push(
    `  ${countText(count, "move")}, ${ms(predictedMs)} predicted${blocked.length === 0 ? "" : `, ${countText(blocked.length, "VM")} blocked`}`,
  );
  return lines.join("\n");
}

const optionLines = ({ options = [] }: Pick<EvacuatedVm, "options">): readonly string[] =>
  options.map(({ text }) => `           - ${text}`);

function kindText({ isOff, copiedDiskBytes, diskMoves = [], shutsDown }: PlannedMove): string {
  if (isOff === true) return ", off";
  if (shutsDown === true) return ", is shut down and starts there";
  if (diskMoves.length > 0)
    return `, after ${diskMoves.map(({ disk, pool, bytes }) => `${disk} (${mib(bytes)}) has moved to ${pool}`).join(" and ")}`;
  return copiedDiskBytes === undefined ? "" : `, with ${mib(copiedDiskBytes)} of local disks`;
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
    const line = `  ${at.padEnd(8)} ${name}${where}${why === null ? "" : `: ${why}`}`;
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
  if (progress !== null) {
    const left = progress.remainingMs === null ? "" : `, about ${roughly(progress.remainingMs)} left`;
    lines.push(`  ${Math.floor(progress.ratio * 100)} % copied${left}`);
  }
  if (evacuation === null && returning?.state !== "running" && away.length > 0)
    lines.push(
      `  ${countText(away.length, "VM")} left because of maintenance: ${away.map(({ name }) => name).join(", ")}`,
      `  move them back with: trunkline host maintenance exit ${host} --return`,
    );
  return lines.join("\n");
}

const indented = (text: string): string => text.replaceAll(/^/gm, "    ");
