import { expect, it } from "vitest";
import type { World } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { PortMeter } from "./port-loads.ts";

const never = new AbortController().signal;

it("a slow answer of the counters shows no peak that never was", async () => {
  const clock = new VirtualClock();
  const answersMs = [10, 1_500, 10, 10];
  // The port sends 8 Mbit/s all the time.
  const counters = async () => {
    const sentBytes = 1_000 * clock.nowMs();
    await clock.sleep(answersMs.shift() ?? 0, never);
    return [{ port: "up0", sentBytes, receivedBytes: 0, sentFrames: 0, receivedFrames: 0 }];
  };
  const world = { clock, inventory: { hosts: [] }, virtualSwitches: () => [{ name: "h1", counters }] };
  const rates: number[] = [];
  const meter = new PortMeter(world as unknown as World, ({ loads }) => rates.push(loads[0]?.sentBps ?? 0));
  for (let reading = 0; reading < 4; reading += 1) {
    await clock.run(meter.sample(new Set(["h1"]), never));
    await clock.run(clock.sleep(2_000, never));
  }
  expect(rates).toEqual([8e6, 8e6]);
});

it("the counters bridge a failed reading, but not a long silence", async () => {
  const clock = new VirtualClock();
  let isSilent = false;
  const counters = async () => {
    if (isSilent) throw new Error("no answer");
    return [{ port: "up0", sentBytes: 1_000 * clock.nowMs(), receivedBytes: 0, sentFrames: 0, receivedFrames: 0 }];
  };
  const world = { clock, inventory: { hosts: [] }, virtualSwitches: () => [{ name: "h1", counters }] };
  const rates: number[] = [];
  const meter = new PortMeter(world as unknown as World, ({ loads }) => rates.push(loads[0]?.sentBps ?? 0));
  for (const silenceMs of [0, 30_000, 600_000]) {
    isSilent = true;
    await meter.observe(never);
    await clock.pass(silenceMs);
    isSilent = false;
    await meter.observe(never);
  }
  expect(rates).toEqual([8e6]);
});
