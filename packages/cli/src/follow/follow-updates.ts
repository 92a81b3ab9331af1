import type { Client } from "@trunkline/api";
import type { UpdateRun } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { note } from "../output/print.ts";
import { updateEventText } from "../output/update-text.ts";
import { followTask } from "./follow-task.ts";

/** Returns when the run no longer changes without an operator. */
export async function followUpdates(
  client: Client,
  begin: () => Promise<UpdateRun>,
  { waits, json }: { readonly waits: boolean; readonly json: boolean },
): Promise<UpdateRun> {
  return await followTask<UpdateRun>(client, {
    begin,
    waits,
    isOver: ({ state }) => state !== "running",
    read: async ({ id }) => await client.call("updates.show", { params: { id } }, { signal: requestTimeout() }),
    onMessage: (message, { id }) => {
      if (message.kind !== "event") return undefined;
      const { event } = message.event;
      const text = updateEventText(event, id);
      if (text !== undefined && !json) note(text);
      return event.kind === "host-update" && event.run === id && event.state !== "running" ? "read" : undefined;
    },
  });
}
