/** Kills several writers of one store at random moments, and checks the remaining records. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { assert, moveId } from "@trunkline/model";
import { openStore } from "./open-store.ts";
import { frozenClock, storeFolder } from "./store.fixture.ts";

const writer = fileURLToPath(new URL("./writer.fixture.ts", import.meta.url));
/** Maximum time before a writer is killed, enough for several writes. */
const maxAliveMs = 20;

export interface Remains {
  readonly acknowledged: number;
  /** Acknowledged records that are missing. */
  readonly lost: readonly string[];
  /** Number of records without acknowledgement. Each killed writer can leave at most one. */
  readonly unacknowledged: number;
  /** Records without exactly one transition. */
  readonly incomplete: readonly string[];
  readonly events: { readonly oldest: number; readonly newest: number };
  readonly found: number;
}

export async function killWriters(rounds: number): Promise<Remains> {
  const folder = storeFolder();
  try {
    const acknowledged: string[] = [];
    for (let round = 0; round < rounds; round += 1) acknowledged.push(...(await killedRound(folder.path, round)));
    return await examine(folder.path, acknowledged);
  } finally {
    folder.remove();
  }
}

async function examine(path: string, acknowledged: readonly string[]): Promise<Remains> {
  const reader = await openStore({ path, clock: frozenClock, readOnly: true });
  const found = new Set((await reader.journal.unfinished()).map((move): string => move.request.id));
  const incomplete: string[] = [];
  for (const id of found) if ((await reader.journal.transitions(moveId(id))).length !== 1) incomplete.push(id);
  const events = await reader.events.range();
  await reader.close();
  return {
    acknowledged: acknowledged.length,
    lost: acknowledged.filter((id) => !found.has(id)),
    unacknowledged: found.size - acknowledged.length,
    incomplete,
    events,
    found: found.size,
  };
}

/** @returns the records that the writer acknowledged before it was killed. */
async function killedRound(path: string, round: number): Promise<readonly string[]> {
  const flags = ["--conditions=source"];
  const child = spawn(process.execPath, [...flags, writer, path, String(round)], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const closed = once(child, "close");
  let text = "";
  child.stdout.setEncoding("utf8");
  child.stdout.once("data", () => setTimeout(() => child.kill("SIGKILL"), Math.random() * maxAliveMs));
  child.stdout.on("data", (chunk: string) => {
    text += chunk;
  });
  await closed;
  assert(child.signalCode === "SIGKILL", `the writer of round ${round} ended by itself: ${child.exitCode}`);
  return text.split("\n").slice(0, -1);
}
