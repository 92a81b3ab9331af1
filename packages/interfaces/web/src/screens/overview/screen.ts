import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/",
  title: "Overview",
  alsoCalled: ["dashboard", "summary", "alarms", "performance", "monitoring"],
  help: "alarms",
  nav: { order: 10, section: "Overview" },
  shortcut: "g o",
  commands: [
    { label: "Show the load of links", address: "/?layer=load", keys: "g t", alsoCalled: ["topology", "network map"] },
  ],
};
