import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/rules",
  title: "Rules",
  alsoCalled: ["affinity", "anti-affinity"],
  help: "rules",
  nav: { order: 64, section: "Automation" },
  shortcut: "g u",
  commands: [{ label: "Add rule", address: "/rules?add=yes", alsoCalled: ["new rule"] }],
};
