/** Cancels a migration. If an evacuation requested it, first asks what happens to the evacuation. */
import { Radio } from "@patternfly/react-core";
import { useState } from "react";
import type { ReactNode } from "react";
import type { MoveRequest, TrunklineError } from "@trunkline/model";
import { Dialog } from "../controls/dialog.tsx";
import { useAct } from "../data/use-act.ts";
import { refusalNotice, useNotices } from "../notices/notices.tsx";

export interface CancelMigration {
  /** "Skip" for a migration of a group, whose other migrations continue. */
  readonly label: "Skip" | "Cancel";
  readonly cancel: () => void;
  readonly isPending: boolean;
  readonly dialog: ReactNode;
}

export function useCancelMigration({ id, vmName, source, asked }: MoveRequest): CancelMigration {
  const cancelMove = useAct("moves.cancel");
  const cancelTask = useAct("tasks.cancel");
  const notify = useNotices();
  const [choice, setChoice] = useState<"skip" | "stop">();
  const evacuation = asked.origin === "evacuation" ? asked.parent : undefined;
  const close = (): void => setChoice(undefined);
  const cancel = (): void => {
    close();
    const onError = (error: TrunklineError): void =>
      notify(refusalNotice(`Could not cancel the migration of ${vmName}`, error));
    if (choice !== "stop" || evacuation === undefined) return cancelMove.mutate({ params: { id } }, { onError });
    cancelTask.mutate(
      { params: { id: evacuation } },
      {
        // This fails without harm if the end of the evacuation has cancelled the migration.
        onSuccess: () => cancelMove.mutate({ params: { id } }),
        onError: (error) => notify(refusalNotice(`Could not stop the evacuation of ${source}`, error)),
      },
    );
  };
  const isOfGroup = /^(?:batch|bulk):/.test(asked.parent ?? "");
  return {
    label: isOfGroup ? "Skip" : "Cancel",
    cancel: () => (evacuation === undefined ? cancel() : setChoice("skip")),
    isPending: cancelMove.isPending || cancelTask.isPending,
    dialog: choice !== undefined && (
      <Dialog
        title={`Cancel the migration of ${vmName}?`}
        description={`It is part of the evacuation of ${source}.`}
        label={choice === "skip" ? "Skip VM" : "Stop evacuation"}
        closeLabel="Keep migrating"
        needs="operator"
        variant="danger"
        onAct={cancel}
        close={close}
      >
        <fieldset className="tl-choices">
          <legend className="tl-spoken">Evacuation</legend>
          <Radio
            id="cancel-skip"
            name="evacuation"
            label="Skip this VM"
            description={`${vmName} stays on ${source}, and the other VMs leave. The host is not ready for maintenance until you retry or shut down the VM.`}
            isChecked={choice === "skip"}
            onChange={() => setChoice("skip")}
          />
          <Radio
            id="cancel-stop"
            name="evacuation"
            label="Stop the evacuation"
            description={`${source} exits maintenance mode. Queued migrations are cancelled, and other running migrations finish.`}
            isChecked={choice === "stop"}
            onChange={() => setChoice("stop")}
          />
        </fieldset>
      </Dialog>
    ),
  };
}
