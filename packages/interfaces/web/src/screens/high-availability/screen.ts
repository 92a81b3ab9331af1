import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/high-availability",
  title: "Failover",
  alsoCalled: ["high availability", "HA", "host failure", "restart of VMs", "admission control", "fencing"],
  help: "set-up-failover",
  needsLibvirt: true,
  nav: { order: 62, section: "Automation" },
  shortcut: "g a",
};
