import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import { expect, test, vi } from "vitest";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import { readEncryption } from "./relay-problem.ts";

test.each<[string, Known<string | null>, string | undefined, number]>([
  ["can run the relay", known(null), undefined, 1],
  ["lacks Python", known("no python3"), "h1 cannot run the relay: no python3", 2],
  ["answers too late", unknown("no answer within 10000 ms"), undefined, 2],
])("two checks of a host that %s", async (_, answer, problem, tests) => {
  const relayLack = vi.fn<() => Promise<typeof answer>>().mockResolvedValue(answer);
  const world = { knowledge: { relayTests: new Map() }, clock: { nowMs: () => 0 }, system: () => ({ relayLack }) };
  const read = async () =>
    (await readEncryption(world as unknown as InformedWorld, [hostName("h1")], "on", new AbortController().signal))
      .relayProblem;
  expect([await read(), await read(), relayLack.mock.calls.length]).toEqual([problem, problem, tests]);
});
