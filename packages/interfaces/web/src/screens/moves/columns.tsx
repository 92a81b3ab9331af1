import { Button } from "@patternfly/react-core";
import type { AnswerOf } from "@trunkline/api";
import { isCancellable } from "@trunkline/migration";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAct } from "../../data/use-act.ts";
import { useLive } from "../../live/live-provider.tsx";
import { useCancelMigration } from "../../moves/cancel-migration.tsx";
import { OutcomeLabel } from "../../moves/outcome-label.tsx";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { useMay } from "../../session/session.ts";
import { Age } from "../../show/age.tsx";
import { duration, percent, dataSize } from "../../show/units.ts";
import type { Column } from "../../table/data-table.tsx";
import { actorText, copiedRatio } from "@trunkline/model";
import "../../hosts/plan-progress.css";

export type Move = AnswerOf<"moves.show">;

export const pageOf = ({ request }: Move): string => `/moves/${request.id}`;

const both: readonly Column<Move>[] = [
  { title: "VM", cell: (move) => <ScreenLink to={pageOf(move)}>{move.request.vmName}</ScreenLink> },
  { title: "Source", cell: ({ request }) => request.source },
  { title: "Target", cell: ({ request }) => request.target },
  { title: "State", cell: ({ state, report }) => <OutcomeLabel state={state} report={report} /> },
];

const origins = {
  operator: "",
  evacuation: "maintenance",
  update: "host update",
  drs: "balancing",
  dpm: "standby",
} as const;

const askedBy: Column<Move> = {
  title: "Started by",
  cell: ({ request: { asked } }) =>
    asked.origin === "operator" ? asked.by : [...new Set([actorText(asked.by), origins[asked.origin]])].join(", "),
};

/** Returns the reasons for which several migrations wait, each with their number. */
export function commonReasons(moves: readonly Move[]): ReadonlyMap<string, number> {
  const all = Map.groupBy(
    moves.flatMap(({ waitsFor }) => waitsFor),
    ({ message }) => message,
  );
  return new Map([...all].flatMap(([message, { length }]) => (length > 1 ? [[message, length]] : [])));
}

/** @param common reasons that the page shows above the table. */
export const currentColumns = (common: ReadonlyMap<string, number>): readonly Column<Move>[] => [
  ...both,
  { title: "Copied", cell: (move) => <Copied move={move} /> },
  {
    title: "Waiting for",
    cell: ({ waitsFor }) => waitsFor.flatMap(({ message }) => (common.has(message) ? [] : [message])).join("; "),
  },
  askedBy,
  { title: "Created", isNumber: true, cell: ({ createdAt }) => <Age at={createdAt} /> },
  { title: "Priority", cell: (move) => <Urgency move={move} /> },
  { title: "Actions", cell: (move) => <Cancel move={move} /> },
];

export const pastColumns: readonly Column<Move>[] = [
  ...both,
  { title: "Duration", isNumber: true, cell: ({ report }) => duration(report?.measured?.moveMs) },
  { title: "Predicted", isNumber: true, cell: ({ report }) => duration(report?.predicted?.totalMs) },
  { title: "Downtime", isNumber: true, cell: ({ report }) => duration(report?.measured?.downtimeMs) },
  { title: "Client outage", isNumber: true, cell: ({ report }) => duration(report?.measured?.clientGapMs) },
  { title: "Traffic", isNumber: true, cell: ({ report }) => dataSize(report?.measured?.bytesSent) },
  askedBy,
  { title: "Ended", isNumber: true, cell: ({ changedAt }) => <Age at={changedAt} /> },
];

function Copied({ move: { request, progress } }: { readonly move: Move }) {
  const live = useLive((state) => state.progress.get(request.id)) ?? progress;
  const ratio = copiedRatio(live);
  if (ratio === null) return percent(ratio);
  return (
    <span className="tl-progress tl-progress--cell">
      <progress aria-label={`${request.vmName}: memory copied`} max={1} value={ratio} />
      <span className="tl-number">{percent(ratio)}</span>
    </span>
  );
}

const urgent = 10;

function Urgency({ move: { request, state } }: { readonly move: Move }) {
  const change = useAct("moves.prioritise");
  const notify = useNotices();
  const may = useMay("operator");
  if (state.phase !== "queued") return null;
  const isUrgent = request.asked.priority >= urgent;
  return (
    <Button
      variant="link"
      size="sm"
      isInline
      isAriaDisabled={!may || change.isPending}
      aria-label={isUrgent ? `Reset priority of ${request.vmName}` : `Prioritize ${request.vmName}`}
      onClick={() =>
        change.mutate(
          { params: { id: request.id }, body: { priority: isUrgent ? 0 : urgent } },
          { onError: (error) => notify(refusalNotice(`Could not change the priority of ${request.vmName}`, error)) },
        )
      }
    >
      {isUrgent ? "Reset priority" : "Prioritize"}
    </Button>
  );
}

function Cancel({ move: { request, state } }: { readonly move: Move }) {
  const { label, cancel, isPending, dialog } = useCancelMigration(request);
  const may = useMay("operator");
  return (
    <>
      <Button
        variant="link"
        size="sm"
        isInline
        isAriaDisabled={!may || !isCancellable(state) || isPending}
        aria-label={`${label} migration of ${request.vmName}`}
        onClick={cancel}
      >
        {label}
      </Button>
      {dialog}
    </>
  );
}
