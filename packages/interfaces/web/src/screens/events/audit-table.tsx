/** Audit log: every request that changes something, with old and new values, including refused requests. */
import { actionTitle, auditTarget, subjectParts } from "@trunkline/api";
import type { AnswerOf } from "@trunkline/api";
import { changeText } from "@trunkline/model";
import { NextPage } from "../../controls/next-page.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAddress } from "../../data/use-address.ts";
import { allPages } from "../../data/all-pages.ts";
import { useService } from "../../data/service.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { LogTime } from "../../show/log-time.tsx";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { useSpan } from "./time-filter.tsx";
import { asInForm } from "../../cluster/setting-fields.ts";

type Entry = AnswerOf<"audit.list">["items"][number];

export function AuditTable() {
  const address = useAddress();
  const words = address.get("find")?.trim() || undefined;
  const filter = { ...useSpan(), words };
  const { call } = useService();
  const entries = useAnswer("audit.list", { query: { ...filter, cursor: address.get("cursor") } });
  return (
    <AnswerView answer={entries} name="audit log">
      {({ items: rows, nextCursor }) => (
        <>
          {rows.length > 0 ? (
            <DataTable
              caption="Audit log"
              exportAs="audit"
              allRows={async () =>
                await allPages(async (page) => await call("audit.list", { query: { ...filter, ...page } }))
              }
              columns={columns}
              rows={rows}
              keyOf={({ sequence }) => String(sequence)}
            />
          ) : words !== undefined ? (
            <StateView
              kind="no-results"
              title="No results"
              what={
                nextCursor === null
                  ? "No entry matches."
                  : "None of the latest entries match. Older entries are on the next page."
              }
            />
          ) : (
            <StateView kind="all-good" title="No entries" />
          )}
          <NextPage nextCursor={nextCursor} />
        </>
      )}
    </AnswerView>
  );
}

const titleOf = (entry: Entry): string => actionTitle(entry.action, auditTarget(entry).verb);

const columns: readonly Column<Entry>[] = [
  { title: "Time", cell: ({ at }) => <LogTime at={at} /> },
  { title: "User", cell: ({ actor, role }) => <span className="tl-audit-text">{`${actor} (${role})`}</span> },
  { title: "Action", cell: (entry) => <span title={entry.action}>{titleOf(entry)}</span> },
  { title: "Target", cell: (entry) => <Subject of={entry} /> },
  { title: "Old and new values", cell: (entry) => <Changes of={entry} /> },
  {
    title: "Outcome",
    cell: ({ status, reason }) =>
      status < 400
        ? "OK"
        : `${status < 500 ? "Refused" : "Failed"} (${status})${reason === undefined ? "" : `: ${reason}`}`,
  },
  { title: "Client address", cell: ({ address }) => address ?? "" },
  { title: "Request", cell: ({ requestId }) => <code title={requestId}>{requestId.slice(0, 8)}</code> },
];

function Changes({ of: { changes = [] } }: { readonly of: Entry }) {
  if (changes.length === 0) return null;
  return (
    <ul className="tl-changes tl-audit-text">
      {changes.map((change) => (
        <li key={change.what}>{changeText(asInForm(change))}</li>
      ))}
    </ul>
  );
}

/** Names of VMs can change, so the UUID is the tooltip. */
const Subject = ({ of }: { readonly of: Entry }) => (
  <span className="tl-among-words tl-audit-text">
    {subjectParts({ ...of, subject: auditTarget(of).target }).map((part, at) =>
      typeof part === "string" ? (
        `${of.action === "moves.create" && at > 0 ? " to" : ""}${part}`
      ) : (
        <span key={part.id} title={part.id}>
          <ScreenLink to={`/vms/${part.id}`}>{part.name}</ScreenLink>
        </span>
      ),
    )}
  </span>
);
