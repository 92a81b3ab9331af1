/** The controller chooses the transport for simulated hosts that can compress, and learns from its migrations. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { MoveReport } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { HostSpec, VmSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];
const options = { vm: "db", driver: "client", mode: "auto", handover: false, priority: 0 } as const;

/** Migrates the VM `db` to h2 and back, over a link of 1 Gbit/s. */
async function thereAndBack(
  db: Partial<VmSpec>,
  others: readonly VmSpec[] = [],
  as: "service" | "command" = "service",
  host: Partial<HostSpec> = {},
  { onPrediction }: { readonly onPrediction?: (ms: number) => void } = {},
): Promise<readonly MoveReport[]> {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const cluster = new SimulatedCluster({
    hosts: hosts.map((name, at) => ({
      name,
      memoryMiB: 16_384,
      cpuThreads: 8,
      libvirtVersion: { major: 11, minor: 3, patch: 0 },
      hypervisorVersion: { major: 11, minor: 0, patch: 0 },
      migration: { address: `10.20.0.${at + 1}`, vlan: 20, rateBps: 1e9 },
      ...host,
    })),
    ...oneSwitch(hosts, 1e9),
    vms: [{ name: "db", host: "h1", memoryMiB: 4096, dirtyRateBps: 8e6, ...db }, ...others],
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const service = new Service({ world, store, as, observeIntervalMs: 2_000, maxMoves: 4, log: silentLog });
  service.moveEvents.progress.listen(({ predictedMs = 0 }) => onPrediction?.(predictedMs));
  const reports: MoveReport[] = [];
  const play = async (): Promise<void> => {
    await service.start();
    for (const target of ["h2", "h1"]) {
      await clock.sleep(5_000, never);
      const { request } = await service.moves.request({ ...options, target: hostName(target) }, "ann");
      await clock.sleep(60_000, never);
      const { report } = await service.moves.find(request.id);
      if (report !== null) reports.push(report);
    }
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  await store.close();
  return reports;
}

const kindsOf = (reports: readonly MoveReport[]): unknown => reports.map(({ predicted }) => predicted?.transport?.kind);

it.each(["service", "command"] as const)(
  "a %s compresses, and predicts the second migration from the first",
  async (as) => {
    const reports = await thereAndBack({ compressionRatio: 4 }, [], as);
    expect(kindsOf(reports)).toEqual(["relay", "relay"]);
    const [first, second] = reports.map(
      ({ predicted, measured }) => (predicted?.bytes ?? 0) / (measured?.bytesSent ?? 0),
    );
    expect(first).toBeGreaterThan(1.8);
    expect(second).toBeCloseTo(1, 1);
  },
);

it("takes no processors from a host whose guests need them all", async () => {
  const busy = { name: "build", host: "h2", memoryMiB: 1024, vcpus: 12, cpuDemand: 12 };
  const [, back] = await thereAndBack({ compressionRatio: 4 }, [busy]);
  expect(back?.predicted?.transport).toMatchObject({
    connections: 1,
    reason: expect.stringContaining("build already waits"),
  });
});

it("a running copy corrects a prediction that assumed the wrong compression", async () => {
  const predictions: number[] = [];
  const onPrediction = (ms: number): void => void predictions.push(ms);
  const [report] = await thereAndBack({ compressionRatio: 1.01 }, [], "service", {}, { onPrediction });
  const errorOf = (ms = 0): number => Math.abs(ms / (report?.measured?.moveMs ?? 0) - 1);
  // A progress message is sent four times a second.
  expect([errorOf(predictions[0]) > 0.3, errorOf(predictions[12]) < 0.1]).toEqual([true, true]);
});
