import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/updates",
  title: "Host updates",
  alsoCalled: ["patches", "upgrade", "reboot", "Lifecycle Manager", "Update Manager", "remediate"],
  help: "update-hosts",
  needsLibvirt: true,
  nav: { order: 21, section: "Hosts" },
};
