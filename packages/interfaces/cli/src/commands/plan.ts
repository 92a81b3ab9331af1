import type { Command } from "commander";
import { TrunklineError } from "@trunkline/model";
import { clustersOf, onNewHosts, readEstate } from "@trunkline/importers";
import type { NewHosts } from "@trunkline/importers";
import { planCluster, watcherPlan } from "@trunkline/planning";
import type { GlobalOptions } from "../context.ts";
import { printExportedPlan } from "../output/exported-plan.ts";
import { clusterPlanText } from "../output/plan-text.ts";
import { note, printJson, printText } from "../output/print.ts";
import { thresholdOf } from "./automation/threshold.ts";
import { paragraphs } from "../output/lines.ts";

interface PlanCommandOptions extends GlobalOptions {
  readonly hosts?: string;
  readonly cores?: string;
  readonly memory?: string;
  readonly export?: string;
  readonly threshold: string;
}

export function addPlanCommand(program: Command): void {
  program
    .command("plan")
    .argument("<files...>", "lists from RVTools, Proxmox VE or OpenStack")
    .option("--hosts <count>", "plan for this number of equal, new hosts")
    .option("--cores <count>", "processor cores of each new host")
    .option("--memory <gib>", "memory of each new host in GiB")
    .option("--threshold <1|2|3|4|5>", "migration threshold of load balancing", "3")
    .option("--export <watcher>", "print the migrations for OpenStack as an action plan of Watcher")
    .description("show how another system's VMs would run on libvirt hosts")
    .action((files: readonly string[], _: unknown, command: Command) => {
      plan(files, command.optsWithGlobals<PlanCommandOptions>());
    });
}

function plan(files: readonly string[], options: PlanCommandOptions): void {
  const newHosts = newHostsOf(options);
  const read = readEstate(files, { needsHosts: newHosts === undefined });
  const { estate, rules } = read;
  const divided = newHosts === undefined ? clustersOf(estate, rules) : onNewHosts(estate, rules, newHosts);
  const planned = { threshold: thresholdOf(options.threshold), nightRatio, takenAt: new Date().toISOString() } as const;
  const plans = divided.clusters.map((cluster) => planCluster(cluster, planned));
  const [system, notes] = [estate.system, [...read.notes, ...divided.notes]];
  if (options.export !== undefined) {
    // The lists of OpenStack are one cluster.
    const [[cluster], [first]] = [divided.clusters, plans];
    const isPossible = options.export === "watcher" && system === "OpenStack" && newHosts === undefined;
    if (!isPossible || cluster === undefined || first === undefined)
      throw new TrunklineError(
        "usage.invalid",
        "--export works only as --export watcher, for OpenStack and without --hosts",
      );
    for (const text of notes) note(text);
    printExportedPlan("watcher", watcherPlan(cluster, first, planned.takenAt), options.json === true);
    return;
  }
  if (options.json === true) {
    printJson({ system, notes, clusters: plans });
    return;
  }
  for (const text of notes) note(text);
  printText(paragraphs(plans.map((each) => clusterPlanText(each, nightRatio, newHosts !== undefined))));
}

function newHostsOf({ hosts, cores, memory }: PlanCommandOptions): NewHosts | undefined {
  if (hosts === undefined && cores === undefined && memory === undefined) return undefined;
  const [count, threads, gib] = [countOf("--hosts", hosts), countOf("--cores", cores), countOf("--memory", memory)];
  return { count, threads, memoryMiB: gib * 1_024 };
}

function countOf(option: string, text: string | undefined): number {
  if (text !== undefined && /^[1-9]\d{0,4}$/.test(text)) return Number(text);
  throw new TrunklineError(
    "usage.invalid",
    text === undefined ? `new hosts also need ${option}` : `${option} ${text} is not a whole number from 1 to 99999`,
  );
}

/** Share of the CPU demand that remains at night. Most files have a single reading from the day. */
const nightRatio = 0.5;
