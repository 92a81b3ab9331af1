/** Exports the audit log to a file, verifies the file, and detects changes. */
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "@trunkline/adapters";
import { openStore } from "@trunkline/store";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { runProgram } from "../run-program.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-audit-"));
const file = join(folder, "audit.jsonl");

async function append(...subjects: readonly string[]): Promise<void> {
  const store = await openStore({ path: join(folder, "journal.db"), clock: systemClock });
  const entry = { actor: "ann", role: "operator", action: "moves.create", status: 202, requestId: "r" } as const;
  for (const subject of subjects) await store.audit.append({ ...entry, at: systemClock.timestamp(), subject });
  await store.close();
}

async function run(...args: readonly string[]): Promise<{ readonly code: number; readonly text: string }> {
  const written: string[] = [];
  const write = vi.spyOn(process.stdout, "write").mockImplementation((chunk) => written.push(String(chunk)) > 0);
  try {
    const code = await runProgram(["--state", folder, "audit", ...args]);
    return { code, text: written.join("") };
  } finally {
    write.mockRestore();
    process.exitCode = 0;
  }
}

beforeAll(async () => {
  await append("web1 h2", "dé h3", "web2 h2");
  writeFileSync(file, (await run("export")).text);
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

it("the audit log can be exported completely or from an entry on, and the export can be verified", async () => {
  const lines = readFileSync(file, "utf8").trimEnd().split("\n");
  expect(lines.map((line) => (JSON.parse(line) as { subject: string }).subject)).toEqual([
    "web1 h2",
    "dé h3",
    "web2 h2",
  ]);
  expect((await run("export", "--after", "2")).text).toBe(`${lines[2]}\n`);
  expect(await run("verify", file)).toMatchObject({
    code: 0,
    text: expect.stringContaining("3 entries, 1 to 3: none"),
  });
  // The web interface exports the newest entry first.
  writeFileSync(join(folder, "turned.jsonl"), lines.toReversed().join("\n"));
  expect((await run("verify", join(folder, "turned.jsonl"))).code).toBe(0);
});

it("an export that continues an earlier export can be verified together with it", async () => {
  const [part, joined] = [join(folder, "part.jsonl"), join(folder, "joined.jsonl")];
  const [first] = readFileSync(file, "utf8").split("\n");
  const { text: rest } = await run("export", "--after", "1");
  writeFileSync(part, rest);
  expect(await run("verify", part)).toMatchObject({ code: 1, text: expect.stringContaining("exported with --after") });
  writeFileSync(joined, `${first}\n${rest}`);
  expect((await run("verify", joined)).code).toBe(0);
});

it("the verification detects a changed line in an export, and a log that was replaced after the export", async () => {
  const forged = join(folder, "forged.jsonl");
  writeFileSync(forged, readFileSync(file, "utf8").replace("web1 h2", "web1 h9"));
  const { code, text } = await run("verify", forged, "--json");
  expect(code).toBe(1);
  expect(JSON.parse(text)).toMatchObject({ isWhole: false, problems: ["entry 1 was changed"] });

  await append("db1 h1");
  expect((await run("verify", file, "--compare")).code).toBe(0);
  rmSync(join(folder, "journal.db"));
  await append("web1 h2", "another", "web2 h2");
  expect(await run("verify")).toMatchObject({ code: 0 });
  expect(await run("verify", file, "--compare")).toMatchObject({
    code: 1,
    text: expect.stringContaining("the log was changed after the export"),
  });
});

it("the verification rejects other files, and the commands reject invalid options", async () => {
  writeFileSync(join(folder, "other.txt"), "{}\n");
  for (const args of [
    ["verify", join(folder, "other.txt")],
    ["verify", join(folder, "none")],
    ["verify", "--compare"],
  ])
    expect((await run(...args)).code).toBe(2);
  expect((await run("export", "--after", "x")).code).toBe(2);
});

it("the verification refuses a huge line, a folder and a malformed entry as wrong input", async () => {
  const [huge, malformed] = [join(folder, "huge.jsonl"), join(folder, "malformed.jsonl")];
  writeFileSync(huge, readFileSync(file));
  // Sparse, and longer than the longest string of Node.js.
  truncateSync(huge, 600 * 1024 ** 2);
  writeFileSync(malformed, readFileSync(file, "utf8").replace('"status"', '"vms":5,"status"'));
  for (const [path, message] of [
    [huge, "huge.jsonl:4 is not an entry of an audit log: it has more than"],
    [folder, "could not be read"],
    [malformed, "malformed.jsonl:1 is not an entry"],
  ] as const)
    expect(await run("verify", path, "--json")).toEqual({ code: 2, text: expect.stringContaining(message) });
});

it.each([
  [[2, 0, 1], []],
  [[0, 2, 1], []],
  [[2, 0], ["entries between 1 and 3 are missing or were changed"]],
  [[0, 1, 1, 2], ["entry 2 appears twice"]],
])("the lines %j of an export have the problems %j, also if they are long", async (order, problems) => {
  const lines = readFileSync(file, "utf8").split("\n");
  const path = join(folder, "ordered.jsonl");
  writeFileSync(path, order.map((at) => `${" ".repeat(100_000)}${lines[at]}`).join("\r\n"));
  expect(JSON.parse((await run("verify", path, "--json")).text)).toMatchObject({ first: 1, last: 3, problems });
});

it("an export without entries or without hashes fails, because nothing is verified", async () => {
  const whole = readFileSync(file, "utf8");
  const path = join(folder, "bare.jsonl");
  for (const text of ["", whole.replaceAll(/,"previous":.*\}/g, "}")]) {
    writeFileSync(path, text);
    expect(await run("verify", path)).toEqual({ code: 1, text: expect.stringMatching(/^nothing was verified: .*\n$/) });
  }
  writeFileSync(path, whole.replace(/,"previous":.*\}\n$/, "}\n"));
  expect(await run("verify", path)).toEqual({ code: 0, text: expect.stringContaining("1 to 3: 2 could be verified") });
});
