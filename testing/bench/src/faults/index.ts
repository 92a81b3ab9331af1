/**
 * `faults [--only CASE] [--transport zstd|relay] [--release NAME]`
 *
 * Kills each participant of a migration in each of its phases, on lab hosts with a running service. Checks the number
 * of running copies of the VM, the service's record of the migration, and the data of the guest. Without `--release`,
 * zstd runs on Debian testing, and the relay on Debian 13.
 *
 * Without `--transport`, the faults of the guest's pause follow in a second lab. `--only pause` selects all of them.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Lab } from "@trunkline/lab";
import { TrunklineError } from "@trunkline/model";
import { withLab, withTopology } from "../bench-lab.ts";
import { atMost } from "../bench-result.ts";
import type { Bar, BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { ServiceProcess } from "../service-process.ts";
import { until } from "../split-brain/command.ts";
import { tableOf } from "../table.ts";
import { LocalDisk } from "../transfer/local-disk.ts";
import { withHosts } from "../transfer/test-bed.ts";
import { withAdministrator } from "../transfer/topology.ts";
import { nameOf, pauseCases } from "./pause-faults.ts";
import { runPauseCases } from "./pause-run.ts";
import { runCase, sourceAndTarget } from "./fault-case.ts";
import type { CaseResult, CaseContext } from "./fault-case.ts";
import { faults, phases, relayFaults } from "./faults.ts";
import type { Fault, Phase } from "./faults.ts";

export const description = "result of a migration when a participant crashes, for all participants and phases";

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { only, release } = options.args;
  const words = only?.split(",") ?? (options.quick || transportOf(options.args) !== "plain" ? [] : ["pause"]);
  const pauses = pauseCases.filter((one) => words.some((word) => [nameOf(one), one.fault, "pause"].includes(word)));
  const parts = only !== undefined && pauses.length > 0 ? [] : [await runWithService(options)];
  if (pauses.length > 0)
    parts.push(
      await withTopology(options, withAdministrator(release), async (lab) => await runPauseCases(lab, pauses, options)),
    );
  return {
    figures: Object.fromEntries(parts.flatMap(({ figures }) => Object.entries(figures))),
    bars: parts.flatMap(({ bars }) => bars),
    table: parts.map(({ table }) => table).join("\n\n"),
  };
}

async function runWithService(options: BenchOptions): Promise<BenchResult> {
  const wanted = selectedCases(options);
  const work = async (lab: Lab): Promise<BenchResult> => {
    const state = mkdtempSync(join(tmpdir(), "tl-faults-"));
    try {
      return await runAll(lab, state, wanted, options);
    } finally {
      rmSync(state, { recursive: true });
    }
  };
  return await (transportOf(options.args) !== "plain"
    ? withHosts(options, { count: 1, memoryMiB: 256 }, work)
    : withLab(options, work));
}

type FaultCase = readonly [Fault, Phase] | readonly [Fault, Phase, "disk"];

const transportOf = ({ transport }: BenchOptions["args"]): CaseContext["transport"] =>
  transport === "zstd" || transport === "relay" ? transport : "plain";

const casesOf = (some: readonly Fault[], during: readonly Phase[]): readonly FaultCase[] =>
  during.flatMap((phase) => some.map((fault): FaultCase => [fault, phase]));

/** The cases with a local disk come last, because the VM keeps the disk. */
const relayCases: readonly FaultCase[] = [
  ...casesOf([...faults, ...relayFaults], ["preparing", "copying", "switching"]),
  ...casesOf(relayFaults, ["copying", "switching"]).map(([fault, phase]): FaultCase => [fault, phase, "disk"]),
];

/** `--only "controller/copying"` selects a single case, `--only controller` or `--only copying,switching` several. */
function selectedCases({ quick, args }: BenchOptions): readonly FaultCase[] {
  const all = transportOf(args) === "relay" ? relayCases : casesOf(faults, phases);
  const { only } = args;
  if (only === undefined) return quick ? all.filter((place) => quickCases.has(place.join("/"))) : all;
  const found = all.filter((place) =>
    only.split(",").some((one) => one === place.join("/") || place.some((word) => word === one)),
  );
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
    transport: transportOf(args),
    service: await ServiceProcess.start(lab.name, state, signal),
    restartService: async () => {
      context.service = await ServiceProcess.start(lab.name, state, signal);
    },
    signal,
  };
  const cells: CaseResult[] = [];
  const missed: FaultCase[] = [];
  try {
    // Otherwise a link that was down can close its host for the next five minutes.
    await context.service.set("failover.emptyCutOffHosts", false);
    for (const [fault, phase, disk] of wanted) {
      if (disk !== undefined)
        context.disk ??= await new LocalDisk(lab, signal).attach(
          context.vm,
          (await sourceAndTarget(context)).source,
          256,
        );
      const cell = await runCase(context, fault, phase);
      log(
        `${fault} in ${phase}${disk === undefined ? "" : " with a disk"}: ${cell === undefined ? "the phase ended too early" : lineOf(cell)}`,
      );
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
    atMost(
      "programs that were left on the hosts",
      sum(({ programsLeft }) => programsLeft),
      "processes",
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
      cell.copiesDisk ? `${cell.phase}, with a disk` : cell.phase,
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
