import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/hosts",
  title: "Hosts",
  alsoCalled: [
    "nodes",
    "hypervisors",
    "servers",
    "ESXi",
    "enter maintenance mode",
    "exit maintenance mode",
    "EVC",
    "CPU compatibility",
    "evacuate",
    "drain",
  ],
  help: "first-migration",
  nav: { order: 20, section: "Hosts" },
  shortcut: "g h",
  commands: [{ label: "Add host", address: "/hosts?add=yes" }],
};
