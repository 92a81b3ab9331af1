import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { Client } from "@trunkline/api";
import { TrunklineError, batchId, commandLine, tableLines } from "@trunkline/model";
import type { Batch, BatchId, BatchPlan } from "@trunkline/model";
import { requestTimeout } from "../../access/request-timeout.ts";
import { withClient } from "../../access/open-client.ts";
import { interruptSignal } from "../../context.ts";
import type { GlobalOptions } from "../../context.ts";
import { followBatch, requestBatch, showBatch } from "../../follow/follow-batch.ts";
import type { BatchBody } from "../../follow/follow-batch.ts";
import { batchPlanText, batchText, countsText } from "../../output/batch-text.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import type { BatchOptionTexts } from "./batch-body.ts";
import { addMoveOptions, repeated } from "./move-options.ts";
import { localTime } from "../../output/units.ts";
import { whenAwake } from "../../follow/when-awake.ts";
import { cutList } from "../../output/cut-list.ts";

interface RunOptions extends GlobalOptions, BatchOptionTexts {
  readonly dryRun?: boolean;
  readonly wait?: boolean;
}

const listedBatches = 20;
const readOnly = { acts: false, needsInventory: false } as const;

export function addBatchCommands(program: Command): void {
  const batch = program.command("batch").description("migrate several VMs with one request");
  const run = batch.command("run").description("plan the order and migrate the VMs");
  addMoveOptions(run)
    .argument("[vm=host...]", "VM and its target host; without HOST, the host with the most free capacity")
    .option("--file <file>", "list of migrations as YAML or JSON (trunkline help cli has an example)")
    .option("--after <vm:vm>", "migrate the first VM after the second; repeatable", repeated, [])
    .option(
      "--on-failure <stop|continue>",
      "stop: cancel all waiting migrations; continue: cancel only migrations that depend on the failed one (default: stop)",
    )
    .option("--dry-run", "show the order and duration only")
    .option("--no-wait", "return immediately; the controller continues")
    .action(async (moves: readonly string[], _: unknown, command: Command) => {
      const options = command.optsWithGlobals<RunOptions>();
      const { batchBody } = await import("./batch-body.ts");
      await runBatch(batchBody(moves, options), options);
    });
  batch
    .command("list")
    .description("list the newest batches")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<GlobalOptions>());
    });
  batch
    .command("show")
    .argument("<batch>", "ID of the batch")
    .description("show the progress of each migration")
    .action(async (id: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      show(await withClient(options, readOnly, async ({ client }) => await showBatch(client, idOf(id))), options);
    });
  batch
    .command("cancel")
    .argument("<batch>", "ID of the batch")
    .description("cancel all migrations of the batch that have not switched over yet")
    .action(async (id: string, _: unknown, command: Command) => {
      await cancel(idOf(id), command.optsWithGlobals<GlobalOptions>());
    });
}

function idOf(text: string): BatchId {
  if (/^[0-9a-f-]{36}$/i.test(text)) return batchId(text.toLowerCase());
  throw new TrunklineError("batch.unknown", `there is no batch ${text}`);
}

export async function runBatch(body: BatchBody, options: Omit<RunOptions, "after">): Promise<void> {
  const isJson = options.json === true;
  if (options.dryRun === true) {
    const plan = await withClient(options, { acts: false }, async ({ client }) => await preview(client, body));
    if (isJson) printJson({ plan });
    else printText(batchPlanText(plan, options.verbose));
    process.exitCode = plan.blocked.length === 0 ? exitCode.success : exitCode.failed;
    return;
  }
  const interrupt = interruptSignal(() => {
    note("cancelling the batch; interrupt again to exit immediately");
  });
  try {
    const batch = await withClient(options, { acts: true }, async ({ client, isEmbedded }) => {
      const waits = options.wait !== false;
      if (!waits && isEmbedded)
        throw new TrunklineError("service.unreachable", "--no-wait needs a running controller", {
          hint: "Leave out --no-wait, or start a controller with: trunkline serve",
        });
      const begin = async (): Promise<Batch> => await whenAwake(async () => await requestBatch(client, body));
      return await followBatch(client, begin, {
        waits,
        json: isJson,
        verbose: options.verbose,
        cancel: interrupt.signal,
      });
    });
    show(batch, options);
    if (batch.state !== "completed" && batch.state !== "running") process.exitCode = exitCode.failed;
  } finally {
    interrupt.release();
  }
}

async function preview(client: Client, body: BatchBody): Promise<BatchPlan> {
  const callOptions = { signal: requestTimeout("long") };
  const answer = await client.call("batches.create", { body: { ...body, dryRun: true } }, callOptions);
  if ("waves" in answer) return answer;
  throw new TypeError("the controller started a batch instead of a dry run");
}

function show(batch: Batch, options: GlobalOptions): void {
  if (options.json === true) printJson({ batch });
  else printText(batchText(batch, options.verbose));
}

async function list(options: GlobalOptions): Promise<void> {
  const listed = await withClient(
    options,
    readOnly,
    async ({ client }) =>
      await client.call("batches.list", { query: { limit: listedBatches + 1 } }, { signal: requestTimeout() }),
  );
  const { items, isCut } = cutList(
    listed.items,
    listedBatches,
    "see older ones with: trunkline task list --since TIME",
  );
  if (options.json === true) printJson({ batches: items, isCut });
  else
    printText(
      tableLines(
        items,
        [
          { title: "BATCH", value: (row: Batch) => row.id },
          { title: "STATE", value: (row) => row.state },
          { title: "VMS", value: (row) => countsText(row) },
          { title: "BY", value: (row) => row.requestedBy, isDetail: true },
          { title: "STARTED", value: (row) => localTime(row.requestedAt) },
        ],
        options.verbose,
      ),
    );
}

async function cancel(id: BatchId, options: GlobalOptions): Promise<void> {
  const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
  const batch = await withClient(
    options,
    { acts: true, needsService: true, needsInventory: false },
    async ({ client }) => await client.call("batches.cancel", { params: { id } }, callOptions),
  );
  if (options.json === true) printJson({ batch });
  else printText(`the batch is being cancelled; see its progress with: ${commandLine`trunkline batch show ${id}`}`);
}
