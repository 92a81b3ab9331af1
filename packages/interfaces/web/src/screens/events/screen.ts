import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/events",
  title: "Tasks and events",
  alsoCalled: ["events", "recent tasks", "audit log", "logs"],
  help: "tasks",
  nav: { order: 90 },
  shortcut: "g e",
};
