import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/topology",
  title: "Topology",
  alsoCalled: ["map", "network map"],
  help: "check-network",
  nav: { order: 20 },
  shortcut: "g t",
};
