import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/moves",
  title: "Migrations",
  alsoCalled: ["moves", "tasks", "history"],
  help: "migrate",
  nav: { order: 70, section: "Activity" },
  shortcut: "g m",
};
