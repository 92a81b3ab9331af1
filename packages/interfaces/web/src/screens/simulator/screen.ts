import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/simulator",
  title: "Simulator",
  alsoCalled: ["what if"],
  help: "simulator",
  nav: { order: 65, section: "Automation" },
  shortcut: "g i",
};
