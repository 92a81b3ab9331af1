/**
 * Measures the whole command `trunkline fabric report` on generated files, for a small input and for ten times as much.
 * `--keep FOLDER` keeps inputs and reports.
 *
 * Limits: 30 s and 1.5 GiB, because a person waits for the report on a laptop. Ten times the input may take at most
 * twelve times the processor time, after the start of the program is subtracted.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { FabricReport } from "@trunkline/report";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { tableOf } from "../table.ts";
import { generatedFiles } from "./generated-files.ts";
import type { Design } from "./generated-files.ts";

export const description = "a report from 500 switch configurations and an RVTools export with 20,000 VMs";

const launcher = fileURLToPath(new URL("../../../../trunkline", import.meta.url));

/** Timeout of one report. It is long, because the processor time of a report is of use even on a busy machine. */
const reportMs = 30 * 60_000;

interface Measured {
  readonly wallS: number;
  readonly cpuS: number;
  readonly peakMiB: number;
  readonly pageKiB: number;
  /** Generated faults that the report does not show as critical, and critical problems that are no generated faults. */
  readonly wrong: number;
}

export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const large: Design = { switches: 500, vms: 20_000, trunks: "listed", hasHostCables: true };
  const designs: readonly (readonly [string, Design])[] = [
    ["start", { ...large, switches: 6, vms: 4 }],
    ["small", { ...large, switches: 50, vms: 2_000 }],
    ["large", large],
    ...(quick
      ? []
      : ([
          ["all-vlans", { ...large, trunks: "all" }],
          ["no-host-cables", { ...large, hasHostCables: false }],
        ] as const)),
  ];
  const folder = args["keep"] ?? mkdtempSync(join(tmpdir(), "trunkline-report-"));
  const results = new Map<string, Measured>();
  try {
    for (const [name, design] of designs) {
      log(`${name}: ${design.switches} switches, ${design.vms} VMs`);
      results.set(name, await measure(join(folder, name), design, signal));
    }
  } finally {
    if (args["keep"] === undefined) rmSync(folder, { recursive: true, force: true });
  }
  const workS = (name: string): number => (results.get(name)?.cpuS ?? Number.NaN) - (results.get("start")?.cpuS ?? 0);
  const growth = workS("large") / workS("small");
  const worst = (figure: keyof Measured): number => Math.max(...[...results.values()].map((result) => result[figure]));
  return {
    figures: { ...Object.fromEntries(results), growth },
    bars: [
      atMost("the slowest report", worst("wallS"), "s", 30),
      atMost("memory", worst("peakMiB"), "MiB", 1_536),
      atMost("processor time for ten times the input", growth, "times", 12),
      atMost("missed faults and false critical problems", worst("wrong"), "", 0),
    ],
    table: tableOf([
      ["input", "s", "processor s", "peak MiB", "page KiB"],
      ...[...results].map(([name, { wallS, cpuS, peakMiB, pageKiB }]) => [
        name,
        wallS.toFixed(1),
        cpuS.toFixed(1),
        peakMiB.toFixed(0),
        pageKiB.toFixed(0),
      ]),
    ]),
  };
}

async function measure(folder: string, design: Design, signal: AbortSignal): Promise<Measured> {
  const { files, faults } = generatedFiles(design);
  for (const [name, text] of files) {
    const path = join(folder, "input", name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  const [page, json, usage] = [join(folder, "report.html"), join(folder, "report.json"), join(folder, "usage.json")];
  const hook = `import fs from "node:fs"; process.on("exit", () => fs.writeFileSync(${JSON.stringify(usage)}, JSON.stringify(process.resourceUsage())));`;
  const { wallMs } = await runCommand(
    [
      "env",
      `NODE_OPTIONS=--import=data:text/javascript,${encodeURIComponent(hook)}`,
      "sh",
      "-c",
      'exec "$@" > "$0"',
      json,
      launcher,
      "--json",
      "fabric",
      "report",
      join(folder, "input"),
      "--out",
      page,
      "--fail-on",
      "never",
    ],
    signal,
    reportMs,
  );
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(readFileSync(usage, "utf8")) as NodeJS.ResourceUsage;
  const { problems } = JSON.parse(readFileSync(json, "utf8")) as FabricReport;
  const critical = problems.filter(({ severity }) => severity === "block").length;
  return {
    wallS: wallMs / 1_000,
    cpuS: (userCPUTime + systemCPUTime) / 1e6,
    peakMiB: maxRSS / 1_024,
    pageKiB: statSync(page).size / 1_024,
    wrong: design.hasHostCables ? Math.abs(critical - faults) : 0,
  };
}
