import { verdictLabel, verdictSubjects } from "@trunkline/model";
import type { AutomationStep, ClusterVerdict, StatusVerdict } from "@trunkline/model";
import { colours } from "./colours.ts";

const colors = { good: colours.green, bad: colours.yellow, "not-checked": colours.bold } as const;

/** For example "Network: Not checked: could not read sw1". */
export const titledVerdict = ({ title, ...verdict }: StatusVerdict & { readonly title: string }): string =>
  `${title}: ${(verdict.isOff === true ? colours.dim : colors[verdict.state])(verdictLabel(verdict))}: ${verdict.summary}`;

export const verdictLine = (subject: ClusterVerdict["subject"], verdict: StatusVerdict): string =>
  titledVerdict({ ...verdict, title: verdictSubjects[subject] });

export function stepLines(step: AutomationStep): readonly string[] {
  const { state, command, alternative } = step;
  const commands = [`  ${command}`, ...(alternative === undefined ? [] : [`  or: ${alternative.command}`])];
  return [titledVerdict(step), ...(state === "good" ? [] : commands)];
}
