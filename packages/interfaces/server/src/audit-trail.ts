/**
 * One entry in the audit log for each request that changes something, including refused requests. A request is left
 * out only if its handler has declared a dry run.
 */
import type { OperationId } from "@trunkline/api";
import type { ValueChange, VmObservation } from "@trunkline/model";
import type { AuditEntry, Clock } from "@trunkline/ports";
import type { ApiRequest } from "./api-request.ts";
import { httpLimits } from "./limits.ts";
import type { Caller } from "./auth/credentials.ts";

export interface ActionNote {
  /** Default: the names and IDs in the request. */
  readonly subject?: string;
  readonly changes?: readonly ValueChange[];
  /** For logins, whose request has no user yet. */
  readonly by?: Pick<Caller, "actor" | "role">;
  /** The handler changes nothing. Such a request is not logged, and releases its idempotency key. */
  readonly isDryRun?: boolean;
}

export interface AuditedRequest {
  readonly request: ApiRequest;
  readonly caller: Caller | null;
  readonly action: OperationId;
  readonly status: number;
  readonly address: string;
  readonly reason?: string | undefined;
  readonly note?: ActionNote;
}

export function auditEntryOf(
  { request, caller, action, status, address, reason, note = {} }: AuditedRequest,
  vms: readonly VmObservation[],
  clock: Clock,
): AuditEntry {
  const subject = subjectOf(request, note);
  const by = caller ?? note.by;
  return {
    at: clock.timestamp(),
    actor: by?.actor ?? "nobody",
    role: by?.role ?? "none",
    action,
    subject,
    ...namedIn(subject, vms),
    status,
    ...(reason === undefined ? {} : { reason: plain(reason) }),
    ...(status >= 400 || note.changes === undefined || note.changes.length === 0 ? {} : { changes: note.changes }),
    requestId: request.id,
    address,
  };
}

const uuids = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

/** Returns the names of VMs that a subject contains as UUIDs. The log keeps the names, because VMs can be renamed. */
export function namedIn(subject: string, vms: readonly VmObservation[]): Pick<AuditEntry, "vms"> {
  const wanted = new Set<string>(subject.toLowerCase().match(uuids));
  if (wanted.size === 0) return {};
  // A VM may appear on two hosts.
  const names = new Map(vms.flatMap(({ id, name }) => (wanted.has(id) ? [[id, name]] : [])));
  return names.size === 0 ? {} : { vms: [...names].map(([id, name]) => ({ id, name })) };
}

/** Describes the subject of the request. The body of a refused request may have any shape. */
export function subjectOf({ params, body }: ApiRequest, { subject }: ActionNote): string {
  if (subject !== undefined) return plain(subject);
  const words = [
    ...valuesOf(params, ["name", "id"]),
    ...valuesOf(body, ["vm", "target", "name", "uri", "action"]),
    ...listOf(body, "moves").flatMap((move) => valuesOf(move, ["vm", "target"])),
  ];
  return plain(words.join(" "));
}

export const plain = (text: string): string =>
  text.replaceAll(/[\p{Cc}\p{Cs}]/gu, "?").slice(0, httpLimits.subjectChars);

function valuesOf(source: unknown, names: readonly string[]): readonly string[] {
  if (typeof source !== "object" || source === null) return [];
  const fields = new Map<string, unknown>(Object.entries(source));
  return names.flatMap((name) => {
    const value = fields.get(name);
    return typeof value === "string" ? [value] : [];
  });
}

function listOf(source: unknown, name: string): readonly unknown[] {
  if (typeof source !== "object" || source === null) return [];
  const value: unknown = new Map<string, unknown>(Object.entries(source)).get(name);
  return Array.isArray(value) ? value : [];
}
