import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/events",
  title: "Tasks and events",
  alsoCalled: ["events", "recent tasks", "audit log", "logs"],
  help: "tasks",
  nav: { order: 71, section: "Activity" },
  shortcut: "g e",
};
