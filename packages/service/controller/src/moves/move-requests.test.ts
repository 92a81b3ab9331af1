/** Several requests for one VM at the same time. */
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import { SimulatedCluster, VirtualClock, demoCluster } from "@trunkline/simulator";
import { afterEach, beforeEach, expect, it } from "vitest";

const options = { vm: "web-02", driver: "client", mode: "auto", handover: false, priority: 0 } as const;

let service: Service;
let clock: VirtualClock;
let cluster: SimulatedCluster;
let close: () => Promise<void>;
beforeEach(async () => {
  clock = new VirtualClock();
  cluster = new SimulatedCluster({ ...demoCluster(1), seed: 1, clock });
  const { world } = cluster.connect("a service");
  const store = await openStore({ path: ":memory:", clock });
  service = new Service({ world, store, as: "service", observeIntervalMs: 60_000, maxMoves: 4, log: silentLog });
  await clock.run(service.start());
  close = async () => {
    await clock.run(service.stop(AbortSignal.abort()));
    await store.close();
  };
});
afterEach(async () => {
  await close();
});

/** @returns for each request the target, or the code of its refusal. web-02 runs on ada. */
async function request(hosts: readonly (string | undefined)[], queue = false): Promise<readonly string[]> {
  const answers = hosts.map(async (host) => {
    const target = host === undefined ? {} : { target: hostName(host) };
    try {
      return (await service.moves.request({ ...options, ...target, queue }, "ann")).request.target;
    } catch (error) {
      return (error as { readonly code: string }).code;
    }
  });
  return await clock.run(Promise.all(answers));
}

it("of several requests for one VM with different targets, one is accepted and the others are refused", async () => {
  expect(await request(["grace", "edsger", "barbara", "edsger"])).toEqual(["grace", "vm.busy", "vm.busy", "vm.busy"]);
  expect(await request(["edsger", undefined])).toEqual(["vm.busy", "vm.busy"]);
});

it("a request right after the report of a migration is accepted, although the hosts are slow to show the result", async () => {
  const never = new AbortController().signal;
  const { request: first } = await clock.run(service.moves.request({ ...options, target: hostName("edsger") }, "ann"));
  cluster.hooks.onCall = ({ name }) => (name === "survey" ? { delayMs: 1_500 } : undefined);
  while ((await service.moves.find(first.id)).report === null) await clock.run(clock.sleep(200, never));
  const { request: back } = await clock.run(service.moves.request({ ...options, target: hostName("ada") }, "ann"));
  expect(back).toMatchObject({ source: "edsger", target: "ada" });
});

it("several requests for one VM with the same target are accepted", async () => {
  expect(await request(["edsger", "edsger"])).toEqual(["edsger", "edsger"]);
});

it("several requests for one VM with different targets are accepted if they may wait for each other", async () => {
  const hosts = ["grace", "edsger", "barbara"];
  expect(await request(hosts, true)).toEqual(hosts);
});

it("a dry run refuses a target in maintenance like the request does, even if the block is accepted", async () => {
  const spec = { ...options, target: hostName("edsger"), accept: ["target-maintenance"] };
  await clock.run(service.hosts.enterMaintenance(spec.target, "ann"));
  await expect(clock.run(service.moves.request(spec, "ann"))).rejects.toMatchObject({ code: "host.in-maintenance" });
  const { outcome, checks } = await clock.run(service.moves.preview(spec, new AbortController().signal));
  expect(checks.filter(({ severity }) => severity === "block").map(({ rule }) => rule)).toEqual(["target-maintenance"]);
  expect(outcome).toBe("refused");
});
