import { commandLine, shownState, verdictLabel, verdictSubjects, verdictSummary } from "@trunkline/model";
import type { AutomationStep, ClusterVerdict, StatusVerdict } from "@trunkline/model";
import { colours } from "./colours.ts";

const colors = { good: colours.green, bad: colours.yellow, "not-checked": colours.bold } as const;

const colourOf = (verdict: StatusVerdict) =>
  verdict.isOff === true ? colours.dim : verdict.isCritical === true ? colours.red : colors[shownState(verdict)];

/** For example "Network: Not checked: could not read sw1". */
export const titledVerdict = ({ title, ...verdict }: StatusVerdict & { readonly title: string }): string =>
  `${title}: ${colourOf(verdict)(verdictLabel(verdict))}: ${verdictSummary(verdict)}`;

export const verdictLine = (subject: ClusterVerdict["subject"], verdict: StatusVerdict): string =>
  titledVerdict({ ...verdict, title: verdictSubjects[subject] });

/** Leaves out a reason that the list of problems has already given. */
export const healthLine = (verdict: ClusterVerdict): string =>
  verdict.isListed === true
    ? `${verdictSubjects[verdict.subject]}: ${colourOf(verdict)(verdictLabel(verdict))}, see above`
    : verdictLine(verdict.subject, verdict);

export function stepLines(step: AutomationStep): readonly string[] {
  const { state, command, alternative } = step;
  const commands = [`  ${command}`, ...(alternative === undefined ? [] : [`  or: ${alternative.command}`])];
  if (step.isSkipped === true && state !== "good") return [`${step.title}: Skipped`];
  return [titledVerdict(step), ...(state === "good" ? [] : commands)];
}

export const nextStepLines = (step: AutomationStep | undefined): readonly string[] =>
  step === undefined
    ? ["The setup is complete."]
    : [
        `${step.isOptional === true ? "Optional" : "Next"} step (all steps: trunkline automation checklist)`,
        ...stepLines(step),
        ...(step.id === undefined ? [] : [`  skip it: ${commandLine`trunkline automation skip ${step.id}`}`]),
      ];
