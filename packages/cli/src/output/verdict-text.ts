import pc from "picocolors";
import { verdictLabels, verdictSubjects } from "@trunkline/model";
import type { ClusterVerdict, Verdict } from "@trunkline/model";

const colors = { good: pc.green, bad: pc.yellow, "not-checked": pc.bold } as const;

/** For example "Network: Not checked: could not read sw1". */
export const verdictLine = (subject: ClusterVerdict["subject"], { state, summary }: Verdict): string =>
  `${verdictSubjects[subject]}: ${colors[state](verdictLabels[state])}: ${summary}`;
