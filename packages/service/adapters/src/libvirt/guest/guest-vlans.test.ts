import { expect, test } from "vitest";
import type { Ask } from "../monitor.ts";
import { guestVlansOf } from "./guest-vlans.ts";

const plain = { "main-mac": "52:54:00:00:00:01", promiscuous: false, vlan: "normal", "vlan-table": [0] };

test.each([
  [{}, []],
  [{ vlan: "none", "vlan-table": [] }, []],
  [{ "vlan-table": [0, 1, 40] }, [40]],
])("a NIC with %o reports its VLANs, and no conclusion about other tags", async (change, vlans) => {
  const ask = (async () => ({ result: JSON.stringify({ return: [{ ...plain, ...change }] }) })) as Ask;
  expect(await guestVlansOf(ask, { name: "vm1", uuid: "", id: 1 })).toEqual([{ mac: plain["main-mac"], vlans }]);
});
