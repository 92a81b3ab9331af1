import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/power",
  title: "Power",
  alsoCalled: ["DPM", "standby", "wake"],
  help: "save-power",
  within: "/cluster",
  needsLibvirt: true,
  nav: { order: 70 },
  shortcut: "g p",
};
