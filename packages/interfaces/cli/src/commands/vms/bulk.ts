import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { Client, InputOf } from "@trunkline/api";
import { TrunklineError, commandLine, countText, hostName, tableLines } from "@trunkline/model";
import type { BulkAction, BulkPlan, BulkTask } from "@trunkline/model";
import { requestTimeout } from "../../access/request-timeout.ts";
import { withClient } from "../../access/open-client.ts";
import type { Access } from "../../access/open-client.ts";
import { interruptSignal } from "../../context.ts";
import type { GlobalOptions } from "../../context.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import { localTime, roughly } from "../../output/units.ts";
import { addMoveOptions, moveOptionsOf } from "./move-options.ts";
import type { MoveOptionTexts } from "./move-options.ts";
import { followTask } from "../../follow/follow-task.ts";
import type { Lines } from "../../output/lines.ts";
import { cutList } from "../../output/cut-list.ts";

interface RunOptions extends GlobalOptions, MoveOptionTexts {
  readonly all?: boolean;
  readonly host?: string;
  readonly match?: string;
  readonly to?: string;
  readonly mayVanish?: boolean;
  readonly dryRun?: boolean;
  readonly wait?: boolean;
}

const actions: readonly BulkAction[] = [
  "migrate",
  "start",
  "shutdown",
  "reboot",
  "reset",
  "suspend",
  "resume",
  "power-off",
];
const listedTasks = 20;
const namedVms = 50;
const pollMs = 500;
const readOnly = { acts: false, needsInventory: false } as const;

export function addBulkCommands(program: Command): void {
  const bulk = program.command("bulk").description("migrate many VMs or change their power state");
  addMoveOptions(
    bulk
      .command("run")
      .argument("<migrate|start|shutdown|reboot|reset|suspend|resume|power-off>", "action")
      .argument("[vms...]", "names or UUIDs")
      .description("run an action on many VMs, a few at a time")
      .option("--all", "all VMs")
      .option("--host <host>", "all VMs of this host")
      .option("--match <text>", "all VMs whose name, IP address, MAC address or UUID contains this text")
      .option("--to <host>", "target of the migrations (default: the best host for each VM)")
      .option("--may-vanish", "also stop VMs without a stored definition, which disappear when they stop")
      .option("--wait", "wait until all VMs are done, after a shutdown until they are off; Ctrl-C cancels the task")
      .option("--dry-run", "show what would happen"),
  ).action(async (action: string, vms: readonly string[], _: unknown, command: Command) => {
    await run(action, vms, command.optsWithGlobals<RunOptions>());
  });
  bulk
    .command("list")
    .description("list the newest tasks")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<GlobalOptions>());
    });
  bulk
    .command("show")
    .argument("<task>", "ID of the task")
    .description("show the progress and the failures of a task")
    .action(async (id: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const call = async ({ client }: Access) => await showTask(client, id);
      show(await withClient(options, readOnly, call), options);
    });
  bulk
    .command("cancel")
    .argument("<task>", "ID of the task")
    .description("begin no further VM; migrations that have started continue")
    .action(async (id: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<GlobalOptions>();
      const call = async ({ client }: Access) => await cancelTask(client, id);
      show(await withClient(options, { acts: true, needsService: true, needsInventory: false }, call), options);
    });
}

async function run(typed: string, named: readonly string[], options: RunOptions): Promise<void> {
  const action = actions.find((known) => known === typed);
  if (action === undefined)
    throw new TrunklineError("usage.invalid", `there is no action ${typed}; choose one of ${actions.join(", ")}`);
  const { all, host, match, to, mayVanish, dryRun } = options;
  if (named.length === 0 && all !== true && host === undefined && match === undefined)
    throw new TrunklineError("usage.invalid", "no VM was specified: write names, or use --host, --match or --all");
  const isJson = options.json === true;
  const access = { acts: dryRun !== true, needsService: dryRun !== true };
  await withClient(options, access, async ({ client }) => {
    const query = { host: host === undefined ? undefined : hostName(host), text: match };
    const isFiltered = all === true || host !== undefined || match !== undefined;
    const found = isFiltered ? (await client.call("vms.names", { query }, { signal: requestTimeout() })).items : [];
    const vms = [...named, ...found.map(({ id }) => id)];
    if (vms.length === 0) throw new TrunklineError("vm.unknown", "no VM matches");
    const target = to === undefined ? undefined : hostName(to);
    const body: InputOf<"bulk.create">["body"] = { action, vms, target, mayVanish, dryRun, ...moveOptionsOf(options) };
    const callOptions = { signal: requestTimeout("long"), idempotencyKey: randomUUID() };
    if (dryRun !== true) {
      const input = { body: { ...body, dryRun: true } };
      const plan = await client.call("bulk.create", input, { signal: requestTimeout("long") });
      if (!("id" in plan)) for (const line of skippedLines(plan)) note(line);
    }
    const answer = await client.call("bulk.create", { body }, callOptions);
    if ("id" in answer) show(options.wait === true ? await ended(client, answer, isJson) : answer, options);
    else if (isJson) printJson({ plan: answer });
    else printText(planText(answer, options.verbose));
  });
}

