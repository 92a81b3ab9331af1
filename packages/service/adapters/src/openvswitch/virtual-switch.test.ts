import { expect, it } from "vitest";
import type { PortVlans } from "@trunkline/fabric";
import type { SwitchPort } from "@trunkline/ovsdb";
import { columnsOf, vlansOf } from "./virtual-switch.ts";

type Columns = Pick<SwitchPort, "vlanMode" | "tag" | "trunks">;

it.each<readonly [string, Columns, PortVlans]>([
  ["only a tag", { tag: 10, trunks: [] }, { kind: "access", tag: 10 }],
  ["no VLAN settings", { trunks: [] }, { kind: "trunk", trunks: "all" }],
  ["mode trunk, which ignores the tag", { vlanMode: "trunk", tag: 5, trunks: [10] }, { kind: "trunk", trunks: [10] }],
  [
    "native-untagged",
    { vlanMode: "native-untagged", tag: 5, trunks: [10] },
    { kind: "trunk", trunks: [10], native: 5 },
  ],
  [
    "native-tagged",
    { vlanMode: "native-tagged", tag: 5, trunks: [10] },
    { kind: "trunk", trunks: [10], native: 5, isNativeTagged: true },
  ],
])("reads the VLANs of a port with %s", (_, columns, vlans) => {
  expect(vlansOf(columns)).toEqual(vlans);
});

it("keeps a tagged native VLAN when another VLAN is added to the port", () => {
  const before = vlansOf({ vlanMode: "native-tagged", tag: 5, trunks: [10] });
  const after: PortVlans = before.kind === "trunk" ? { ...before, trunks: [10, 20] } : before;
  expect(columnsOf(after)).toEqual({ vlanMode: "native-tagged", tag: 5, trunks: [10, 20] });
});
