import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/cluster",
  title: "Automation",
  alsoCalled: ["cluster", "DRS settings", "HA settings", "DPM settings", "resource pools", "shares", "reservations"],
  help: "balance-load",
  nav: { order: 60, section: "Automation" },
  shortcut: "g c",
  commands: [{ label: "Add resource pool", address: "/cluster?pool=%2B", alsoCalled: ["new resource pool"] }],
};
