/** Preview of a fix: commands that Trunkline applies, commands to run manually, and changes of the findings. */
import "./fix-dialog.css";
import { useMemo } from "react";
import { applyChanges, indexFabric, mergedByPort, portRepairs, renderChanges } from "@trunkline/fabric";
import type { ConfigChange, FabricIndex } from "@trunkline/fabric";
import { CodeLine } from "../controls/code-line.tsx";
import { Dialog } from "../controls/dialog.tsx";
import { useAct } from "../data/use-act.ts";
import { useNotices } from "../notices/notices.tsx";
import { findingsOf } from "./findings-of.ts";
import { plural } from "../show/units.ts";
import { compareFindings } from "./compare-findings.ts";

interface FixDialogProps {
  readonly index: FabricIndex;
  readonly wanted: readonly ConfigChange[];
  readonly close: () => void;
}

export function FixDialog({ index, wanted, close }: FixDialogProps) {
  const { fabric } = index;
  const { changes, left, gone, added } = useMemo(() => previewOf(index, wanted), [index, wanted]);
  const apply = useAct("fabric.change");
  const notify = useNotices();
  const submit = (): void =>
    apply.mutate(
      { body: { changes: [...mergedByPort(changes.map(({ port }) => port))] } },
      {
        onSuccess: ({ applied }) => {
          notify({ variant: "success", title: `${plural(applied.length, "port")} changed and verified` });
          close();
        },
      },
    );
  const lines = renderChanges(
    fabric,
    changes.map(({ change }) => change),
  );
  const typed = renderChanges(fabric, left);
  return (
    <Dialog
      title="Fix network issues"
      description="Changes are verified on the switch and rolled back if one fails."
      label={`Apply ${plural(changes.length, "change")}`}
      isWide
      needs="operator"
      isDisabled={changes.length === 0}
      isPending={apply.isPending}
      error={apply.error}
      onAct={submit}
      close={close}
    >
      {lines.length > 0 && (
        <>
          <p>Applied by Trunkline:</p>
          <CodeLine text={lines.join("\n")} label="Copy applied commands" isOpen />
        </>
      )}
      {typed.length > 0 && (
        <>
          <p>Run these commands manually. Trunkline cannot access the devices:</p>
          <CodeLine text={typed.join("\n")} label="Copy manual commands" isOpen />
        </>
      )}
      <p>
        Resolves {plural(gone.length, "issue")}
        {added.length > 0 && `, causes ${plural(added.length, "new issue")}`}
      </p>
      <ul className="tl-fix__after">
        {gone.map(({ message }) => (
          <li key={message}>Resolved: {message}</li>
        ))}
        {added.map(({ message }) => (
          <li key={message}>New: {message}</li>
        ))}
      </ul>
    </Dialog>
  );
}

function previewOf(index: FabricIndex, wanted: readonly ConfigChange[]) {
  const repairs = portRepairs(index.fabric, wanted);
  const after = indexFabric(
    applyChanges(
      index.fabric,
      repairs.changes.map(({ change }) => change),
    ),
  );
  return { ...repairs, ...compareFindings(findingsOf(index), findingsOf(after)) };
}
