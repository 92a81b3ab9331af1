import { systemClock } from "@trunkline/adapters";
import { Service } from "../index.ts";
import { openStore } from "@trunkline/store";
import { SimulatedCluster, demoCluster } from "@trunkline/simulator";
import { expect, it } from "vitest";

it("every state change of a migration and each of its libvirt calls is logged with the ID of the migration", async () => {
  const store = await openStore({ path: ":memory:", clock: systemClock });
  const { world } = new SimulatedCluster({ ...demoCluster(1), seed: 1, clock: systemClock }).connect("a service");
  const lines: (readonly [string, Readonly<Record<string, unknown>>])[] = [];
  const keep = (text: string, details: Readonly<Record<string, unknown>> = {}): void =>
    void lines.push([text, details]);
  const log = { info: () => undefined, warn: () => undefined, transition: keep, call: keep };
  const service = new Service({ world, store, log, as: "service", observeIntervalMs: 60_000, maxMoves: 1 });
  try {
    await service.start();
    const [host] = world.inventory.hosts;
    if (host === undefined) throw new Error("the demonstration has no host");
    const { request } = await service.moves.request(
      { vm: "web-01", target: host.name, driver: "client", mode: "auto", handover: false, priority: 0 },
      "test",
    );
    await expect.poll(() => service.moves.unfinished.admitted().length + service.moves.unfinished.waiting.size).toBe(0);
    expect(lines.every(([, details]) => details["move"] === request.id)).toBe(true);
    const phases = lines.flatMap(([, { phase }]) => (typeof phase === "string" ? [phase] : []));
    expect([...new Set(phases)]).toEqual(["preparing", "copying", "switching", "announcing", "completed"]);
    expect(lines.map(([text]) => text)).toEqual(
      expect.arrayContaining(["libvirt: prepare", "libvirt: finish", "libvirt: confirm"]),
    );
  } finally {
    await service.stop(AbortSignal.abort());
    await world.close();
    await store.close();
  }
});
