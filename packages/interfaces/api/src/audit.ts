import { z } from "zod";
import { roles } from "@trunkline/model";
import type { VmId } from "@trunkline/model";
import { limits } from "./limits.ts";
import { plainText, timestamp, vmIdText } from "./names.ts";
import { pageOf, pageQuery, time, wholeNumber } from "./paging.ts";

export const auditQuery = z.strictObject({
  ...pageQuery,
  order: z.enum(["newest", "oldest"]).default("newest").describe("Entries to list first."),
  after: wholeNumber(0, Number.MAX_SAFE_INTEGER)
    .optional()
    .describe("Only entries with a higher number. Requires `order=oldest`."),
  words: plainText(limits.nameChars).optional().describe("Words that must all occur in the entry. Case is ignored."),
  since: time.optional().describe("Only entries from this time on, such as 2026-03-01T12:00:00Z."),
  until: time.optional().describe("Only entries before this time."),
});

export const changeSchema = z.object({
  what: z.string().describe("Name of the value, such as `balance.automation`."),
  before: z.string().nullable().describe("null: there was no value, or it is secret."),
  after: z.string().nullable(),
});

export const auditListSchema = pageOf(
  z.object({
    sequence: z.number(),
    at: timestamp,
    actor: z.string(),
    role: z.enum([...roles, "none"]),
    action: z.string().describe("ID of the operation."),
    subject: z.string(),
    vms: z
      .array(z.object({ id: vmIdText, name: z.string() }))
      .optional()
      .describe("VMs whose UUIDs are in `subject`, with their names at that time."),
    status: z.number(),
    reason: z.string().optional().describe("Why the request was refused."),
    changes: z.array(changeSchema).optional().describe("Old and new values. Secrets are left out."),
    requestId: z.string(),
    address: z.string().optional().describe("Network address of the client."),
    previous: z.string().nullable().optional().describe("`hash` of the previous entry. null: this is the first entry."),
    hash: z.string().optional().describe("SHA-256 of this entry without `hash`, formatted as a line of an export."),
  }),
);

interface NamedVm {
  readonly id: VmId;
  readonly name: string;
}

interface AuditSubject {
  readonly subject: string;
  readonly vms?: readonly NamedVm[];
}

export function subjectParts({ subject, vms = [] }: AuditSubject): readonly (string | NamedVm)[] {
  const parts: (string | NamedVm)[] = [];
  let rest = subject;
  const places = vms.map((vm) => ({ vm, at: subject.toLowerCase().indexOf(vm.id) })).filter(({ at }) => at >= 0);
  for (const { vm, at } of places.toSorted((one, other) => one.at - other.at)) {
    const before = rest.slice(0, at - (subject.length - rest.length));
    if (before !== "") parts.push(before);
    parts.push(vm);
    rest = subject.slice(at + vm.id.length);
  }
  return rest === "" ? parts : [...parts, rest];
}
