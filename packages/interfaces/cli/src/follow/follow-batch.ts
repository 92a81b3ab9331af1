import { randomUUID } from "node:crypto";
import type { Client, InputOf } from "@trunkline/api";
import type { Batch, BatchId } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { planFactLines } from "../output/traffic-text.ts";
import { followTask } from "./follow-task.ts";
import { MigrationListPrinter } from "./migration-list-printer.ts";
import type { ListOptions } from "./migration-list-printer.ts";

export type BatchBody = InputOf<"batches.create">["body"];

/** @param begin requests the batch. null: there is nothing to follow. */
export async function followBatch<Begun extends Batch | null>(
  client: Client,
  begin: () => Promise<Begun>,
  { waits, cancel, ...output }: ListOptions & { readonly waits: boolean; readonly cancel: AbortSignal },
): Promise<Batch | Begun> {
  const printer = new MigrationListPrinter(output);
  const printed = <Known extends Batch | null>(batch: Known): Known => {
    const vms = batch?.steps.map((step) => ({ ...step, weight: step.predictedMs }));
    if (waits && batch !== null) printer.update(vms ?? [], batch.predictedMs);
    return batch;
  };
  try {
    return await followTask<Batch | Begun>(client, {
      begin: async () => {
        const batch = await begin();
        if (batch !== null && !output.json) for (const line of planFactLines(batch)) printer.remark(line);
        return printed(batch);
      },
      waits,
      isOver: (batch) => batch?.state !== "running",
      read: async (batch) => batch && (await showBatch(client, batch.id)),
      cancel: { signal: cancel, request: async (batch) => batch && (await cancelBatch(client, batch.id)) },
      remark: printer.remark,
      onMessage: (message, batch) => {
        printer.message(message);
        if (message.kind !== "event") return undefined;
        const { event } = message.event;
        if (event.kind !== "batch" || event.batch.id !== batch?.id) return undefined;
        return printed(event.batch).state === "running" ? undefined : "read";
      },
    });
  } finally {
    printer.end();
  }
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
