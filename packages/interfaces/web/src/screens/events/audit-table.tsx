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

type Entry = AnswerOf<"audit.list">["items"][number];

export function AuditTable() {
  const address = useAddress();
  const words = (address.get("find") ?? "").toLowerCase();
  const span = useSpan();
  const { call } = useService();
  const entries = useAnswer("audit.list", { query: { ...span, cursor: address.get("cursor") } });
  const matches = (entry: Entry): boolean => {
    const { actor, action, subject, vms = [], changes = [] } = entry;
    const texts = [actor, action, titleOf(entry), subject, ...vms.map(({ name }) => name), ...changes.map(changeText)];
    return texts.join(" ").toLowerCase().includes(words);
  };
  return (
    <AnswerView answer={entries} name="audit log">
      {({ items, nextCursor }) => {
        const rows = items.filter(matches);
        return (
          <>
            {rows.length > 0 ? (
              <DataTable
                caption="Audit log"
                exportAs="audit"
                allRows={async () =>
                  (await allPages(async (page) => await call("audit.list", { query: { ...span, ...page } }))).filter(
                    matches,
                  )
                }
                columns={columns}
                rows={rows}
                keyOf={({ sequence }) => String(sequence)}
              />
            ) : items.length > 0 ? (
              <StateView kind="no-results" title="No results" what="No entry on this page matches." />
            ) : (
              <StateView kind="all-good" title="No entries" />
            )}
            <NextPage nextCursor={nextCursor} />
          </>
        );
      }}
    </AnswerView>
  );
}

const titleOf = (entry: Entry): string => actionTitle(entry.action, auditTarget(entry).verb);

const columns: readonly Column<Entry>[] = [
  { title: "Time", cell: ({ at }) => <LogTime at={at} /> },
  { title: "User", cell: ({ actor, role }) => `${actor} (${role})` },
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
    <ul className="tl-changes">
      {changes.map((change) => (
        <li key={change.what}>{changeText(change)}</li>
      ))}
    </ul>
  );
}

/** Names of VMs can change, so the UUID is the tooltip. */
const Subject = ({ of }: { readonly of: Entry }) => (
  <span className="tl-among-words">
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
