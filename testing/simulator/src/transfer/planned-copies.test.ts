/** Runs the plans for guests of all sizes in the simulated QEMU, under the limits that cancel a real copy. */
import { DowntimeLadder, EndlessWatch, chooseTransfer } from "@trunkline/migration";
import type { TransferPlan } from "@trunkline/model";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { VirtualClock } from "../clock/virtual-clock.ts";
import { Wire } from "../network/wire.ts";
import { PreCopy } from "./pre-copy.ts";

const MiB = 2 ** 20;
const shortestSampleMs = 100;
const connectionBps = 10e9;

interface Guest {
  readonly memoryMiB: number;
  readonly workingShare: number;
  readonly dirtyMiBps: number;
  readonly rateBps: number;
  readonly connections: number;
}

const dirtiedBy = ({ memoryMiB, workingShare, dirtyMiBps }: Guest, ms: number): number =>
  Math.min(memoryMiB * workingShare, (dirtyMiBps * ms) / 1000) * MiB;

function planOf(guest: Guest): TransferPlan | undefined {
  const { memoryMiB, rateBps, connections } = guest;
  const transport = { kind: connections === 1 ? "plain" : "parallel", connections, reason: "" } as const;
  const dirtied = [shortestSampleMs, 1_000, 8_000].map((overMs) => ({ overMs, bytes: dirtiedBy(guest, overMs) }));
  const input = { memoryMiB, memoryInUseBytes: memoryMiB * MiB, rateBps, dirtied, history: [], maxDowntimeMs: 300 };
  const { plan, check } = chooseTransfer({ mode: "auto", transport }, "vm", input);
  return check.severity === "block" ? undefined : plan;
}

async function outcomeOf(guest: Guest, plan: TransferPlan): Promise<string> {
  const [clock, endless, ladder] = [new VirtualClock(), new EndlessWatch(), new DowntimeLadder(plan.maxDowntimeMs)];
  const wire = new Wire(clock);
  const bytes = guest.memoryMiB * MiB;
  const options = {
    path: [wire.addLink(guest.rateBps)],
    maxRateBps: guest.connections * connectionBps,
    maxDowntimeMs: ladder.limitMs,
    autoConverge: plan.autoConverge,
    memoryInUseBytes: bytes,
    dirtiedBytes: (ms: number) => dirtiedBy(guest, ms),
  };
  const outcome = new Promise<string>((resolve) => {
    const steer = (): void => {
      const progress = copy.progress(bytes);
      ladder.observe(progress.elapsedMs, progress.round, progress.memoryRemainingBytes);
      copy.tune({ maxDowntimeMs: ladder.limitMs });
      if (!endless.observe(progress, bytes)) return;
      copy.stop();
      resolve("cancelled");
    };
    const listener = { round: () => clock.after(0, steer), lastPass: () => undefined, sent: () => resolve("ended") };
    const copy = new PreCopy(clock, wire, options, listener);
  });
  return await clock.run(outcome);
}

const between = (least: number, most: number): fc.Arbitrary<number> =>
  fc.integer({ min: 0, max: 1000 }).map((step) => least * (most / least) ** (step / 1000));

test("a guest that the strongest throttle slows down to almost the rate of the link is refused, or its copy ends", async () => {
  const outcomes = new Set<string>();
  for (const memoryMiB of [1_024, 24_000, 500_000])
    for (const workingShare of [0.3, 0.6, 0.8, 1])
      for (const rateBps of [140e6, 600e6])
        for (let percent = 84; percent <= 100; percent += 1) {
          const guest = { memoryMiB, workingShare, rateBps, dirtyMiBps: (percent * rateBps) / 8 / MiB, connections: 1 };
          const plan = planOf(guest);
          const outcome = plan === undefined ? "refused" : await outcomeOf(guest, plan);
          outcomes.add(outcome === "cancelled" ? JSON.stringify(guest) : outcome);
        }
  expect([...outcomes].toSorted()).toEqual(["ended", "refused"]);
});

test("every copy that is planned ends, from 1 GiB to 1 TiB and from 100 Mbit/s to 100 Gbit/s", async () => {
  const guests = fc.record({
    memoryMiB: between(1024, MiB),
    workingShare: between(0.01, 1),
    dirtyMiBps: between(1, 8000),
    rateBps: between(100e6, 100e9),
    connections: fc.constantFrom(1, 8),
  });
  const throttledLong = { memoryMiB: 16_384, workingShare: 0.75, dirtyMiBps: 300, rateBps: 1e9, connections: 1 };
  expect(planOf(throttledLong)?.mode).toBe("auto-converge");
  const results = [];
  for (const guest of [
    throttledLong,
    ...(await fc.sample<Guest>(guests, { numRuns: 500, plugins: [fc.unbiased()] })),
  ]) {
    const plan = planOf(guest);
    results.push({ ...guest, outcome: plan === undefined ? "refused" : await outcomeOf(guest, plan) });
  }
  expect(results.filter((one) => one.outcome === "cancelled")).toEqual([]);
  expect(results.filter(({ outcome }) => outcome === "ended").length).toBeGreaterThan(450);
});
