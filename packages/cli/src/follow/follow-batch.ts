import { randomUUID } from "node:crypto";
import type { Client, InputOf } from "@trunkline/api";
import type { Batch, BatchId } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { countsText } from "../output/batch-text.ts";
import { note } from "../output/print.ts";
import { PhasePrinter } from "./phase-printer.ts";
import { followTask } from "./follow-task.ts";

export type BatchBody = InputOf<"batches.create">["body"];

/** @param begin requests the batch. null: there is nothing to follow. */
export async function followBatch<Begun extends Batch | null>(
  client: Client,
  begin: () => Promise<Begun>,
  { waits, json, cancel }: { readonly waits: boolean; readonly json: boolean; readonly cancel: AbortSignal },
): Promise<Batch | Begun> {
  const moves = new Set<string>();
  const phases = new PhasePrinter();
  let printed = "";
  return await followTask<Batch | Begun>(client, {
    begin,
    waits,
    isOver: (batch) => batch?.state !== "running",
    read: async (batch) => batch && (await showBatch(client, batch.id)),
    cancel: { signal: cancel, request: async (batch) => batch && (await cancelBatch(client, batch.id)) },
    onMessage: (message, batch) => {
      if (message.kind !== "event") return undefined;
      const { event } = message.event;
      if (!json && event.kind === "move" && moves.has(event.move)) phases.print(event);
      if (event.kind !== "batch" || event.batch.id !== batch?.id) return undefined;
      for (const { move } of event.batch.steps) if (move !== null) moves.add(move);
      const counts = countsText(event.batch);
      if (!json && counts !== printed) note(counts);
      printed = counts;
      return event.batch.state === "running" ? undefined : "read";
    },
  });
}

export const showBatch = async (client: Client, id: BatchId): Promise<Batch> =>
  await client.call("batches.show", { params: { id } }, { signal: requestTimeout() });

export async function requestBatch(client: Client, body: BatchBody): Promise<Batch> {
  const callOptions = { signal: requestTimeout("long"), idempotencyKey: randomUUID() };
  const answer = await client.call("batches.create", { body: { ...body, dryRun: false } }, callOptions);
  if ("id" in answer) return answer;
  throw new TypeError("the controller answered a request for a batch with a plan");
}

const cancelBatch = async (client: Client, id: BatchId): Promise<Batch> =>
  await client.call("batches.cancel", { params: { id } }, { signal: requestTimeout(), idempotencyKey: randomUUID() });
