import { expect, test } from "vitest";
import { buildFabric } from "../fabric.fixture.ts";
import type { ConfigChange } from "../config-change.ts";
import { mergedByPort, portRepairs } from "./port-repairs.ts";

const before = { kind: "trunk", trunks: [10] } as const;
const allow = (device: string, vlan: number): ConfigChange => ({
  kind: "allow-vlan",
  port: { device, port: "p1" },
  vlan,
  before,
});

test("portRepairs merges the changes of each Open vSwitch port, and returns changes of other switches separately", () => {
  const fabric = buildFabric({ devices: { sw1: { platform: "open-vswitch" }, sw2: { platform: "ios" } } });
  const wanted = [allow("sw1", 20), allow("sw1", 30), allow("sw1", 20), allow("sw2", 20)];
  const { changes, left } = portRepairs(fabric, wanted);
  expect(mergedByPort(changes.map(({ port }) => port))).toEqual([
    { device: "sw1", port: "p1", before, after: { kind: "trunk", trunks: [10, 20, 30] } },
  ]);
  expect(left).toEqual([allow("sw2", 20)]);
});
