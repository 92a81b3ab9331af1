/**
 * The packages, and which may import which, as docs/contributors/architecture.md says. This table is the only place
 * where they stand in code: a new package fails the test until it has a row.
 */
import { posix } from "node:path";
import { importsOf } from "./imports.ts";
import { dependenciesOf } from "./manifest.ts";
import { isTestCode } from "./repository.ts";
import type { SourceFile } from "./repository.ts";

type Package = {
  readonly mayUse: readonly string[];
  /** Knows no clock, no randomness, no file and no network: see purity.ts. */
  readonly isPure: boolean;
};

const decisions = ["migration", "fabric", "model"] as const;

const simulationsUse = ["controller", "config", "store", "simulator", "ports", "scheduler", ...decisions];
const commandsUse = [
  "adapters",
  "api",
  "config",
  "controller",
  "crash-runs",
  "election",
  "importers",
  "lab",
  "libvirt",
  "ovsdb",
  "planning",
  "ports",
  "report",
  "scenarios",
  "scheduler",
  "server",
  "simulator",
  "store",
  "web",
  ...decisions,
];

const packages: Readonly<Record<string, Package>> = {
  model: { mayUse: [], isPure: true },
  fabric: { mayUse: ["model"], isPure: true },
  migration: { mayUse: ["fabric", "model"], isPure: true },
  ports: { mayUse: decisions, isPure: true },
  scheduler: { mayUse: decisions, isPure: true },
  api: { mayUse: decisions, isPure: false },
  contracts: { mayUse: ["ports", ...decisions], isPure: true },
  simulator: { mayUse: ["contracts", "ports", ...decisions], isPure: false },
  libvirt: { mayUse: [], isPure: false },
  openflow: { mayUse: [], isPure: false },
  ovsdb: { mayUse: [], isPure: false },
  packets: { mayUse: [], isPure: true },
  lab: { mayUse: ["ports", "fabric", "model", "libvirt", "ovsdb", "packets"], isPure: false },
  config: { mayUse: ["api", "ports", "scheduler", ...decisions], isPure: false },
  store: { mayUse: ["config", "ports", ...decisions], isPure: false },
  adapters: { mayUse: ["config", "ports", "libvirt", "openflow", "ovsdb", "packets", ...decisions], isPure: false },
  controller: { mayUse: ["config", "ports", "scheduler", ...decisions], isPure: false },
  server: { mayUse: ["controller", "config", "api", "libvirt", "ports", ...decisions], isPure: false },
  web: { mayUse: ["api", "ports", "scheduler", ...decisions], isPure: false },
  election: { mayUse: ["controller", "config", "store", "simulator", "ports", "model"], isPure: false },
  importers: { mayUse: ["scheduler", ...decisions], isPure: false },
  planning: { mayUse: ["importers", "config", "scheduler", ...decisions], isPure: false },
  report: { mayUse: ["importers", "fabric", "model"], isPure: false },
  "crash-runs": { mayUse: simulationsUse, isPure: false },
  scenarios: { mayUse: ["crash-runs", "adapters", "api", ...simulationsUse], isPure: false },
  cli: { mayUse: commandsUse, isPure: false },
  "end-to-end": { mayUse: ["cli", "contracts", ...commandsUse], isPure: false },
};

/** The tests of these packages are one TypeScript project. A test may use every one of them, their fixtures, and the simulator. */
const testedTogether: ReadonlySet<string> = new Set(["ports", "config", "store", "adapters", "controller", "server"]);
const forTests = [...testedTogether, "contracts", "simulator", "api", "scheduler", "report"];

const scope = "@trunkline/";

/** Entries besides a package's index, and the packages that may import them. `model/records` loads zod. */
const furtherEntries: Readonly<Record<string, readonly string[]>> = { "model/records": ["api"] };

export function isPure(name: string): boolean {
  return packages[name]?.isPure === true;
}

/** The name of the package that a file belongs to, or undefined for benchmarks and tools. */
export function packageOf(path: string): string | undefined {
  return /^(?:packages\/[^/]+|libraries|testing)\/(?!bench\/)([^/]+)\//.exec(path)?.[1];
}

export const isInPackageSource = (path: string): boolean => path.includes(`/${packageOf(path)}/src/`);

export function wrongImportsOf(file: SourceFile): readonly string[] {
  const name = packageOf(file.path);
  if (name === undefined) return [];
  const owner = packages[name];
  if (owner === undefined) return [`${file.path}: package ${name} has no row in tools/repo-checks/packages.ts`];
  const isInTest = isTestCode(file.path);
  const isFree = testedTogether.has(name) && isInTest;
  // End-to-end tests read the files that the command writes, and need its modules for their names and types.
  const mayReach = isFree ? testedTogether : new Set(name === "end-to-end" ? [name, "cli"] : [name]);
  const allowed = new Set([...owner.mayUse, ...(isFree ? forTests : [])]);
  return importsOf(file.text).flatMap(({ specifier, line }) => {
    const wrong = specifier.startsWith(".")
      ? leavesPackage(file.path, specifier, mayReach)
      : wrongPackage(name, allowed, specifier, isInTest);
    return wrong === undefined ? [] : [`${file.path}:${line}: ${wrong}`];
  });
}

export function wrongDependenciesOf(manifest: SourceFile): readonly string[] {
  const name = packageOf(manifest.path);
  if (name === undefined) return [];
  const owner = packages[name];
  if (owner === undefined) return [`${manifest.path}: package ${name} has no row in tools/repo-checks/packages.ts`];
  const allowed = new Set([...owner.mayUse, ...(testedTogether.has(name) ? forTests : [])]);
  return dependenciesOf(manifest)
    .filter((dependency) => dependency.name.startsWith(scope))
    .map((dependency) => dependency.name.slice(scope.length))
    .filter((used) => !allowed.has(used))
    .map((used) => `${manifest.path}: ${name} must not import ${used}`);
}

function leavesPackage(path: string, specifier: string, mayReach: ReadonlySet<string>): string | undefined {
  const reached = packageOf(posix.normalize(posix.join(posix.dirname(path), specifier)));
  return reached !== undefined && mayReach.has(reached)
    ? undefined
    : `the relative import of ${specifier} leaves the package`;
}

function wrongPackage(
  from: string,
  allowed: ReadonlySet<string>,
  specifier: string,
  isInTest: boolean,
): string | undefined {
  if (!specifier.startsWith(scope)) return undefined;
  const [used = "", ...inner] = specifier.slice(scope.length).split("/");
  if (furtherEntries[specifier.slice(scope.length)]?.includes(from) === true) return undefined;
  const isTestEntry = inner.join("/") === "testing";
  if ((isTestEntry || used === "contracts") && !isInTest) return `only tests and fixtures may import ${specifier}`;
  if (inner.length > 0 && !isTestEntry) return `${specifier} is an inner file: import ${scope}${used}`;
  return allowed.has(used) ? undefined : `${from} must not import ${used}`;
}
