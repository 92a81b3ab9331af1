import { expect, test } from "vitest";
import type { Ask } from "../monitor.ts";
import { guestVlansOf } from "./guest-vlans.ts";

const plain = { "main-mac": "52:54:00:00:00:01", promiscuous: false, vlan: "normal", "vlan-table": [0] };

test.each([
  [{}, true],
  [{ vlan: "none", "vlan-table": [] }, true],
  [{ promiscuous: true }, false],
  [{ promiscuous: undefined }, false],
  [{ vlan: "all" }, false],
  [{ vlan: undefined }, false],
  [{ "vlan-table": [0, 1] }, false],
])("a NIC with %o drops all tagged frames: %s", async (change, dropsTags) => {
  const ask = (async () => ({ result: JSON.stringify({ return: [{ ...plain, ...change }] }) })) as Ask;
  expect(await guestVlansOf(ask, { name: "vm1", uuid: "", id: 1 })).toMatchObject([{ dropsTags }]);
});
