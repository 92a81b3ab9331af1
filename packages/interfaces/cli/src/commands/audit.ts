import type { Command } from "commander";
import { subjectParts } from "@trunkline/api";
import type { AnswerOf } from "@trunkline/api";
import { tableLines } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import type { GlobalOptions } from "../context.ts";
import { printJson, printText } from "../output/print.ts";
import type { ExportOptions, VerifyOptions } from "./audit-chain.ts";
import { localTime } from "../output/units.ts";
import { cutList } from "../output/cut-list.ts";

const listed = 100;

export function addAuditCommands(program: Command): void {
  const audit = program.command("audit").description("audit log: actions and their users");
  addChainCommands(audit);
  audit
    .command("list")
    .description("list the newest 100 actions, including refused ones")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const newest = await withClient(
        options,
        { acts: false, needsInventory: false },
        async ({ client }) =>
          await client.call("audit.list", { query: { limit: listed + 1 } }, { signal: requestTimeout() }),
      );
      const { items, isCut } = cutList(newest.items, listed, "get all with: trunkline audit export");
      if (options.json === true) printJson({ audit: items, isCut });
      else
        printText(
          tableLines(
            items,
            [
              { title: "TIME", value: (row) => localTime(row.at) },
              { title: "WHO", value: (row) => row.actor },
              { title: "ROLE", value: (row) => row.role, isDetail: true },
              { title: "ACTION", value: (row) => row.action },
              { title: "SUBJECT", value: subjectText },
              { title: "STATUS", value: (row) => String(row.status), isNumber: true },
              { title: "FROM", value: (row) => row.address ?? "", isDetail: true },
              { title: "WHY", value: (row) => row.reason ?? "" },
            ],
            options.verbose,
          ),
        );
    });
}

function addChainCommands(audit: Command): void {
  audit
    .command("export")
    .option("--after <number>", "only entries after this number, such as the last one of an earlier export")
    .description("print the whole log, oldest first, one JSON document per line")
    .action(async (_: unknown, command: Command) => {
      await (await import("./audit-chain.ts")).exportAudit(command.optsWithGlobals<ExportOptions>());
    });
  audit
    .command("verify")
    .argument("[file]", "exported file to check instead of the log")
    .option("--compare", "also compare the export with the log")
    .description("check that no entry was changed, removed or inserted")
    .action(async (file: string | undefined, _: unknown, command: Command) => {
      await (await import("./audit-chain.ts")).verifyAudit(file, command.optsWithGlobals<VerifyOptions>());
    });
}

const subjectText = (entry: AnswerOf<"audit.list">["items"][number]): string =>
  subjectParts(entry)
    .map((part) => (typeof part === "string" ? part : `${part.name} (${part.id})`))
    .join("");
