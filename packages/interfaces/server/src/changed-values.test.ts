import { expect, it } from "vitest";
import { changeText } from "@trunkline/model";
import { changesOf, secretChange, vlanChanges } from "./changed-values.ts";

it("lists only values that differ", () => {
  const before = { automation: "manual", threshold: 3, hours: ["8-18"] };
  const after = { automation: "full", threshold: 3, hours: [], minHosts: 1 };
  expect(changesOf(before, after, "balance.").map(changeText)).toEqual([
    "balance.automation: manual → full",
    "balance.hours: 8-18 → none",
    "balance.minHosts: none → 1",
  ]);
});

it("names the VLANs that a port gains or loses", () => {
  const trunk = (trunks: readonly number[] | "all") => ({ kind: "trunk", trunks }) as const;
  expect(vlanChanges("rack-b/to-2", trunk([10, 20]), trunk([10, 20, 40])).map(changeText)).toEqual([
    "rack-b/to-2, VLAN 40: not allowed → allowed",
  ]);
  expect(vlanChanges("sw/1", trunk("all"), trunk([10])).map(({ what }) => what)).toEqual([
    "sw/1, VLANs 1–9",
    "sw/1, VLANs 11–4094",
  ]);
});

it("never shows secrets", () => {
  expect(changeText(secretChange("password"))).toBe("password changed");
});
