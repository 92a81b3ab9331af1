import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/recommendations",
  title: "Recommendations",
  alsoCalled: ["DRS", "balance", "load balancing"],
  help: "balance-load",
  within: "/cluster",
  nav: { order: 60 },
  shortcut: "g r",
};
