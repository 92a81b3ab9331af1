/** Removes a VLAN from switch ports, and applies the repair that the blocked plan of an evacuation prints. */
import { Service } from "@trunkline/controller";
import { hostName } from "@trunkline/model";
import type { BlockedVm } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, demoCluster } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";

const never = new AbortController().signal;
const demo = demoCluster(1);
const ports = ["rack-a", "rack-b"].flatMap((device) => ["to-1", "to-2", "isl"].map((port) => `${device}/${port}`));

/** Each set of ports, as the bits of a number. */
const faults = Array.from({ length: 2 ** ports.length - 1 }, (_, at) =>
  ports.filter((_port, bit) => ((at + 1) >> bit) & 1),
);

function clusterWithout(lacking: readonly string[]): ClusterSpec {
  const switches = demo.switches?.map(({ name, ports: own }) => ({
    name,
    ports: own.map((port) => ({
      ...port,
      vlans: { kind: "trunk", trunks: lacking.includes(`${name}/${port.name}`) ? [10, 20, 30] : "all" } as const,
    })),
  }));
  const vms = demo.vms.filter(({ name }) => name.startsWith("build-"));
  return { ...demo, switches, vms };
}

async function blockedOnBarbara(lacking: readonly string[]): Promise<readonly BlockedVm[]> {
  const clock = new VirtualClock();
  const { world } = new SimulatedCluster({ ...clusterWithout(lacking), seed: 1, clock }).connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, as: "service", observeIntervalMs: 10_000, maxMoves: 4, log: silentLog });
  try {
    await clock.run(service.start());
    return (await clock.run(service.hosts.previewEvacuations([hostName("barbara")], never, {}))).blocked;
  } finally {
    await clock.run(service.stop(AbortSignal.abort()));
    await store.close();
  }
}

const portsOf = (commands: string): readonly string[] =>
  [...commands.matchAll(/--db=unix:\/sim\/([\w-]+)\/db\.sock add port (\S+) trunks 40/g)].map(
    ([, device, port]) => `${device}/${port}`,
  );

test("each printed repair names only ports that lack the VLAN, and removes the block", async () => {
  const repaired: string[] = [];
  const failures: string[] = [];
  for (const lacking of faults)
    for (const { name, options = [] } of await blockedOnBarbara(lacking)) {
      const repairs = options.filter(({ kind }) => kind === "fix");
      if (repairs.length === 0) failures.push(`${lacking.join()}: no repair for ${name}`);
      for (const { text } of repairs) {
        const named = portsOf(text);
        const after = await blockedOnBarbara(lacking.filter((port) => !named.includes(port)));
        const isRight = named.every((port) => lacking.includes(port)) && after.every((vm) => vm.name !== name);
        (isRight ? repaired : failures).push(`${lacking.join()}: ${text}`);
      }
    }
  expect(failures).toEqual([]);
  expect(repaired).toContain("rack-b/to-2: ovs-vsctl --db=unix:/sim/rack-b/db.sock add port to-2 trunks 40");
});
