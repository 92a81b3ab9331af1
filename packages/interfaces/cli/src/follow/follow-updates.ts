import type { Client } from "@trunkline/api";
import type { UpdateRun } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { ProgressBar } from "../output/progress-bar.ts";
import { updateEventText, updateProgress } from "../output/update-text.ts";
import { followTask } from "./follow-task.ts";

/** Interval at which the remaining time is updated between events. */
const redrawMs = 1_000;

/** Returns when the run no longer changes without an operator. */
export async function followUpdates(
  client: Client,
  begin: () => Promise<UpdateRun>,
  { waits, json, verbose }: { readonly waits: boolean; readonly json: boolean; readonly verbose: boolean },
): Promise<UpdateRun> {
  const bar = new ProgressBar();
  const hasBar = bar.isVisible && waits && !json;
  const earlier = hasBar ? await newestRuns(client) : [];
  const shown = (run: UpdateRun): UpdateRun => {
    const last = earlier.find(({ id }) => id !== run.id);
    if (hasBar) bar.show(updateProgress(run, last, Date.now()));
    return run;
  };
  return await followTask<UpdateRun>(client, {
    begin: async () => shown(await begin()),
    waits,
    isOver: ({ state }) => state !== "running",
    read: async ({ id }) => shown(await client.call("updates.show", { params: { id } }, { signal: requestTimeout() })),
    pollMs: () => (hasBar ? redrawMs : undefined),
    remark: (text) => bar.line(text),
    onMessage: (message, { id }) => {
      if (message.kind !== "event") return undefined;
      const { event } = message.event;
      const text = updateEventText(event, id, { verbose, hasBar });
      if (text !== undefined && !json) bar.line(text);
      return event.kind === "host-update" && event.run === id && event.state !== "running" ? "read" : undefined;
    },
  }).finally(() => bar.end());
}

const newestRuns = async (client: Client): Promise<readonly UpdateRun[]> =>
  (await client.call("updates.list", { query: { limit: 2 } }, { signal: requestTimeout() })).items;
