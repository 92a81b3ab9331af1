import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { Client, InputOf } from "@trunkline/api";
import { TrunklineError, hostName, tableLines } from "@trunkline/model";
import type { UpdatePlan, UpdateRun } from "@trunkline/model";
import { withClient } from "../../access/open-client.ts";
import type { Access } from "../../access/open-client.ts";
import { requestTimeout } from "../../access/request-timeout.ts";
import type { GlobalOptions } from "../../context.ts";
import { followUpdates } from "../../follow/follow-updates.ts";
import { exitCode, printJson, printText } from "../../output/print.ts";
import { positiveInteger } from "../vms/move-options.ts";
import { updatePlanText, updateRunText } from "../../output/update-text.ts";
import { localTime } from "../../output/units.ts";
import { cutList } from "../../output/cut-list.ts";

const listedRuns = 20;

type Body = InputOf<"updates.create">["body"];

interface WaitOptions extends GlobalOptions {
  readonly wait?: boolean;
}

interface RunOptions
  extends
    WaitOptions,
    Pick<Body, "pause" | "return" | "reboot" | "install" | "shutDown" | "allowRemoval" | "acceptLicenses" | "now"> {
  readonly atOnce?: string;
  readonly dryRun?: boolean;
}

/** A reboot is an update run without its installation. */
export function addRebootCommand(host: Command): void {
  host
    .command("reboot")
    .argument("<hosts...>", "hosts in the order of their reboot")
    .option("--dry-run", "show where their VMs would go")
    .option("--pause <first|each>", "wait for an operator after the first host, or after each")
    .option("--return <home|none>", "home: VMs migrate back when their host is ready", "home")
    .option("--shut-down <vms...>", "shut these VMs down while their host reboots")
    .option("--now", "ignore the update window, and go before a run that waits")
    .option("--no-wait", "return immediately; the controller continues")
    .description("empty, reboot and check hosts, one after the other; their VMs return")
    .action(async (names: readonly string[], _: unknown, command: Command) => {
      await run(names, { ...command.optsWithGlobals<RunOptions>(), reboot: "always", install: false });
    });
}

export function addUpdateRunCommands(update: Command): void {
  update
    .command("run")
    .argument("[hosts...]", "hosts in the order of their update (default: all that answer, oldest QEMU first)")
    .option("--dry-run", "show which hosts would be updated, and where their VMs go")
    .option("--pause <first|each>", "wait for an operator after the first host, or after each")
    .option("--return <home|none>", "home: VMs migrate back when their host is ready", "home")
    .option("--reboot <needed|always|never>", "when to reboot a host", "needed")
    .option(
      "--at-once <n>",
      "update up to n hosts at a time, if the others have room for their VMs; ignored with --pause",
      "1",
    )
    .option("--shut-down <vms...>", "shut these VMs down while their host is updated")
    .option("--allow-removal <packages...>", "let the updates remove these packages")
    .option("--now", "ignore the update window, and go before a run that waits")
    .option("--accept-licenses", "accept the licenses that zypper asks for")
    .option("--no-wait", "return immediately; the controller continues")
    .description("empty, update, reboot and check hosts, one after the other; their VMs return")
    .action(async (names: readonly string[], _: unknown, command: Command) => {
      await run(names, command.optsWithGlobals<RunOptions>());
    });
  update
    .command("continue")
    .argument("[run]", "ID of the run (default: the newest)")
    .option("--no-wait", "return immediately; the controller continues")
    .description("continue a paused or stopped run; a failed host is checked again")
    .action(async (id: string | undefined, _: unknown, command: Command) => {
      await change("updates.continue", id, command.optsWithGlobals<WaitOptions>());
    });
  update
    .command("stop")
    .argument("[run]", "ID of the run (default: the newest)")
    .option("--no-wait", "return immediately; the controller continues")
    .description("update no further hosts; a host whose installation has begun is finished first")
    .action(async (id: string | undefined, _: unknown, command: Command) => {
      await change("updates.stop", id, command.optsWithGlobals<WaitOptions>());
    });
  update
    .command("show")
    .argument("[run]", "ID of the run (default: the newest)")
    .description("show the phase of each host in a run")
    .action(async (id: string | undefined, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const shown = await withClient(options, { acts: false }, async ({ client }) => await runOf(client, id));
      print(shown, options);
    });
  update
    .command("list")
    .description("list update runs, newest first")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<GlobalOptions>());
    });
}

