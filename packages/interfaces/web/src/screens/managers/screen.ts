import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/managers",
  title: "Managers",
  alsoCalled: ["Proxmox VE", "vCenter", "vSphere"],
  help: "proxmox-vsphere",
  nav: { order: 76 },
  commands: [{ label: "Add manager", address: "/managers?add=yes", alsoCalled: ["connect Proxmox VE or vCenter"] }],
};
