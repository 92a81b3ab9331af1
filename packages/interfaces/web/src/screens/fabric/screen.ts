import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/fabric",
  title: "Fabric",
  alsoCalled: ["network", "switches", "uplinks", "VLANs", "findings", "port groups", "vSwitch", "distributed switch"],
  help: "findings",
  nav: { order: 47 },
  shortcut: "g f",
};
