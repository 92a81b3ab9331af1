import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import { TrunklineError } from "@trunkline/model";
import type { PoolStatus, ResourceClaim, ResourceClaims, ShareLevel } from "@trunkline/model";
import { requestTimeout } from "../../access/request-timeout.ts";
import { withClient } from "../../access/open-client.ts";
import type { GlobalOptions } from "../../context.ts";
import { poolListText } from "../../output/pool-text.ts";
import { printJson, printText } from "../../output/print.ts";
import { memoryOf } from "../vms/move-options.ts";

interface ClaimOptions extends GlobalOptions {
  readonly cpuShares?: string;
  readonly cpuReservation?: string;
  readonly cpuLimit?: string;
  readonly memoryShares?: string;
  readonly memoryReservation?: string;
  readonly memoryLimit?: string;
}

interface SetOptions extends ClaimOptions {
  readonly in?: string;
  readonly expandable?: boolean;
}

export function addPoolCommands(program: Command): void {
  const pool = program.command("pool").description("resource pools: shares, reservations, limits");
  pool
    .command("list")
    .description("list all pools with reservation, demand and entitlement")
    .action(async (_: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const ask = { signal: requestTimeout() };
      const { items } = await withClient(options, { acts: false }, async ({ client }) => {
        return await client.call("pools.list", {}, ask);
      });
      if (options.json === true) printJson({ pools: items });
      else printText(poolListText(items));
    });
  withClaims(pool.command("set"))
    .argument("<pool>", "name of the pool")
    .option("--in <pool>", "parent pool (default: the cluster)")
    .option("--no-expandable", "members cannot reserve more than the pool itself")
    .description("add or change a pool; its VMs stay, and omitted options return to their defaults")
    .action(async (name: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<SetOptions>();
      const body = { parent: options.in ?? null, isExpandable: options.expandable !== false, ...claimsOf(options) };
      await change(
        options,
        async (client, callOptions) => await client.call("pools.set", { params: { name }, body }, callOptions),
      );
    });
  withClaims(pool.command("assign"))
    .argument("<pool>", "name of the pool")
    .argument("<vms...>", "names or UUIDs")
    .description("put VMs into a pool; they leave their previous pool")
    .action(async (name: string, vms: string[], _: unknown, command: Command) => {
      const options = command.optsWithGlobals<ClaimOptions>();
      const input = { params: { name }, body: { vms, ...claimsOf(options) } };
      await change(options, async (client, callOptions) => await client.call("pools.assign", input, callOptions));
    });
  pool
    .command("release")
    .argument("<pool>", "name of the pool")
    .argument("<vm>", "name or UUID")
    .description("take a VM out of a pool")
    .action(async (name: string, vm: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      await change(options, async (client, callOptions) => {
        return await client.call("pools.release", { params: { name, vm } }, callOptions);
      });
    });
  pool
    .command("remove")
    .argument("<pool>", "name of the pool")
    .description("remove a pool that contains no pools; its VMs are in no pool afterwards")
    .action(async (name: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      await withClient(options, { acts: true }, async ({ client }) => {
        const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
        await client.call("pools.remove", { params: { name } }, callOptions);
      });
      if (options.json === true) printJson({ pool: name, removed: true });
      else printText(`pool ${name} was removed; its VMs are in no pool`);
    });
}

const withClaims = (command: Command): Command =>
  command
    .option(
      "--cpu-shares <low|normal|high|N>",
      "priority within the parent pool; the hosts apply it if pools.enforceCpu is on",
    )
    .option("--cpu-reservation <threads>", "reservation; the hosts do not enforce it (default: 0)")
    .option("--cpu-limit <threads>", "limit; the hosts apply it if pools.enforceCpu is on (default: none)")
    .option("--memory-shares <low|normal|high|N>", "priority within the parent pool; only reported")
    .option("--memory-reservation <MiB>", "reservation; only checked against the capacity (default: 0)")
    .option("--memory-limit <MiB>", "limit; only reported (default: none)");

type PoolClient = Parameters<Parameters<typeof withClient>[2]>[0]["client"];

async function change(
  options: GlobalOptions,
  ask: (client: PoolClient, callOptions: { signal: AbortSignal; idempotencyKey: string }) => Promise<PoolStatus>,
): Promise<void> {
  const status = await withClient(options, { acts: true }, async ({ client }) => {
    return await ask(client, { signal: requestTimeout(), idempotencyKey: randomUUID() });
  });
  if (options.json === true) printJson(status);
  else printText(poolListText([status]));
}

const claimsOf = (options: ClaimOptions): ResourceClaims => ({
  cpu: claimOf("cpu", options.cpuShares, options.cpuReservation, options.cpuLimit),
  memory: claimOf("memory", options.memoryShares, options.memoryReservation, options.memoryLimit),
});

const claimOf = (
  resource: string,
  shares: string | undefined,
  reservation: string | undefined,
  limit: string | undefined,
): ResourceClaim => ({
  shares: shares === undefined ? "normal" : (levelOf(shares) ?? numberOf(`--${resource}-shares`, shares)),
  reservation: reservation === undefined ? 0 : numberOf(`--${resource}-reservation`, reservation),
  limit: limit === undefined ? null : numberOf(`--${resource}-limit`, limit),
});

const levelOf = (text: string): ShareLevel | undefined =>
  (["low", "normal", "high"] as const).find((level) => level === text);

function numberOf(option: string, text: string): number {
  if (/^\d{1,9}(\.\d{1,3})?$/.test(text)) return Number(text);
  if (/^--memory-(?:reservation|limit)$/.test(option)) return memoryOf(option, text);
  throw new TrunklineError("usage.invalid", `${option} ${text} is not a valid amount`);
}
