/**
 * Runs the commands of the README, Start and Tasks with the real program, each page on a new simulated cluster. The output
 * must contain every line that a page shows, apart from its numbers. Needs no hosts, but takes minutes. docs.test.ts of
 * the package `cli` parses the commands that cannot run here.
 */
import { mkdtempSync, readFileSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { until } from "./testing/faults.fixture.ts";
import { startService } from "./testing/service.fixture.ts";

const root = join(import.meta.dirname, "../../..");

interface Example {
  readonly command: string;
  readonly output: readonly string[];
}

/** The reasons why a command cannot run on the simulated cluster, with the pattern of such commands. */
const cannotRun = {
  "names the reader's own machines or files": /\b(?:kvm\d|web1|vm1|pve\d|vcenter|leaf\d|ID)\b|</,
  "starts, stops or replaces a controller": /^(?:serve|lab|store) |^demo$/,
  "needs what an omitted command has set up": /^(?:alarm test|manager test|token remove|host update (?:continue|show))/,
  "takes many minutes": /^host (?:update run --pause|reboot )/,
  "needs real hosts": /^drill\b/,
  "needs a cluster with spare hosts": /^host test-wake/,
};

const pages = ["README.md", ...["docs/start", "docs/tasks"].flatMap((folder) => filesIn(folder))]
  .map((page) => ({ page, examples: examplesOf(readFileSync(join(root, page), "utf8")).filter(canRun) }))
  .filter(({ examples }) => examples.length > 0);

it("finds the commands and their output", () => {
  const examples = pages.flatMap((page) => page.examples);
  expect(examples.length).toBeGreaterThan(70);
  expect(examples.filter(({ output }) => output.length > 0).length).toBeGreaterThan(15);
});

it.each(pages)("the commands of $page work, and print what it shows", async ({ examples }) => {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-manual-"));
  symlinkSync(join(root, "examples"), join(folder, "examples"));
  const service = await startService({ state: folder, args: ["--simulated"] });
  const vms = async () => (await service.client.call("vms.list", {}, service.asked())).items;
  const problems: string[] = [];
  try {
    await until(async () => (await vms()).every(({ cpuUsedRatio }) => cpuUsedRatio !== null));
    for (const { command, output } of examples) {
      const args = (command.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', ""));
      // The page tells the reader to wait for the shutdown.
      if (command.startsWith("vm start "))
        await until(async () => (await vms()).some(({ name, power }) => name === args[2] && power === "shutoff"));
      const { stdout, stderr } = await new RunningCommand(args, { TRUNKLINE_STATE: folder }, ["env", "-C", folder])
        .ended;
      const printed = `${stderr}\n${stdout}`;
      const missing = output.filter((line) => !withoutNumbers(printed).includes(withoutNumbers(line)));
      if (missing.length > 0 || /^error:/m.test(printed))
        problems.push(`trunkline ${command}\n${printed}\nmissing:\n${missing.join("\n")}`);
    }
  } finally {
    await service.stopped();
    rmSync(folder, { recursive: true });
  }
  expect(problems).toEqual([]);
});

function filesIn(folder: string): readonly string[] {
  return readdirSync(join(root, folder)).map((name) => `${folder}/${name}`);
}

/** Finds the commands in indented blocks. The lines after a command with `$` are its output, and `…` omits some. */
function examplesOf(markdown: string): readonly Example[] {
  const found = markdown.matchAll(/^ {4}(?:\$ trunkline (.*)\n((?: {4}(?!\$).*\n)*)|(?:\.\/)?trunkline (.*))/gm);
  return [...found].map(([, shown, output = "", typed = ""]) => ({
    command: (shown ?? typed).replace(/\s+#.*/, ""),
    output: output.split("\n").filter((line) => !["", "…"].includes(line.trim())),
  }));
}

function canRun({ command, output }: Example): boolean {
  const text = [command, ...output].join("\n");
  return !Object.values(cannotRun).some((pattern) => pattern.test(text));
}

/** Also removes IDs and line breaks, because the pages wrap long lines. */
function withoutNumbers(text: string): string {
  return text
    .replaceAll(/\b[\da-f]{8}\b|\d+(?:\.\d+)?/g, "0")
    .replaceAll(/\s+/g, " ")
    .trim();
}
