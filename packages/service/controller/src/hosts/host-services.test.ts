import { hostName } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";
import type { MachineNetwork, World } from "@trunkline/ports";
import { known } from "@trunkline/migration";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { expect, it } from "vitest";
import { HostServicesReader } from "./host-services.ts";

it.each<[string, MachineNetwork, string]>([
  ["its own machine", { bootId: "b-1", namespace: "net:[1]" }, "serves"],
  ["a container on its machine", { bootId: "b-1", namespace: "net:[3]" }, "nothing"],
  ["another machine", { bootId: "b-2", namespace: "net:[1]" }, "nothing"],
])("the controller finds whether it runs on a host that is %s", async (_what, ownMachine, kind) => {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({
    hosts: [{ name: "h1", memoryMiB: 4096, cpuThreads: 4 }],
    vms: [],
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const processes: World["processes"] = (host) => {
    const inner = world.processes(host);
    return (
      inner && {
        ...inner,
        services: async (signal) => {
          const facts = await inner.services(signal);
          return facts.known ? known({ ...facts.value, bootId: "b-1", networkNamespace: "net:[1]" }) : facts;
        },
      }
    );
  };
  const snapshot = { vms: [] } as unknown as Snapshot;
  const reader = new HostServicesReader(
    { ...world, processes, ownMachine },
    () => snapshot,
    () => [],
  );
  expect(await clock.run(reader.ask(hostName("h1"), new AbortController().signal))).toMatchObject({ kind });
});
