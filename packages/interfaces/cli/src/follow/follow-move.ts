/** Requests a move and prints its progress until it is reported. */
import { randomUUID } from "node:crypto";
import type { Client, InputOf } from "@trunkline/api";
import { TrunklineError, assert } from "@trunkline/model";
import type { ClusterEvent, MoveId, MoveReport, MoveRequest } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import type { MovePrinter } from "../output/progress.ts";
import { followTask } from "./follow-task.ts";
import { whenAwake } from "./when-awake.ts";

export type MoveSpec = InputOf<"moves.create">["body"];

const waitReasonsIntervalMs = 2_000;

interface FollowedMove {
  readonly id: MoveId;
  readonly isQueued: boolean;
  readonly report: MoveReport | null;
}

/** @param cancel when aborted, the controller is asked to cancel the move; this still returns its report. */
export async function requestAndFollow(
  client: Client,
  spec: MoveSpec,
  printer: MovePrinter,
  cancel: AbortSignal,
): Promise<MoveReport> {
  const { report } = await followTask<FollowedMove>(client, {
    begin: async () => {
      const { id, vmName, source, target, choice } = await whenAwake(
        async () => await requestMove(client, spec),
        cancel,
      );
      const title = `migrating ${vmName} from ${source} to ${target}`;
      if (choice === undefined) printer.begin(title);
      else printer.begin(`${title}, the best target`, choice.why);
      return { id, isQueued: true, report: null };
    },
    read: async ({ id }) => {
      const move = await client.call("moves.show", { params: { id } }, { signal: requestTimeout() });
      const isQueued = move.state.phase === "queued";
      if (isQueued) printer.waits(move.waitsFor);
      return { id, isQueued, report: move.report };
    },
    isOver: (move) => move.report !== null,
    pollMs: ({ isQueued }) => (isQueued ? waitReasonsIntervalMs : undefined),
    cancel: { signal: cancel, request: async ({ id }) => await cancelMove(client, id) },
    remark: (text) => printer.remark(text),
    onMessage: (message, { id }) => {
      if (message.kind === "progress" && message.move === id) printer.progress(message.progress, message.predictedMs);
      return message.kind === "event" && printEvent(message.event.event, id, printer) ? "read" : undefined;
    },
  });
  assert(report !== null, "a followed move ends with its report");
  return report;
}

export async function requestMove(client: Client, spec: MoveSpec): Promise<MoveRequest> {
  const created = await client.call(
    "moves.create",
    { body: spec },
    { signal: requestTimeout(), idempotencyKey: randomUUID() },
  );
  if (!("request" in created)) throw new TypeError("the controller answered a request for a move with a report");
  return created.request;
}

function printEvent(event: ClusterEvent, id: MoveId, printer: MovePrinter): boolean {
  if (!("move" in event) || event.move !== id) return false;
  switch (event.kind) {
    case "move":
      printer.phase(event.phase, event.why);
      return false;
    case "move-checked":
      printer.checked(event.checks, event.predicted);
      return false;
    case "move-remark":
      printer.remark(event.text);
      return false;
    case "move-reported":
      return true;
    case "disk-move":
      return false;
  }
}

async function cancelMove(client: Client, id: MoveId): Promise<void> {
  try {
    await client.call("moves.cancel", { params: { id } }, { signal: requestTimeout(), idempotencyKey: randomUUID() });
  } catch (error) {
    if (!(error instanceof TrunklineError) || error.code !== "move.too-late") throw error;
    throw new TrunklineError(error.code, "the migration is switching over and can no longer be cancelled", {
      cause: error,
    });
  }
}
