import { randomUUID } from "node:crypto";
import type { Client, InputOf } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { Batch, BatchId } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { countsText } from "../output/batch-text.ts";
import { note } from "../output/print.ts";
import { PhasePrinter } from "./phase-printer.ts";

export type BatchBody = InputOf<"batches.create">["body"];

export async function followBatch<Begun extends Batch | null>(
  client: Client,
  begin: () => Promise<Begun>,
  { waits, json, cancel }: { readonly waits: boolean; readonly json: boolean; readonly cancel: AbortSignal },
): Promise<Batch | Begun> {
  const abortController = new AbortController();
  const stream = client.followEvents({ signal: abortController.signal, onLost: (why) => note(why.message) });
  try {
    await stream.next();
    const begun = await begin();
    // Do not return yet if the user interrupted the command during the request: the batch must still be cancelled.
    if (begun === null || begun.state !== "running" || (!waits && !cancel.aborted)) return begun;
    const onCancel = (): void => void cancelledBatch(client, begun.id);
    cancel.addEventListener("abort", onCancel, { once: true });
    if (cancel.aborted) onCancel();
    const moves = new Set<string>();
    const phasePrinter = new PhasePrinter();
    let printed = "";
    for await (const message of stream) {
      if (message.kind === "reset") {
        const { state } = await showBatch(client, begun.id);
        if (state !== "running") break;
      }
      if (message.kind !== "event") continue;
      const { event } = message.event;
      if (event.kind === "batch" && event.batch.id === begun.id) {
        for (const { move } of event.batch.steps) if (move !== null) moves.add(move);
        const counts = countsText(event.batch);
        if (!json && counts !== printed) note(counts);
        printed = counts;
        if (event.batch.state !== "running") break;
      } else if (!json && event.kind === "move" && moves.has(event.move)) phasePrinter.print(event);
    }
    cancel.removeEventListener("abort", onCancel);
    return await showBatch(client, begun.id);
  } finally {
    abortController.abort();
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

async function cancelledBatch(client: Client, id: BatchId): Promise<void> {
  try {
    const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    await client.call("batches.cancel", { params: { id } }, callOptions);
  } catch (error) {
    if (!(error instanceof TrunklineError)) throw error;
    note(error.message);
  }
}
