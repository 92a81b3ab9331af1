import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/storage",
  title: "Storage",
  alsoCalled: ["datastores", "storage pools", "disks", "free space", "storage vMotion", "storage DRS"],
  help: "manage-storage",
  needsLibvirt: true,
  nav: { order: 50, section: "Storage" },
  shortcut: "g d",
  commands: [
    { label: "Move disk", address: "/storage?show=disks", alsoCalled: ["storage migration", "storage vMotion"] },
    { label: "Delete unused disk files", address: "/storage?show=files", alsoCalled: ["leftovers", "free up space"] },
  ],
};
