import { checkAll, checkFabric, indexFabric, renderChanges } from "@trunkline/fabric";
import type { ConfigChange, Fabric, Finding, PlannedMove } from "@trunkline/fabric";

export interface ShownFinding extends Omit<Finding, "fix"> {
  readonly subject: string;
  readonly fix: string | null;
  readonly changes: readonly ConfigChange[];
  /** Only with moves: true if the moves cause the finding, or the finding obstructs them. */
  readonly isAboutMove?: boolean;
}

export function findingsOf(fabric: Fabric, moves: readonly PlannedMove[]): readonly ShownFinding[] {
  const index = indexFabric(fabric);
  const current = new Set(checkFabric(index));
  return checkAll(index, moves).map((finding) => ({
    ...shown(fabric, finding),
    ...(moves.length > 0 && { isAboutMove: !current.has(finding) }),
  }));
}

function shown(fabric: Fabric, { fix: changes = [], ...finding }: Finding): ShownFinding {
  const lines = renderChanges(fabric, changes);
  const fix = lines.length > 0 ? lines.join("\n") : (finding.advice ?? null);
  return { ...finding, subject: finding.subjects[0] ?? finding.rule, fix, changes };
}
