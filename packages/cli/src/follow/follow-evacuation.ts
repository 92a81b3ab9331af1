import { randomUUID } from "node:crypto";
import type { Client } from "@trunkline/api";
import { TrunklineError, hostName } from "@trunkline/model";
import type { Evacuation } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { note } from "../output/print.ts";
import { PhasePrinter } from "./phase-printer.ts";

export interface EvacuationRequest {
  readonly moveStopped: boolean;
  readonly shutDown: readonly string[] | undefined;
}

export async function followEvacuation(
  client: Client,
  name: string,
  request: EvacuationRequest,
  { waits, json }: { readonly waits: boolean; readonly json: boolean },
): Promise<Evacuation> {
  const abortController = new AbortController();
  const stream = client.followEvents({ signal: abortController.signal, onLost: (why) => note(why.message) });
  try {
    await stream.next();
    const input = { params: { name: hostName(name) }, body: { action: "enter" as const, ...request } };
    const answer = await client.call("maintenance.change", input, {
      signal: requestTimeout(),
      idempotencyKey: randomUUID(),
    });
    if (answer.action !== "enter") throw new TypeError("the controller returned an unexpected answer");
    if (!waits || answer.evacuation.state !== "running") return answer.evacuation;
    // Events use the name from the inventory, which may differ from the typed name.
    const { host } = answer.evacuation;
    const phasePrinter = new PhasePrinter();
    for await (const message of stream) {
      if (message.kind !== "event") continue;
      const { event } = message.event;
      if (!json) phasePrinter.print(event);
      if (event.kind === "maintenance" && event.host === host && event.maintenance === "no")
        throw new TrunklineError("move.cancelled", `the evacuation of ${host} was cancelled`);
      if (event.kind === "evacuation" && event.evacuation.host === host && event.evacuation.state !== "running")
        return event.evacuation;
    }
    throw new TrunklineError("service.unreachable", "the event stream ended before the evacuation");
  } finally {
    abortController.abort();
  }
}
