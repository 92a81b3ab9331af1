import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/power",
  title: "Standby",
  alsoCalled: ["power", "DPM", "wake"],
  help: "save-power",
  needsLibvirt: true,
  nav: { order: 63, section: "Automation" },
  shortcut: "g p",
};
