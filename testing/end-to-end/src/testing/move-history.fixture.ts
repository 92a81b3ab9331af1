/** Evaluates the journal of many migrations: which ones ran at the same time, and which copies were started. */
import { join } from "node:path";
import { systemClock } from "@trunkline/adapters";
import { openStore } from "@trunkline/store";
import { isOver } from "@trunkline/migration";
import type { JournalMove, Transition } from "@trunkline/ports";

export interface MoveHistory extends JournalMove {
  readonly transitions: readonly Transition[];
}

/** More than the journal of these tests contains. */
const journalRows = 1_000;

/** Reads the journal from its file. The service may still be running. */
export async function readHistories(stateFolder: string): Promise<readonly MoveHistory[]> {
  const store = await openStore({ path: join(stateFolder, "journal.db"), clock: systemClock, readOnly: true });
  try {
    const moves = await store.journal.listMoves(journalRows);
    return await Promise.all(
      moves.map(async (move) => ({ ...move, transitions: await store.journal.transitions(move.request.id) })),
    );
  } finally {
    await store.close();
  }
}

/** Maximum number of simultaneous migrations for each host and direction, such as "h1 in" and "h1 out". */
export function mostAtOnce(histories: readonly MoveHistory[]): ReadonlyMap<string, number> {
  const steps = histories.flatMap(({ request, transitions }) =>
    transitions
      .filter(({ event, state }) => event?.kind === "start" || isOver(state))
      .map(({ sequence, event }) => ({ sequence, change: event?.kind === "start" ? 1 : -1, request })),
  );
  // Migrations that were refused, or cancelled in the queue, have never started.
  const begun = new Set(steps.filter(({ change }) => change > 0).map(({ request }) => request.id));
  const now = new Map<string, number>();
  const most = new Map<string, number>();
  for (const { request, change } of steps.toSorted((left, right) => left.sequence - right.sequence)) {
    if (!begun.has(request.id)) continue;
    for (const place of [`${request.source} out`, `${request.target} in`]) {
      const count = (now.get(place) ?? 0) + change;
      now.set(place, count);
      most.set(place, Math.max(count, most.get(place) ?? 0));
    }
  }
  return most;
}

/** The host of each VM according to the journal. Does not include VMs that were never migrated. */
export function recordedPlaces(histories: readonly MoveHistory[]): ReadonlyMap<string, string> {
  const ends = histories.flatMap(({ request, report, transitions }) => {
    const hasBegun = transitions.some(({ event }) => event?.kind === "start");
    const last = transitions.at(-1);
    return hasBegun && report !== null && last !== undefined ? [{ request, report, sequence: last.sequence }] : [];
  });
  const inOrder = ends.toSorted((left, right) => left.sequence - right.sequence);
  return new Map(inOrder.map(({ request, report }) => [request.vmName, report.runsOn ?? "nowhere"]));
}

/** Number of prepared copies in the journal for each VM and host, such as "vm1 on h2". */
export function preparedCopies(histories: readonly MoveHistory[]): ReadonlyMap<string, number> {
  return countsOf(
    histories.flatMap(({ request, transitions }) =>
      transitions.filter(({ event }) => event?.kind === "begun").map(() => `${request.vmName} on ${request.target}`),
    ),
  );
}

export function countsOf(words: readonly string[]): ReadonlyMap<string, number> {
  return new Map(words.map((word) => [word, words.filter((other) => other === word).length]));
}

export const textOf = (counts: ReadonlyMap<string, number>): string =>
  [...counts]
    .map(([place, count]) => `${place} ${count}`)
    .toSorted()
    .join(", ");

/** Random numbers of mulberry32, which are the same on every machine. */
export function randomOf(seed: number): (below: number) => number {
  let value = seed;
  return (below) => {
    value = (value + 0x6d2b79f5) | 0;
    let mixed = Math.imul(value ^ (value >>> 15), 1 | value);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) % below;
  };
}
