import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/settings",
  title: "Settings",
  alsoCalled: ["users", "tokens", "roles", "permissions", "password", "configuration", "email", "SMTP"],
  help: "configuration",
  nav: { order: 100 },
  shortcut: "g s",
};
