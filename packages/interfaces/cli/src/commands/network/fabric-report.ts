import type { Command } from "commander";
import { Option } from "commander";
import type { ReportOptions } from "../../fabric/create-report.ts";

export function addFabricReportCommand(fabric: Command): void {
  fabric
    .command("report")
    .argument(
      "<files...>",
      "files or folders: switch configurations, neighbour tables, cable lists, RVTools exports, recordings of managers, fabric documents",
    )
    .option("--out <file>", "write the report as one HTML page")
    .option("--force", "overwrite a file that is not an earlier report")
    .option("--vmotion <port-group>", "the port group of vMotion; default: guessed from the names")
    .option(
      "--accept <command>",
      "count the unread lines of this command as harmless; may be repeated",
      (command: string, earlier: readonly string[] | undefined) => [...(earlier ?? []), command],
    )
    .addOption(
      new Option("--fail-on <block|warn|never>", "least serious finding that gives exit code 1")
        .choices(["block", "warn", "never"])
        .default("block"),
    )
    .description("check saved switch configurations and RVTools exports, and write a report")
    .action(async (files: readonly string[], _: unknown, command: Command) => {
      const { createReport } = await import("../../fabric/create-report.ts");
      await createReport(files, command.optsWithGlobals<ReportOptions>());
    });
}
