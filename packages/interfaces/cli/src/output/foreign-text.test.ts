/** Text from guests, hosts and imported files neither controls the terminal nor adds lines. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrunklineError, tableLines } from "@trunkline/model";
import { expect, it, onTestFinished, vi } from "vitest";
import { runProgram } from "../run-program.ts";
import { terminalText } from "./lines.ts";
import { printError, writeDocumentTo } from "./print.ts";
import { ProgressBar } from "./progress-bar.ts";
import { factLines } from "./units.ts";

const foreign = "a\u001B[31m\u009B\u202E\r\n  forged";
const shown = String.raw`a\u001b[31m\u009b\u202e\r\n  forged`;

async function outputOf(work: () => unknown): Promise<string> {
  let text = "";
  const write = (chunk: unknown): boolean => (text += String(chunk)) !== "";
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockImplementation(write));
  try {
    await work();
    return text;
  } finally {
    for (const spy of spies) spy.mockRestore();
    process.exitCode = 0;
  }
}

it("our colours and line breaks stay, and those of a value become text", () => {
  const script = `import { colours } from "./colours.ts";
    import { terminalText } from "./lines.ts";
    const foreign = process.argv[1];
    process.stdout.write(terminalText([colours.red("BLOCK") + " " + foreign, ["", colours.bold(foreign)], "Büro 東京"]));`;
  const words = ["--conditions=source", "--input-type=module", "--eval", script, foreign];
  const options = { cwd: import.meta.dirname, env: { FORCE_COLOR: "1" }, encoding: "utf8" } as const;
  expect(execFileSync(process.execPath, words, options)).toBe(
    `\u001B[31mBLOCK\u001B[39m ${shown}\n\n\u001B[1m${shown}\u001B[22m\nBüro 東京`,
  );
});

it("a fact and a row of a table stay one line, and the columns stay aligned", () => {
  expect(terminalText(factLines([["Guest OS", foreign]], 8))).toBe(`  Guest OS  ${shown}`);
  const columns = [
    { title: "VM", value: (name: string) => name },
    { title: "HOST", value: () => "h1" },
  ];
  expect(tableLines([foreign], columns)).toEqual([`${"VM".padEnd(shown.length)}  HOST`, `${shown}  h1`]);
});

it.each([
  [`there is no VM ${foreign}`, `there is no VM ${shown}\n`],
  ["no host can take web:\n  h1: full\n  h2: full", "no host can take web:\n  h1: full\n  h2: full\n"],
])("an error has further lines only for a list: %j", async (message, expected) => {
  const error = new TrunklineError("vm.unknown", message, { hint: foreign });
  expect(await outputOf(() => printError(error, false))).toContain(`${expected}  ${shown}\n`);
  expect(JSON.parse(await outputOf(() => printError(error, true)))).toMatchObject({ error: { message } });
});

it("the progress bar shows its activity as text", () => {
  const write = vi.fn<(text: string) => void>();
  new ProgressBar({ isTTY: true, columns: 200, write }, "xterm").show({ ratio: 0, remainingMs: 1, activity: foreign });
  expect(write).toHaveBeenCalledWith(expect.stringContaining(shown));
});

it.each([
  [true, "<a>\n\t\\u009b</a>\n"],
  [false, "<a>\n\t\u009B</a>\n"],
])("a document is exact except on a terminal (%s)", (isTTY, expected) => {
  const write = vi.fn<(text: string) => void>();
  writeDocumentTo({ isTTY, write }, "<a>\n\t\u009B</a>\n");
  expect(write).toHaveBeenCalledWith(expected);
});

it("`plan` shows the name of a cluster as text, and exactly with --json", async () => {
  const folder = mkdtempSync(join(tmpdir(), "trunkline-names-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync(join(import.meta.dirname, "../../../../../examples/two-sites/rvtools"), folder, { recursive: true });
  const name = "Production\u001B]0;title\u0007\nforged";
  for (const file of ["vInfo.csv", "vHost.csv"].map((base) => join(folder, base)))
    writeFileSync(file, readFileSync(file, "utf8").replaceAll(",Production", `,"${name}"`));
  expect(await outputOf(async () => await runProgram(["plan", folder]))).toContain(
    String.raw`cluster Production\u001b]0;title\u0007\nforged: `,
  );
  expect(await outputOf(async () => await runProgram(["plan", folder, "--json"]))).toContain(JSON.stringify(name));
});
