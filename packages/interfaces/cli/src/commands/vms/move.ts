import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { AnswerOf, Client, DiskMove } from "@trunkline/api";
import { isCancellable, isDiskMoveCancellable } from "@trunkline/migration";
import { actorText, TrunklineError, commandLine, hostName, listText, tableLines } from "@trunkline/model";
import type { WaitReason } from "@trunkline/model";
import { requestTimeout } from "../../access/request-timeout.ts";
import { withClient } from "../../access/open-client.ts";
import { journalPath } from "../../context.ts";
import type { GlobalOptions } from "../../context.ts";
import { diskMovePlanText, diskMoveReportText } from "../../output/disk-move-text.ts";
import { printJson, printText, note } from "../../output/print.ts";
import { rateOf } from "./move-options.ts";
import { accuracyText, checkLines, phaseText, reportText, shortId } from "../../output/text.ts";
import { duration, localTime, percent, rate as rateText } from "../../output/units.ts";
import { confirm } from "../../access/confirm.ts";
import { cutList } from "../../output/cut-list.ts";

type Move = AnswerOf<"moves.show">;

const listedMoves = 50;
const readOnly = { acts: false, needsInventory: false } as const;
const changing = { acts: true, needsService: true } as const;

interface AccuracyOptions extends GlobalOptions {
  readonly vm?: string;
  readonly host?: string;
}

interface ListOptions extends GlobalOptions {
  readonly waiting?: boolean;
}

export function addMoveCommands(program: Command): void {
  const move = program.command("migration").alias("move").description("queue and history of migrations and disk moves");
  move
    .command("list")
    .option("--waiting", "only queued and running migrations")
    .description("list the newest migrations")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<ListOptions>());
    });
  move
    .command("show")
    .argument("<migration>", "ID of the migration, or its first characters")
    .description("show what a migration waits for, or its full report; --verbose adds its steps")
    .action(async (id: string, _: unknown, command: Command) => {
      await show(id, command.optsWithGlobals<GlobalOptions>());
    });
  move
    .command("accuracy")
    .option("--vm <vm>", "only migrations of this VM")
    .option("--host <host>", "only migrations from or to this host")
    .description("compare predictions of finished migrations with their results")
    .action(async (_: unknown, command: Command) => {
      await accuracy(command.optsWithGlobals<AccuracyOptions>());
    });
  move
    .command("cancel")
    .argument("<migration>", "ID of the migration, or its first characters")
    .option("--yes", "without a controller: also cancel the other migrations of the same command")
    .description("cancel a migration before its switch-over")
    .action(async (id: string, _: unknown, command: Command) => {
      await cancel(id, command.optsWithGlobals<GlobalOptions>());
    });
  move
    .command("rate")
    .argument("<migration>", "ID of a queued or running migration")
    .argument("<rate>", "maximum rate in bits per second, such as 500M or 2G")
    .description("limit the bandwidth of a migration, even while it is running")
    .action(async (id: string, rate: string, _: unknown, command: Command) => {
      await bound(id, rate, command.optsWithGlobals<GlobalOptions>());
    });
  move
    .command("prioritise")
    .argument("<migration>", "ID of a queued migration")
    .argument("<priority>", "-100 to 100; higher values start first (default: 0)")
    .description("change the priority of a queued migration")
    .action(async (id: string, priority: string, _: unknown, command: Command) => {
      await prioritise(id, priority, command.optsWithGlobals<GlobalOptions>());
    });
}

type AnyMove = Move | DiskMove;

const isOfDisk = (move: AnyMove): move is DiskMove => "disk" in move.request;

const nounOf = ({ request }: { readonly request: object }): string => ("disk" in request ? "disk move" : "migration");

/** @param text ID of a migration or disk move, or a unique prefix. */
async function findMove(client: Client, text: string): Promise<AnyMove> {
  const wanted = text.toLowerCase();
  const items = /^[0-9a-f-]{1,36}$/.test(wanted) ? await listAll(client, { idPrefix: wanted, limit: 2 }) : [];
  const [only, another] = items;
  if (only === undefined) throw new TrunklineError("move.unknown", `there is no migration ${text}`);
  if (another === undefined) return only;
  throw new TrunklineError("move.unknown", `the IDs of several migrations begin with ${text}`, {
    hint: `Type more characters, such as ${only.request.id} (${only.request.vmName}, ${localTime(only.createdAt)}).`,
  });
}

type Query = { readonly limit: number; readonly idPrefix?: string; readonly isOver?: boolean };

