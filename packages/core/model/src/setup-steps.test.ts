import { expect, it } from "vitest";
import type { AutomationStep } from "./records/verdict.ts";
import { nextStep, setupSteps, skippableSteps } from "./setup-steps.ts";
import type { SetupFacts } from "./setup-steps.ts";
import { needsAttention } from "./verdict.ts";

const host = { name: "h1", hasPowerControl: false, hasLease: false, hasWoken: false };
const fresh: SetupFacts = {
  hosts: [host, { ...host, name: "h2" }],
  managedHosts: 0,
  switches: 0,
  hasMigrated: false,
  isTrafficMeasured: false,
  skipped: [],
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
  ["Notifications", { hasMigrated: true }],
  ["Drill", { hasMigrated: true, drill: null }],
  ["Drill", { drill: { state: "cancelled", isProblem: false, result: "" } }],
  ["Drill", { drill: { state: "completed", isProblem: true, result: "1 of 2 hosts could not be tested completely" } }],
  ["Notifications", { drill: { state: "completed", isProblem: false, result: "" } }],
  ["Automatic balancing", { drill: null, skipped: ["drill", "notifications"] }],
  [
    "Migration addresses",
    { modes, hosts: [1, 2].map((at) => ({ ...host, hasPowerControl: true, proposedAddress: `10.0.0.${at}` })) },
  ],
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

it("the guide ends when each proposed step is skipped, and the optional ones come last", () => {
  const proposed: AutomationStep[] = [];
  for (let turn = 0; turn <= skippableSteps.length; turn += 1) {
    const step = nextStep(setupSteps({ ...fresh, drill: null, skipped: proposed.map(({ id = "" }) => id) }));
    if (step !== undefined) proposed.push(step);
  }
  expect(proposed.map(({ id, isOptional }) => (isOptional === true ? `(${id})` : id)).join(" ")).toBe(
    "drill notifications balancing fencing failover (traffic) (switches) (wake-up) (standby)",
  );
});
