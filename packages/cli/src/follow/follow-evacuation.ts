import { randomUUID } from "node:crypto";
import type { Client } from "@trunkline/api";
import { TrunklineError, hostName } from "@trunkline/model";
import type { Evacuation } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { PhasePrinter } from "./phase-printer.ts";
import { followTask } from "./follow-task.ts";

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
  const phases = new PhasePrinter();
  const ended = await followTask<Evacuation>(client, {
    begin: async () => {
      const input = { params: { name: hostName(name) }, body: { action: "enter" as const, ...request } };
      const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
      const answer = await client.call("maintenance.change", input, callOptions);
      if (answer.action !== "enter") throw new TypeError("the controller returned an unexpected answer");
      return answer.evacuation;
    },
    waits,
    isOver: ({ state }) => state !== "running",
    read: async (known) => {
      const { evacuation } = await client.call(
        "maintenance.show",
        { params: { name: known.host } },
        { signal: requestTimeout() },
      );
      return evacuation ?? { ...known, state: "cancelled" };
    },
    // Events use the name from the inventory, which may differ from the typed name.
    onMessage: (message, { host }) => {
      if (message.kind !== "event") return undefined;
      const { event } = message.event;
      if (!json) phases.print(event);
      return event.kind === "evacuation" && event.evacuation.host === host ? event.evacuation : undefined;
    },
  });
  if (ended.state !== "cancelled") return ended;
  throw new TrunklineError("move.cancelled", `the evacuation of ${ended.host} was cancelled`);
}