async function listAll(client: Client, query: Query): Promise<readonly AnyMove[]> {
  const [moves, diskMoves] = await Promise.all([
    client.call("moves.list", { query }, { signal: requestTimeout() }),
    client.call("disk-moves.list", { query }, { signal: requestTimeout() }),
  ]);
  const all: readonly AnyMove[] = [...moves.items, ...diskMoves.items];
  return all.toSorted((one, other) => (one.createdAt < other.createdAt ? 1 : -1)).slice(0, query.limit);
}

async function list(options: ListOptions): Promise<void> {
  const query = { limit: listedMoves + 1, ...(options.waiting === true ? { isOver: false } : {}) };
  const listed = await withClient(options, readOnly, async ({ client }) => await listAll(client, query));
  const { items, isCut } = cutList(listed, listedMoves, "see older ones with: trunkline task list --since TIME");
  if (options.json === true) {
    printJson({ moves: items.filter((move) => !isOfDisk(move)), diskMoves: items.filter(isOfDisk), isCut });
    return;
  }
  if (items.length === 0) {
    printText(options.waiting === true ? "no migration is queued or running" : "no migrations yet");
    return;
  }
  printText(
    tableLines(
      items,
      [
        { title: "ID", value: ({ request: { id } }: AnyMove) => (options.verbose === true ? id : shortId(id)) },
        {
          title: "VM",
          value: (row) => (isOfDisk(row) ? `${row.request.vmName} ${row.request.disk}` : row.request.vmName),
        },
        { title: "FROM", value: (row) => (isOfDisk(row) ? placeText(row.request.plan.from) : row.request.source) },
        { title: "TO", value: targetOf },
        { title: "STATE", value: (row) => phaseText(row.state.phase) },
        { title: "BY", value: (row) => actorText(row.request.asked.by), isDetail: true },
        { title: "STARTED", value: (row) => localTime(row.createdAt) },
        { title: "DURATION", value: (row) => duration(row.report?.measured?.moveMs), isNumber: true },
        { title: "DOWNTIME", value: (row) => duration(pauseOf(row)), isNumber: true },
      ],
      options.verbose,
    ),
  );
  for (const move of items.filter(({ waitsFor }) => waitsFor.length > 0))
    printText(`${move.request.vmName} to ${targetOf(move)} is waiting: ${reasonsText(move.waitsFor)}`);
}

const reasonsText = (reasons: readonly WaitReason[]): string => reasons.map(({ message }) => message).join("; ");
const placeText = ({ pool, path }: DiskMove["request"]["plan"]["from"]): string => pool ?? path;
const targetOf = (move: AnyMove): string => (isOfDisk(move) ? move.request.to : move.request.target);
const pauseOf = (move: AnyMove): number | undefined =>
  isOfDisk(move) ? move.report?.measured?.pauseMs : move.report?.measured?.downtimeMs;

async function accuracy({ vm, host, ...options }: AccuracyOptions): Promise<void> {
  const query = { vm, ...(host === undefined ? {} : { host: hostName(host) }) };
  const found = await withClient(
    options,
    readOnly,
    async ({ client }) => await client.call("moves.accuracy", { query }, { signal: requestTimeout() }),
  );
  if (options.json === true) printJson(found);
  else printText(accuracyText(found));
}

async function show(text: string, options: GlobalOptions): Promise<void> {
  const { move, transitions } = await withClient(options, readOnly, async ({ client }) => {
    const found = await findMove(client, text);
    if (isOfDisk(found)) return { move: found, transitions: [] };
    const params = { id: found.request.id };
    const { items } = await client.call("moves.transitions", { params }, { signal: requestTimeout() });
    return { move: found, transitions: items };
  });
  if (isOfDisk(move)) {
    showDiskMove(move, options);
    return;
  }
  if (options.json === true) {
    printJson({ ...move, transitions });
    return;
  }
  const { request, report, state, waitsFor } = move;
  if (report === null)
    printText(
      `${request.vmName} from ${request.source} to ${request.target}: ${phaseText(state.phase)}, no result yet`,
    );
  else printText(reportText(report, true));
  for (const { message } of waitsFor) printText(`  waiting: ${message}`);
  for (const { at, event, state: reached } of options.verbose === true ? transitions : []) {
    const step = "step" in reached ? `/${reached.step}` : "";
    printText(`  ${localTime(at)}  ${(event?.kind ?? "requested").padEnd(18)} ${reached.phase}${step}`);
  }
}

function showDiskMove(move: DiskMove, options: GlobalOptions): void {
  if (options.json === true) {
    printJson(move);
    return;
  }
  const { request, report, state, steps, waitsFor, progress } = move;
  const share = progress === null ? "" : `, ${percent(progress.copiedBytes / progress.totalBytes)} copied`;
  if (report === null)
    printText(`${request.vmName} ${request.disk} to ${request.to}: ${phaseText(state.phase)}${share}, no result yet`);
  else printText([diskMoveReportText(report), diskMovePlanText(report)]);
  if (report?.outcome === "refused") printText(checkLines(report.checks, false));
  if ("why" in state && state.why !== null) printText(`  ${state.why}`);
  for (const { message } of waitsFor) printText(`  waiting: ${message}`);
  for (const { at, event, phase } of options.verbose === true ? steps : [])
    printText(`  ${localTime(at)}  ${event.padEnd(18)} ${phase}`);
}

