import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/migrate",
  title: "Migrate",
  help: "migrate",
  within: "/vms",
};
