import { z } from "zod";
import { limits } from "../limits.ts";
import { plainText } from "../names.ts";
import { operationsOf } from "../operation.ts";
import { taskDetailsSchema, taskListQuery, taskListSchema } from "../tasks.ts";

const taskParams = z.strictObject({
  id: plainText(limits.nameChars).describe("ID of the task, such as `batch:ID`. A UUID needs no kind in front of it."),
});

export const taskOperations = operationsOf({
  "tasks.list": {
    method: "GET",
    path: "/api/v1/tasks",
    role: "viewer",
    acts: "no",
    summary: "Lists tasks and events: running tasks first, then ended tasks and events, newest first.",
    query: taskListQuery,
    answers: { 200: taskListSchema },
    errors: [],
  },
  "tasks.show": {
    method: "GET",
    path: "/api/v1/tasks/:id",
    role: "viewer",
    acts: "no",
    summary: "Returns a task of any kind, with the tasks that it has requested.",
    params: taskParams,
    answers: { 200: taskDetailsSchema },
    errors: ["task.unknown"],
  },
  "tasks.cancel": {
    method: "POST",
    path: "/api/v1/tasks/:id/cancel",
    role: "operator",
    acts: "once-by-key",
    summary:
      "Cancels a task of any kind, and answers when the cancellation is stored. A token needs the scope of the kind's own cancellation.",
    params: taskParams,
    answers: { 200: taskDetailsSchema },
    errors: [
      "task.unknown",
      "task.over",
      "task.not-cancellable",
      "move.too-late",
      "batch.over",
      "bulk.over",
      "update.over",
    ],
  },
});
