import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { InputOf } from "@trunkline/api";
import { TrunklineError, commandLine, countText, hostName } from "@trunkline/model";
import type { HostName, LeaseSetup } from "@trunkline/model";
import { confirm } from "../../access/confirm.ts";
import type { ConfirmOptions } from "../../access/confirm.ts";
import { withClient } from "../../access/open-client.ts";
import type { Access } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import { limits } from "../../limits.ts";
import { leaseChangesText } from "../../output/lease-text.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import { followTask } from "../../follow/follow-task.ts";
import { paragraphs } from "../../output/lines.ts";
import type { Lines } from "../../output/lines.ts";

interface PrepareOptions extends ConfirmOptions {
  readonly path?: string;
  readonly dryRun?: boolean;
  readonly undo?: boolean;
  readonly tryWatchdog?: boolean;
}

type Change = InputOf<"failover.lease">["body"];

export function addPrepareCommand(ha: Command): void {
  ha.command("prepare")
    .argument("<hosts...>", "names of the hosts")
    .option("--path <path>", "1 MiB of storage that all hosts share: a partition, logical volume or file")
    .option("--dry-run", "show what would change on each host")
    .option("--undo", "give the leases back and restore every file")
    .option("--try-watchdog", "reset an empty host in maintenance by its watchdog, as a test")
    .option("--yes", "do not ask for confirmation")
    .description("let hosts renew a lease on shared storage, so that their VMs restart without a power control")
    .action(async (names: readonly string[], _: unknown, command: Command) => {
      await prepare(names.map(hostName), command.optsWithGlobals<PrepareOptions>());
    });
}

async function prepare(hosts: readonly HostName[], options: PrepareOptions): Promise<void> {
  const { path, dryRun = false, undo, tryWatchdog } = options;
  if (undo === true && tryWatchdog === true)
    throw new TrunklineError("usage.invalid", "--undo and --try-watchdog cannot be used together");
  const action = undo === true ? "undo" : tryWatchdog === true ? "try-watchdog" : "prepare";
  const change = { action, ...(path === undefined ? {} : { path }) } as const;
  await withClient(options, { acts: !dryRun, needsService: true }, async (access) => {
    const planned: LeaseSetup[] = [];
    for (const host of hosts) planned.push(await call(access, host, { ...change, dryRun: true }));
    if (dryRun || options.json !== true) show(planned, dryRun ? options : {});
    const blocked = planned.find(({ obstacles }) => obstacles.length > 0);
    if (dryRun) {
      if (blocked !== undefined) process.exitCode = exitCode.failed;
      return;
    }
    if (blocked !== undefined)
      throw new TrunklineError("lease.refused", `nothing was changed, because of ${blocked.host}`);
    await confirm(options, questions[action](countText(hosts.length, "host")));
    const done: LeaseSetup[] = [];
    for (const host of hosts) {
      const changed = await call(access, host, { ...change, dryRun: false });
      const end = action === "prepare" ? await joined(access, host, { path, other: done.at(-1)?.host }) : changed;
      done.push(end);
      if (options.json !== true) printText(endText(end, action));
    }
    if (options.json === true) printJson({ hosts: done });
  });
}

const questions = {
  prepare: (hosts: string) => `change the files of ${hosts}? No VM restarts`,
  undo: (hosts: string) =>
    `restore the files of ${hosts}? Their VMs then restart only with a power control or a person`,
  "try-watchdog": (hosts: string) => `reset ${hosts} now?`,
} as const;

async function call({ client }: Access, host: HostName, body: Change): Promise<LeaseSetup> {
  const send = async (change: Change): Promise<LeaseSetup> => {
    const options = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    return await client.call("failover.lease", { params: { name: host }, body: change }, options);
  };
  // The controller delays each answer while it works, so the polls need no pause.
  const end = await followTask<LeaseSetup>(client, {
    begin: async () => await send(body),
    read: async () => await send({ ...body, dryRun: true }),
    isOver: ({ state }) => state !== "working",
    pollMs: () => 0,
    failsAtOnce: true,
  });
  if (body.dryRun !== true && end.isDryRun === true)
    throw new TrunklineError("lease.refused", `${host}: the controller no longer knows whether the change succeeded`, {
      hint: "It may have restarted. See how the task ended with: trunkline task list",
    });
  return end;
}

/** @param other an earlier host, which must see the new lease. Otherwise the path is different storage on each host. */
async function joined(
  access: Access,
  host: HostName,
  { path, other }: { readonly path: string | undefined; readonly other: HostName | undefined },
): Promise<LeaseSetup> {
  const untilMs = performance.now() + limits.leaseTimeoutMs;
  const read = async (): Promise<LeaseSetup> => await call(access, host, { action: "prepare", path, dryRun: true });
  const hasJoined = ({ state, why, seenBy }: LeaseSetup): boolean =>
    state === "ready" && why === null && (other === undefined || seenBy.length > 0);
  const isOver = (known: LeaseSetup): boolean => hasJoined(known) || performance.now() > untilMs;
  const setup = await followTask(access.client, { begin: read, read, isOver, pollMs: () => limits.standbyAskMs });
  if (hasJoined(setup)) return setup;
  const why =
    setup.state !== "ready"
      ? "sanlock has not joined; see on the host: journalctl -u trunkline-lease -u sanlock"
      : (setup.why ?? `${other} does not see its lease, so ${setup.path} is not the same storage on both`);
  throw new TrunklineError("lease.refused", `${host}: ${why}`, {
    hint: `To restore the files of the host: ${commandLine`trunkline failover prepare --undo ${host}`}`,
  });
}

function show(setups: readonly LeaseSetup[], { json }: { readonly json?: boolean }): void {
  if (json === true) printJson({ dryRun: true, hosts: setups });
  else note(paragraphs(setups.map(leaseChangesText)));
}

function endText({ host, seenBy, warnings }: LeaseSetup, action: Change["action"]): Lines {
  if (action === "undo") return `${host} has no lease any more, and its files are restored`;
  if (action === "try-watchdog") return warnings;
  return `${host} renews its lease${seenBy.length === 0 ? "" : `, which ${seenBy.join(" and ")} can see`}`;
}
