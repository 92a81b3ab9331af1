import { z } from "zod";
import { diskMovePreviewSchema } from "@trunkline/model/records";
import { diskMoveListQuery, diskMoveListSchema, diskMoveSchema, diskMoveBodySchema } from "../disk-moves.ts";
import { priorityBody, rateBody } from "../moves.ts";
import { moveRef } from "../names.ts";
import { operationsOf } from "../operation.ts";

const params = z.strictObject({ id: moveRef });

export const diskMoveOperations = operationsOf({
  "disk-moves.create": {
    method: "POST",
    path: "/api/v1/disk-moves",
    role: "operator",
    acts: "once-by-key",
    summary:
      "Moves a disk of a VM to another place on its host. Returns 202 and the queued disk move, or 200 and the report of the checks with `dryRun`.",
    body: diskMoveBodySchema,
    answers: { 200: diskMovePreviewSchema, 202: diskMoveSchema },
    errors: [
      "vm.unknown",
      "vm.ambiguous",
      "vm.busy",
      "vm.not-running",
      "disk.unknown",
      "disk.no-place",
      "host.unreachable",
      "host.failed",
    ],
  },
  "disk-moves.list": {
    method: "GET",
    path: "/api/v1/disk-moves",
    role: "viewer",
    acts: "no",
    summary: "Lists disk moves, newest first.",
    query: diskMoveListQuery,
    answers: { 200: diskMoveListSchema },
    errors: [],
  },
  "disk-moves.show": {
    method: "GET",
    path: "/api/v1/disk-moves/:id",
    role: "viewer",
    acts: "no",
    summary: "Returns a disk move with its progress and report.",
    params,
    answers: { 200: diskMoveSchema },
    errors: ["move.unknown"],
  },
  "disk-moves.cancel": {
    method: "POST",
    path: "/api/v1/disk-moves/:id/cancel",
    role: "operator",
    acts: "once-by-key",
    summary: "Cancels a disk move. This is possible until the VM is switched to the new image.",
    params,
    answers: { 200: diskMoveSchema },
    errors: ["move.unknown", "move.too-late"],
  },
  "disk-moves.prioritise": {
    method: "PUT",
    path: "/api/v1/disk-moves/:id/priority",
    role: "operator",
    acts: "once-by-key",
    summary: "Changes the priority of a queued disk move.",
    params,
    body: priorityBody,
    answers: { 200: diskMoveSchema },
    errors: ["move.unknown", "move.not-waiting"],
  },
  "disk-moves.bound": {
    method: "PUT",
    path: "/api/v1/disk-moves/:id/rate",
    role: "operator",
    acts: "once-by-key",
    summary: "Changes the maximum rate of a disk move, even while it is running.",
    params,
    body: rateBody,
    answers: { 200: diskMoveSchema },
    errors: ["move.unknown", "move.too-late", "host.unreachable", "host.failed"],
  },
});
