import { useMemo } from "react";
import { isCancellable } from "@trunkline/migration";
import type { AnswerOf } from "@trunkline/api";
import type { EvacuatedVm, HostName, MoveId } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { useLive } from "../../live/live-provider.tsx";
import { useCancelMigration } from "../../moves/cancel-migration.tsx";
import { phaseTexts } from "../../moves/outcome-label.tsx";
import { percent, plural, unknown } from "../../show/units.ts";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { StayReason } from "./stay-reason.tsx";
import { copiedRatio } from "@trunkline/model";

type Move = AnswerOf<"moves.show">;
type Moves = ReadonlyMap<MoveId, Move>;

export function EvacuatedVms({ host, vms }: { readonly host: HostName; readonly vms: readonly EvacuatedVm[] }) {
  const { data } = useAnswer(
    "moves.list",
    { query: { host, isOver: false, limit: limits.evacuatedVms } },
    { everyMs: limits.migrationRefreshMs },
  );
  const columns = useMemo(
    () => columnsFor(new Map(data?.items.map((move): [MoveId, Move] => [move.request.id, move]))),
    [data],
  );
  return <DataTable caption={`VMs of ${host}`} columns={columns} rows={vms} keyOf={({ vm }) => vm} />;
}

const columnsFor = (moves: Moves): readonly Column<EvacuatedVm>[] => {
  const moveOf = ({ move }: EvacuatedVm): Move | undefined => (move === null ? undefined : moves.get(move));
  return [
    { title: "VM", cell: ({ vm, name }) => <ScreenLink to={`/vms/${vm}`}>{name}</ScreenLink> },
    { title: "State", cell: (entry) => <VmState entry={entry} move={moveOf(entry)} /> },
    { title: "Target", cell: ({ target }) => target ?? unknown },
    {
      title: "Details",
      cell: (entry) => {
        const stays = entry.state === "stuck" || entry.state === "stays";
        const why = entry.why ?? moveOf(entry)?.waitsFor[0]?.message ?? "";
        return (
          <>
            {stays ? <StayReason why={why} options={entry.options} /> : why}
            {entry.attempts > 0 && <div className="tl-subtle">{plural(entry.attempts, "failed attempt")}</div>}
          </>
        );
      },
    },
    {
      title: "Actions",
      cell: (entry) => {
        const move = moveOf(entry);
        return move !== undefined && isCancellable(move.state) && <Cancel move={move} />;
      },
    },
  ];
};

function Cancel({ move: { request } }: { readonly move: Move }) {
  const { cancel, isPending, dialog } = useCancelMigration(request);
  return (
    <>
      <ActButton needs="operator" variant="link" isPending={isPending} onAct={cancel}>
        Cancel <span className="tl-spoken">migration of {request.vmName}</span>
      </ActButton>
      {dialog}
    </>
  );
}

const stateTexts: Readonly<Record<EvacuatedVm["state"], string>> = {
  waiting: "Queued",
  moving: "Migrating",
  moved: "Migrated",
  stuck: "Blocked",
  stays: "Not running",
};

function VmState({ entry, move }: { readonly entry: EvacuatedVm; readonly move: Move | undefined }) {
  const live = useLive(({ progress }) => (move === undefined ? undefined : progress.get(move.request.id)));
  const progress = live ?? move?.progress ?? null;
  const isCopying = move?.state.phase === "copying" && progress !== null;
  const text =
    entry.state !== "moving" || move === undefined
      ? entry.state === "stuck" && entry.skippedBy !== undefined
        ? "Skipped"
        : stateTexts[entry.state]
      : `${phaseTexts[move.state.phase]}${isCopying ? ` ${percent(copiedRatio(progress))}` : ""}`;
  return entry.move === null ? text : <ScreenLink to={`/moves/${entry.move}`}>{text}</ScreenLink>;
}
