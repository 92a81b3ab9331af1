import * as fc from "fast-check";
import { expect, test } from "vitest";
import { answersFor } from "./agreement.fixture.ts";
import type { DrawnHost, Situation } from "./agreement.fixture.ts";

const hosts = fc.record<DrawnHost>({
  rack: fc.constantFrom("left", "right"),
  hasTwoUplinks: fc.boolean(),
  isFull: fc.boolean(),
  lacks: fc.constantFrom(undefined, undefined, 10, 30),
});
const situations = fc.record<Situation>({
  targets: fc.array(hosts, { minLength: 1, maxLength: 11, size: "max" }),
  vlans: fc.subarray([10, 30], { minLength: 1 }),
  action: fc.constantFrom("migration", "evacuation", "failover"),
});

async function expectAgreement(situation: Situation): Promise<void> {
  const { targets, vlans, action } = situation;
  const answers = await answersFor(situation, "info");
  const possible = targets
    .flatMap(({ isFull, lacks = 0 }, at) => (isFull || vlans.includes(lacks) ? [] : [`h${at + 1}`]))
    .toSorted();
  const [host, loads] = [answers.chosen.dryRun, answers.loads.dryRun];
  expect(answers).toMatchObject({
    possible: { dryRun: possible, list: possible },
    chosen: { list: host, evacuation: host, balance: host, failover: host },
    loads: { evacuation: loads },
    done: { host, loads: action === "failover" ? [] : loads },
  });
  expect(loads.length > 0).toBe(possible.length > 0);
  expect(await answersFor(situation, "debug")).toEqual(answers);
}

const plain: DrawnHost = { rack: "left", hasTwoUplinks: false, isFull: false };
const full = Array.from({ length: 8 }, () => ({ ...plain, isFull: true }));

test.each<[string, readonly DrawnHost[]]>([
  ["a limited link", [{ ...plain, rack: "right" }]],
  ["a missing VLAN", [{ ...plain, lacks: 30 }, plain]],
  ["one uplink for each VLAN in a large cluster", [...full, { ...plain, hasTwoUplinks: true }]],
])("all callers agree about %s", async (_, targets) => {
  await expect(expectAgreement({ targets, vlans: [10, 30], action: "migration" })).resolves.toBeUndefined();
});

test("dry run, list of targets, plans and actions agree in generated clusters, at both log levels", async () => {
  expect.hasAssertions();
  await fc.assert(fc.property(situations, expectAgreement), { numRuns: 10, endOnFailure: true });
});
