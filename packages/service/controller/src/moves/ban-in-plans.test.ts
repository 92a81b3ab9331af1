import { hostName } from "@trunkline/model";
import type { MoveReport } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";
import { defaultMoveOptions } from "./planned-verdict.ts";

test.each([
  [true, ["completed", "completed"]],
  [false, ["completed"]],
])(
  "if reached is %s for the last VM on the only target, an evacuation leaves the migrations %j",
  async (reached, outcomes) => {
    const [clock, names] = [new VirtualClock(), ["h1", "h2"]];
    const vms = ["first", "second"].map((name) => ({ name, host: "h1", memoryMiB: 256 }));
    const cluster = new SimulatedCluster({ hosts: plainHosts(names), ...oneSwitch(names, 1e9), vms, seed: 1, clock });
    const store = await openStore({ path: ":memory:", clock });
    const { world } = cluster.connect("controller");
    const service = new Service({
      world,
      store,
      observeIntervalMs: 10_000,
      maxMoves: 1,
      log: silentLog,
      as: "service",
    });
    const wait = async (): Promise<void> => await clock.run(clock.sleep(60_000, new AbortController().signal));
    await clock.run(service.start());
    const move = { ...defaultMoveOptions, vm: "first", target: hostName("h2") };
    const { request } = await clock.run(service.moves.request(move, "ann"));
    await wait();
    const report = (await store.journal.findMove(request.id))?.report as MoveReport;
    await store.journal.addReport(request.id, { ...report, reached });

    await clock.run(service.hosts.enterMaintenance(hostName("h1"), "ann", {}));
    await wait();
    // A plan that ignored the ban would leave refused migrations.
    expect((await store.journal.pageMoves({ limit: 20 })).map((one) => one.report?.outcome)).toEqual(outcomes);
    expect(JSON.stringify(await service.hosts.evacuation(hostName("h1"))).includes("unreachable there")).toBe(!reached);
    await clock.run(service.stop(AbortSignal.abort()));
    await store.close();
  },
);
