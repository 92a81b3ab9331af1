import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import type { AuditRecord } from "@trunkline/ports";
import { ChainCheck, auditLineOf, chained, removal, removalSubject } from "./audit-chain.ts";

const entryOf = (sequence: number, more: Partial<AuditRecord> = {}): AuditRecord => ({
  sequence,
  at: `2026-01-0${sequence}`,
  actor: "ann",
  role: "operator",
  action: "moves.create",
  subject: `vm${sequence} h2`,
  status: 202,
  requestId: String(sequence),
  ...more,
});

function chainOf(records: readonly AuditRecord[]): readonly (AuditRecord & { readonly hash: string })[] {
  const chain: (AuditRecord & { readonly hash: string })[] = [];
  for (const record of records) chain.push(chained(record, chain.at(-1)?.hash ?? null));
  return chain;
}

function problemsOf(records: readonly AuditRecord[]): readonly string[] {
  const check = new ChainCheck();
  for (const record of records) check.add(record);
  return check.findings().problems;
}

const whole = chainOf([1, 2, 3, 4, 5].map((sequence) => entryOf(sequence)));
const [one, two, three, four, five] = whole as [AuditRecord, AuditRecord, AuditRecord, AuditRecord, AuditRecord];

it("the hash of an entry can be verified with its line without the hash", () => {
  const line = auditLineOf(two);
  const { hash, ...rest } = JSON.parse(line) as AuditRecord;
  expect(line.endsWith(`,"previous":"${one.hash}","hash":"${hash}"}`)).toBe(true);
  expect(createHash("sha256").update(JSON.stringify(rest)).digest("hex")).toBe(hash);
});

it.each<readonly [string, readonly AuditRecord[], readonly string[]]>([
  ["no change", whole, []],
  ["a changed entry", [one, two, { ...three, actor: "eve" }, four, five], ["entry 3 was changed"]],
  [
    "a changed entry with a matching hash",
    [one, two, chained({ ...three, actor: "eve" }, two.hash ?? null), four, five],
    ["entries between 3 and 4 are missing or were changed"],
  ],
  ["a missing entry", [one, two, four, five], ["entries between 2 and 4 are missing or were changed"]],
  ["an entry without a hash", [one, two, entryOf(3), four, five], ["entry 3 has no hash"]],
  [
    "missing entries at the beginning",
    [three, four, five],
    ["the entries before 3 are missing, and no entry records that they were removed because of their age"],
  ],
])("finds changes in the audit log: %s", (_, records, problems) => {
  expect(problemsOf(records)).toEqual(problems);
});

it("accepts a missing beginning if a later entry records its removal", () => {
  const subject = removalSubject(2, two.hash ?? "");
  const removalEntry = chained(
    entryOf(6, { actor: "trunkline", role: "none", action: removal, subject }),
    five.hash ?? null,
  );
  expect(problemsOf([three, four, five, removalEntry])).toEqual([]);
  expect(problemsOf([four, five, removalEntry])).toHaveLength(1);
});