async function ended(client: Client, begun: BulkTask, isJson: boolean): Promise<BulkTask> {
  const interrupt = interruptSignal(() => note("cancelling the task; interrupt again to exit immediately"));
  try {
    const task = await followTask<BulkTask>(client, {
      begin: async () => begun,
      read: async (before) => {
        const now = await showTask(client, begun.id);
        const isNew = now.state === "running" && now.done + now.failed !== before.done + before.failed;
        if (isNew && !isJson) note(`${now.done} of ${now.vms} done, ${now.failed} failed`);
        return now;
      },
      isOver: ({ state }) => state !== "running",
      pollMs: () => pollMs,
      cancel: { signal: interrupt.signal, request: async ({ id }) => await cancelTask(client, id) },
    });
    if (task.state !== "completed") process.exitCode = exitCode.failed;
    return task;
  } finally {
    interrupt.release();
  }
}

const showTask = async (client: Client, id: string): Promise<BulkTask> =>
  await client.call("bulk.show", { params: { id } }, { signal: requestTimeout() });

const cancelTask = async (client: Client, id: string): Promise<BulkTask> =>
  await client.call("bulk.cancel", { params: { id } }, { signal: requestTimeout(), idempotencyKey: randomUUID() });

async function list(options: GlobalOptions): Promise<void> {
  const listed = await withClient(
    options,
    readOnly,
    async ({ client }) =>
      await client.call("bulk.list", { query: { limit: listedTasks + 1 } }, { signal: requestTimeout() }),
  );
  const { items, isCut } = cutList(listed.items, listedTasks, "see older ones with: trunkline task list --since TIME");
  if (options.json === true) {
    printJson({ tasks: items, isCut });
    return;
  }
  printText(
    tableLines(
      items,
      [
        { title: "TASK", value: (row: BulkTask) => row.id },
        { title: "ACTION", value: (row) => row.action },
        { title: "STATE", value: (row) => row.state },
        { title: "VMS", value: (row) => String(row.vms), isNumber: true },
        { title: "DONE", value: (row) => String(row.done), isNumber: true },
        { title: "FAILED", value: (row) => String(row.failed), isNumber: true },
        { title: "BY", value: (row) => row.requestedBy, isDetail: true },
        { title: "STARTED", value: (row) => localTime(row.requestedAt) },
      ],
      options.verbose,
    ),
  );
}

const actionText = (action: BulkAction): string => (action === "migrate" ? "migration" : action);

function show(task: BulkTask, options: GlobalOptions): void {
  if (task.state === "failed") process.exitCode = exitCode.failed;
  if (options.json === true) {
    printJson({ task });
    return;
  }
  const { id, action, state, vms, done, failed, failures, skipped = 0, cancelledBy = task.skippedBy } = task;
  const result = state === "cancelled" && cancelledBy !== undefined ? `cancelled by ${cancelledBy}` : state;
  const counts = `${done} done, ${failed} failed${skipped === 0 ? "" : `, ${skipped} cancelled`}`;
  printText(`${actionText(action)} of ${countText(vms, "VM")}: ${result}, ${counts}`);
  for (const { name, why } of failures) printText(`  ${name}: ${why}`);
  if (failed > failures.length) printText(`  and ${countText(failed - failures.length, "more failure")}`);
  if (state === "running") printText(`follow it with: ${commandLine`trunkline bulk show ${id}`}`);
}

const namesText = (names: readonly string[], all: number): string =>
  `${names.join(", ")}${all > names.length ? ` and ${all - names.length} more` : ""}`;

const skippedLines = ({ skipped }: BulkPlan): readonly string[] =>
  skipped.map(({ why, vms, names }) => `not changed: ${vms} (${why}): ${namesText(names, vms)}`);

function planText(plan: BulkPlan, verbose = false): Lines {
  const { action, vms, names = [], hosts, predictedMs } = plan;
  const changed = vms === 0 ? [] : [`  VMs: ${namesText(verbose ? names : names.slice(0, namedVms), vms)}`];
  const rows = hosts.map(({ host, leaving, arriving }) =>
    action === "migrate" ? `  ${host}: ${leaving} leave, ${arriving} arrive` : `  ${host}: ${leaving}`,
  );
  const left = skippedLines(plan).map((line) => `  ${line}`);
  const time = predictedMs === undefined ? "" : `, about ${roughly(predictedMs)}`;
  return [`${actionText(action)} of ${countText(vms, "VM")}${time}`, ...rows, ...changed, ...left];
}
