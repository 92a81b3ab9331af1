import type { World } from "@trunkline/ports";
import { expect, test } from "vitest";
import { fabricOf } from "../../network/linux-hosts.fixture.ts";
import { evpnMoves } from "./evpn-moves.ts";

test.each([
  ["another", ["db1"]],
  ["sw", []],
])("a NIC without a tag is looked up unless both hosts are at one leaf: %s", async (name, expected) => {
  const world = { evpnSwitches: () => [{ name }] } as unknown as World;
  const vm = { name: "db1", nics: [{ mac: "db1", vlans: [] }] };
  const asked: string[] = [];
  await evpnMoves(world, { vm, fabric: await fabricOf({}), source: "kvm1", target: "kvm2" }, async (macs) => {
    asked.push(...macs);
    return { tables: [], silent: [] };
  });
  expect(asked).toEqual(expected);
});
