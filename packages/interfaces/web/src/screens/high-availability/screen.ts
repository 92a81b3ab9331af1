import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/high-availability",
  title: "High availability",
  alsoCalled: ["HA", "failover", "host failure", "restart of VMs", "admission control", "fencing"],
  help: "set-up-failover",
  within: "/cluster",
  needsLibvirt: true,
  nav: { order: 62 },
  shortcut: "g a",
};
