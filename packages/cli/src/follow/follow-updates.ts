import type { Client } from "@trunkline/api";
import type { UpdateRun } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { note } from "../output/print.ts";
import { updateEventText } from "../output/update-text.ts";

export async function followUpdates(
  client: Client,
  begin: () => Promise<UpdateRun>,
  { waits, json }: { readonly waits: boolean; readonly json: boolean },
): Promise<UpdateRun> {
  const abortController = new AbortController();
  const stream = client.followEvents({ signal: abortController.signal, onLost: (why) => note(why.message) });
  try {
    await stream.next();
    const begun = await begin();
    if (!waits || begun.state !== "running") return begun;
    const show = async (): Promise<UpdateRun> =>
      await client.call("updates.show", { params: { id: begun.id } }, { signal: requestTimeout() });
    for await (const message of stream) {
      if (message.kind === "reset" && (await show()).state !== "running") break;
      if (message.kind !== "event") continue;
      const { event } = message.event;
      const text = updateEventText(event, begun.id);
      if (text !== undefined && !json) note(text);
      if (event.kind === "host-update" && event.run === begun.id && event.state !== "running") break;
    }
    return await show();
  } finally {
    abortController.abort();
  }
}
