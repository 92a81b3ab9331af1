import type { Command } from "commander";
import type { Task } from "@trunkline/api";
import { table } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import type { GlobalOptions } from "../context.ts";
import { printJson, printText } from "../output/print.ts";

interface ListOptions extends GlobalOptions {
  readonly about?: string;
  readonly by?: string;
  readonly since?: string;
  readonly until?: string;
  readonly problems?: boolean;
}

const listed = 100;

export function addTaskCommands(program: Command): void {
  program
    .command("task")
    .description("tasks and events: who did what, and with which result")
    .command("list")
    .option("--about <name>", "only those of this host or VM")
    .option("--by <user>", "only those of this user or automation")
    .option("--since <time>", "only those from this time on, such as 2026-03-01T12:00:00Z")
    .option("--until <time>", "only those before this time")
    .option("--problems", "only failures and problems")
    .description("list running tasks, then the newest 100 ended tasks and events")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<ListOptions>();
      const { about, by, since, until, problems } = options;
      const query = {
        limit: listed,
        about,
        by,
        since,
        until,
        problems: problems === true ? "only" : undefined,
      } as const;
      const { items } = await withClient(
        options,
        { acts: false, needsInventory: false },
        async ({ client }) => await client.call("tasks.list", { query }, { signal: requestTimeout() }),
      );
      if (options.json === true) printJson({ tasks: items });
      else
        printText(
          table(items, [
            { title: "AT", value: ({ at }) => at },
            { title: "TASK", value: ({ title }) => title },
            { title: "OBJECT", value: ({ object }) => object?.name ?? "" },
            { title: "WHO", value: ({ by: actor }) => actor ?? "" },
            { title: "STATE", value: stateText },
            { title: "DETAILS", value: ({ result }) => result },
          ]),
        );
    });
}

const stateText = ({ state, isProblem }: Task): string => state ?? (isProblem ? "problem" : "");
