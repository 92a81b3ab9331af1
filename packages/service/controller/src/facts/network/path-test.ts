/** Measures the path of a migration, because cards and settings do not show a slow link between the hosts. */
import type { MoveFacts, PathTest } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { MoveRequest } from "@trunkline/model";
import { tryRead } from "../../concurrency/try-read.ts";
import type { InformedWorld } from "../../knowledge/knowledge.ts";

/** A migration uses the test of its dry run, and the migrations of an evacuation share one. */
const freshMs = 120_000;

interface PathQuestion {
  readonly facts: MoveFacts;
  readonly maxRateBps: number | undefined;
  readonly alongside: readonly MoveRequest[];
  /** Plans try many hosts, so they only use earlier tests. */
  readonly mayTest: boolean;
}

/** Never rejects. No test starts while either host migrates in the same direction, because the rate would be too low. */
export async function pathTestOf(
  world: InformedWorld,
  { facts, maxRateBps, alongside, mayTest }: PathQuestion,
): Promise<PathTest | undefined> {
  const [source, target] = [hostName(facts.source), hostName(facts.target)];
  const { targetAddress: address, sparePort: port, roundTripMs } = facts.migrationNetwork;
  const { pathTests } = world.knowledge;
  const [key, atMs] = [`${source} ${target} ${address}`, world.clock.nowMs()];
  const last = pathTests.get(key);
  const isFresh = last !== undefined && atMs - last.atMs < freshMs && last.maxRateBps === maxRateBps;
  const isBusy = alongside.some(
    (move) => move.plan !== undefined && (move.source === source || move.target === target),
  );
  if (mayTest && !isFresh && !isBusy && address !== undefined && port !== undefined && world.testPath !== undefined) {
    // Several checks may wait for the test, so none of them may abort it. It has its own time limit.
    const test = world.testPath(
      source,
      target,
      { address, port, maxRateBps, roundTripMs },
      new AbortController().signal,
    );
    pathTests.set(key, { atMs, maxRateBps, result: tryRead(test) });
  }
  const result = await pathTests.get(key)?.result;
  return result?.known === true ? result.value : undefined;
}
