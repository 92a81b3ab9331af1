import { randomUUID } from "node:crypto";
import type { Client, DiskMove, InputOf } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { DiskMoveReport, MoveId } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import type { MovePrinter } from "../output/progress.ts";

const limits = {
  unsettledMs: 60_000,
} as const;

export type DiskMoveBody = InputOf<"disk-moves.create">["body"];

/** @param cancel when aborted, the controller is asked to cancel the disk move; this still returns its report. */
export async function followDiskMove(
  client: Client,
  requested: DiskMoveBody,
  printer: MovePrinter,
  cancel: AbortSignal,
): Promise<DiskMoveReport> {
  const ended = new AbortController();
  let timeout: NodeJS.Timeout | undefined;
  const stream = client.followEvents({ signal: ended.signal, onLost: (why) => printer.remark(why.message) });
  try {
    // The first message confirms that the stream is open.
    await stream.next();
    const { request, waitsFor } = await requestDiskMove(client, requested);
    const { id } = request;
    printer.waits(waitsFor);
    const onCancel = (): void => void cancelDiskMove(client, id, printer);
    cancel.addEventListener("abort", onCancel, { once: true });
    if (cancel.aborted) onCancel();
    for await (const message of stream) {
      if (message.kind === "progress" && message.move === id) printer.progress(message.progress);
      if (message.kind !== "reset" && (message.kind !== "event" || !("move" in message.event.event))) continue;
      if (message.kind === "event") {
        const { event } = message.event;
        if (!("move" in event) || event.move !== id) continue;
        if (event.kind === "move-remark") printer.remark(event.text);
        if (event.kind !== "disk-move") continue;
        printer.phase(event.phase, event.why);
      }
      const { report, state } = await showDiskMove(client, id);
      if (report !== null) return report;
      if (state.phase === "unsettled") timeout ??= setTimeout(() => ended.abort(), limits.unsettledMs);
      else {
        clearTimeout(timeout);
        timeout = undefined;
      }
    }
    cancel.removeEventListener("abort", onCancel);
    throw new TrunklineError("move.unsettled", `it is unknown which image ${request.vmName} uses`, {
      hint: `The controller asks again. See the result with: trunkline move show ${id}`,
    });
  } finally {
    clearTimeout(timeout);
    ended.abort();
  }
}

export async function requestDiskMove(client: Client, request: DiskMoveBody): Promise<DiskMove> {
  const options = { signal: requestTimeout(), idempotencyKey: randomUUID() };
  const created = await client.call("disk-moves.create", { body: request }, options);
  if ("request" in created) return created;
  throw new TypeError("the controller answered a request for a disk move with a report");
}

const showDiskMove = async (client: Client, id: MoveId): Promise<DiskMove> =>
  await client.call("disk-moves.show", { params: { id } }, { signal: requestTimeout() });

async function cancelDiskMove(client: Client, id: MoveId, printer: MovePrinter): Promise<void> {
  try {
    const options = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    await client.call("disk-moves.cancel", { params: { id } }, options);
  } catch (error) {
    if (!(error instanceof TrunklineError)) throw error;
    printer.remark(error.message);
  }
}
