import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/hosts/:name/maintenance",
  title: "Maintenance",
  help: "maintenance",
};
