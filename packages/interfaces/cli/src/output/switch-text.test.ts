import type { SwitchAnswer } from "@trunkline/model";
import { expect, it } from "vitest";
import { switchText } from "./switch-text.ts";
import { terminalText } from "./lines.ts";

it("the port of a neighbour is printed with its name if the neighbour sends one, and otherwise with its MAC address", () => {
  const [card, other] = ["02:00:00:00:00:01", "02:00:00:00:00:02"];
  const neighbour = { protocol: "lldp", chassis: card, system: "kvm1" } as const;
  const answer: Pick<SwitchAnswer, "name" | "reading" | "heard"> = {
    name: "leaf1",
    reading: {
      device: { sysObjectId: "1.3.6.1.4.1.30065.1", vendorGuess: "Arista" },
      sources: { vlans: null, macs: null },
      ports: ["Et1", "Et2"].map((name, at) => ({ ifIndex: at + 1, name })),
      vlans: [],
      macs: [],
      neighbours: [
        { ...neighbour, localPort: "Et1", port: card },
        { ...neighbour, localPort: "Et2", port: other },
      ],
      counters: [],
    },
    heard: [
      { ports: [card, "eno1"], isSwitch: false },
      { ports: [other], isSwitch: false },
    ],
  };
  const [one = "", two = ""] = terminalText(switchText(answer)).split("\n").slice(-2);
  expect(one.trimEnd()).toMatch(/ kvm1 eno1$/);
  expect(two.trimEnd()).toMatch(/ kvm1 02:00:00:00:00:02$/);
});
