import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { choiceText } from "./choice-text.ts";
import { terminalText } from "./lines.ts";

it("short output names the first hosts that cannot take the VM, and counts the others", () => {
  const others = [true, false, false, false].map((canTake, at) => ({
    host: hostName(`h${at + 2}`),
    canTake,
    why: [canTake ? "less room" : "no VLAN 30"],
  }));
  expect(terminalText(choiceText(hostName("h1"), { why: "most room", others }, false)).split("\n")).toEqual([
    "  h1 was chosen: most room",
    "  h3 cannot take the VM: no VLAN 30",
    "  h4 cannot take the VM: no VLAN 30",
    "  --verbose shows 1 more host that cannot take the VM",
  ]);
});
