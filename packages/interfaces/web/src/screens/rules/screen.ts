import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/rules",
  title: "Rules",
  alsoCalled: ["affinity", "anti-affinity"],
  help: "rules",
  within: "/cluster",
  nav: { order: 72 },
  shortcut: "g u",
  commands: [{ label: "Add rule", address: "/rules?add=yes", alsoCalled: ["new rule"] }],
};
