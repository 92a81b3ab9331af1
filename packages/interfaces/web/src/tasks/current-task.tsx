import type { ReactNode } from "react";
import type { CurrentTask as Task, MoveId, MoveRequest } from "@trunkline/model";
import { isCancellable } from "@trunkline/migration";
import { moveId, taskKey } from "@trunkline/model";
import { ActButton } from "../controls/act-button.tsx";
import { ScreenLink } from "../controls/screen-link.tsx";
import { useAnswer } from "../data/use-answer.ts";
import { useCancelMigration } from "../moves/cancel-migration.tsx";
import { sentence } from "../show/error-text.ts";
import { percent } from "../show/units.ts";
import { taskAddress } from "./task-address.ts";
import "../hosts/plan-progress.css";
import "./current-task.css";

/** The task that the controller reports for a VM or host. */
export function CurrentTask({ task, children }: { readonly task: Task | null; readonly children?: ReactNode }) {
  if (task === null) return null;
  const { id, kind, text, why, progress } = task;
  return (
    <section className="tl-progress tl-current-task" aria-label="Current task" data-task={kind}>
      <ScreenLink to={taskAddress(task)}>{text}</ScreenLink>
      {progress !== null && (
        <>
          <progress aria-label={text} max={1} value={progress} />
          <span className="tl-number">{percent(progress)}</span>
        </>
      )}
      {why !== null && <span>{sentence(why)}</span>}
      {children}
      {kind === "move" && <CancelMove id={moveId(taskKey(id))} />}
    </section>
  );
}

function CancelMove({ id }: { readonly id: MoveId }) {
  const move = useAnswer("moves.show", { params: { id } }).data;
  return move !== undefined && isCancellable(move.state) && <CancelButton request={move.request} />;
}

function CancelButton({ request }: { readonly request: MoveRequest }) {
  const { label, cancel, isPending, dialog } = useCancelMigration(request);
  return (
    <>
      <ActButton needs="operator" variant="link" isPending={isPending} onAct={cancel}>
        {label} migration
      </ActButton>
      {dialog}
    </>
  );
}
