import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/moves/:id",
  title: "Migration",
  help: "migrate",
};
