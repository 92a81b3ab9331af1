import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/switches/:name",
  title: "Switch",
  help: "switches",
};
