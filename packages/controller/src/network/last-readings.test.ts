import { emptyFabric, indexFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import type { World } from "@trunkline/ports";
import { expect, test } from "vitest";
import { fabricNow } from "./fabric-now.ts";
import { readFabric } from "./read-fabric.ts";

const port = (...trunks: readonly number[]) => ({ name: "p1", vlans: { kind: "trunk", trunks } }) as const;

test("the last reading of a silent Open vSwitch takes precedence over the document", async () => {
  const answers = [[{ name: "br0", ports: [port(20)] }]];
  const readBridges = async () => answers.pop() ?? (await Promise.reject(new Error("no answer")));
  const inventory = { hosts: [], switches: [{ name: "sw" }], links: [] };
  const world = { inventory, virtualSwitches: () => [{ name: "sw", bridge: "br0", readBridges }] } as unknown as World;
  const document: Fabric = { ...emptyFabric, devices: [{ name: "sw", kind: "switch", ports: [port(10, 20)] }] };
  for (const knowledge of ["observed", "assumed", "assumed"]) {
    const reading = await readFabric(world, new AbortController().signal);
    const fabric = fabricNow({ document, inventory: world.inventory, reading, placements: new Map() });
    expect(indexFabric(fabric).port({ device: "sw", port: "p1" })).toEqual({ ...port(20), knowledge });
  }
});
