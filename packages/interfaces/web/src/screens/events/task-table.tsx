/** Tasks and events in one list. A task stays in the same row while it runs. */
import { Button } from "@patternfly/react-core";
import { underParents } from "@trunkline/api";
import type { NestedTask, Task } from "@trunkline/api";
import { NextPage } from "../../controls/next-page.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import type { Status } from "../../controls/state-label.tsx";
import { useAddress } from "../../data/use-address.ts";
import { allPages } from "../../data/all-pages.ts";
import { useService } from "../../data/service.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { LogTime } from "../../show/log-time.tsx";
import { duration } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { useSpan } from "./time-filter.tsx";
import { actorText } from "@trunkline/model";

/** Names of the filters in the address. */
const filters = ["find", "show", "about", "by", "time", "from", "to"] as const;

const shown = {
  tasks: { kind: "task" },
  events: { kind: "event" },
  problems: { problems: "only" },
} as const;

export function TaskTable() {
  const address = useAddress();
  const show = address.get("show") ?? "";
  const exact = {
    ...(show in shown ? shown[show as keyof typeof shown] : {}),
    ...useSpan(),
    cursor: address.get("cursor"),
    words: address.get("find"),
    about: address.get("about"),
    by: address.get("by"),
  };
  const whole = useAnswer("tasks.list", { query: exact });
  // A link to "ada" must not show "adam", so parts of names count only if no whole name matches.
  const hasName = exact.about !== undefined || exact.by !== undefined;
  const isPart = hasName && whole.data?.items.length === 0 && !whole.isPlaceholderData;
  const query = isPart ? { ...exact, names: "parts" as const } : exact;
  const tasks = useAnswer("tasks.list", { query });
  const { call } = useService();
  const isFiltered = filters.some((name) => address.get(name) !== undefined);
  return (
    <AnswerView answer={tasks} name="tasks and events">
      {({ items, nextCursor }) => (
        <>
          {items.length > 0 ? (
            <DataTable
              caption="Tasks and events"
              exportAs="tasks"
              allRows={async () =>
                underParents(await allPages(async (page) => await call("tasks.list", { query: { ...query, ...page } })))
              }
              columns={columns}
              rows={underParents(items)}
              keyOf={({ task }) => task.id}
            />
          ) : isFiltered ? (
            <StateView
              kind="no-results"
              title="No results"
              what={
                nextCursor === null
                  ? "No task or event matches the filters."
                  : "None of the latest entries match. Older entries are on the next page."
              }
            >
              <Button
                variant="link"
                onClick={() => address.set(Object.fromEntries(filters.map((name) => [name, undefined])))}
              >
                Clear filters
              </Button>
            </StateView>
          ) : (
            <StateView
              kind="all-good"
              title="No tasks or events"
              what="Actions and changes of the cluster appear here."
            />
          )}
          <NextPage nextCursor={nextCursor} />
        </>
      )}
    </AnswerView>
  );
}

const states: Readonly<Record<NonNullable<Task["state"]>, readonly [string, Status | undefined]>> = {
  queued: ["Queued", undefined],
  running: ["Running", "info"],
  completed: ["Completed", "success"],
  failed: ["Failed", "danger"],
  cancelled: ["Cancelled", "warning"],
};

const columns: readonly Column<NestedTask>[] = [
  { title: "Time", cell: ({ task }) => <LogTime at={task.at} /> },
  { title: "Task or event", cell: (row) => <NestedTitle of={row} /> },
  { title: "Object", cell: ({ task }) => <ObjectLink object={task.object} /> },
  { title: "User", cell: ({ task }) => actorText(task.by ?? "") },
  { title: "Status", cell: ({ task }) => <State of={task} /> },
  { title: "Details", cell: ({ task }) => <Result of={task} /> },
  {
    title: "Duration",
    cell: ({ task: { durationMs } }) => (durationMs === null ? "" : duration(durationMs)),
    isNumber: true,
  },
];

function NestedTitle({ of: { task, depth } }: { readonly of: NestedTask }) {
  if (depth === 0) return <Title of={task} />;
  return (
    <span className={depth === 1 ? "tl-subtask" : "tl-subtask tl-subtask--deep"}>
      <span className="tl-spoken">Subtask: </span>
      <Title of={task} />
    </span>
  );
}

function State({ of: { state, isProblem, isRefused } }: { readonly of: Task }) {
  if (state === null) return isProblem ? <StateLabel status="danger">Problem</StateLabel> : null;
  const [text, status] = states[state];
  return (
    <StateLabel status={isProblem && state === "completed" ? "danger" : status}>
      {isRefused === true ? "Refused" : text}
    </StateLabel>
  );
}

/** Links to the page that shows the progress and the report of the task. */
function Title({ of: { id, title, move, object } }: { readonly of: Task }) {
  if (move !== undefined) return <ScreenLink to={`/moves/${move}`}>{title}</ScreenLink>;
  if (id.startsWith("update:")) return <ScreenLink to="/updates">{title}</ScreenLink>;
  if (id.startsWith("evacuation:") && object !== null)
    return <ScreenLink to={`/hosts/${encodeURIComponent(object.id)}/maintenance`}>{title}</ScreenLink>;
  return title;
}

function ObjectLink({ object }: Pick<Task, "object">) {
  if (object === null) return "";
  const { kind, id, name } = object;
  const pages: Partial<Record<typeof kind, string>> = { vm: "/vms/", host: "/hosts/" };
  const folder = pages[kind];
  if (folder !== undefined) return <ScreenLink to={`${folder}${encodeURIComponent(id)}`}>{name}</ScreenLink>;
  return kind === "rule" ? <ScreenLink to="/rules">{name}</ScreenLink> : name;
}

const Result = ({ of: { title, object, result, progress } }: { readonly of: Task }) => (
  <div className="tl-result">
    {result}
    {progress !== null && <progress aria-label={`${title} ${object?.name ?? ""}: progress`} max={1} value={progress} />}
  </div>
);
