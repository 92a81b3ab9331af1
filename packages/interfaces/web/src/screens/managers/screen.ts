import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/managers",
  title: "Managers",
  alsoCalled: ["Proxmox VE", "vCenter", "vSphere"],
  help: "proxmox-vsphere",
  nav: { order: 22, section: "Hosts" },
  commands: [{ label: "Add manager", address: "/managers?add=yes", alsoCalled: ["connect Proxmox VE or vCenter"] }],
};
