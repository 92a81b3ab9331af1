import { randomUUID } from "node:crypto";
import { Option } from "commander";
import type { Command } from "commander";
import type { DiskUse } from "@trunkline/model";
import { withClient } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { note, printJson, printText } from "../../output/print.ts";
import { diskListText, leftoversText, silentLines } from "../../output/storage-text.ts";

/** Unknown sizes come last. */
const orders = {
  allocated: (one: DiskUse, other: DiskUse) => (other.heldBytes ?? -1) - (one.heldBytes ?? -1),
  size: (one: DiskUse, other: DiskUse) => (other.capacityBytes ?? -1) - (one.capacityBytes ?? -1),
  name: (one: DiskUse, other: DiskUse) => one.vmName.localeCompare(other.vmName),
} as const;

interface ListOptions extends GlobalOptions {
  readonly fresh?: boolean;
  readonly sort?: keyof typeof orders;
}

interface LeftoverOptions extends GlobalOptions {
  readonly remove?: string;
}

export function addDiskListCommands(disk: Command): void {
  disk
    .command("list")
    .argument("[vm]", "name or UUID")
    .addOption(
      new Option(
        "--sort <allocated|size|name>",
        "order of the rows; sizes: largest first (default: allocated)",
      ).choices(Object.keys(orders)),
    )
    .option("--fresh", "read the hosts, instead of showing the controller's last reading")
    .description("list disks with their storage pool, and other VMs that use the same image")
    .action(async (vm: string | undefined, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<ListOptions>();
      const { items, silent, readAt } = await withClient(options, { acts: false }, async ({ client }) => {
        return await client.call(
          "storage.disks",
          { query: { vm, fresh: options.fresh } },
          { signal: requestTimeout() },
        );
      });
      if (options.json === true)
        printJson({ disks: options.sort === undefined ? items : items.toSorted(orders[options.sort]), silent, readAt });
      else printText(diskListText(items.toSorted(orders[options.sort ?? "allocated"]), options.verbose));
      for (const line of silentLines(silent, readAt)) note(line);
    });
  disk
    .command("leftovers")
    .option("--remove <id>", "delete this file, if all hosts confirm that nothing uses it")
    .description("list files that migrations and disk moves left behind, and reasons to keep them")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<LeftoverOptions>();
      if (options.remove !== undefined) {
        await remove(options.remove, options);
        return;
      }
      const { items } = await withClient(options, { acts: false }, async ({ client }) => {
        return await client.call("storage.leftovers", {}, { signal: requestTimeout("long") });
      });
      if (options.json === true) printJson({ leftovers: items });
      else printText(leftoversText(items));
    });
}

async function remove(id: string, options: GlobalOptions): Promise<void> {
  await withClient(options, { acts: true }, async ({ client }) => {
    const callOptions = { signal: requestTimeout("long"), idempotencyKey: randomUUID() };
    await client.call("storage.remove-leftover", { params: { id } }, callOptions);
  });
  if (options.json === true) printJson({ id, removed: true });
  else printText("the file was deleted");
}
