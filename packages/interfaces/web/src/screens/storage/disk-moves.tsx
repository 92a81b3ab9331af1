import { isDiskMoveOver } from "@trunkline/migration";
import type { LeftoverStatus } from "@trunkline/model";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { Panel } from "../../controls/panel.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { allPages } from "../../data/all-pages.ts";
import { useService } from "../../data/service.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { diskPhaseStatuses, diskPhaseTexts } from "../../disks/disk-phase.ts";
import { DiskTask } from "../../disks/disk-task.tsx";
import type { DiskMove } from "../../disks/disk-task.tsx";
import { limits } from "../../limits.ts";
import { Age } from "../../show/age.tsx";
import { dataSize, duration, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { Remove } from "./leftovers.tsx";

export function DiskMoves() {
  const moves = useAnswer(
    "disk-moves.list",
    { query: { limit: limits.historyPageSize } },
    { everyMs: limits.migrationRefreshMs },
  );
  const { call } = useService();
  const allEnded = async (): Promise<readonly DiskMove[]> =>
    (await allPages(async (query) => await call("disk-moves.list", { query }))).filter(({ state }) =>
      isDiskMoveOver(state),
    );
  const leftovers = useAnswer("storage.leftovers", {}, { everyMs: limits.slowRefreshMs }).data?.items ?? [];
  const oldImage: Column<DiskMove> = { title: "Old image", cell: (move) => <OldImage {...{ move, leftovers }} /> };
  return (
    <AnswerView answer={moves} name="disk moves">
      {({ items }) => {
        const running = items.filter(({ state }) => !isDiskMoveOver(state));
        const ended = items.filter(({ state }) => isDiskMoveOver(state));
        if (items.length === 0)
          return (
            <StateView
              kind="empty"
              title="No disk moves"
              what="To move a disk while its VM runs, choose “Move disk” in the menu of the disk, or use the command:"
              command="trunkline disk move VM DISK --to POOL"
            />
          );
        return (
          <>
            {running.length > 0 && (
              <Panel title="Running and queued">
                {running.map((move) => (
                  <DiskTask key={move.request.id} move={move} />
                ))}
              </Panel>
            )}
            {ended.length > 0 && (
              <DataTable
                caption="Ended disk moves"
                exportAs="disk-moves"
                allRows={allEnded}
                columns={[...columns, oldImage]}
                rows={ended}
                keyOf={({ request }) => request.id}
              />
            )}
          </>
        );
      }}
    </AnswerView>
  );
}

function OldImage({
  move: { request, state },
  leftovers,
}: {
  readonly move: DiskMove;
  readonly leftovers: readonly LeftoverStatus[];
}) {
  const file = leftovers.find(({ id }) => id === request.id);
  if (file === undefined || state.phase !== "completed") return unknown;
  return (
    <span>
      Takes {dataSize(file.bytes)}{" "}
      {file.why.length === 0 ? <Remove file={file} /> : <ScreenLink to="/storage?show=files">Still needed</ScreenLink>}
    </span>
  );
}

const columns: readonly Column<DiskMove>[] = [
  { title: "Disk", cell: ({ request: { vmName, disk } }) => `${disk} of ${vmName}` },
  { title: "From", cell: ({ request: { plan } }) => plan.from.pool ?? plan.from.path },
  { title: "To", cell: ({ request: { plan } }) => plan.to.pool ?? plan.to.path },
  {
    title: "Result",
    cell: ({ state, report }) => (
      <>
        <StateLabel status={diskPhaseStatuses[state.phase]}>{diskPhaseTexts[state.phase]}</StateLabel>
        {report?.failure && <div className="tl-subtle">{report.failure.message}</div>}
      </>
    ),
  },
  { title: "Duration", isNumber: true, cell: ({ report }) => duration(report?.measured?.moveMs) },
  { title: "Pause of the VM", isNumber: true, cell: ({ report }) => duration(report?.measured?.pauseMs) },
  { title: "Started by", cell: ({ request: { asked } }) => asked.by },
  { title: "Ended", cell: ({ changedAt }) => <Age at={changedAt} /> },
];
