import { Button } from "@patternfly/react-core";
import { AngleDownIcon } from "@patternfly/react-icons/dist/esm/icons/angle-down-icon";
import { AngleUpIcon } from "@patternfly/react-icons/dist/esm/icons/angle-up-icon";
import { useState } from "react";
import type { AnswerOf, ProgressMessage } from "@trunkline/api";
import { DiskTask } from "../disks/disk-task.tsx";
import { useAnswer } from "../data/use-answer.ts";
import { useLive } from "../live/live-provider.tsx";
import { useCancelMigration } from "../moves/cancel-migration.tsx";
import { phaseTexts } from "../moves/outcome-label.tsx";
import { useMay } from "../session/session.ts";
import { useCommand } from "../commands/commands.tsx";
import { ScreenLink } from "../controls/screen-link.tsx";
import { byQueueOrder } from "./by-queue-order.ts";
import { percent } from "../show/units.ts";
import "./task-bar.css";
import { copiedRatio } from "@trunkline/model";

type Move = AnswerOf<"moves.show">;

export function TaskBar() {
  const [isOpen, setOpen] = useState(false);
  const { data } = useAnswer("moves.list", { query: { isOver: false, limit: 100 } });
  const moves = (data?.items ?? []).toSorted(byQueueOrder);
  const disks = useAnswer("disk-moves.list", { query: { isOver: false, limit: 100 } });
  const diskMoves = (disks.data?.items ?? []).toSorted(byQueueOrder);
  const isCut = typeof (data?.nextCursor ?? disks.data?.nextCursor) === "string";
  const summary = `${summaryOf([...moves, ...diskMoves])}${isCut ? ", and more" : ""}`;
  useCommand({ keys: ".", label: "Show or hide running migrations", run: () => setOpen((was) => !was) });
  return (
    <section className="tl-tasks" aria-label="Tasks">
      {isOpen && (
        <div className="tl-tasks__list">
          {moves.length + diskMoves.length === 0 && <p className="tl-subtle">No migrations running.</p>}
          {moves.map((move) => (
            <Task key={move.request.id} move={move} />
          ))}
          {diskMoves.map((move) => (
            <DiskTask key={move.request.id} move={move} />
          ))}
        </div>
      )}
      <button type="button" className="tl-tasks__line" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {isOpen ? <AngleDownIcon /> : <AngleUpIcon />}
        {summary}
      </button>
      <span role="status" className="tl-spoken">
        {summary}
      </span>
    </section>
  );
}

function summaryOf(moves: readonly { readonly state: { readonly phase: string } }[]): string {
  const queued = moves.filter(({ state }) => state.phase === "queued").length;
  const running = moves.length - queued;
  if (moves.length === 0) return "No migrations running";
  return [running > 0 ? `${running} running` : "", queued > 0 ? `${queued} queued` : ""]
    .filter((part) => part !== "")
    .join(", ");
}

function Task({ move: { request, state, waitsFor, progress: lastRead } }: { readonly move: Move }) {
  const live = useLive(({ progress }) => progress.get(request.id));
  const progress: ProgressMessage["progress"] | null = live ?? lastRead;
  const { label, cancel, isPending, dialog } = useCancelMigration(request);
  const isLost = useLive(({ connection }) => connection.kind === "lost");
  const may = useMay("operator") && !isLost;
  const ratio = progress === null ? null : copiedRatio(progress);
  const title = `${request.vmName} from ${request.source} to ${request.target}`;
  return (
    <div className="tl-task">
      <ScreenLink to={`/moves/${request.id}`}>{title}</ScreenLink>
      <span>{waitsFor[0]?.message ?? phaseTexts[state.phase]}</span>
      {ratio === null ? <span /> : <progress aria-label={`${title}: memory copied`} max={1} value={ratio} />}
      <span className="tl-number">{percent(ratio)}</span>
      <Button variant="link" size="sm" isAriaDisabled={!may || isPending} onClick={cancel}>
        {label}
      </Button>
      {dialog}
    </div>
  );
}
