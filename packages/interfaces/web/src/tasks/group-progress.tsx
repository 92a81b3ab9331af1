import { Button, Progress } from "@patternfly/react-core";
import { useQueries } from "@tanstack/react-query";
import { useState } from "react";
import { actorText, copiedRatio } from "@trunkline/model";
import { ActButton } from "../controls/act-button.tsx";
import { useService } from "../data/service.ts";
import { useAct } from "../data/use-act.ts";
import { keyOf, useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { useLive } from "../live/live-provider.tsx";
import { refusalNotice, useNotices } from "../notices/notices.tsx";
import { useNow } from "../show/now.ts";
import { duration } from "../show/units.ts";
import { groupOfBatch, groupOfBulk, groupOfEvacuations, groupResultText } from "./groups.ts";
import type { Group } from "./groups.ts";
import "../vms/vms.css";

/** Groups whose result the user has closed, and those that this tab has seen running. By their first request. */
const closed = new Set<string>();
const watched = new Set<string>();

const keyOfGroup = ({ title, requestedAt }: Group): string => `${requestedAt} ${title}`;

/** One bar for each request on several VMs. The result stays for a while. */
export function GroupProgress() {
  const [, update] = useState(0);
  const now = useNow();
  const groups = useGroups().filter((group) => {
    const key = keyOfGroup(group);
    if (group.state === "running") watched.add(key);
    const isRecent = watched.has(key) || now - Date.parse(group.requestedAt) < limits.bulkResultMs;
    return group.state === "running" || (isRecent && !closed.has(key));
  });
  if (groups.length === 0) return null;
  const close = (group: Group): void => {
    closed.add(keyOfGroup(group));
    update((count) => count + 1);
  };
  return (
    <section aria-label="Actions on several VMs" className="tl-bulk">
      {groups.map((group) => (
        <GroupBar key={keyOfGroup(group)} group={group} close={() => close(group)} />
      ))}
    </section>
  );
}

function useGroups(): readonly Group[] {
  const client = useService();
  const query = { limit: limits.listedGroups };
  const everyMs = limits.slowRefreshMs;
  const listed = useAnswer("bulk.list", { query }, { everyMs }).data?.items ?? [];
  // Actions on many VMs send events only at their start and end.
  const enabled = listed.some(({ state }) => state === "running");
  const polled = useAnswer("bulk.list", { query }, { everyMs: limits.migrationRefreshMs, enabled }).data?.items;
  const batches = useAnswer("batches.list", { query }, { everyMs }).data?.items ?? [];
  const hosts = useAnswer("hosts.list", {}, { everyMs }).data?.items ?? [];
  const held = hosts.filter(({ holds = [] }) =>
    holds.some(({ by, kind }) => by === "operator" && kind === "maintenance"),
  );
  const evacuations = useQueries({
    queries: held.map(({ name }) => ({
      queryKey: keyOf("maintenance.show", { params: { name } }),
      queryFn: async ({ signal }: { readonly signal: AbortSignal }) =>
        await client.call("maintenance.show", { params: { name } }, { signal }),
    })),
  }).flatMap(({ data }) => (data?.evacuation?.vms[0] === undefined ? [] : [data.evacuation]));
  const newestMs = Math.max(...evacuations.map(({ requestedAt }) => Date.parse(requestedAt)));
  const [first, ...others] = evacuations.filter(
    ({ state, requestedAt }) => state === "running" || newestMs - Date.parse(requestedAt) < limits.sameRequestMs,
  );
  return [
    ...(first === undefined ? [] : [groupOfEvacuations([first, ...others])]),
    // Automation starts batches all day, and its results are in the list of tasks.
    ...batches
      .filter(({ state, origin = "operator" }) => state === "running" || origin === "operator")
      .map(groupOfBatch),
    ...(polled ?? listed).map(groupOfBulk),
  ];
}

function GroupBar({ group, close }: { readonly group: Group; readonly close: () => void }) {
  const { tasks, title, state, requestedBy, requestedAt, cancelledBy, all, done, failed, cancelled, moves, left } =
    group;
  const cancel = useAct("tasks.cancel");
  const notify = useNotices();
  const now = useNow();
  const copied = useLive(({ progress }) =>
    moves.reduce((sum, move) => sum + (copiedRatio(progress.get(move) ?? null) ?? 0), 0),
  );
  const ratio = all === 0 ? 1 : (done + failed + cancelled + copied) / all;
  const leftMs = state === "running" && done > 0 ? ((now - Date.parse(requestedAt)) * (1 - ratio)) / ratio : undefined;
  const cancelAll = async (): Promise<void> => {
    for (const id of tasks) await cancel.mutateAsync({ params: { id } }, { onError });
  };
  const onError = (error: Parameters<typeof refusalNotice>[1]): void =>
    notify(refusalNotice("Could not cancel the task", error));
  return (
    <div className="tl-bulk__task" data-state={state}>
      <Progress
        value={(state === "cancelled" && all > 0 ? done / all : ratio) * 100}
        title={`${title}: ${groupResultText(group)}`}
        size="sm"
        {...(state === "failed" ? { variant: "danger" as const } : {})}
      />
      <span className="tl-subtle">
        Started by {actorText(requestedBy)}
        {leftMs !== undefined && `, about ${duration(Math.max(1_000, Math.round(leftMs / 1_000) * 1_000))} left`}
      </span>
      {state === "running" ? (
        <ActButton
          needs="operator"
          variant="secondary"
          isDisabled={cancelledBy !== undefined}
          isPending={cancel.isPending}
          onAct={() => void cancelAll().catch(() => undefined)}
        >
          Cancel the rest
        </ActButton>
      ) : (
        <Button size="sm" variant="link" onClick={close}>
          Close
        </Button>
      )}
      {left.length > 0 && (
        <details>
          <summary>{failed > 0 ? "Show failures" : "Show cancelled VMs"}</summary>
          <ul>
            {left.map(({ name, why }) => (
              <li key={name}>
                {name}: {why}
              </li>
            ))}
            {failed > left.length && <li>And {failed - left.length} more</li>}
          </ul>
        </details>
      )}
    </div>
  );
}