async function cancel(text: string, options: GlobalOptions): Promise<void> {
  await withClient(options, readOnly, async ({ client, isEmbedded }) => {
    const move = await findMove(client, text);
    const { id } = move.request;
    if (isEmbedded) {
      const { items } = await client.call("moves.list", { query: { isOver: false } }, { signal: requestTimeout() });
      const others = items.filter(({ request }) => request.id !== id).map(({ request }) => request.vmName);
      await interruptHolder(move, others, options);
      return;
    }
    const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    const operation = isOfDisk(move) ? "disk-moves.cancel" : "moves.cancel";
    const { request, state } = await client.call(operation, { params: { id } }, callOptions);
    if (options.json === true) printJson({ moveId: id, cancelRequested: true, state: state.phase });
    else
      printText(
        `the ${nounOf(move)} of ${request.vmName} is being cancelled; see its progress with: ${commandLine`trunkline migration show ${shortId(id)}`}`,
      );
  });
}

/** Cancels a move that another command runs without a service, by interrupting that command. */
async function interruptHolder(move: AnyMove, otherVms: readonly string[], options: GlobalOptions): Promise<void> {
  const { request, state } = move;
  const { id, vmName } = request;
  if (!(isOfDisk(move) ? isDiskMoveCancellable(move.state) : isCancellable(move.state)))
    throw new TrunklineError(
      "move.too-late",
      `${nounOf(move)} ${id} of ${vmName} is ${state.phase} and can no longer be cancelled`,
    );
  const { journalHolder } = await import("../../access/journal-holder.ts");
  const holder = journalHolder(journalPath(options));
  if (holder === undefined)
    throw new TrunklineError(
      "move.unsettled",
      `${nounOf(move)} ${id} was interrupted while it was ${state.phase}, and no process continues it`,
      {
        hint: "The next trunkline migrate or trunkline serve checks both hosts, and finishes or undoes the migration.",
      },
    );
  if (otherVms.length > 0 || ("parent" in request && request.parent !== undefined)) {
    note(
      `without a controller, this interrupts process ${holder.pid} with all its migrations${otherVms.length === 0 ? "" : `, also those of ${listText(otherVms)}`}`,
    );
    await confirm(options, "Cancel all of them?");
    // The process may have ended during the question.
    if (journalHolder(journalPath(options))?.pid !== holder.pid)
      throw new TrunklineError("move.too-late", `process ${holder.pid} has already ended`);
  }
  process.kill(holder.pid, "SIGINT");
  if (options.json === true) printJson({ moveId: id, cancelRequested: true, pid: holder.pid });
  else
    printText(
      `process ${holder.pid} is cancelling the ${nounOf(move)} of ${vmName}; see its progress with: ${commandLine`trunkline migration show ${shortId(id)}`}`,
    );
}

async function bound(id: string, text: string, options: GlobalOptions): Promise<void> {
  const body = { maxRateBps: rateOf("<rate>", text) };
  const { request, maxRateBps } = await withClient(options, changing, async ({ client }) => {
    const move = await findMove(client, id);
    const input = { params: { id: move.request.id }, body };
    const operation = isOfDisk(move) ? "disk-moves.bound" : "moves.bound";
    return await client.call(operation, input, { signal: requestTimeout(), idempotencyKey: randomUUID() });
  });
  if (options.json === true) printJson({ moveId: request.id, maxRateBps });
  else printText(`the ${nounOf({ request })} of ${request.vmName} is limited to ${rateText(maxRateBps)}`);
}

async function prioritise(id: string, text: string, options: GlobalOptions): Promise<void> {
  if (!/^-?\d{1,3}$/.test(text)) throw new TrunklineError("usage.invalid", `<priority> ${text} is not a whole number`);
  const body = { priority: Number(text) };
  const { request, waitsFor } = await withClient(options, changing, async ({ client }) => {
    const move = await findMove(client, id);
    const input = { params: { id: move.request.id }, body };
    const operation = isOfDisk(move) ? "disk-moves.prioritise" : "moves.prioritise";
    return await client.call(operation, input, { signal: requestTimeout(), idempotencyKey: randomUUID() });
  });
  if (options.json === true) printJson({ moveId: request.id, priority: request.asked.priority, waitsFor });
  else printText(`the ${nounOf({ request })} of ${request.vmName} has priority ${request.asked.priority}`);
}
