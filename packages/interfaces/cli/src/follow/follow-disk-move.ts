import { randomUUID } from "node:crypto";
import type { Client, DiskMove, InputOf } from "@trunkline/api";
import { TrunklineError, commandLine } from "@trunkline/model";
import type { DiskMoveReport, MoveId } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import type { MovePrinter } from "../output/progress.ts";
import { followTask } from "./follow-task.ts";

const limits = {
  /** Time to wait for an unknown result, because a restart of libvirt takes a few seconds. */
  unsettledMs: 60_000,
  unsettledPollMs: 2_000,
} as const;

export type DiskMoveBody = InputOf<"disk-moves.create">["body"];

/** @param cancel when aborted, the controller is asked to cancel the disk move; this still returns its report. */
export async function followDiskMove(
  client: Client,
  requested: DiskMoveBody,
  printer: MovePrinter,
  cancel: AbortSignal,
): Promise<DiskMoveReport> {
  let unsettledSinceMs: number | undefined;
  const { request, report } = await followTask<DiskMove>(client, {
    begin: async () => {
      const move = await requestDiskMove(client, requested);
      printer.begin(`moving ${move.request.vmName} ${move.request.disk} to ${move.request.to}`);
      printer.waits(move.waitsFor);
      return move;
    },
    read: async (known) => {
      const move = await showDiskMove(client, known.request.id);
      unsettledSinceMs = move.state.phase === "unsettled" ? (unsettledSinceMs ?? performance.now()) : undefined;
      return move;
    },
    isOver: (move) => move.report !== null || performance.now() - (unsettledSinceMs ?? Infinity) >= limits.unsettledMs,
    pollMs: ({ state }) => (state.phase === "unsettled" ? limits.unsettledPollMs : undefined),
    cancel: { signal: cancel, request: async (move) => await cancelDiskMove(client, move.request.id) },
    remark: (text) => printer.remark(text),
    onMessage: (message, { request: { id } }) => {
      if (message.kind === "progress" && message.move === id) printer.progress(message.progress);
      if (message.kind !== "event") return undefined;
      const { event } = message.event;
      if (event.kind === "move-remark" && event.move === id) printer.remark(event.text);
      if (event.kind !== "disk-move" || event.move !== id) return undefined;
      printer.phase(event.phase, event.why);
      return "read";
    },
  });
  if (report !== null) return report;
  throw new TrunklineError("move.unsettled", `it is unknown which image ${request.vmName} uses`, {
    hint: `The controller asks again. See the result with: ${commandLine`trunkline migration show ${request.id}`}`,
  });
}

export async function requestDiskMove(client: Client, request: DiskMoveBody): Promise<DiskMove> {
  const options = { signal: requestTimeout(), idempotencyKey: randomUUID() };
  const created = await client.call("disk-moves.create", { body: request }, options);
  if ("request" in created) return created;
  throw new TypeError("the controller answered a request for a disk move with a report");
}

const showDiskMove = async (client: Client, id: MoveId): Promise<DiskMove> =>
  await client.call("disk-moves.show", { params: { id } }, { signal: requestTimeout() });

const cancelDiskMove = async (client: Client, id: MoveId): Promise<DiskMove> =>
  await client.call(
    "disk-moves.cancel",
    { params: { id } },
    { signal: requestTimeout(), idempotencyKey: randomUUID() },
  );
