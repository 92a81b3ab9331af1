import { randomUUID } from "node:crypto";
import type { Command } from "commander";
import type { AnswerOf, Client, DiskMove } from "@trunkline/api";
import { isCancellable, isDiskMoveCancellable } from "@trunkline/migration";
import { TrunklineError, hostName, table } from "@trunkline/model";
import type { WaitReason } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import { journalPath } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { diskMovePlanText, diskMoveReportText } from "../output/disk-move-text.ts";
import { printJson, printText } from "../output/print.ts";
import { rateOf } from "./move-options.ts";
import { accuracyText, checkLines, mbit, reportText } from "../output/text.ts";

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
  const move = program.command("move").description("queue and history of moves");
  move
    .command("list")
    .option("--waiting", "only queued and running moves")
    .description("list the newest moves")
    .action(async (_: unknown, command: Command) => {
      await list(command.optsWithGlobals<ListOptions>());
    });
  move
    .command("show")
    .argument("<move>", "ID of the move, or its first characters")
    .description("show a move: what it waits for, its result and its steps")
    .action(async (id: string, _: unknown, command: Command) => {
      await show(id, command.optsWithGlobals<GlobalOptions>());
    });
  move
    .command("accuracy")
    .option("--vm <vm>", "only moves of this VM")
    .option("--host <host>", "only moves from or to this host")
    .description("compare predictions of finished moves with their results")
    .action(async (_: unknown, command: Command) => {
      await accuracy(command.optsWithGlobals<AccuracyOptions>());
    });
  move
    .command("cancel")
    .argument("<move>", "ID of the move, or its first characters")
    .description("cancel a move before its switch-over")
    .action(async (id: string, _: unknown, command: Command) => {
      await cancel(id, command.optsWithGlobals<GlobalOptions>());
    });
  move
    .command("rate")
    .argument("<move>", "ID of a queued or running move")
    .argument("<rate>", "maximum rate in bits per second, such as 500M or 2G")
    .description("limit the bandwidth of a move, even while it is running")
    .action(async (id: string, rate: string, _: unknown, command: Command) => {
      await bound(id, rate, command.optsWithGlobals<GlobalOptions>());
    });
  move
    .command("prioritise")
    .argument("<move>", "ID of a queued move")
    .argument("<priority>", "-100 to 100; higher values start first (default: 0)")
    .description("change the priority of a queued move")
    .action(async (id: string, priority: string, _: unknown, command: Command) => {
      await prioritise(id, priority, command.optsWithGlobals<GlobalOptions>());
    });
}

type AnyMove = Move | DiskMove;

const isOfDisk = (move: AnyMove): move is DiskMove => "disk" in move.request;

/** @param text ID of a migration or disk move, or a unique prefix. */
async function findMove(client: Client, text: string): Promise<AnyMove> {
  const wanted = text.toLowerCase();
  const items = /^[0-9a-f-]{1,36}$/.test(wanted) ? await listAll(client, { idPrefix: wanted, limit: 2 }) : [];
  const [only, another] = items;
  if (only === undefined) throw new TrunklineError("move.unknown", `there is no move ${text}`);
  if (another === undefined) return only;
  throw new TrunklineError("move.unknown", `the IDs of several moves begin with ${text}`, {
    hint: `Type more characters, such as ${only.request.id} (${only.request.vmName}, ${only.createdAt}).`,
  });
}

type Query = { readonly limit: number; readonly idPrefix?: string; readonly isOver?: boolean };

async function listAll(client: Client, query: Query): Promise<readonly AnyMove[]> {
  const [moves, diskMoves] = await Promise.all([
    client.call("moves.list", { query }, { signal: requestTimeout() }),
    client.call("disk-moves.list", { query }, { signal: requestTimeout() }).catch(noDiskMoves),
  ]);
  const all: readonly AnyMove[] = [...moves.items, ...diskMoves.items];
  return all.toSorted((one, other) => (one.createdAt < other.createdAt ? 1 : -1)).slice(0, query.limit);
}

/** Controllers of earlier versions move no disks. @throws every other error. */
function noDiskMoves(error: unknown): { readonly items: readonly [] } {
  if (error instanceof TrunklineError && error.code === "request.unknown-path") return { items: [] };
  throw error;
}

