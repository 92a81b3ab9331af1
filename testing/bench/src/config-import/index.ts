/**
 * Measures the import of switch configurations. Without options it imports generated networks of two sizes.
 * `--data FOLDER` imports each file below the folder, and compares the examples of Arista AVD with their source data.
 * `--designs FOLDER` removes each needed VLAN from each trunk of the network in each subfolder; with `--quick`
 * one VLAN.
 */
import { writeFabricDocument } from "@trunkline/fabric";
import { importConfigs } from "@trunkline/importers";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { corpusResult } from "./corpus.ts";
import { generatedConfigs } from "./generated-configs.ts";
import { removalResult } from "./removals.ts";

export const description = "import of switch configurations: time; with --data or --designs, results on public files";

export async function run({ args, quick, log }: BenchOptions): Promise<BenchResult> {
  if (args["data"] !== undefined) return corpusResult(args["data"]);
  if (args["designs"] !== undefined) return removalResult(args["designs"], quick ? 1 : Infinity, log);
  const count = Number(args["switches"] ?? (quick ? 100 : 500));
  const [, small = 0, large = 0] = [count / 10, count / 10, count].map(secondsFor);
  const memoryMiB = Math.round(process.resourceUsage().maxRSS / 1024);
  return {
    figures: { switches: count, seconds: large, secondsOfATenth: small, memoryMiB },
    bars: [
      atMost("processor time per switch", (1000 * large) / count, "ms", 20),
      atMost("time for ten times the input", large / small, "times", 15),
    ],
    table: `${count / 10} switches: ${small.toFixed(2)} s\n${count} switches: ${large.toFixed(2)} s, ${memoryMiB} MiB`,
  };
}

function secondsFor(switches: number): number {
  const files = generatedConfigs(switches);
  const start = process.cpuUsage();
  writeFabricDocument(importConfigs(files).fabric);
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1e6;
}
