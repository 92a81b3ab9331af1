import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/vms/:id",
  title: "Virtual machine",
  help: "manage-vms",
};
