/** Offers the changes of switch ports that a refused migration needs. */
import { Button } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import { checkMoves, indexFabric, isCriticalFinding, repairsTogether } from "@trunkline/fabric";
import type { Fabric, PlannedMove } from "@trunkline/fabric";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { FixDialog } from "../../network/fix-dialog.tsx";

export function FixNetwork({ endpoint, target }: Pick<PlannedMove, "endpoint" | "target">) {
  const fabric = useAnswer("fabric.show", { query: { fresh: true } }, { everyMs: limits.slowRefreshMs }).data?.fabric;
  const repair = useMemo(() => fabric && repairOf(fabric, { endpoint, target }), [fabric, endpoint, target]);
  const [isOpen, setOpen] = useState(false);
  if (repair === undefined) return null;
  return (
    <div>
      <Button size="sm" variant="secondary" onClick={() => setOpen(true)}>
        Fix the network …
      </Button>
      {isOpen && <FixDialog {...repair} close={() => setOpen(false)} />}
    </div>
  );
}

function repairOf(fabric: Fabric, move: PlannedMove) {
  const index = indexFabric(fabric);
  if (index.endpoint(move.endpoint) === undefined || index.device(move.target) === undefined) return undefined;
  const fixes = checkMoves(index, [move])
    .filter(isCriticalFinding)
    .map(({ fix = [] }) => fix);
  const { changes } = repairsTogether(index, fixes);
  return changes.length === 0 ? undefined : { index, wanted: changes };
}