async function run(names: readonly string[], options: RunOptions): Promise<void> {
  const { pause, return: returnTo, reboot, install, shutDown, allowRemoval, acceptLicenses, now } = options;
  const atOnce = positiveInteger("--at-once", options.atOnce ?? "1");
  const body: Body = {
    hosts: names.map(hostName),
    pause,
    return: returnTo,
    reboot,
    install,
    atOnce,
    shutDown,
    allowRemoval,
    acceptLicenses,
    now,
  };
  const answer = await withClient(options, { acts: options.dryRun !== true }, async (access) =>
    options.dryRun === true
      ? await planOf(access.client, body)
      : await follow(access, options, beginning(access, body)),
  );
  if ("id" in answer) {
    print(answer, options);
    process.exitCode = exitCodeOf(answer);
    return;
  }
  if (options.json === true) printJson({ plan: answer });
  else printText(updatePlanText(answer, { atOnce, reboot, install }, options.verbose));
  if (answer.hosts.some(({ problems }) => problems.length > 0)) process.exitCode = exitCode.failed;
}

const beginning =
  ({ client }: Access, body: Body) =>
  async (): Promise<UpdateRun> => {
    const signal = requestTimeout();
    const answer = await client.call("updates.create", { body }, { signal, idempotencyKey: randomUUID() });
    if ("id" in answer) return answer;
    throw new TypeError("the controller answered a request for updates with a plan");
  };

async function planOf(client: Client, body: Body): Promise<UpdatePlan> {
  const answer = await client.call(
    "updates.create",
    { body: { ...body, dryRun: true } },
    { signal: requestTimeout("long") },
  );
  if (!("id" in answer)) return answer;
  throw new TypeError("the controller answered a request for a plan with an update run");
}

async function change(
  operation: "updates.continue" | "updates.stop",
  id: string | undefined,
  options: WaitOptions,
): Promise<void> {
  const after = await withClient(options, { acts: true }, async (access) => {
    const { client } = access;
    const known = await runOf(client, id);
    const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    return await follow(
      access,
      options,
      async () => await client.call(operation, { params: { id: known.id } }, callOptions),
    );
  });
  print(after, options);
  process.exitCode = operation === "updates.stop" ? exitCode.success : exitCodeOf(after);
}

/**
 * Begins or continues an update run and follows it. Requires a running controller: an embedded one would end with the
 * command, and leave the host evacuated.
 */
async function follow(
  { client, isEmbedded }: Access,
  { wait = true, json = false, verbose = false }: WaitOptions,
  begin: () => Promise<UpdateRun>,
): Promise<UpdateRun> {
  if (isEmbedded)
    throw new TrunklineError("service.unreachable", "host updates and reboots need a running controller", {
      hint: "Start a controller with: trunkline serve",
    });
  return await followUpdates(client, begin, { waits: wait, json, verbose });
}

async function runOf(client: Client, id: string | undefined): Promise<UpdateRun> {
  if (id !== undefined) return await client.call("updates.show", { params: { id } }, { signal: requestTimeout() });
  const { items } = await client.call("updates.list", { query: { limit: 1 } }, { signal: requestTimeout() });
  const [newest] = items;
  if (newest !== undefined) return newest;
  throw new TrunklineError("update.unknown", "no host was updated yet");
}

async function list(options: GlobalOptions): Promise<void> {
  const listed = await withClient(
    options,
    { acts: false },
    async ({ client }) =>
      await client.call("updates.list", { query: { limit: listedRuns + 1 } }, { signal: requestTimeout() }),
  );
  const { items, isCut } = cutList(listed.items, listedRuns, "see older ones with: trunkline task list --since TIME");
  if (options.json === true) printJson({ runs: items, isCut });
  else
    printText(
      tableLines(items, [
        { title: "RUN", value: ({ id }) => id },
        { title: "STATE", value: ({ state }) => state },
        { title: "BY", value: ({ requestedBy }) => requestedBy },
        { title: "REQUESTED", value: ({ requestedAt }) => localTime(requestedAt) },
        { title: "HOSTS", value: ({ hosts }) => hosts.map(({ host }) => host).join(", ") },
      ]),
    );
}

function print(shown: UpdateRun, options: GlobalOptions): void {
  if (options.json === true) printJson({ run: shown });
  else printText(updateRunText(shown, Date.now()));
}

/** A run that still continues, or waits as requested, is no failure. */
const exitCodeOf = ({ state }: UpdateRun): number => (state === "stopped" ? exitCode.failed : exitCode.success);
