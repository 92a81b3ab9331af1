import { verdictLabels, verdictSubjects } from "@trunkline/model";
import type { ClusterVerdict, StatusVerdict } from "@trunkline/model";
import { colours } from "./colours.ts";

const colors = { good: colours.green, bad: colours.yellow, "not-checked": colours.bold } as const;

/** For example "Network: Not checked: could not read sw1". */
export const titledVerdict = ({ title, state, summary }: StatusVerdict & { readonly title: string }): string =>
  `${title}: ${colors[state](verdictLabels[state])}: ${summary}`;

export const verdictLine = (subject: ClusterVerdict["subject"], verdict: StatusVerdict): string =>
  titledVerdict({ ...verdict, title: verdictSubjects[subject] });
