import { describe, expect, it } from "vitest";
import { TrunklineError, hostName, vmId } from "@trunkline/model";
import type { DirtySample } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { DirtyRateWatch } from "./dirty-rate-watch.ts";
import { factLimits } from "./limits.ts";

const host = hostName("h1");
const vm = vmId("00000000-0000-4000-8000-000000000001");
const never = new AbortController().signal;

/** A host that returns these answers in order, and a clock that only the test advances. */
function watchOf(answers: readonly (DirtySample | undefined | Error)[]) {
  const clock = { nowMs: 0 };
  let measurements = 0;
  const world = {
    clock: { nowMs: () => clock.nowMs, deadline: () => never },
    hypervisor: () => ({
      measureDirtyRate: async () => {
        const answer = answers[measurements];
        measurements += 1;
        if (answer instanceof Error) throw answer;
        return await Promise.resolve(answer);
      },
    }),
  } as unknown as World;
  return { watch: new DirtyRateWatch(world), clock, measurements: () => measurements };
}

const sample = { overMs: 1_000, bytes: 8_000 };

describe("the dirty rate of a guest", () => {
  it("is cached for a limited time", async () => {
    const { watch, clock } = watchOf([sample]);
    expect(await watch.measure(host, vm, 1_000, never)).toEqual([sample]);
    clock.nowMs = factLimits.dirtyRateFreshMs;
    expect(watch.samplesOf(vm)).toEqual([sample]);
    clock.nowMs += 1;
    expect(watch.samplesOf(vm)).toEqual([]);
  });

  it("is removed from the cache after a migration", async () => {
    const { watch } = watchOf([sample]);
    await watch.measure(host, vm, 1_000, never);
    watch.forget(vm);
    expect(watch.samplesOf(vm)).toEqual([]);
  });

  it("is measured once for two simultaneous requests", async () => {
    const { watch, measurements } = watchOf([sample, sample]);
    const both = await Promise.all([watch.measure(host, vm, 1_000, never), watch.measure(host, vm, 1_000, never)]);
    expect([both, measurements()]).toEqual([[[sample], [sample]], 1]);
  });

  it("includes measurements over different durations, the newest first", async () => {
    const long = { overMs: 8_000, bytes: 20_000 };
    const { watch } = watchOf([sample, long]);
    await watch.measure(host, vm, 1_000, never);
    expect(await watch.measure(host, vm, 8_000, never)).toEqual([long, sample]);
  });

  it("is unknown, without an error, if the host cannot measure it or does not answer", async () => {
    const { watch } = watchOf([undefined, new TrunklineError("host.unreachable", "h1 is silent")]);
    expect(await watch.measure(host, vm, 1_000, never)).toEqual([]);
    expect(await watch.measure(host, vm, 1_000, never)).toEqual([]);
  });
});
