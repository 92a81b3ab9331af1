import type { Command } from "commander";
import { TrunklineError, commandLine } from "@trunkline/model";
import type { DiskFormat, DiskMovePreview } from "@trunkline/model";
import type { Client } from "@trunkline/api";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import { interruptSignal } from "../../context.ts";
import type { GlobalOptions } from "../../context.ts";
import { followDiskMove, requestDiskMove } from "../../follow/follow-disk-move.ts";
import type { DiskMoveBody } from "../../follow/follow-disk-move.ts";
import { diskMovePlanText, diskMoveReportText, diskMoveVerdict } from "../../output/disk-move-text.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import { progressPrinter } from "../../output/progress.ts";
import { checkLines, shortId } from "../../output/text.ts";
import { durationOf, rateOf, wholeNumber } from "../vms/move-options.ts";
import type { Lines } from "../../output/lines.ts";

interface DiskMoveCommandOptions extends GlobalOptions {
  readonly to: string;
  readonly format?: string;
  readonly rate?: string;
  readonly deadline?: string;
  readonly pause: boolean;
  readonly accept?: readonly string[];
  readonly priority: string;
  readonly dryRun?: boolean;
  readonly wait: boolean;
}

export function addDiskMoveCommand(disk: Command): void {
  disk
    .command("move")
    .description("move a disk of a VM to other storage of its host")
    .argument("<vm>", "name or UUID")
    .argument("<disk>", "name of the disk in the guest, such as vda")
    .requiredOption("--to <place>", "storage pool of the host, its folder, or a block device")
    .option("--format <qcow2|raw>", "format of the new image (default: as before, but raw on block devices and Ceph)")
    .option("--rate <bps>", "bandwidth limit in bits per second, such as 200M or 1G")
    .option("--deadline <seconds>", "cancel the move if the copy takes longer, such as 600 or 10m")
    .option("--no-pause", "do not pause the guest for the switch (trunkline help manage-storage)")
    .option(
      "--accept <check>",
      "move although this check blocks, if it can be accepted; repeatable (trunkline help checks-storage)",
      (rule: string, others?: readonly string[]) => [...(others ?? []), rule],
    )
    .option("--priority <n>", "priority in the queue, -100 to 100; higher values start first", "0")
    .option("--dry-run", "check and predict only")
    .option("--no-wait", "return as soon as the move is queued")
    .action(async (vm: string, name: string, _: unknown, command: Command) => {
      await moveDisk(vm, name, command.optsWithGlobals<DiskMoveCommandOptions>());
    });
}

async function moveDisk(vm: string, disk: string, options: DiskMoveCommandOptions): Promise<void> {
  const request = requestBodyOf(vm, disk, options);
  const verbose = options.verbose === true;
  if (request.dryRun === true) {
    const report = await withClient(options, { acts: false }, async ({ client }) => await preview(client, request));
    if (options.json === true) printJson(report);
    else printText([diskMoveVerdict(report), checkLines(report.checks, verbose), diskMovePlanText(report)]);
    process.exitCode = report.outcome === "ready" ? exitCode.success : exitCode.failed;
    return;
  }
  const printer = progressPrinter({ verbose });
  const interrupt = interruptSignal(() => {
    note("cancelling; interrupt again to exit immediately (the copy then continues until the next command)");
  });
  try {
    await withClient(options, { acts: true }, async ({ client, isEmbedded }) => {
      if (!options.wait) {
        if (isEmbedded)
          throw new TrunklineError("service.unreachable", "--no-wait needs a running controller", {
            hint: "Leave out --no-wait, or start a controller with: trunkline serve",
          });
        const { id } = (await requestDiskMove(client, request)).request;
        if (options.json === true) printJson({ moveId: id, outcome: "queued" });
        else
          printText(
            `the disk move is queued; see its progress with: ${commandLine`trunkline migration show ${shortId(id)}`}`,
          );
        return;
      }
      const report = await followDiskMove(client, request, printer, interrupt.signal);
      printer.end();
      if (options.json === true) printJson(report);
      else printText([diskMoveReportText(report), ...blocksIn(report.checks)]);
      process.exitCode = report.outcome === "completed" ? exitCode.success : exitCode.failed;
    });
  } finally {
    printer.end();
    interrupt.release();
  }
}

const blocksIn = (checks: DiskMovePreview["checks"]): readonly Lines[] =>
  checks.some(({ severity }) => severity === "block") ? [checkLines(checks, false)] : [];

async function preview(client: Client, request: DiskMoveBody): Promise<DiskMovePreview> {
  const answer = await client.call("disk-moves.create", { body: request }, { signal: requestTimeout() });
  if ("request" in answer) throw new TypeError("the controller started a disk move instead of a dry run");
  return answer;
}

function requestBodyOf(vm: string, disk: string, options: DiskMoveCommandOptions): DiskMoveBody {
  const { to, rate, deadline, pause, accept, priority, dryRun = false } = options;
  return {
    vm,
    disk,
    to,
    format: formatOf(options.format),
    maxRateBps: rate === undefined ? undefined : rateOf("--rate", rate),
    deadlineMs: deadline === undefined ? undefined : durationOf("--deadline", deadline, "s"),
    pause,
    accept,
    priority: wholeNumber("--priority", priority),
    dryRun,
  };
}

function formatOf(text: string | undefined): DiskFormat | undefined {
  if (text === undefined || text === "qcow2" || text === "raw") return text;
  throw new TrunklineError("usage.invalid", `--format ${text} is neither qcow2 nor raw`);
}
