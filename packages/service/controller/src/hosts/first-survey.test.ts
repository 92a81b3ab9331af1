import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "@trunkline/adapters";
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { SimulatedCluster, demoCluster } from "@trunkline/simulator";
import { expect, test } from "vitest";

test("a read-only service observes the cluster before it previews migrations", async () => {
  const folder = mkdtempSync(join(tmpdir(), "tl-looking-"));
  const store = await openStore({ path: join(folder, "journal.db"), clock: systemClock, readOnly: true });
  const { world } = new SimulatedCluster({ ...demoCluster(1), seed: 1, clock: systemClock }).connect("a command");
  const service = new Service({
    world,
    store,
    log: silentLog,
    as: "command",
    observeIntervalMs: 60_000,
    maxMoves: 1,
  });
  try {
    await service.start();
    const signal = AbortSignal.timeout(30_000);
    const [host] = world.inventory.hosts;
    if (host === undefined) throw new Error("the demonstration has no host");
    const plan = await service.hosts.previewEvacuation(host.name, signal);
    const [first] = [...plan.waves.flat(), ...plan.blocked];
    expect(first).toBeDefined();
    const [, other] = world.inventory.hosts;
    const spec = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
    const report = await service.moves.preview(
      { ...spec, vm: first?.name ?? "", target: other?.name ?? host.name },
      signal,
    );
    expect(report).toMatchObject({ vm: first?.name, source: host.name });
    const stay = await service.moves.preview({ ...spec, vm: first?.name ?? "", target: host.name }, signal);
    expect(stay).toMatchObject({ outcome: "completed", runsOn: host.name, measured: null });
    expect(stay.checks.filter((check) => check.severity === "block")).toEqual([]);
  } finally {
    await service.stop(AbortSignal.abort());
    await world.close();
    await store.close();
    rmSync(folder, { recursive: true });
  }
});

test("a service that has not observed its hosts yet refuses migrations as unavailable, not because of an unknown VM", async () => {
  const store = await openStore({ path: ":memory:", clock: systemClock });
  const { world } = new SimulatedCluster({ ...demoCluster(1), seed: 1, clock: systemClock }).connect("a service");
  const options = { world, store, log: silentLog, observeIntervalMs: 60_000, maxMoves: 1 } as const;
  const service = new Service({ ...options, as: "service" });
  const [host] = world.inventory.hosts;
  if (host === undefined) throw new Error("the demonstration has no host");
  const spec = {
    vm: "web-01",
    target: host.name,
    driver: "client",
    mode: "auto",
    handover: false,
    priority: 0,
  } as const;
  await expect(service.moves.request(spec, "test")).rejects.toMatchObject({ code: "service.unavailable" });
  await service.start();
  expect(await service.moves.request(spec, "test")).toMatchObject({ request: { vmName: "web-01" } });
  await service.stop(AbortSignal.timeout(30_000));
  await world.close();
  await store.close();
});
