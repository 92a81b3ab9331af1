/**
 * Hash chain of the audit log. Each entry contains its own hash and that of the previous entry, so changed, removed or
 * inserted entries are detected. The hash is the SHA-256 of the entry's exported line without `hash`:
 *
 * jq -cj 'del(.hash)' LINE
 *
 * sha256sum
 *
 * Anyone with write access can recompute the whole chain. Only a comparison with an older export detects this.
 */
import { createHash } from "node:crypto";
import type { AuditRecord } from "@trunkline/ports";

/** Formats an entry as one line. The hash depends on the order of the keys. */
export function auditLineOf(record: AuditRecord): string {
  const { sequence, at, actor, role, action, subject, vms, status, reason, changes, requestId, address } = record;
  const { previous, hash } = record;
  return JSON.stringify({
    sequence,
    at,
    actor,
    role,
    action,
    subject,
    vms: vms?.map(({ id, name }) => ({ id, name })),
    status,
    reason,
    // Entries without this field keep the hashes of earlier versions.
    changes: changes?.map(({ what, before, after }) => ({ what, before, after })),
    requestId,
    address,
    previous,
    hash,
  });
}

export function chained(record: AuditRecord, previous: string | null): AuditRecord & { readonly hash: string } {
  const { hash: _, ...entry } = record;
  const line = auditLineOf({ ...entry, previous });
  return { ...entry, previous, hash: createHash("sha256").update(line).digest("hex") };
}

/** Action of the entry that replaces entries removed by age. */
export const removal = "audit.removed";
export const removalSubject = (sequence: number, hash: string): string => `entries up to ${sequence}, ${hash}`;

export interface ChainFindings {
  readonly entries: number;
  readonly first: number | null;
  readonly last: number | null;
  /** Hash of the newest entry. A saved copy can later prove that no older entry has changed. */
  readonly hash: string | null;
  /** Entries without a hash. The newest entries may have none right after an upgrade. */
  readonly unchained: number;
  readonly problems: readonly string[];
}

type Link = Pick<AuditRecord, "sequence" | "previous" | "hash">;

/** Entries with consecutive numbers, whose links are already checked. */
interface Run {
  first: Link;
  last: Link;
}

/** Accepts entries in any order. Keeps only the ends of each run, so that a sorted log of any size needs little memory. */
export class ChainCheck {
  #entries = 0;
  #unchained = 0;
  readonly #runs: Run[] = [];
  /** If old entries were removed, the subject of a later entry must record the hash of the last one. */
  readonly #removals: string[] = [];
  readonly #problems: string[] = [];

  add(record: AuditRecord): void {
    this.#entries += 1;
    const { sequence, previous, hash, action, subject } = record;
    this.#join({ sequence, previous, hash });
    if (hash === undefined || previous === undefined) {
      this.#unchained += 1;
      return;
    }
    if (chained(record, previous).hash !== hash) this.#note(`entry ${sequence} was changed`);
    if (action === removal) this.#removals.push(subject);
  }

  findings(): ChainFindings {
    const runs = this.#runs.toSorted((one, other) => one.first.sequence - other.first.sequence);
    const [first, last] = [runs[0]?.first, runs.at(-1)?.last];
    const isBeginOpen =
      first?.hash !== undefined &&
      typeof first.previous === "string" &&
      !this.#removals.some((subject) => subject.endsWith(`, ${first.previous}`));
    const betweenRuns = runs.flatMap((run, at) => {
      const next = runs[at + 1];
      return (next && linkProblem(run.last, next.first)) ?? [];
    });
    return {
      entries: this.#entries,
      first: first?.sequence ?? null,
      last: last?.sequence ?? null,
      hash: last?.hash ?? null,
      unchained: this.#unchained,
      problems: [
        ...(isBeginOpen
          ? [
              `the entries before ${first.sequence} are missing, and no entry records that they were removed because of their age`,
            ]
          : []),
        ...[...betweenRuns, ...this.#problems].slice(0, problemsNamed),
      ],
    };
  }

  #join(link: Link): void {
    const run = this.#runs.at(-1);
    if (run?.last.sequence === link.sequence - 1) {
      this.#note(linkProblem(run.last, link));
      run.last = link;
    } else if (run?.first.sequence === link.sequence + 1) {
      this.#note(linkProblem(link, run.first));
      run.first = link;
    } else this.#runs.push({ first: link, last: link });
  }

  #note(problem: string | undefined): void {
    if (problem !== undefined && this.#problems.length < problemsNamed) this.#problems.push(problem);
  }
}

function linkProblem(older: Link, newer: Link): string | undefined {
  if (newer.sequence <= older.sequence) return `entry ${newer.sequence} appears twice`;
  if (newer.hash === undefined || newer.previous === undefined) return undefined;
  if (older.hash === undefined) return `entry ${older.sequence} has no hash`;
  return older.hash === newer.previous
    ? undefined
    : `entries between ${older.sequence} and ${newer.sequence} are missing or were changed`;
}

const problemsNamed = 100;
