import { Option } from "commander";
import type { Command } from "commander";
import type { Client } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { BalancePlan, BalanceThreshold, Batch } from "@trunkline/model";
import { balanceOfSnapshot, exportFormats, exportMoves, withManagedVms } from "@trunkline/planning";
import type { ExportFormat } from "@trunkline/planning";
import { requestTimeout } from "../../access/request-timeout.ts";
import { withClient } from "../../access/open-client.ts";
import { interruptSignal } from "../../context.ts";
import type { GlobalOptions } from "../../context.ts";
import { followBatch, requestBatch } from "../../follow/follow-batch.ts";
import type { BatchBody } from "../../follow/follow-batch.ts";
import { balanceText } from "../../output/balance-text.ts";
import { batchText } from "../../output/batch-text.ts";
import { printExportedPlan } from "../../output/exported-plan.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import { savedSnapshot } from "../../access/saved-snapshot.ts";
import { thresholdOf } from "./threshold.ts";

interface BalanceOptions extends GlobalOptions {
  readonly threshold?: string;
  readonly maxMoves?: string;
  readonly from?: string;
  readonly apply?: boolean;
  readonly export?: ExportFormat;
}

interface Balanced {
  readonly plan: BalancePlan;
  readonly batch?: Batch;
}

/** A saved snapshot has no settings. */
const snapshotThreshold = 3;
/** Each request continues the checks of the one before. */
const maxPlanRequests = 8;

export function addBalanceCommand(program: Command): void {
  program
    .command("balance")
    .alias("drs")
    .description("recommend migrations that relieve hosts and links")
    .option(
      "--threshold <1|2|3|4|5>",
      "migration threshold, from 1 (only migrations for rules) to 5 (also those with a small gain) (default: the setting balance.threshold; with --from 3)",
    )
    .option("--max-moves <count>", "maximum number of migrations")
    .option("--from <file>", "use a saved snapshot")
    .option("--apply", "run the recommended migrations as a batch")
    .addOption(
      new Option(
        "--export <cloudstack|opennebula|watcher>",
        "print commands of the system that manages the VMs",
      ).choices(exportFormats),
    )
    .action(async (_: unknown, command: Command) => {
      await balance(command.optsWithGlobals<BalanceOptions>());
    });
}

async function balance(options: BalanceOptions): Promise<void> {
  const threshold = options.threshold === undefined ? undefined : thresholdOf(options.threshold);
  const maxMoves = options.maxMoves === undefined ? undefined : countOf(options.maxMoves);
  if (options.export !== undefined) {
    await exportPlan(options, options.export, threshold, maxMoves);
    return;
  }
  if (options.from !== undefined) {
    if (options.apply === true)
      throw new TrunklineError("usage.invalid", "--apply needs current data from the hosts, not a saved snapshot", {
        hint: "Leave out --from, or --apply.",
      });
    show(
      { plan: balanceOfSnapshot(await savedSnapshot(options.from), threshold ?? snapshotThreshold, maxMoves) },
      options,
    );
    return;
  }
  const interrupt = interruptSignal(() => {
    note("cancelling the migrations; interrupt again to exit immediately");
  });
  try {
    const acting = { acts: options.apply === true };
    const balanced = await withClient(options, acting, async ({ client, isEmbedded }): Promise<Balanced> => {
      // Only a controller can go on measuring after the answer. Migrations and programs need the final plan.
      const isQuick = !isEmbedded && options.apply !== true && options.json !== true;
      const plan = await planOf(client, threshold, maxMoves, isQuick);
      if (options.apply !== true || plan.moves.length === 0) return { plan };
      if (options.json !== true) note(balanceText(plan, options.verbose));
      const moves = plan.moves.flatMap(({ vm, target, isTemporary }) => (isTemporary ? [] : [{ vm, target }]));
      const body: BatchBody = { moves, mode: "auto", onFailure: "continue" };
      const waits = { waits: true, json: options.json === true, verbose: options.verbose, cancel: interrupt.signal };
      const batch = await followBatch(client, async () => await requestBatch(client, body), waits);
      return { plan, batch };
    });
    show(balanced, options);
  } finally {
    interrupt.release();
  }
}

async function exportPlan(
  options: BalanceOptions,
  format: ExportFormat,
  threshold: BalanceThreshold | undefined,
  maxMoves: number | undefined,
): Promise<void> {
  if (options.apply === true)
    throw new TrunklineError("usage.invalid", "--export only prints commands, so it cannot be combined with --apply");
  const [observed, used] =
    options.from === undefined
      ? await withClient(options, { acts: false }, async ({ client }) => {
          // A new process knows the loads of VMs only after it has planned.
          const plan = await planOf(client, threshold, maxMoves);
          const current = await client.call("snapshot.show", { query: { fresh: false } }, { signal: requestTimeout() });
          return [current, plan.threshold] as const;
        })
      : ([await savedSnapshot(options.from), threshold ?? snapshotThreshold] as const);
  const snapshot = withManagedVms(observed, format);
  const exported = exportMoves(snapshot, balanceOfSnapshot(snapshot, used, maxMoves), format);
  printExportedPlan(format, exported, options.json === true);
}

function show({ plan, batch }: Balanced, options: BalanceOptions): void {
  if (options.json === true) printJson({ plan, batch: batch ?? null });
  else printText(batch === undefined ? balanceText(plan, options.verbose) : batchText(batch, options.verbose));
  if (batch !== undefined && batch.state !== "completed") process.exitCode = exitCode.failed;
}

async function planOf(
  client: Client,
  threshold: BalanceThreshold | undefined,
  maxMoves: number | undefined,
  isQuick = false,
): Promise<BalancePlan> {
  const query = { threshold, maxMoves, measure: isQuick ? ("later" as const) : undefined };
  for (let requests = 1; ; requests += 1) {
    const plan = await client.call("balance.show", { query }, { signal: requestTimeout("long") });
    if (isQuick || plan.isIncomplete !== true || requests === maxPlanRequests) return plan;
    note("measuring further busy guests");
  }
}

function countOf(text: string): number {
  if (/^\d{1,4}$/.test(text)) return Number(text);
  throw new TrunklineError("usage.invalid", `--max-moves ${text} is not a number of migrations`);
}
