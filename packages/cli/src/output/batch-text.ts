import pc from "picocolors";
import { countText } from "@trunkline/model";
import type { Batch, BatchPlan, BatchStep, PlannedStep } from "@trunkline/model";
import { checkLines, roughly, unknownLines } from "./text.ts";

/** Lists blockers first, because they need action. */
export function batchPlanText({ blocked, steps, waves, stays, predictedMs, network, unknowns }: BatchPlan): string {
  const lines = blocked.flatMap(({ name, why, candidates }) => [
    `  ${pc.red("BLOCKED")}  ${name}: ${why}`,
    ...candidates.map(({ checks }) => indented(checkLines(checks, true))),
  ]);
  for (const [at, wave] of waves.entries()) {
    lines.push(`  wave ${at + 1}`);
    for (const number of wave) {
      const step = steps.find((one) => one.step === number);
      if (step !== undefined) lines.push(`    ${stepText(step, steps)}`);
    }
  }
  for (const vm of stays) lines.push(`  stays    ${vm.name}: ${vm.why}`);
  if (network.length > 0) lines.push("  network:", indented(checkLines(network, true)));
  lines.push(...unknownLines(unknowns));
  const stopped = blocked.length === 0 ? "" : `, ${countText(blocked.length, "VM")} blocked`;
  return [...lines, `  ${countText(steps.length, "move")}, ${roughly(predictedMs)} predicted${stopped}`].join("\n");
}

function stepText(step: PlannedStep, steps: readonly PlannedStep[]): string {
  const { name, source, target, startMs, predicted, reason, after, roomAfter } = step;
  const others = [...new Set([...after, ...roomAfter])].flatMap((number) => {
    const other = steps.find((one) => one.step === number);
    return other === undefined ? [] : [other.name];
  });
  const waits = others.length === 0 ? "" : `, after ${[...new Set(others)].join(", ")}`;
  return `${name} from ${source} to ${target}, starts after ${roughly(startMs)}, takes ${roughly(predicted.totalMs)}${waits} (${reason})`;
}

export function batchText(batch: Batch): string {
  const { id, state, calledOff, steps } = batch;
  const headline = {
    running: `batch ${id} is running`,
    completed: `batch ${id} is completed: every VM is on its target host`,
    failed: `batch ${id} failed: some VMs were not moved, for the reasons below`,
    cancelled: `batch ${id} was cancelled`,
  }[state];
  return [
    headline,
    ...(calledOff === null ? [] : [`  ${calledOff.why}`]),
    ...steps.map(lineOf),
    countsText(batch),
  ].join("\n");
}

function lineOf({ state, name, source, target, why, move }: BatchStep): string {
  const path = target === null || target === source ? `on ${source}` : `from ${source} to ${target}`;
  const record = move === null ? "" : ` (move ${move})`;
  return `  ${state.padEnd(10)} ${name} ${path}${record}${why === null ? "" : `: ${why}`}`;
}

export function countsText({ steps }: Batch): string {
  const count = (state: BatchStep["state"]): number => steps.filter((step) => step.state === state).length;
  const others = (["moving", "waiting", "failed", "called-off"] as const).flatMap((state) =>
    count(state) === 0 ? [] : [`${count(state)} ${state}`],
  );
  return [`  ${count("moved")} of ${steps.length} moved`, ...others].join(", ");
}

const indented = (text: string): string => text.replaceAll(/^/gm, "    ");
