/** What administrators of virsh, Proxmox VE and vSphere type, and what Trunkline calls it. */

/** Actions on a VM, as a command or below `vm`. A word that can mean two things leads to the gentler command. */
const vmActions: Readonly<Record<string, string>> = {
  "dominfo|info|status|config": "vm show VM",
  "start|power-on|poweron|boot": "vm start VM",
  "shutdown|stop|halt": "vm shutdown VM",
  "reboot|restart": "vm reboot VM",
  "destroy|poweroff|kill": "vm power-off VM",
  "suspend|pause": "vm suspend VM",
  "resume|unpause": "vm resume VM",
  "dumpxml|xml": "vm definition VM",
  "move|vmotion|relocate|live-migrate": "migrate VM",
  "domblklist|disks": "disk list VM",
  "blockcopy|move-disk|svmotion": "disk move VM DISK",
  "list|ls": "vm list",
};

/** Actions on a host, as a command or below `host`. */
const hostActions: Readonly<Record<string, string>> = {
  "evacuate|drain|empty|migrateall": "host maintenance enter HOST",
  cordon: "host quarantine enter HOST",
  uncordon: "host quarantine exit HOST",
  "upgrade|patch|remediate": "host update check HOST",
  nodeinfo: "host show HOST",
};

const switchedOn = "enable|on|activate";

/**
 * Commands by their group, then by the unknown words. Capitals stand for the words that follow. `*` is any other word,
 * which is then the first of them.
 */
export const usualCommands: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "": {
    ...vmActions,
    ...hostActions,
    maintenance: "host maintenance enter HOST",
    "node|nodes|hosts": "host list",
    "vms|qm|domain|domains": "vm list",
    "datastore|datastores|pool-list": "storage list",
    "affinity|anti-affinity": "rule list",
    "events|log|logs|domjobinfo": "task list",
    domjobabort: "migration cancel MIGRATION",
    "alerts|alarms": "alarm list",
    "vlan|vlans": "network check",
    "cluster|health": "status",
  },
  vm: vmActions,
  host: {
    ...hostActions,
    restart: "host reboot HOST",
    "info|status": "host show HOST",
    ls: "host list",
    "shutdown|stop|power-off|sleep": "host standby HOST",
    "start|power-on": "host wake HOST",
    "delete|rm": "host remove HOST",
  },
  "host maintenance": {
    [`${switchedOn}|start`]: "host maintenance enter HOST",
    "disable|off|stop|end|leave": "host maintenance exit HOST",
    status: "host maintenance show HOST",
    "*": "host maintenance enter HOST",
  },
  migration: { "abort|stop": "migration cancel MIGRATION", "status|ls": "migration list", "*": "migrate VM" },
  failover: { [switchedOn]: "automation checklist", "disable|off": "setting set failover.automation manual" },
  standby: { [switchedOn]: "automation checklist" },
  automation: { [switchedOn]: "automation checklist", "disable|off|stop": "automation pause REASON" },
};

/** Advice by the name of a command, then by the unknown option. */
export const usualOptions: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  migrate: {
    "--target|--host|--node|--dest|--destination|--desturi": "Did you mean: --to HOST",
    "--live|--online|--persistent|--undefinesource":
      "Leave it out: a VM keeps running, and takes its definition along.",
    "--copy-storage-all|--with-local-disks": "Did you mean: --copy-storage full",
    "--copy-storage-inc": "Did you mean: --copy-storage incremental",
    "--targetstorage": "Did you mean: --storage PLACE",
    "--bandwidth|--bwlimit": "Did you mean: --rate BITS-PER-SECOND",
    "--postcopy": "Did you mean: --mode postcopy",
    "--auto-converge": "Did you mean: --mode auto-converge",
  },
  "vm list": {
    "--host|--node": "Did you mean: trunkline host show HOST",
    "--all": "Leave it out: stopped VMs are listed too.",
  },
};

/** Commands and options that are never proposed only because a word is spelt like them. */
export const destructiveNames: ReadonlySet<string> = new Set([
  "remove",
  "reset",
  "power-off",
  "shutdown",
  "reboot",
  "suspend",
  "confirm-off",
  "test-wake",
  "restore",
  "down",
  "--force",
  "--shut-down",
  "--yes",
]);
