import { Button, Progress } from "@patternfly/react-core";
import { useState } from "react";
import type { BulkTask } from "@trunkline/model";
import { ActButton } from "../controls/act-button.tsx";
import { useAct } from "../data/use-act.ts";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { refusalNotice, useNotices } from "../notices/notices.tsx";
import { bulkActionTexts } from "../show/bulk-action-text.ts";
import { useNow } from "../show/now.ts";
import { duration, plural } from "../show/units.ts";
import "./vms.css";

const closed = new Set<string>();

export function BulkProgress() {
  const [, update] = useState(0);
  const listed = useAnswer("bulk.list", { query: { limit: 10 } }, { everyMs: limits.slowRefreshMs });
  const now = useNow();
  const isRecent = ({ id, endedAt }: BulkTask): boolean =>
    endedAt === null || (!closed.has(id) && now - Date.parse(endedAt) < limits.bulkResultMs);
  const tasks = (listed.data?.items ?? []).filter(isRecent);
  if (tasks.length === 0) return null;
  return (
    <section aria-label="Actions on several VMs" className="tl-bulk">
      {tasks.map((task) => (
        <Task
          key={task.id}
          task={task}
          close={() => {
            closed.add(task.id);
            update((count) => count + 1);
          }}
        />
      ))}
    </section>
  );
}

function Task({ task: listed, close }: { readonly task: BulkTask; readonly close: () => void }) {
  const isListedRunning = listed.state === "running";
  const live = useAnswer(
    "bulk.show",
    { params: { id: listed.id } },
    { everyMs: limits.migrationRefreshMs, enabled: isListedRunning },
  );
  const task = isListedRunning ? (live.data ?? listed) : listed;
  const cancel = useAct("bulk.cancel");
  const notify = useNotices();
  const { id, action, vms, done, failed, state, failures, requestedBy } = task;
  const title = `${bulkActionTexts[action].title} ${plural(vms, "VM")}`;
  const counts = [`${done} done`, ...(failed > 0 ? [`${failed} failed`] : [])].join(", ");
  return (
    <div className="tl-bulk__task" data-state={state}>
      <Progress
        value={vms === 0 ? 100 : ((done + failed) / vms) * 100}
        title={`${title}: ${stateTexts[state]}${counts}`}
        size="sm"
        {...(state === "failed" ? { variant: "danger" as const } : {})}
      />
      <span className="tl-subtle">
        Started by {requestedBy}
        <TimeLeft task={task} />
        {action === "shutdown" && state !== "running" && ". Guests need some time to shut down."}
      </span>
      {state === "running" ? (
        <ActButton
          needs="operator"
          variant="secondary"
          isPending={cancel.isPending}
          onAct={() =>
            cancel.mutate(
              { params: { id } },
              { onError: (error) => notify(refusalNotice("Could not cancel the task", error)) },
            )
          }
        >
          Cancel
        </ActButton>
      ) : (
        <Button size="sm" variant="link" onClick={close}>
          Close
        </Button>
      )}
      {failures.length > 0 && (
        <details>
          <summary>Show failures</summary>
          <ul>
            {failures.map(({ vm, name, why }) => (
              <li key={vm}>
                {name}: {why}
              </li>
            ))}
          </ul>
        </details>
      )}
    </div>
  );
}

const stateTexts = { running: "", completed: "completed, ", failed: "ended, ", cancelled: "cancelled, " } as const;

function TimeLeft({ task: { state, requestedAt, vms, done, failed } }: { readonly task: BulkTask }) {
  const now = useNow();
  const ended = done + failed;
  if (state !== "running" || ended === 0) return null;
  const leftMs = ((now - Date.parse(requestedAt)) / ended) * (vms - ended);
  return <>, about {duration(Math.max(1_000, leftMs))} left</>;
}
