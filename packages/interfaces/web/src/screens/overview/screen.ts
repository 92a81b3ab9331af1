import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/",
  title: "Overview",
  alsoCalled: ["dashboard", "summary", "alarms", "performance", "monitoring"],
  help: "alarms",
  nav: { order: 10 },
  shortcut: "g o",
};
