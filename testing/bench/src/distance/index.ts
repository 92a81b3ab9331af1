/**
 * `distance [--moves N] [--connections N]`
 *
 * Migrates a VM with 256 MiB of used memory between two sites with 150 ms latency and 250 Mbit/s. After each migration,
 * iperf3 sends the same number of bytes over the same path, which shows the best possible time.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Lab } from "@trunkline/lab";
import type { MoveReport } from "@trunkline/model";
import { withLab } from "../bench-lab.ts";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { numberOf } from "../number-of.ts";
import { quantile } from "../paired.ts";
import { tableOf } from "../table.ts";

export const description = "a migration over 150 ms and 250 Mbit/s, compared with iperf3";

const vm = "app1";

interface FarMove {
  readonly target: string;
  readonly moveMs: number;
  readonly phases: Readonly<Record<string, number>>;
  readonly downtimeMs: number;
  readonly silenceMs: number;
  readonly sessionKept: boolean;
  readonly bytes: number;
  readonly iperfMs: number;
}

export async function run(options: BenchOptions): Promise<BenchResult> {
  const count = numberOf(options.args, "moves") ?? (options.quick ? 2 : 10);
  return await withLab(options, async (lab) => resultOf(await movesIn(lab, count, options)), "far-sites");
}

async function movesIn(lab: Lab, count: number, { args, log, signal }: BenchOptions): Promise<readonly FarMove[]> {
  await lab.loadGuest(vm, { bufferMiB: 164, workingSetMiB: 8, rateMiBps: 1 });
  const state = join(lab.plan.folder, "bench-distance");
  mkdirSync(state, { recursive: true });
  const chosen =
    args["connections"] === undefined ? ["--transport", "parallel"] : ["--connections", args["connections"]];
  const moves: FarMove[] = [];
  while (moves.length < count) {
    const source = (await lab.status()).vms.find(({ name }) => name === vm)?.host;
    const target = source === "kvm1" ? "kvm2" : "kvm1";
    const command = ["migrate", vm, "--to", target, ...chosen, "--json", "--lab", lab.name, "--state", state];
    const report = JSON.parse((await runCommand([launcher, ...command], signal)).stdout) as MoveReport;
    const { measured } = report;
    if (measured?.bytesSent === undefined) throw new TypeError(`the move to ${target} ended ${report.outcome}`);
    const move = {
      target,
      moveMs: measured.moveMs,
      phases: measured.phases,
      downtimeMs: measured.downtimeMs ?? Number.NaN,
      silenceMs: measured.clientGapMs ?? Number.NaN,
      sessionKept: measured.tcpSessionSurvived === true,
      bytes: measured.bytesSent,
      iperfMs: await iperfMs(lab, [report.source, target], measured.bytesSent, signal),
    };
    moves.push(move);
    const times = `${seconds(move.moveMs)} s, iperf3 ${seconds(move.iperfMs)} s`;
    log(`${moves.length} of ${count}, to ${target}: ${times} for ${Math.round(move.bytes / 1e6)} MB`);
  }
  return moves;
}

interface Sent {
  readonly end: { readonly sum_received: { readonly seconds: number } };
}

async function iperfMs(
  lab: Lab,
  [source, target]: readonly [string, string],
  bytes: number,
  signal: AbortSignal,
): Promise<number> {
  const address = lab.plan.hosts.find(({ node }) => node.name === target)?.migrationAddress ?? "";
  const bounded = ["timeout", String(mostS), "iperf3"];
  const server = runCommand([...lab.hostCommand(target), ...bounded, "-s", "-1", "-B", address], signal);
  const client = ["-c", address, "-n", String(bytes), "-P", String(connections), "--connect-timeout", "5000", "-J"];
  const wait = ["sh", "-c", 'sleep 0.5; exec "$@"', "sh"];
  const [{ stdout }] = await Promise.all([
    runCommand([...lab.hostCommand(source), ...wait, ...bounded, ...client], signal),
    server,
  ]);
  return (JSON.parse(stdout) as Sent).end.sum_received.seconds * 1000;
}

function resultOf(moves: readonly FarMove[]): BenchResult {
  const ratios = moves.map(({ moveMs, iperfMs: bestMs }) => moveMs / bestMs);
  const row = (title: string, values: readonly number[], digits: number): readonly string[] => [
    title,
    ...[0, 0.5, 1].map((share) => quantile(values, share).toFixed(digits)),
  ];
  const phase = (name: string): readonly number[] => moves.map(({ phases }) => (phases[name] ?? 0) / 1000);
  return {
    figures: { moves },
    bars: [
      atMost("a move to iperf3 with as many bytes, median", quantile(ratios, 0.5), "", 1.3),
      atMost("sessions lost", moves.filter(({ sessionKept }) => !sessionKept).length, "sessions", 0),
    ],
    table: tableOf([
      [`${moves.length} moves`, "min", "median", "max"],
      row(
        "sent, MB",
        moves.map(({ bytes }) => bytes / 1e6),
        0,
      ),
      row(
        "the move, s",
        moves.map(({ moveMs }) => moveMs / 1000),
        1,
      ),
      row("of which: target prepares, s", phase("preparing"), 1),
      row("memory is copied, s", phase("copying"), 1),
      row("switch-over, s", phase("switching"), 1),
      row(
        "iperf3 with as many bytes, s",
        moves.map(({ iperfMs: bestMs }) => bestMs / 1000),
        1,
      ),
      row("move to iperf3", ratios, 2),
      row(
        "guest stopped, ms",
        moves.map(({ downtimeMs }) => downtimeMs),
        0,
      ),
      row(
        "client's silence, ms",
        moves.map(({ silenceMs }) => silenceMs),
        0,
      ),
    ]),
  };
}

const launcher = fileURLToPath(new URL("../../../../trunkline", import.meta.url));
const seconds = (ms: number): string => (ms / 1000).toFixed(1);
/** Four connections are enough to use the full bandwidth with the TCP window sizes of Linux. */
const connections = 4;
const mostS = 60;
