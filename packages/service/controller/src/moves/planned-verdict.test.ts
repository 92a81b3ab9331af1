import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { failoverQuestions } from "@trunkline/scheduler";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import { withKnowledge } from "../knowledge/knowledge.ts";
import { Verdicts } from "./planned-verdict.ts";

const noPrediction = { totalMs: 0, downtimeMs: 0, bytes: 0, rounds: 0, converges: false, basis: "" };

/** Two racks with 8 hosts each, which have different VLANs. */
const hosts = Array.from({ length: 16 }, (_, at) => ({ name: `h${at}`, vlans: trunk(100 + (at % 2)) }));

function trunk(vlan: number) {
  return { kind: "trunk", trunks: [vlan] } as const;
}

it("asks no host whose uplinks lack the VLANs of a VM while other hosts can take it", async () => {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({
    hosts: hosts.map(({ name, vlans }) => ({
      name,
      memoryMiB: 8_192,
      cpuThreads: 4,
      bridges: [{ name: "br0", uplinks: [{ name: "up0", vlans }] }],
    })),
    switches: [{ name: "core", ports: hosts }],
    links: hosts.map(({ name }) => ({
      a: { device: name, port: "up0" },
      b: { device: "core", port: name },
      rateBps: 1e9,
    })),
    vms: ["vm1", "vm2"].map((name) => ({ name, host: "h0", memoryMiB: 1_024, nics: [{ vlans: [100] }] })),
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, observeIntervalMs: 60_000, maxMoves: 4, log: silentLog, as: "service" });
  const asked: string[] = [];
  await clock.run(
    (async () => {
      await service.start();
      const snapshot = service.cluster.snapshot();
      const verdicts = new Verdicts({ world: withKnowledge(world), snapshot }, async ({ target }) => {
        asked.push(target);
        return await Promise.resolve({ checks: [], predicted: noPrediction });
      });
      const input = {
        host: hostName("h0"),
        snapshot,
        arrivals: [],
        verdictOf: verdicts.of,
        isUnlikely: verdicts.isUnlikely,
      };
      await verdicts.answer(() => failoverQuestions(input), new AbortController().signal);
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
  expect(asked).toHaveLength(2);
  expect(asked.filter((name) => Number(name.slice(1)) % 2 === 1)).toEqual([]);
});
