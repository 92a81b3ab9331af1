import { countText } from "@trunkline/model";
import type { Batch, BatchPlan, BatchStep, CheckResult, PlannedStep } from "@trunkline/model";
import { checkLines, findingLines, shortId, unknownLines, withoutFix } from "./text.ts";
import { roughly } from "./units.ts";
import { planFactLines } from "./traffic-text.ts";
import { colours } from "./colours.ts";
import type { Lines } from "./lines.ts";
import { linesOf } from "./lines.ts";

/** Lists blockers right after the result, because they need action. */
export function batchPlanText(plan: BatchPlan, verbose = false): Lines {
  const { blocked, steps, waves, stays, predictedMs } = plan;
  const stopped = blocked.length === 0 ? "" : `, ${countText(blocked.length, "VM")} blocked`;
  const lines = [`${countText(steps.length, "migration")}, about ${roughly(predictedMs)}${stopped}`];
  for (const { name, why, candidates } of blocked)
    lines.push(
      `  ${colours.red("BLOCKED")}  ${name}: ${why}`,
      ...candidates.flatMap(({ checks }) => (checks.length === 0 ? [] : indented(checkLines(checks, true)))),
    );
  for (const [at, wave] of waves.entries()) {
    lines.push(`  wave ${at + 1}`);
    for (const number of wave) {
      const step = steps.find((one) => one.step === number);
      if (step !== undefined) lines.push(`    ${stepText(step, steps)}${verbose ? ` (${step.reason})` : ""}`);
    }
  }
  for (const vm of stays) lines.push(`  stays    ${vm.name}: ${vm.why}`);
  return [...lines, ...planSummaryLines(plan, verbose)];
}

export const planSummaryLines = (
  { facts, links, network, unknowns }: Pick<BatchPlan, "facts" | "links" | "network" | "unknowns">,
  verbose: boolean,
): readonly string[] => [
  ...planFactLines({ facts, links }),
  ...networkCheckLines(network, verbose),
  ...unknownLines(unknowns),
];

/** Effects of several migrations on the network. Only verbose output repeats a kind of warning. */
function networkCheckLines(checks: readonly CheckResult[], verbose: boolean): readonly string[] {
  if (verbose) return checks.flatMap(findingLines);
  const problems = checks.filter(({ severity }) => severity !== "pass");
  const isRepeated = (check: CheckResult): boolean =>
    check.severity === "warn" &&
    problems.find(({ rule, severity }) => rule === check.rule && severity === "warn") !== check;
  const hidden = problems.filter(isRepeated).length;
  return [
    ...problems
      .filter((check) => !isRepeated(check))
      .map(withoutFix)
      .flatMap(findingLines),
    ...(hidden === 0 ? [] : [`  --verbose shows ${countText(hidden, "more warning")} like these`]),
  ];
}

function stepText(step: PlannedStep, steps: readonly PlannedStep[]): string {
  const { name, source, target, startMs, predicted, after, roomAfter } = step;
  const others = [...new Set([...after, ...roomAfter])].flatMap((number) => {
    const other = steps.find((one) => one.step === number);
    return other === undefined ? [] : [other.name];
  });
  const start = startMs === 0 ? "" : `, starts after ${roughly(startMs)}`;
  const waits = others.length === 0 ? "" : `, after ${[...new Set(others)].join(", ")}`;
  return `${name} from ${source} to ${target}${start}, takes ${roughly(predicted.totalMs)}${waits}`;
}

export function batchText(batch: Batch, verbose = false): Lines {
  const { id, state } = batch;
  const headline = {
    running: `batch ${id} is running`,
    completed: `batch ${id} is completed: every VM is on its target host`,
    failed: `batch ${id} failed: some VMs were not migrated, for the reasons below`,
    cancelled: `batch ${id} was cancelled`,
  }[state];
  return [headline, ...batchLines(batch, verbose)];
}

export const batchLines = (batch: Batch, verbose = false): readonly string[] => [
  ...(batch.calledOff === null ? [] : [`  ${batch.calledOff.why}`]),
  ...batch.steps.map((step) => lineOf(step, verbose)),
  `  ${countsText(batch)}`,
];

/** States of the VMs of a batch or evacuation. */
const stateTexts: Readonly<Record<string, string>> = {
  moving: "migrating",
  moved: "migrated",
  "called-off": "cancelled",
};

export const vmStateText = (state: string): string => stateTexts[state] ?? state;

function lineOf({ state, name, source, target, why, move }: BatchStep, verbose: boolean): string {
  const path = target === null || target === source ? `on ${source}` : `from ${source} to ${target}`;
  const record = move === null || (state === "moved" && !verbose) ? "" : ` (migration ${shortId(move)})`;
  return `  ${vmStateText(state).padEnd(9)} ${name} ${path}${record}${why === null ? "" : `: ${why}`}`;
}

export function countsText({ steps }: Batch): string {
  const count = (state: BatchStep["state"]): number => steps.filter((step) => step.state === state).length;
  const others = (["moving", "waiting", "failed", "called-off"] as const).flatMap((state) =>
    count(state) === 0 ? [] : [`${count(state)} ${vmStateText(state)}`],
  );
  return [`${count("moved")} of ${steps.length} migrated`, ...others].join(", ");
}

const indented = (text: Lines): readonly string[] => linesOf(text).map((line) => `    ${line}`);
