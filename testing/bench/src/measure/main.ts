/**
 * `npm run measure [FOLDER]`
 *
 * Runs the benchmarks of docs/reference/measurements.md, and writes their tables there and into the README. FOLDER keeps
 * the result of each benchmark, so that the same command resumes an interrupted run. A benchmark that fails, or that
 * shows a wrong result, ends the run before a page is written.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { slowExitCode } from "../bench-result.ts";
import type { Bar } from "../bench-result.ts";
import { describeMachine } from "../machine.ts";
import type { Machine } from "../machine.ts";
import { withTables } from "./page.ts";
import { figuresSchema, optionsOf } from "./results.ts";
import { manualTables, readmeTables } from "./tables.ts";

interface Result {
  readonly conditions: string;
  readonly figures: unknown;
  readonly bars: readonly Bar[];
}

const root = fileURLToPath(new URL("../../../../", import.meta.url));
const pages = { manual: "docs/reference/measurements.md", readme: "README.md" } as const;

const git = (...words: readonly string[]): string => execFileSync("git", words, { cwd: root, encoding: "utf8" }).trim();
const say = (line: string): void => void process.stderr.write(`${line}\n`);

function fail(message: string): never {
  say(`error: ${message}`);
  process.exit(1);
}

const conditionsOf = (commit: string, { cores, cpu, memoryMiB, kernel, libvirt, qemu, node }: Machine): string =>
  `Measured at commit ${commit}, on ${cores} cores (${cpu}) with ${Math.round(memoryMiB / 1024)} GiB, ` +
  `Linux ${/^\d+\.\d+/.exec(kernel)?.[0]}, libvirt ${libvirt}, QEMU ${qemu} and Node ${node}.`;

function measure(name: string, options: string, conditions: string): Result {
  if (git("status", "--porcelain", "--", ".", `:!${pages.manual}`, `:!${pages.readme}`) !== "")
    fail("the figures name a commit, so commit your changes first");
  const command = `npm run --silent bench ${name} -- --json ${options}`.trim();
  say(`== ${command}`);
  const [program = "", ...words] = command.split(" ");
  const { status, stdout } = spawnSync(program, words, {
    cwd: root,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
    maxBuffer: Infinity,
  });
  if (status !== 0 && status !== slowExitCode) fail(`${name} failed: ${stdout}`);
  const { figures, bars } = JSON.parse(stdout) as Omit<Result, "conditions">;
  return { conditions, figures, bars };
}

function edit(page: string, change: (text: string) => string): void {
  writeFileSync(join(root, page), change(readFileSync(join(root, page), "utf8")));
  say(`wrote ${page}`);
}

const commit = git("rev-parse", "--short=8", "HEAD");
const folder = resolve(process.argv[2] ?? join(root, "tmp", `measured-${commit}`));
const present = conditionsOf(commit, await describeMachine());
const results = new Map<string, Result>();
mkdirSync(folder, { recursive: true });
for (const [name, options] of Object.entries(optionsOf)) {
  const file = join(folder, `${name}.json`);
  if (!existsSync(file)) writeFileSync(file, JSON.stringify(measure(name, options, present)));
  const result = JSON.parse(readFileSync(file, "utf8")) as Result;
  for (const { what, value, limit } of result.bars.filter(({ holds }) => !holds))
    say(`missed  ${name}: ${what}: ${value} (limit ${limit})`);
  results.set(name, result);
}
const [conditions = present, other] = new Set([...results.values()].map((result) => result.conditions));
if (other !== undefined) fail(`${folder} mixes two commits or machines; use an empty folder\n${conditions}\n${other}`);
const figures = figuresSchema.parse(Object.fromEntries([...results].map(([name, result]) => [name, result.figures])));
edit(pages.manual, (text) => withTables(text, manualTables(figures)).replace(/^Measured at .*/m, conditions));
edit(pages.readme, (text) => withTables(text, readmeTables(figures)));
