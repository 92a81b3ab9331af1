import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/vms/:id/console",
  title: "Console",
  help: "manage-vms",
};
