import { expect, test } from "vitest";
import { unknown } from "@trunkline/migration";
import { facts } from "@trunkline/migration/testing";
import type { CheckResult } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { withKnowledge } from "../knowledge/knowledge.ts";
import { holdBlocks } from "./hold-blocks.ts";

const block: CheckResult = { rule: "same-network", severity: "block", subject: "h2/lan", message: "another VLAN" };
const why = "h1 does not answer";
const afterFailure = facts({
  sourceHost: unknown(why),
  sourceNetworking: { bridges: [], unread: { linux: why }, networks: unknown(why), devices: unknown(why) },
});

test.each([
  ["holds the block of its plan", [[block]], 1, 1],
  ["is free after a plan without the block", [[block], []], 1, 0],
  ["holds the block however old the plan is", [[block]], 10_000, 1],
])("a restart that cannot read the failed host %s", async (_, plans, minutes, count) => {
  const clock = new VirtualClock();
  const memory = withKnowledge({ clock } as unknown as World);
  for (const checks of plans) holdBlocks(memory, "restart", facts(), checks);
  await clock.run(clock.sleep(minutes * 60_000, new AbortController().signal));
  expect(holdBlocks(memory, "restart", afterFailure, [])).toHaveLength(count);
});
