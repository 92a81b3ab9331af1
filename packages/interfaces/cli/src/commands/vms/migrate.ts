import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { Client } from "@trunkline/api";
import { TrunklineError, commandLine, freeMemoryText, hostName, transportText } from "@trunkline/model";
import type { MovePreview, MoveReport } from "@trunkline/model";
import { freshSnapshot } from "../../access/fresh-snapshot.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import { withClient } from "../../access/open-client.ts";
import { interruptSignal } from "../../context.ts";
import type { GlobalOptions } from "../../context.ts";
import { requestAndFollow, requestMove } from "../../follow/follow-move.ts";
import type { MoveSpec } from "../../follow/follow-move.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import { progressPrinter } from "../../output/progress.ts";
import { choiceText } from "../../output/choice-text.ts";
import { cheaperLine, checkLines, predictionLines, readyText, reportText, shortId } from "../../output/text.ts";
import { addMoveOptions, moveOptionsOf } from "./move-options.ts";
import type { MoveOptionTexts } from "./move-options.ts";
import { networkFactLines } from "../../output/traffic-text.ts";
import { colours } from "../../output/colours.ts";
import type { Lines } from "../../output/lines.ts";

interface MigrateOptions extends GlobalOptions, MoveOptionTexts {
  readonly to?: string;
  readonly dryRun?: boolean;
  readonly wait?: boolean;
  readonly queue?: boolean;
}

/** @param parent the program, or the command `vm`. */
export function addMigrateCommand(parent: Command): void {
  const migrate = parent
    .command("migrate")
    .description("migrate a running VM to another host")
    .argument("<vm...>", "name or UUID; several VMs are planned as a batch")
    .option("--to <host>", "target host (default: the best one)")
    .option("--dry-run", "check and predict only")
    .option(
      "--queue",
      "if the VM is already migrating, wait for that migration (default: refuse, unless --to names its target)",
    )
    .option("--wait", "wait for the end (the default)")
    .option("--no-wait", "return as soon as the migration is queued");
  addMoveOptions(migrate).action(async (vms: readonly [string, ...string[]], _: unknown, command: Command) => {
    const options = command.optsWithGlobals<MigrateOptions>();
    if (vms.length > 1) return await migrateSeveral(vms, options);
    const input = inputOf(vms[0], options);
    const printer = progressPrinter({ verbose: options.verbose === true });
    const interrupt = interruptSignal(() => {
      note("cancelling; interrupt again to exit immediately (the next command then finishes or undoes the migration)");
    });
    try {
      const report = await withClient(options, { acts: !input.dryRun }, async ({ client, isEmbedded }) => {
        if (input.dryRun) return await preview(client, input);
        if (options.wait === false) return await startOnly(client, input, isEmbedded, interrupt.signal);
        return await requestAndFollow(client, input, printer, interrupt.signal);
      });
      printer.end();
      show(report, input, options);
    } finally {
      printer.end();
      interrupt.release();
    }
  });
}

async function migrateSeveral(vms: readonly string[], options: MigrateOptions): Promise<void> {
  if (options.queue === true) throw new TrunklineError("usage.invalid", "--queue works only with one VM");
  const target = options.to === undefined ? undefined : hostName(options.to);
  const { runBatch } = await import("./batch.ts");
  try {
    await runBatch({ moves: vms.map((vm) => ({ vm, target })), ...moveOptionsOf(options) }, options);
  } catch (error) {
    if (target === undefined && error instanceof TrunklineError && error.code === "vm.unknown")
      await refuseHostAsVm(vms, options);
    throw error;
  }
}

/** Proxmox VE takes the target as the last argument. @throws vm.unknown if the last name is a host. */
async function refuseHostAsVm(names: readonly string[], options: MigrateOptions): Promise<void> {
  const { hosts } = await withClient(options, { acts: false }, freshSnapshot);
  const host = hosts.find(({ name }) => name === names.at(-1))?.name;
  if (host === undefined) return;
  const dryRun = options.dryRun === true ? ["--dry-run"] : [];
  throw new TrunklineError("vm.unknown", `${host} is a host, not a VM`, {
    hint: `Did you mean: ${commandLine(["trunkline", "migrate", ...names.slice(0, -1), "--to", host, ...dryRun])}`,
  });
}

