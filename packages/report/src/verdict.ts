import type { FabricReport } from "./data/report.ts";
import { counted, toneOf } from "./parts.ts";
import type { Tone } from "./parts.ts";

export interface Verdict {
  readonly tone: Tone | "ok";
  readonly headline: string;
  readonly critical: number;
  readonly warnings: number;
  /** VMs that at least one host of their cluster would cut off. */
  readonly restrictedVms: number;
}

/** A report with open questions is never "ok". */
export function verdictOf({ problems, clusters, unchecked, trombones }: FabricReport): Verdict {
  const count = (tone: Tone): number => problems.filter((problem) => toneOf(problem) === tone).length;
  const figures = {
    critical: count("block"),
    warnings: count("warn"),
    restrictedVms: clusters.flatMap(({ cutOff }) => cutOff).reduce((sum, { vms }) => sum + vms.length, 0),
  };
  const { critical, warnings } = figures;
  const more = warnings === 0 ? "" : `, and ${counted(warnings, "warning needs", "warnings need")} attention`;
  if (critical > 0)
    return {
      ...figures,
      tone: "block",
      headline: `${counted(critical, "critical problem cuts", "critical problems cut")} traffic${more}.`,
    };
  if (warnings > 0)
    return {
      ...figures,
      tone: "warn",
      headline: `No critical problem was found, but ${counted(warnings, "warning needs", "warnings need")} attention.`,
    };
  const possible = problems.filter(({ severity, certainty }) => severity !== "info" && certainty !== "yes").length;
  if (possible > 0)
    return {
      ...figures,
      tone: "warn",
      headline: `No certain problem was found, but ${counted(possible, "possible problem needs", "possible problems need")} a check.`,
    };
  if (trombones.some(({ doubt }) => doubt === undefined))
    return {
      ...figures,
      tone: "warn",
      headline: "No critical problem was found, but traffic takes a detour through another site.",
    };
  if (unchecked.length > 0 || count("unknown") > 0)
    return {
      ...figures,
      tone: "unknown",
      headline: "No problem was found, but parts of the network could not be checked.",
    };
  return { ...figures, tone: "ok", headline: "No problem was found." };
}
