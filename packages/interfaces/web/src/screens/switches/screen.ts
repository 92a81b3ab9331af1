import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/switches",
  title: "Switches",
  alsoCalled: ["SNMP", "switch ports"],
  help: "switches",
  nav: { order: 41, section: "Network" },
  commands: [{ label: "Add switch", address: "/switches?add=yes" }],
};
