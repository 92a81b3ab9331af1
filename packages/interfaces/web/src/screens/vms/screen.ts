import type { ScreenEntry } from "../../app/screen.ts";

export const screen: ScreenEntry = {
  path: "/vms",
  title: "Virtual machines",
  alsoCalled: [
    "VMs",
    "guests",
    "domains",
    "instances",
    "snapshots",
    "new VM",
    "create VM",
    "clone",
    "templates",
    "edit settings",
  ],
  help: "manage-vms",
  nav: { order: 30, section: "Virtual machines" },
  shortcut: "g v",
  commands: [
    {
      label: "Migrate VM",
      address: "/migrate",
      alsoCalled: ["vMotion", "live migration", "cold migration", "relocate"],
    },
    { label: "Start VM", address: "/vms?power=shutoff", alsoCalled: ["power on VM", "boot VM"] },
    { label: "Shut down VM", address: "/vms?power=running", alsoCalled: ["stop VM", "power off VM"] },
    { label: "Reboot VM", address: "/vms?power=running", alsoCalled: ["restart VM", "reset VM"] },
    { label: "Suspend VM", address: "/vms?power=running", alsoCalled: ["pause VM"] },
    { label: "Resume VM", address: "/vms?power=paused", alsoCalled: ["unpause VM", "continue VM"] },
  ],
};
