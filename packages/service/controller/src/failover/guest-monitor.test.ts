/** Migrations that begin while the dirty rate of their guest is being measured. The real service runs in virtual time. */
import { expect, it } from "vitest";
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import type { ClusterEvent, MoveReport } from "@trunkline/model";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];

async function moveOf(guest: { readonly dirtyRateBps: number; readonly workingSetMiB: number }): Promise<{
  readonly report: MoveReport;
  readonly events: readonly ClusterEvent[];
}> {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const cluster = new SimulatedCluster({
    hosts: hosts.map((name, at) => ({
      name,
      memoryMiB: 8_192,
      cpuThreads: 8,
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
    })),
    ...oneSwitch(hosts, 1e9),
    vms: [{ name: "vm1", host: "h1", memoryMiB: 256, ...guest }],
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const service = new Service({ world, store, as: "service", observeIntervalMs: 10_000, maxMoves: 1, log: silentLog });
  const events: ClusterEvent[] = [];
  const play = async (): Promise<MoveReport> => {
    const stop = store.events.onAppend(({ event }) => void events.push(event));
    await service.start();
    const spec = {
      vm: "vm1",
      target: hostName("h2"),
      driver: "client",
      mode: "auto",
      handover: false,
      priority: 0,
    } as const;
    const { id } = (await service.moves.request(spec, "ann")).request;
    for (;;) {
      const { report } = await service.moves.find(id);
      if (report !== null) {
        await service.stop(AbortSignal.abort());
        stop();
        return report;
      }
      await clock.sleep(100, never);
    }
  };
  const report = await clock.run(play());
  await store.close();
  return { report, events };
}

const namesOf = (events: readonly ClusterEvent[]): readonly string[] =>
  events.flatMap((event) => (event.kind === "move" ? event.phase : event.kind === "move-checked" ? "checked" : []));

it("the migration of a guest that writes little begins before its checks are complete", async () => {
  const { report, events } = await moveOf({ dirtyRateBps: 1e6, workingSetMiB: 1 });
  expect(report.outcome).toBe("completed");
  const names = namesOf(events);
  expect(names.indexOf("preparing")).toBeLessThan(names.indexOf("checked"));
  expect(names.indexOf("checked")).toBeLessThan(names.indexOf("completed"));
  expect(report.predicted?.basis).toContain("measured");
});

it("a guest that writes more than can be sent is slowed down during its migration, and the report contains this", async () => {
  const { report, events } = await moveOf({ dirtyRateBps: 40e9, workingSetMiB: 250 });
  expect(report.outcome).toBe("completed");
  const convergence = report.checks.find(({ rule }) => rule === "convergence");
  expect(convergence).toMatchObject({ severity: "pass", message: expect.stringContaining("slowed down") });
  expect(namesOf(events)).toContain("checked");
});
