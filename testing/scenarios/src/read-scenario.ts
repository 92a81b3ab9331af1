/**
 * Reads a scenario folder. `cluster.yaml` is required. Optional files are `events.yaml`, `fabric.yaml` (a fabric
 * document), `config.yaml` (of `trunkline serve`), `expected.yaml` (the expected placements) and `expected.log` (the
 * exact log). Everything is checked before the run, and all errors of a file are reported together.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import type { z } from "zod";
import { readConfig, readTextFile } from "@trunkline/config";
import type { ServiceConfig } from "@trunkline/config";
import { parseFabricDocument } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { TrunklineError, messageOf } from "@trunkline/model";
import { expectationsSchema } from "./expectations.ts";
import type { Expectations } from "./expectations.ts";
import { clusterSchema, eventsSchema } from "./scenario-schema.ts";
import type { ScenarioCluster, ScenarioEvent } from "./scenario-schema.ts";
import { adapterLimits } from "@trunkline/adapters";

export interface Scenario {
  readonly name: string;
  readonly cluster: ScenarioCluster;
  readonly events: readonly ScenarioEvent[];
  readonly fabric: Fabric | undefined;
  readonly config: ServiceConfig;
  readonly expected: Expectations | undefined;
}

export const isScenarioFolder = (path: string): boolean => existsSync(join(path, clusterFile));

const bundled = fileURLToPath(new URL("../bundled/", import.meta.url));

/** @returns the folder for a path, `scenarios/NAME` or NAME. Bundled scenarios are found from any working directory. */
export const scenarioFolder = (named: string): string | undefined =>
  [named, ...(/^(?:scenarios\/)?[\w-]+\/?$/.test(named) ? [join(bundled, basename(named))] : [])].find(
    isScenarioFolder,
  );

export function readScenario(folder: string): Scenario {
  const cluster = readPart(join(folder, clusterFile), clusterSchema);
  const eventsPath = join(folder, "events.yaml");
  const events = existsSync(eventsPath) ? readPart(eventsPath, eventsSchema) : [];
  const expectedPath = join(folder, "expected.yaml");
  const expected = existsSync(expectedPath) ? readPart(expectedPath, expectationsSchema) : undefined;
  const problems = [
    ...clusterProblems(cluster),
    ...events.flatMap((event) => eventProblems(event, cluster)),
    ...(expected === undefined ? [] : expectationProblems(expected, cluster)),
  ];
  if (problems.length > 0) throw invalid(folder, problems);
  const fabricPath = join(folder, "fabric.yaml");
  const configPath = join(folder, "config.yaml");
  return {
    name: basename(resolve(folder)),
    cluster,
    events: events.toSorted((one, other) => (one.at < other.at ? -1 : Number(one.at > other.at))),
    fabric: existsSync(fabricPath)
      ? parseFabricDocument(readTextFile(fabricPath, "fabric.missing", adapterLimits.documentBytes), fabricPath)
      : undefined,
    config: existsSync(configPath) ? readConfig(configPath) : balancesItself(readConfig()),
    expected,
  };
}

export function expectedLog(folder: string): string | undefined {
  const path = join(folder, "expected.log");
  return existsSync(path) ? readFileSync(path, "utf8") : undefined;
}

const clusterFile = "cluster.yaml";

/** Scenarios use automatic balancing by default. */
const balancesItself = (config: ServiceConfig): ServiceConfig => ({
  ...config,
  balance: { ...config.balance, automation: "full" },
});

function readPart<Schema extends z.ZodType>(path: string, schema: Schema): z.output<Schema> {
  let data: unknown;
  try {
    data = parse(readTextFile(path, "usage.invalid", adapterLimits.documentBytes));
  } catch (cause) {
    if (cause instanceof TrunklineError) throw cause;
    throw new TrunklineError("usage.invalid", `${path} could not be read: ${messageOf(cause)}`, { cause });
  }
  const result = schema.safeParse(data);
  if (result.success) return result.data;
  throw invalid(
    path,
    result.error.issues.map(({ path: keys, message }) => `${keys.map(String).join(".") || "document"}: ${message}`),
  );
}

function clusterProblems({ begins, ends, hosts, vms, rules }: ScenarioCluster): readonly string[] {
  const names = [...hosts, ...vms].map(({ name }) => name);
  const doubled = names.filter((name, at) => names.indexOf(name) !== at);
  return [
    ...(begins < ends ? [] : [`it ends at ${ends}, which is not after ${begins}`]),
    ...doubled.map((name) => `the name ${name} is given twice`),
    ...vms.flatMap(({ name, host }) => unknownOf(hosts, [host], `the host of ${name}`)),
    ...rules.flatMap((rule) => ruleProblems(rule, { hosts, vms })),
  ];
}

function eventProblems(event: ScenarioEvent, cluster: ScenarioCluster): readonly string[] {
  const { hosts, vms, begins, ends } = cluster;
  const what = `${event.at} ${event.kind}`;
  const isOutside = event.at < begins || event.at >= ends;
  return [
    ...(isOutside ? [`${what}: the scenario lasts from ${begins} to ${ends}`] : []),
    ...("host" in event ? unknownOf(hosts, [event.host], what) : []),
    ...("vm" in event ? unknownOf(vms, [event.vm], what) : []),
    ...(event.kind === "load" ? unknownOf(vms, Object.keys(event.cpuDemand), what) : []),
    ...(event.kind === "rule-added" ? ruleProblems(event.rule, cluster) : []),
  ];
}

function expectationProblems(expected: Expectations, cluster: ScenarioCluster): readonly string[] {
  const { hosts, vms, begins, ends } = cluster;
  const { states, neverMoved, neverTargets } = expected;
  const where = "expected.yaml";
  const hostNames = states.flatMap((state) => [
    ...Object.values(state.vms).filter((host) => host !== null),
    ...Object.keys(state.vmCounts),
    ...Object.keys(state.hosts),
  ]);
  return [
    ...states
      .filter(({ at = ends }) => at <= begins || at > ends)
      .map(({ at }) => `${where}: the state at ${at} must be after ${begins}, and at ${ends} at the latest`),
    ...unknownOf(vms, [...neverMoved, ...states.flatMap((state) => Object.keys(state.vms))], where),
    ...unknownOf(hosts, [...neverTargets, ...hostNames], where),
  ];
}

const ruleProblems = (
  { name, vms, hosts }: ScenarioCluster["rules"][number],
  known: Pick<ScenarioCluster, "hosts" | "vms">,
): readonly string[] => [
  ...unknownOf(known.vms, vms, `rule ${name}`),
  ...unknownOf(known.hosts, hosts, `rule ${name}`),
];

const unknownOf = (
  known: readonly { readonly name: string }[],
  names: readonly string[],
  where: string,
): readonly string[] =>
  names.filter((name) => !known.some((one) => one.name === name)).map((name) => `${where}: there is no ${name}`);

const invalid = (path: string, problems: readonly string[]): TrunklineError =>
  new TrunklineError("usage.invalid", `${path} is no scenario:\n  ${problems.join("\n  ")}`, {
    details: { path, problems },
  });
