import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { Client, InputOf, Task, TaskDetails } from "@trunkline/api";
import { TrunklineError, isTaskOpen } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import type { GlobalOptions } from "../context.ts";
import { exitCode, note, printJson, printText } from "../output/print.ts";
import { followTask } from "../follow/follow-task.ts";
import { taskLine, taskTable, taskText } from "../output/task-text.ts";
import type { Access } from "../access/open-client.ts";
import { timeOf } from "./time-option.ts";

interface ListOptions extends GlobalOptions {
  readonly about?: string;
  readonly by?: string;
  readonly since?: string;
  readonly until?: string;
  readonly problems?: boolean;
}

const listed = 100;
const allPages = { limit: 1_000, count: 200 } as const;
const pollMs = 500;
const readOnly = { acts: false, needsInventory: false } as const;

export function addTaskCommands(program: Command): void {
  const task = program.command("task").description("tasks and events: who did what, and with which result");
  task
    .command("list")
    .option("--about <name>", "only those of this host or VM")
    .option("--by <user>", "only those of this user or automation")
    .option("--since <time>", "only those from this time on, such as yesterday, 2h, 14:30 or 2026-03-01")
    .option("--until <time>", "only those before this time")
    .option("--problems", "only failures and problems")
    .description("list running tasks, then ended tasks and events: the newest 100, or all with --since")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<ListOptions>();
      const { about, by, since, until, problems } = options;
      const query = {
        about,
        by,
        since: since === undefined ? undefined : timeOf("--since", since),
        until: until === undefined ? undefined : timeOf("--until", until),
        problems: problems === true ? "only" : undefined,
      } as const;
      const pages = since === undefined ? { limit: listed, count: 1 } : allPages;
      const { items, isCut } = await withClient(
        options,
        readOnly,
        async ({ client }) => await readPages(client, query, pages),
      );
      if (isCut) note(`older entries are not shown; see them with --since${since === undefined ? "" : " and --until"}`);
      if (options.json === true) printJson({ tasks: items, isCut });
      else printText(items.length === 0 ? "no tasks or events" : taskTable(items, options.verbose));
    });
  task
    .command("show")
    .argument("<task>", "ID of the task, from trunkline task list --verbose")
    .description("show a task and the tasks that it has requested")
    .action(async (id: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      print(await withClient(options, readOnly, async ({ client }) => await showTask(client, id)), options);
    });
  task
    .command("wait")
    .argument("<task>", "ID of the task, from trunkline task list --verbose")
    .description("wait until a task has ended; Ctrl-C leaves the task running")
    .action(async (id: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const ended = await withClient(options, readOnly, async (access) => await waitFor(access, id, options));
      if (ended.state !== "completed") process.exitCode = exitCode.failed;
      print(ended, options);
    });
  task
    .command("cancel")
    .argument("<task>", "ID of the task, from trunkline task list --verbose")
    .option("--wait", "wait until the work that has begun is over")
    .description("cancel a task: it begins no further work, also after a restart of the controller")
    .action(async (id: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions & { readonly wait?: boolean }>();
      const cancel = async (access: Access): Promise<TaskDetails> => {
        const callOptions = { signal: requestTimeout("long"), idempotencyKey: randomUUID() };
        const cancelled = await access.client.call("tasks.cancel", { params: { id } }, callOptions);
        return options.wait === true ? await waitFor(access, id, options) : cancelled;
      };
      print(await withClient(options, { acts: true }, cancel), options);
    });
}

async function readPages(
  client: Client,
  query: InputOf<"tasks.list">["query"],
  { limit, count }: { readonly limit: number; readonly count: number },
): Promise<{ readonly items: readonly Task[]; readonly isCut: boolean }> {
  const items: Task[] = [];
  let cursor: string | undefined;
  for (let page = 0; page < count; page += 1) {
    const answer = await client.call(
      "tasks.list",
      { query: { ...query, limit, cursor } },
      { signal: requestTimeout() },
    );
    items.push(...answer.items);
    if (answer.nextCursor === null) return { items, isCut: false };
    cursor = answer.nextCursor;
  }
  return { items, isCut: true };
}

async function waitFor({ client, isEmbedded }: Access, id: string, { json }: GlobalOptions): Promise<TaskDetails> {
  let printed = "";
  const read = async (): Promise<TaskDetails> => {
    const task = await showTask(client, id);
    if (isEmbedded && isTaskOpen(task))
      throw new TrunklineError("service.unreachable", `the task ${task.id} is ${task.state}, but no controller runs`, {
        hint: "Start one with: trunkline serve; it continues the task.",
      });
    const line = taskLine(task);
    if (json !== true && isTaskOpen(task) && line !== printed) note(line);
    printed = line;
    return task;
  };
  return await followTask(client, { begin: read, read, isOver: (task) => !isTaskOpen(task), pollMs: () => pollMs });
}

const showTask = async (client: Client, id: string): Promise<TaskDetails> =>
  await client.call("tasks.show", { params: { id } }, { signal: requestTimeout() });

function print(task: TaskDetails, { json, verbose }: GlobalOptions): void {
  if (json === true) printJson({ task });
  else printText(taskText(task, verbose));
}
