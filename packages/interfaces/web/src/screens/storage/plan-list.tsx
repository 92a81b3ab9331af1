import type { StoragePlan } from "@trunkline/model";
import { dataSize } from "../../show/units.ts";

interface PlanListProps {
  readonly plan: StoragePlan;
  readonly nameOf: (pool: string) => string;
}

export function PlanList({ plan: { moves, stays, problems }, nameOf }: PlanListProps) {
  return (
    <ul className="tl-plan">
      {moves.map(({ vm, vmName, target, from, to, bytes }) => (
        <li key={`${vm} ${target}`}>
          {vmName} {target}: {dataSize(bytes)} from {nameOf(from)} to {nameOf(to)}
        </li>
      ))}
      {stays.map(({ vm, vmName, target, why }) => (
        <li key={`${vm} ${target}`}>
          {vmName} {target} cannot move: {why}
        </li>
      ))}
      {problems.map((problem) => (
        <li key={problem}>{problem}</li>
      ))}
    </ul>
  );
}

export const OldFiles = ({ plan }: { readonly plan: StoragePlan }) =>
  plan.moves.length > 0 && !plan.removesOld ? (
    <p className="tl-subtle">The old images stay and take space until you delete them under “Unused files”.</p>
  ) : null;
