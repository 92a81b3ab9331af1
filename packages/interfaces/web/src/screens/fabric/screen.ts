import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/fabric",
  title: "Network",
  alsoCalled: ["fabric", "switches", "uplinks", "VLANs", "findings", "port groups", "vSwitch", "distributed switch"],
  help: "findings",
  nav: { order: 40, section: "Network" },
  shortcut: "g f",
};
