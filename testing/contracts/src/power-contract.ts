import type { HostPower } from "@trunkline/model";
import type { Clock, PowerControl } from "@trunkline/ports";
import { limits } from "./limits.ts";
import { demand, demandEqual, demandRefusal, never } from "./clause.ts";

/** A host that is on and runs no VM. Every clause restores this state. */
export interface PowerHarness {
  readonly power: PowerControl;
  readonly clock: Clock;
  /** The real power state, independent of the power controller. */
  readonly isOn: () => Promise<boolean>;
  readonly silence: () => Promise<void>;
  readonly restore: () => Promise<void>;
}

export interface PowerClause {
  readonly duty: string;
  readonly check: (harness: PowerHarness) => Promise<void>;
}

export const powerContract: readonly PowerClause[] = [
  {
    duty: "a host that is on is reported as on, with its power consumption or none",
    check: async ({ power, isOn }) => {
      demand(await isOn(), "the host is on");
      const { state, why, watts } = await power.read(never, "watts");
      demandEqual([state, why], ["on", undefined], "the reading");
      demand(
        watts === undefined || (Number.isFinite(watts) && watts >= 0),
        `${watts} watts are a valid power consumption`,
      );
      const checks = await power.check(never);
      demand(checks.length > 0, "there are checks");
      demandEqual(
        checks.filter(({ severity }) => severity === "block"),
        [],
        "the blocking checks",
      );
    },
  },
  ...(["shut-down", "cut"] as const).map((how): PowerClause => ({
    duty: `${how} turns the host off, wake turns it on, and both succeed if the host is already in this state`,
    check: async (harness) => {
      const { power, isOn } = harness;
      await power.powerOn(never);
      demand(await isOn(), "a host that is already on stays on");
      await power.powerOff(how, never);
      await becomes(harness, "off");
      await power.powerOff(how, never);
      await becomes(harness, "off");
      await power.powerOn(never);
      await becomes(harness, "on");
    },
  })),
  {
    duty: "if the power control is silent, the power state is unknown, with a reason, and orders fail with power.unreachable",
    check: async ({ power, isOn, silence, restore }) => {
      await silence();
      try {
        const { state, why = "" } = await power.read(never);
        demandEqual(state, "unknown", "the state from a silent power control");
        demand(why.length > 0, "there is a reason");
        await demandRefusal(power.powerOff("cut", never), "power.unreachable", "an order to a silent power control");
        demand(await isOn(), "the host is still on");
      } finally {
        await restore();
      }
    },
  },
  {
    duty: "a reading that is cancelled fails, and an order that is cancelled before it begins changes nothing",
    check: async ({ power, isOn }) => {
      const cancelled = AbortSignal.abort(new Error("cancelled"));
      const ends = await Promise.allSettled([power.read(cancelled), power.powerOff("cut", cancelled)]);
      for (const { status } of ends) demandEqual(status, "rejected", "the cancelled call");
      demand(await isOn(), "the host is still on");
    },
  },
];

async function becomes({ power, clock, isOn }: PowerHarness, expected: Exclude<HostPower, "unknown">): Promise<void> {
  let observed = "";
  for (let at = 0; at < limits.contractPolls; at += 1) {
    const [{ state }, isReallyOn] = [await power.read(never), await isOn()];
    if (state === expected && isReallyOn === (expected === "on")) return;
    observed = `its power control reports ${state}, and it is ${isReallyOn ? "on" : "off"}`;
    await clock.sleep(limits.contractPauseMs, never);
  }
  demand(false, `the host turns ${expected}; ${observed}`);
}
