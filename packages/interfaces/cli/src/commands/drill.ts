import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import type { Command } from "commander";
import type { Client } from "@trunkline/api";
import { TrunklineError, hostName } from "@trunkline/model";
import type { Drill, HostName } from "@trunkline/model";
import { withClient } from "../access/open-client.ts";
import { requestTimeout } from "../access/request-timeout.ts";
import { interruptSignal } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { writeDocument } from "../fabric/write-document.ts";
import { followTask } from "../follow/follow-task.ts";
import { drillPlanText, drillText, sharedReport } from "../output/drill-text.ts";
import { exitCode, note, printJson, printText } from "../output/print.ts";
import { positiveInteger } from "./vms/move-options.ts";

const pollMs = 250;

interface DrillOptions extends GlobalOptions {
  readonly dryRun?: boolean;
  readonly memory?: string;
  readonly out?: string;
}

export function addDrillCommand(program: Command): void {
  program
    .command("drill")
    .argument("[host...]", "hosts to test (default: all)")
    .option("--dry-run", "only say what the drill would do")
    .option("--memory <MiB>", "memory of its VM, from 64 to 2048 (default: as much as fits easily)")
    .option("--out <file>", "write a report without names and addresses, which you can share")
    .description("prove the hosts with a throw-away VM; touches none of your VMs")
    .action(async (hosts: readonly string[], _: unknown, command: Command) => {
      await drill(hosts.map(hostName), command.optsWithGlobals<DrillOptions>());
    });
}

async function drill(hosts: readonly HostName[], options: DrillOptions): Promise<void> {
  const { dryRun = false, memory, out, json } = options;
  if (out !== undefined && (dryRun || existsSync(out) || !existsSync(dirname(out))))
    throw new TrunklineError(
      "usage.invalid",
      dryRun ? "a dry run has no report" : `${out} must be a new file in an existing folder`,
    );
  const body = {
    hosts: [...hosts],
    memoryMiB: memory === undefined ? undefined : positiveInteger("--memory", memory),
    dryRun,
  };
  await withClient(options, { acts: !dryRun }, async ({ client }) => {
    const create = async (): Promise<Drill> => await client.call("drills.create", { body }, once());
    const result = dryRun ? await create() : await follow(client, create);
    if (json === true) printJson(result);
    else printText(dryRun ? drillPlanText(result) : ["", drillText(result)]);
    if (!dryRun && result.state !== "passed") process.exitCode = exitCode.failed;
    if (out !== undefined) await writeReport(client, result, out);
  });
}

const once = () => ({ signal: requestTimeout("long"), idempotencyKey: randomUUID() });

async function follow(client: Client, create: () => Promise<Drill>): Promise<Drill> {
  const { signal, release } = interruptSignal(() => note("cancelling the drill, and removing its VM"));
  return await followTask<Drill>(client, {
    begin: async () => {
      const begun = await create();
      note([drillPlanText(begun), "", begun.step]);
      return begun;
    },
    read: async (known) => {
      const now = await client.call("drills.show", {}, { signal: requestTimeout() });
      if (now.state === "running" && now.step !== known.step) note(now.step);
      return now;
    },
    isOver: ({ state }) => state !== "running",
    pollMs: () => pollMs,
    failsAtOnce: true,
    cancel: { signal, request: async ({ id }) => await client.call("tasks.cancel", { params: { id } }, once()) },
  }).finally(release);
}

async function writeReport(client: Client, result: Drill, file: string): Promise<void> {
  const call = { signal: requestTimeout("long") };
  const [{ version }, { items }] = await Promise.all([
    client.call("service.about", {}, call),
    client.call("hosts.list", {}, call),
  ]);
  const models = await Promise.all(
    result.hosts.map(async ({ host: name }) => {
      const system = await client.call("hosts.system", { params: { name } }, call).catch(() => undefined);
      return [name, system?.cpuModel ?? null] as const;
    }),
  );
  writeDocument(
    file,
    `${JSON.stringify({ trunkline: version, ...sharedReport(result, items, new Map(models)) }, null, 2)}\n`,
  );
  note(`wrote ${file}; nothing was sent anywhere`);
}
