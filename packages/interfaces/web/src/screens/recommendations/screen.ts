import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/recommendations",
  title: "Balancing",
  alsoCalled: ["recommendations", "DRS", "balance", "load balancing"],
  help: "balance-load",
  nav: { order: 61, section: "Automation" },
  shortcut: "g r",
};