async function preview(client: Client, input: MoveSpec): Promise<MovePreview> {
  const answer = await client.call("moves.create", { body: input }, { signal: requestTimeout("long") });
  if ("request" in answer) throw new TypeError("the controller started a move instead of a dry run");
  return answer;
}

type Started = Pick<MoveReport, "moveId" | "target" | "choice">;

async function startOnly(client: Client, input: MoveSpec, isEmbedded: boolean, cancel: AbortSignal): Promise<Started> {
  if (isEmbedded)
    throw new TrunklineError("service.unreachable", "--no-wait needs a running controller", {
      hint: "Leave out --no-wait, or start a controller with: trunkline serve",
    });
  const { id, target, choice } = await requestMove(client, input);
  if (cancel.aborted) {
    const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    await client.call("moves.cancel", { params: { id } }, callOptions);
    throw new TrunklineError("move.cancelled", `the migration of ${input.vm} to ${target} was cancelled`, {
      hint: `See how it ended with: ${commandLine`trunkline migration show ${id}`}`,
      details: { moveId: id },
    });
  }
  return { moveId: id, target, choice };
}

function show(report: MovePreview | Started, input: MoveSpec, options: MigrateOptions): void {
  if (!("outcome" in report)) {
    if (options.json === true) printJson({ ...report, outcome: "queued" });
    else
      printText(
        `the migration to ${report.target} is queued; see its progress with: ${commandLine`trunkline migration show ${shortId(report.moveId)}`}`,
      );
    return;
  }
  // In a dry run, a VM that already runs on the target counts as ready.
  const outcome = input.dryRun === true && report.outcome !== "refused" ? "ready" : report.outcome;
  const verbose = options.verbose === true;
  if (options.json === true) printJson({ ...report, outcome });
  else if (outcome === "ready" || input.dryRun === true) printText(previewText(report, verbose));
  else printText(reportText({ ...report, outcome }, verbose));
  process.exitCode = outcome === "ready" || isSuccess(report) ? exitCode.success : exitCode.failed;
}

export const isSuccess = ({
  outcome,
  reached,
  evidence,
}: Pick<MovePreview, "outcome" | "reached" | "evidence">): boolean =>
  outcome === "completed" && reached !== false && !evidence.some(({ rule }) => rule === "split-brain");

function inputOf(vm: string, options: MigrateOptions): MoveSpec {
  const target = options.to === undefined ? {} : { target: hostName(options.to) };
  const queue = options.queue === true ? { queue: true } : {};
  return { vm, ...target, ...queue, dryRun: options.dryRun === true, ...moveOptionsOf(options) };
}

function previewText(preview: MovePreview, verbose: boolean): Lines {
  const { vm, source, target, outcome, checks, predicted, cheaper, choice, freeMemory } = preview;
  const isRefused = outcome === "refused";
  return [
    isRefused ? `${vm} ${colours.red("cannot migrate")} to ${target}; nothing was changed` : readyText(preview),
    ...networkFactLines(preview, verbose),
    ...(checks.length === 0 ? [] : [checkLines(checks, verbose)]),
    ...(predicted === null || (isRefused && !verbose) ? [] : predictionLines(predicted, verbose)),
    ...(predicted?.transport === undefined || isRefused ? [] : [`  transport: ${transportText(predicted.transport)}`]),
    ...(freeMemory === undefined ? [] : [`  ${freeMemoryText(freeMemory, source)}`, `    ${freeMemory.fix}`]),
    ...(cheaper === undefined ? [] : [cheaperLine(cheaper)]),
    ...(choice === undefined ? [] : [choiceText(target, choice, verbose || isRefused)]),
  ];
}
