import type { LeftoverStatus } from "@trunkline/model";
import { ConfirmButton } from "../../controls/confirm-button.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { useNotices } from "../../notices/notices.tsx";
import { Age } from "../../show/age.tsx";
import { dataSize } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

export function Leftovers() {
  const leftovers = useAnswer("storage.leftovers", {}, { everyMs: limits.slowRefreshMs });
  return (
    <AnswerView answer={leftovers} name="unused files">
      {({ items }) =>
        items.length === 0 ? (
          <StateView
            kind="all-good"
            title="No unused files"
            what="Disk moves and migrations with copied disks leave the old image. These images show up here."
          />
        ) : (
          <DataTable
            caption="Files that moves left behind"
            exportAs="unused-files"
            columns={columns}
            rows={items}
            keyOf={({ id }) => id}
          />
        )
      }
    </AnswerView>
  );
}

const columns: readonly Column<LeftoverStatus>[] = [
  {
    title: "File",
    cell: ({ host, path }) => (
      <>
        <span className="tl-path">{path}</span>
        <div className="tl-subtle">{host}</div>
      </>
    ),
  },
  { title: "Size", isNumber: true, cell: ({ bytes }) => dataSize(bytes) },
  {
    title: "Former disk of",
    cell: ({ vmName, replacedBy }) => <span title={`Now uses ${replacedBy.path} on ${replacedBy.host}`}>{vmName}</span>,
  },
  { title: "Unused since", cell: ({ leftAt }) => <Age at={leftAt} /> },
  {
    title: "State",
    cell: ({ why }) =>
      why.length === 0 ? (
        <StateLabel status="success">Unused</StateLabel>
      ) : (
        <>
          <StateLabel status="warning">Keep</StateLabel>
          {why.map((reason) => (
            <div key={reason} className="tl-subtle">
              {reason}
            </div>
          ))}
        </>
      ),
  },
  { title: "Actions", cell: (file) => <Remove file={file} /> },
];

export function Remove({ file: { id, host, path, why } }: { readonly file: LeftoverStatus }) {
  const remove = useAct("storage.remove-leftover");
  const notify = useNotices();
  if (why.length > 0) return null;
  return (
    <ConfirmButton
      needs="operator"
      label="Delete"
      question="Delete this file?"
      what={`${path} on ${host} is deleted if all hosts confirm again that nothing uses it. No host knows what a backup program needs: check this first.`}
      act={async () => {
        await remove.mutateAsync({ params: { id } });
        notify({ variant: "success", title: `${path} deleted` });
      }}
    />
  );
}