async function list(options: ListOptions): Promise<void> {
  const query = { limit: listedMoves, ...(options.waiting === true ? { isOver: false } : {}) };
  const items = await withClient(options, readOnly, async ({ client }) => await listAll(client, query));
  if (options.json === true) {
    printJson({ moves: items.filter((move) => !isOfDisk(move)), diskMoves: items.filter(isOfDisk) });
    return;
  }
  printText(
    table(items, [
      { title: "MOVE", value: (row: AnyMove) => row.request.id },
      {
        title: "VM",
        value: (row) => (isOfDisk(row) ? `${row.request.vmName} ${row.request.disk}` : row.request.vmName),
      },
      { title: "FROM", value: (row) => (isOfDisk(row) ? placeText(row.request.plan.from) : row.request.source) },
      { title: "TO", value: targetOf },
      { title: "STATE", value: (row) => row.state.phase },
      { title: "BY", value: (row) => row.request.asked.by },
      { title: "STARTED", value: (row) => row.createdAt },
      { title: "TOTAL ms", value: (row) => String(row.report?.measured?.moveMs ?? "–"), isNumber: true },
      { title: "DOWNTIME ms", value: (row) => String(pauseOf(row) ?? "–"), isNumber: true },
    ]),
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
    printText(`${request.vmName} from ${request.source} to ${request.target}: ${state.phase}, no result yet`);
  else printText(reportText(report));
  if (report?.outcome === "refused") printText(checkLines(report.checks, false));
  for (const { message } of waitsFor) printText(`  waiting: ${message}`);
  for (const { at, event, state: reached } of transitions) {
    const step = "step" in reached ? `/${reached.step}` : "";
    printText(`  ${at}  ${(event?.kind ?? "requested").padEnd(18)} ${reached.phase}${step}`);
  }
}

function showDiskMove(move: DiskMove, options: GlobalOptions): void {
  if (options.json === true) {
    printJson(move);
    return;
  }
  const { request, report, state, steps, waitsFor, progress } = move;
  const share = progress === null ? "" : `, ${Math.floor((100 * progress.copiedBytes) / progress.totalBytes)} % copied`;
  if (report === null)
    printText(`${request.vmName} ${request.disk} to ${request.to}: ${state.phase}${share}, no result yet`);
  else printText([diskMoveReportText(report), diskMovePlanText(report)].join("\n"));
  if (report?.outcome === "refused") printText(checkLines(report.checks, false));
  if ("why" in state && state.why !== null) printText(`  ${state.why}`);
  for (const { message } of waitsFor) printText(`  waiting: ${message}`);
  for (const { at, event, phase } of steps) printText(`  ${at}  ${event.padEnd(18)} ${phase}`);
}

async function cancel(text: string, options: GlobalOptions): Promise<void> {
  await withClient(options, readOnly, async ({ client, isEmbedded }) => {
    const move = await findMove(client, text);
    const { id } = move.request;
    if (isEmbedded) {
      await interruptHolder(move, options);
      return;
    }
    const callOptions = { signal: requestTimeout(), idempotencyKey: randomUUID() };
    const operation = isOfDisk(move) ? "disk-moves.cancel" : "moves.cancel";
    const { request, state } = await client.call(operation, { params: { id } }, callOptions);
    if (options.json === true) printJson({ moveId: id, cancelRequested: true, state: state.phase });
    else
      printText(`the move of ${request.vmName} is being cancelled; see its progress with: trunkline move show ${id}`);
  });
}

/** Cancels a move that another command runs without a service, by interrupting that command. */
async function interruptHolder(move: AnyMove, options: GlobalOptions): Promise<void> {
  const { request, state } = move;
  const { id, vmName } = request;
  if (!(isOfDisk(move) ? isDiskMoveCancellable(move.state) : isCancellable(move.state)))
    throw new TrunklineError(
      "move.too-late",
      `move ${id} of ${vmName} is ${state.phase} and can no longer be cancelled`,
    );
  const { journalHolder } = await import("../access/journal-holder.ts");
  const holder = journalHolder(journalPath(options));
  if (holder === undefined)
    throw new TrunklineError(
      "move.unsettled",
      `move ${id} was interrupted while it was ${state.phase}, and no process continues it`,
      {
        hint: "The next trunkline migrate or trunkline serve checks both hosts, and finishes or undoes the move.",
      },
    );
  process.kill(holder.pid, "SIGINT");
  if (options.json === true) printJson({ moveId: id, cancelRequested: true, pid: holder.pid });
  else
    printText(
      `process ${holder.pid} is cancelling the move of ${vmName}; see its progress with: trunkline move show ${id}`,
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
  else printText(`the move of ${request.vmName} is limited to ${mbit(maxRateBps ?? undefined)}`);
}

async function prioritise(id: string, text: string, options: GlobalOptions): Promise<void> {
  if (!/^-?\d{1,3}$/.test(text)) throw new TrunklineError("usage.invalid", `${text} is not a whole number`);
  const body = { priority: Number(text) };
  const { request, waitsFor } = await withClient(options, changing, async ({ client }) => {
    const move = await findMove(client, id);
    const input = { params: { id: move.request.id }, body };
    const operation = isOfDisk(move) ? "disk-moves.prioritise" : "moves.prioritise";
    return await client.call(operation, input, { signal: requestTimeout(), idempotencyKey: randomUUID() });
  });
  if (options.json === true) printJson({ moveId: request.id, priority: request.asked.priority, waitsFor });
  else printText(`the move of ${request.vmName} has priority ${request.asked.priority}`);
}
