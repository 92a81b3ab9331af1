/**
 * `faults [--only CASE] [--transport zstd]`
 *
 * Kills each participant of a migration in each of its phases, on lab hosts with a running service. Checks the number
 * of running copies of the VM, the service's record of the migration, and the data of the guest. zstd runs on hosts with
 * Debian testing, or with `--release`.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Lab } from "@trunkline/lab";
import { TrunklineError } from "@trunkline/model";
import { withLab } from "../bench-lab.ts";
import { atMost } from "../bench-result.ts";
import type { Bar, BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { ServiceProcess } from "../service-process.ts";
import { until } from "../split-brain/command.ts";
import { tableOf } from "../table.ts";
import { withHosts } from "../transfer/test-bed.ts";
import { runCase } from "./fault-case.ts";
import type { CaseResult, CaseContext } from "./fault-case.ts";
import { faults, phases } from "./faults.ts";
import type { Fault, Phase } from "./faults.ts";

export const description = "result of a migration when a participant crashes, for all participants and phases";

export async function run(options: BenchOptions): Promise<BenchResult> {
  const wanted = selectedCases(options);
  const work = async (lab: Lab): Promise<BenchResult> => {
    const state = mkdtempSync(join(tmpdir(), "tl-faults-"));
    try {
      return await runAll(lab, state, wanted, options);
    } finally {
      rmSync(state, { recursive: true });
    }
  };
  const isCompressed = options.args["transport"] === "zstd";
  return await (isCompressed ? withHosts(options, { count: 1, memoryMiB: 256 }, work) : withLab(options, work));
}

type FaultCase = readonly [Fault, Phase];

/** `--only "controller/copying"` selects a single case, `--only controller` or `--only copying` several. */
function selectedCases({ quick, args }: BenchOptions): readonly FaultCase[] {
  const all = phases.flatMap((phase) => faults.map((fault): FaultCase => [fault, phase]));
  const { only } = args;
  if (only === undefined) return quick ? all.filter((place) => quickCases.has(place.join("/"))) : all;
  const found = all.filter((place) => place.join("/") === only || place.includes(only as Fault));
  if (found.length > 0) return found;
  throw new TrunklineError("usage.invalid", `--only ${only} is not a fault, phase or FAULT/PHASE`, {
    hint: `Faults: ${faults.join(", ")}. Phases: ${phases.join(", ")}.`,
  });
}

const quickCases = new Set(["controller/copying", "link down/post-copy", "target libvirtd/switching"]);

async function runAll(
  lab: Lab,
  state: string,
  wanted: readonly FaultCase[],
  { args, log, signal }: BenchOptions,
): Promise<BenchResult> {
  const context: CaseContext = {
    lab,
    vm: "vm1",
    transport: args["transport"] === "zstd" ? "zstd" : "auto",
    service: await ServiceProcess.start(lab.name, state, signal),
    restartService: async () => {
      context.service = await ServiceProcess.start(lab.name, state, signal);
    },
    signal,
  };
  const cells: CaseResult[] = [];
  const missed: FaultCase[] = [];
  try {
    for (const [fault, phase] of wanted) {
      const cell = await runCase(context, fault, phase);
      log(`${fault} in ${phase}: ${cell === undefined ? "the phase ended too early" : lineOf(cell)}`);
      if (cell === undefined) missed.push([fault, phase]);
      else cells.push(cell);
      if (cell !== undefined && cell.copies.length !== 1) await startAgain(context);
    }
  } finally {
    // After an abort, the fault is not repaired, so the service might wait forever for its migration.
    await (signal.aborted ? context.service.kill() : context.service.stop());
  }
  return { figures: { cells, missed }, bars: barsOf(cells, missed), table: pageOf(cells) };
}

const isLostWithoutCause = (cell: CaseResult): boolean => cell.copies.length === 0 && !cell.mayBeLost;

/**
 * The record must contain the host where the VM runs. For a lost VM, it must contain no host and the outcome "failed".
 */
function isUntrue({ copies, runsOn, outcome }: CaseResult): boolean {
  const [host] = copies;
  return host === undefined ? runsOn !== null || outcome !== "failed" : runsOn !== host;
}

function barsOf(cells: readonly CaseResult[], missed: readonly FaultCase[]): readonly Bar[] {
  const count = (holds: (cell: CaseResult) => boolean): number => cells.filter(holds).length;
  const sum = (figure: (cell: CaseResult) => number): number => cells.reduce((total, cell) => total + figure(cell), 0);
  const slowestS = Math.max(...cells.map(({ trueAfterMs }) => trueAfterMs)) / 1000;
  return [
    atMost(
      "cases with two running copies",
      count(({ copies }) => copies.length > 1),
      "cases",
      0,
    ),
    atMost("cases in which the VM was lost without need", count(isLostWithoutCause), "cases", 0),
    atMost(
      "records of the disk lost or damaged",
      sum(({ recordsLost }) => recordsLost),
      "records",
      0,
    ),
    atMost(
      "pages of memory wrong",
      sum(({ pagesWrong }) => pagesWrong),
      "pages",
      0,
    ),
    atMost("moves whose record is not true", count(isUntrue), "moves", 0),
    atMost("slowest record, from the moment when all was back", slowestS, "s", 30),
    atMost("cases whose moment was missed", missed.length, "cases", 0),
  ];
}

const stateOf = ({ copies, leftOver }: CaseResult): string =>
  `${copies.length === 0 ? "lost" : `once, on ${copies.join(" and ")}`}${leftOver > 0 ? `, ${leftOver} left over` : ""}`;

const lineOf = (cell: CaseResult): string =>
  `${cell.outcome}, the record says ${cell.runsOn ?? "nowhere"}; the VM runs ${stateOf(cell)}; ` +
  `${cell.recordsLost} records lost, ${cell.pagesWrong} pages wrong; true after ${(cell.trueAfterMs / 1000).toFixed(1)} s; ` +
  cell.message.slice(0, messageChars);

const messageChars = 160;

const pageOf = (cells: readonly CaseResult[]): string =>
  tableOf([
    ["phase", "what dies", "the move", "the VM runs", "records lost", "true after, s"],
    ...cells.map((cell) => [
      cell.phase,
      cell.fault,
      cell.outcome,
      stateOf(cell),
      String(cell.recordsLost),
      (cell.trueAfterMs / 1000).toFixed(1),
    ]),
  ]);

/** Restarts a lost VM on its existing disk. The record numbers reveal missing records. */
async function startAgain({ lab, vm, signal }: CaseContext): Promise<void> {
  for (const { name, uri } of lab.inventory().hosts) {
    for (const command of ["destroy", "undefine"])
      await runCommand(["virsh", "-c", uri, "--quiet", command, vm], signal).catch(() => undefined);
    await until(async () => (await lab.qemuPids(name, vm)).length === 0, `${vm} has left ${name}`, signal);
  }
  const [first] = lab.plan.hosts;
  await lab.startVm(vm, first?.node.name ?? "");
  await until(async () => ((await lab.guestStatus(vm))?.recordsWritten ?? 0) > 0, "the guest writes again", signal);
}
