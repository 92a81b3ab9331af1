import { createReadStream, existsSync } from "node:fs";
import type { AnswerOf, Client } from "@trunkline/api";
import { unreadable } from "@trunkline/config";
import { ChainCheck, auditLineOf } from "@trunkline/store";
import { TrunklineError, countText } from "@trunkline/model";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import type { GlobalOptions } from "../context.ts";
import { exitCode, printDocument, printJson, printText } from "../output/print.ts";

type Entry = AnswerOf<"audit.list">["items"][number];

const readOnly = { acts: false, needsInventory: false } as const;
const readAtOnce = 1_000;
/** Longest line of an export. Entries have a few hundred characters, and more only with many changed values. */
const lineChars = 8 * 1024 * 1024;

export interface ExportOptions extends GlobalOptions {
  readonly after?: string;
}

export async function exportAudit(options: ExportOptions): Promise<void> {
  const { after = "0" } = options;
  if (!/^\d{1,15}$/.test(after))
    throw new TrunklineError("usage.invalid", `--after ${after} is not the number of an entry`);
  await withClient(options, readOnly, async ({ client }) => {
    for await (const entry of entriesOf(client, Number(after))) printDocument(auditLineOf(entry));
  });
}

export interface VerifyOptions extends GlobalOptions {
  readonly compare?: boolean;
}

export async function verifyAudit(file: string | undefined, options: VerifyOptions): Promise<void> {
  if (options.compare === true && file === undefined)
    throw new TrunklineError("usage.invalid", "--compare needs an exported file to compare with the log");
  const check = new ChainCheck();
  const problems: string[] = [];
  let oldest: Entry | undefined;
  let newest: Entry | undefined;
  for await (const entry of file === undefined ? [] : entriesIn(file)) {
    check.add(entry);
    if (oldest === undefined || entry.sequence < oldest.sequence) oldest = entry;
    if (newest === undefined || entry.sequence >= newest.sequence) newest = entry;
  }
  if (file === undefined || options.compare === true)
    await withClient(options, readOnly, async ({ client }) => {
      const log = file === undefined ? check : new ChainCheck();
      let twin: Entry | undefined;
      for await (const entry of entriesOf(client, 0)) {
        log.add(entry);
        if (entry.sequence === newest?.sequence) twin = entry;
      }
      if (log !== check) problems.push(...log.findings().problems.map((problem) => `in the log: ${problem}`));
      if (newest !== undefined && twin?.hash !== newest.hash)
        problems.push(
          twin === undefined
            ? `the log does not contain entry ${newest.sequence}, the newest entry of the export`
            : `the log was changed after the export: entry ${newest.sequence} has a different hash`,
        );
    });
  const findings = check.findings();
  if (file !== undefined && findings.entries === findings.unchained)
    problems.push(
      `nothing was verified: ${file} has ${findings.entries === 0 ? "no entries" : "no entry with a hash"}`,
    );
  const found = { ...findings, problems: [...findings.problems, ...problems] };
  if (found.problems.length > 0) process.exitCode = exitCode.failed;
  if (options.json === true) printJson({ isWhole: found.problems.length === 0, ...found });
  else {
    printFindings(found);
    if (findings.problems.length > 0 && typeof oldest?.previous === "string")
      printText("If the file was exported with --after, join it with the earlier exports and verify the joined file.");
  }
}

function printFindings({ entries, first, last, hash, unchained, problems }: ReturnType<ChainCheck["findings"]>): void {
  for (const problem of problems) printText(problem);
  if (problems.length > 0) return;
  if (entries === 0) printText("The log has no entries yet.");
  else if (unchained === 0)
    printText(`${countText(entries, "entry", "entries")}, ${first} to ${last}: none was changed, removed or inserted.`);
  else
    printText(
      `${countText(entries, "entry", "entries")}, ${first} to ${last}: ${entries - unchained} could be verified.`,
    );
  if (unchained > 0)
    printText(`Entries that are not protected by a hash yet: ${unchained}. The running controller adds the hashes.`);
  if (hash !== null) printText(`Newest hash: ${hash}`);
}

async function* entriesOf(client: Client, after: number): AsyncGenerator<Entry, void, void> {
  for (let cursor: string | null | undefined; cursor !== null;) {
    const query = { order: "oldest", after, limit: readAtOnce, cursor } as const;
    const page: AnswerOf<"audit.list"> = await client.call("audit.list", { query }, { signal: requestTimeout() });
    yield* page.items;
    cursor = page.nextCursor;
  }
}

/** Reads one line at a time, because an export can be larger than the memory. */
async function* entriesIn(file: string): AsyncGenerator<Entry, void, void> {
  if (!existsSync(file)) throw new TrunklineError("usage.invalid", `there is no file ${file}`);
  let [number, rest] = [1, ""];
  for await (const chunk of chunksOf(file)) {
    const lines = (rest + chunk).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) {
      if (line.trim() !== "") yield entryIn(line, `${file}:${number}`);
      number += 1;
    }
    if (rest.length > lineChars) throw notAnEntry(`${file}:${number}`, `: it has more than ${lineChars} characters`);
  }
  if (rest.trim() !== "") yield entryIn(rest, `${file}:${number}`);
}

async function* chunksOf(file: string): AsyncGenerator<string, void, void> {
  try {
    yield* createReadStream(file, "utf8") as AsyncIterable<string>;
  } catch (cause) {
    throw unreadable(file, "usage.invalid", cause);
  }
}

function entryIn(line: string, place: string): Entry {
  try {
    const entry = JSON.parse(line) as Entry;
    // Throws if a list of the entry has another form.
    auditLineOf(entry);
    const { sequence, action, subject } = entry as Partial<Entry>;
    if (typeof sequence === "number" && typeof action === "string" && typeof subject === "string") return entry;
  } catch {
    // Invalid JSON is reported below.
  }
  throw notAnEntry(place);
}

const notAnEntry = (place: string, why = ""): TrunklineError =>
  new TrunklineError("usage.invalid", `${place} is not an entry of an audit log${why}`, {
    hint: "Export the log with: trunkline audit export > audit.jsonl",
  });
