import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { columnsFor, trunksWith, trunksWithout } from "./vlans.ts";

const trunk = { name: "up", trunks: [10, 20] } as const;
const refused = expect.objectContaining({ code: "ovsdb.refused" });

describe("adding a VLAN to a trunk", () => {
  it("keeps the list sorted", () => {
    expect(trunksWith(trunk, 15)).toEqual({ kind: "replace", trunks: [10, 15, 20] });
  });

  it("does nothing if the trunk already carries the VLAN", () => {
    expect(trunksWith(trunk, 10)).toEqual({ kind: "unchanged" });
    expect(trunksWith({ ...trunk, vlanMode: "native-tagged", tag: 5 }, 5)).toEqual({ kind: "unchanged" });
  });

  it("keeps the empty list, which means all VLANs", () => {
    expect(trunksWith({ name: "up", trunks: [] }, 10)).toEqual({ kind: "unchanged" });
  });

  it.each([
    ["an access port", { name: "vm", tag: 10, trunks: [] }, 20],
    ["a port in access mode", { name: "vm", vlanMode: "access", trunks: [] } as const, 20],
    ["a tunnel port", { name: "vm", vlanMode: "dot1q-tunnel", tag: 3, trunks: [] } as const, 20],
    ["VLAN 0", trunk, 0],
    ["VLAN 4095", trunk, 4095],
    ["a fraction", trunk, 1.5],
  ])("refuses %s", (_what, port, vlan) => {
    expect(() => trunksWith(port, vlan)).toThrow(refused);
    expect(() => trunksWithout(port, vlan)).toThrow(refused);
  });
});

describe("removing a VLAN from a trunk", () => {
  it("removes it from the list", () => {
    expect(trunksWithout(trunk, 10)).toEqual({ kind: "replace", trunks: [20] });
    expect(trunksWithout(trunk, 30)).toEqual({ kind: "unchanged" });
  });

  it("rejects the last VLAN, because an empty list means all VLANs", () => {
    expect(() => trunksWithout({ name: "up", trunks: [10] }, 10)).toThrow(refused);
  });

  it("rejects a trunk with all VLANs and a native VLAN", () => {
    expect(() => trunksWithout({ name: "up", trunks: [] }, 10)).toThrow(refused);
    expect(() => trunksWithout({ ...trunk, vlanMode: "native-untagged", tag: 10 }, 10)).toThrow(refused);
  });

  it("reverts an addition, and never returns an empty list", async () => {
    const vlans = fc.uniqueArray(fc.integer({ min: 1, max: 4094 }), { minLength: 1, maxLength: 20 });
    await fc.assert(
      fc.property(vlans, fc.integer({ min: 1, max: 4094 }), (list, vlan) => {
        const trunks = list.toSorted((a, b) => a - b);
        fc.pre(!trunks.includes(vlan));
        const added = trunksWith({ name: "up", trunks }, vlan);
        const both = [...trunks, vlan].toSorted((a, b) => a - b);
        expect(added).toEqual({ kind: "replace", trunks: both });
        expect(trunksWithout({ name: "up", trunks: both }, vlan)).toEqual({ kind: "replace", trunks });
      }),
    );
  });
});

describe("setting a port's VLANs", () => {
  it("supports access ports, trunks, and trunks with a native VLAN", () => {
    expect(columnsFor({ tag: 10 })).toEqual({ tag: 10, trunks: [] });
    expect(columnsFor({ trunks: [20, 10, 20] })).toEqual({ trunks: [10, 20] });
    expect(columnsFor({ tag: 5, trunks: [10] })).toEqual({ tag: 5, trunks: [10], vlanMode: "native-untagged" });
    expect(columnsFor({ tag: 5, trunks: [10], vlanMode: "native-tagged" })).toMatchObject({
      vlanMode: "native-tagged",
    });
    expect(columnsFor({})).toEqual({ trunks: [] });
    expect(() => columnsFor({ trunks: [4095] })).toThrow(refused);
  });
});
