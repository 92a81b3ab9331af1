import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import { hostName } from "@trunkline/model";
import type { StoragePlan } from "@trunkline/model";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { note, printJson, printText } from "../../output/print.ts";
import { silentLines, storageListText, storagePlanText } from "../../output/storage-text.ts";

interface BalanceOptions extends GlobalOptions {
  readonly apply?: boolean;
}

interface DrainOptions extends GlobalOptions {
  readonly dryRun?: boolean;
}

export function addStorageCommands(program: Command): void {
  const storage = program.command("storage").description("storage pools: free space, growth, balance");
  storage
    .command("list")
    .option("--fresh", "read the hosts, instead of showing the controller's last reading")
    .description("list storage pools, the fullest first")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions & { readonly fresh?: boolean }>();
      const { items, silent, readAt } = await withClient(options, { acts: false }, async ({ client }) => {
        return await client.call("storage.pools", { query: { fresh: options.fresh } }, { signal: requestTimeout() });
      });
      if (options.json === true) printJson({ pools: items, silent, readAt });
      else printText(storageListText(items));
      for (const line of silentLines(silent, readAt)) note(line);
    });
  storage
    .command("balance")
    .option("--apply", "start the disk moves")
    .description("show disk moves that keep storage pools from filling up")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<BalanceOptions>();
      const acts = options.apply === true;
      const plan = await withClient(options, { acts, needsService: acts }, async ({ client }) => {
        const ask = { signal: requestTimeout("long") };
        return acts
          ? await client.call("storage.apply-balance", {}, { ...ask, idempotencyKey: randomUUID() })
          : await client.call("storage.balance", {}, ask);
      });
      print(plan, options);
    });
  storage
    .command("drain")
    .argument("<host>", "host with the storage pool")
    .argument("<storage-pool>", "name of the storage pool on this host")
    .option("--dry-run", "only show the disk moves")
    .description("move all disks out of a storage pool")
    .action(async (host: string, pool: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<DrainOptions>();
      const dryRun = options.dryRun === true;
      const plan = await withClient(options, { acts: !dryRun, needsService: !dryRun }, async ({ client }) => {
        const callOptions = { signal: requestTimeout("long"), idempotencyKey: randomUUID() };
        return await client.call("storage.drain", { body: { host: hostName(host), pool, dryRun } }, callOptions);
      });
      print(plan, options);
      if (plan.stays.length > 0) process.exitCode = 1;
    });
}

function print(plan: StoragePlan, options: GlobalOptions): void {
  if (options.json === true) printJson(plan);
  else printText(storagePlanText(plan));
}
