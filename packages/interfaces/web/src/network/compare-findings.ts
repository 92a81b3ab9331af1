import type { Finding } from "@trunkline/fabric";

/** Identifies a finding by its kind and place. Figures in the text may change with every fix. */
export const findingKey = ({ rule, subjects }: Finding): string => `${rule} ${subjects.toSorted().join(" ")}`;

/** @param name key of a finding, or the part of an alarm's ID that identifies the finding. */
export const isNamed = (finding: Finding, name: string | undefined): boolean =>
  name === findingKey(finding) || name === `${finding.rule} ${finding.subjects.join(" ")}`;

export interface Changes {
  readonly gone: readonly Finding[];
  /** Omits notes, because they describe the network and not a problem. */
  readonly added: readonly Finding[];
}

export function compareFindings(before: readonly Finding[], after: readonly Finding[]): Changes {
  const without = (findings: readonly Finding[], others: readonly Finding[]): readonly Finding[] => {
    const known = new Set(others.map(findingKey));
    return findings.filter((finding) => !known.has(findingKey(finding)));
  };
  return {
    gone: without(before, after),
    added: without(after, before).filter(({ severity }) => severity !== "info"),
  };
}
