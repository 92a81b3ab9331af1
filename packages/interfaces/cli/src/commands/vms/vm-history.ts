import type { Command } from "commander";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { vmHistoryText } from "../../output/history-text.ts";
import { printJson, printText } from "../../output/print.ts";
import { timeOf } from "../time-option.ts";

interface HistoryOptions extends GlobalOptions {
  readonly since?: string;
  readonly until?: string;
}

export function addVmHistoryCommand(vm: Command): void {
  vm.command("history")
    .argument("<vm>", "name or UUID")
    .option("--since <time>", "start, such as yesterday, 2h, 14:30 or 2026-03-01; default: a day before the end")
    .option("--until <time>", "end; default: now")
    .description("show the load, the host and the tasks of a VM over time")
    .action(async (wanted: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<HistoryOptions>();
      const query = {
        since: options.since === undefined ? undefined : timeOf("--since", options.since),
        until: options.until === undefined ? undefined : timeOf("--until", options.until),
      };
      const history = await withClient(
        options,
        { acts: false, needsService: true },
        async ({ client }) =>
          await client.call("vms.history", { params: { id: wanted }, query }, { signal: requestTimeout("long") }),
      );
      if (options.json === true) printJson(history);
      else printText(vmHistoryText(wanted, history));
    });
}
