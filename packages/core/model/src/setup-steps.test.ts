import { expect, it } from "vitest";
import { nextStep, setupSteps } from "./setup-steps.ts";
import type { SetupFacts } from "./setup-steps.ts";
import { needsAttention } from "./verdict.ts";

const host = { name: "h1", hasPowerControl: false, hasLease: false, hasWoken: false };
const fresh: SetupFacts = {
  hosts: [host, { ...host, name: "h2" }],
  managedHosts: 0,
  switches: 0,
  hasMigrated: false,
  isTrafficMeasured: false,
  pausedBy: undefined,
  channels: [],
  modes: { balance: "manual", failover: "manual", power: "off" },
};
const modes = { ...fresh.modes, failover: "automatic" };

it("features that nobody has chosen need no attention", () => {
  expect(setupSteps(fresh).filter(needsAttention)).toEqual([]);
});

it.each<readonly [string, Partial<SetupFacts>]>([
  ["Hosts", { hosts: [host] }],
  ["First migration", { hosts: [], managedHosts: 2 }],
  ["Measured traffic", { hasMigrated: true }],
  ["Fencing", { modes }],
  [
    "First migration",
    {
      modes,
      hosts: [
        { ...host, hasLease: true },
        { ...host, hasPowerControl: true },
      ],
    },
  ],
])("the next step is %s with %j", (title, change) => {
  expect(nextStep(setupSteps({ ...fresh, ...change }))?.title).toBe(title);
});
