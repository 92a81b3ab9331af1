/**
 * Every kind of alarm, with its usual severity and its condition in Markdown. The schema of alarms takes its kinds from
 * this table, and docs/reference/alarms.md is generated from it.
 */
export const alarmTable = [
  {
    kind: "vm-cut-off",
    severity: "critical",
    when: "the network did not reach a running VM after its last migration; a [manager's](../tasks/proxmox-vsphere.md#alarms) VM runs on a host that lacks its network or VLAN",
  },
  {
    kind: "vm-runs-twice",
    severity: "critical",
    when: "one VM [runs on several hosts](../tasks/recover.md#a-vm-runs-twice) outside a migration. Only a warning if its first host does not answer",
  },
  {
    kind: "disk-two-writers",
    severity: "critical",
    when: "several VMs write to a disk that is not shareable. Only a warning if their hosts cannot prove whether it is one disk",
  },
  {
    kind: "vm-ran-twice",
    severity: "critical",
    when: "Trunkline has ended the stale copy of a restarted VM, whose disks may be damaged",
  },
  {
    kind: "vm-crashed",
    severity: "critical",
    when: "the QEMU of a VM [was killed](../tasks/recover.md#a-vm-has-crashed-or-is-down), or its guest has crashed. A warning for an hour after the crash if the VM runs again",
  },
  {
    kind: "vm-paused",
    severity: "critical",
    when: "a VM is paused although nobody asked for it: by its watchdog, after a failed call of libvirt, or by an error of QEMU",
  },
  {
    kind: "vm-down",
    severity: "critical",
    when: "a VM has [stopped](../tasks/recover.md#a-vm-has-crashed-or-is-down) with its host or for an unknown reason, or a broken migration has left it paused",
  },
  {
    kind: "vm-missing",
    severity: "warning",
    when: "a host has returned without its stopped VMs, as after a new installation",
  },
  {
    kind: "vm-not-restarted",
    severity: "critical",
    when: "[failover](../tasks/set-up-failover.md) holds back or has given up the restart of a VM, or the VM has waited for five minutes",
  },
  {
    kind: "vm-restarted",
    severity: "warning",
    when: "failover has restarted VMs, and their failed host has neither returned nor its own alarm",
  },
  {
    kind: "vm-unprotected",
    severity: "warning",
    when: "failover is automatic, but a running VM [would not restart](../tasks/set-up-failover.md#check-which-vms-would-restart). One alarm covers all VMs of the controller's own host",
  },
  {
    kind: "autostart-lost",
    severity: "warning",
    when: "a host has left the inventory before its VMs got [libvirt's autostart](../tasks/cold-start.md#autostart) back",
  },
  {
    kind: "vm-defined-twice",
    severity: "warning",
    when: "a second host has a definition of the VM, which may be old and name another disk; critical if that host would start it when it boots, or has its saved memory",
  },
  {
    kind: "store-failed",
    severity: "critical",
    when: "a read or write of the store has failed in the last 90 s, the store is [damaged](../tasks/recover.md#a-damaged-or-lost-store), or its disk has less than 1 MiB free. Migrations and [failover are at risk](../tasks/recover.md#a-full-disk-on-the-controller)",
  },
  {
    kind: "other-controller",
    severity: "critical",
    when: "a controller with another store [manages the same hosts](../tasks/several-controllers.md#two-installations-on-the-same-hosts), so this one changes nothing by itself",
  },
  {
    kind: "controller-overloaded",
    severity: "warning",
    when: "the controller could not work for more than half of the last minute. It then waits longer before it calls a host unreachable",
  },
  {
    kind: "host-silent",
    severity: "critical",
    when: "a host is unreachable, except in standby or while it reboots for an update. Only a warning if no VM ran there, or all have restarted. A [failover](../tasks/set-up-failover.md) is this one alarm, sent at once",
  },
  {
    kind: "host-cut-off",
    severity: "critical",
    when: "the VM network of a host has no link; the VMs usually [leave the host](../tasks/recover.md#hosts-without-a-vm-network)",
  },
  {
    kind: "network-missing",
    severity: "warning",
    when: "a [network does not reach a host](../tasks/check-network.md#hosts-and-networks); critical if VMs in this network run there",
  },
  {
    kind: "host-not-ready",
    severity: "warning",
    when: "the firewall or SELinux of a host would block VMs; `trunkline doctor` prints the fix",
  },
  { kind: "network-fault", severity: "critical", when: "a [finding](findings.md) that certainly stops traffic" },
  {
    kind: "move-failed",
    severity: "warning",
    when: "the last migration of a VM, or the last move of a disk, has failed. Critical while the result is unknown",
  },
  {
    kind: "storage-full",
    severity: "critical",
    when: "a VM is paused because its [storage](../tasks/manage-storage.md) has no room",
  },
  { kind: "disk-failed", severity: "critical", when: "a VM is paused because a disk reported an error" },
  {
    kind: "disk-locked",
    severity: "critical",
    when: "a restarted VM has not taken the [lock of its RBD image](ceph.md#migration-and-failover) from its failed host",
  },
  {
    kind: "storage-silent",
    severity: "critical",
    when: "the [storage](../tasks/manage-storage.md#when-storage-stalls) of a running VM does not answer",
  },
  {
    kind: "storage-filling",
    severity: "warning",
    when: "a [storage pool](../tasks/manage-storage.md) is 85 % full (`storage.fullRatio`), or will be full within a week",
  },
  { kind: "host-not-waking", severity: "warning", when: "a host was turned on and does not return" },
  {
    kind: "power-control",
    severity: "warning",
    when: "[failover](../tasks/set-up-failover.md) is on, and a [power control](power-control.md) does not answer, reports a running host as off, belongs to another machine, or reports no UUID",
  },
  {
    kind: "host-lease",
    severity: "warning",
    when: "failover is on, and a host cannot renew its [lease](../tasks/set-up-failover.md#or-prepare-storage-leases), or the end of the lease would prove nothing",
  },
  {
    kind: "failover-reserve",
    severity: "warning",
    when: "failover is on, but the [memory is too small](../tasks/set-up-failover.md#room-for-a-failover) for it",
  },
  {
    kind: "failover-unprotected",
    severity: "warning",
    when: "failover is automatic, but its [verdict](../tasks/set-up-failover.md#check-which-vms-would-restart) is `Warning` for another reason than `vm-unprotected`",
  },
  {
    kind: "host-quarantined",
    severity: "warning",
    when: "a host is in [quarantine](../tasks/maintenance.md#relieve-a-host-that-may-fail-soon)",
  },
  {
    kind: "host-cpu",
    severity: "warning",
    when: "a host has used 95 % of its CPU on average for five minutes (`alarms.hostCpuRatio`)",
  },
  {
    kind: "host-memory",
    severity: "warning",
    when: "a host has used 95 % of its memory on average for five minutes (`alarms.hostMemoryRatio`)",
  },
  { kind: "evacuation-stuck", severity: "warning", when: "VMs cannot leave a host that enters maintenance" },
  { kind: "update-failed", severity: "warning", when: "the update of a host has failed in the latest update run" },
  { kind: "update-paused", severity: "warning", when: "an update run waits for an operator" },
  {
    kind: "vm-at-risk",
    severity: "warning",
    when: "VMs of a [manager](../tasks/proxmox-vsphere.md#alarms) would be cut off if anybody migrated them to this host",
  },
  {
    kind: "trombone",
    severity: "warning",
    when: "since a migration, the traffic of a manager's VM crosses to another site and back; needs sites, and a fabric document with gateways",
  },
  {
    kind: "vm-locked",
    severity: "warning",
    when: "a manager's VM has had the lock of a migration for a minute without a running task",
  },
  {
    kind: "manager-silent",
    severity: "warning",
    when: "a manager is unreachable, refuses the login, has another certificate or has no quorum",
  },
  {
    kind: "notification-failed",
    severity: "warning",
    when: "the mail server, webhook or Alertmanager did not accept the last notification",
  },
  { kind: "rule-broken", severity: "warning", when: "a [rule](rules.md) is broken or suspended" },
  {
    kind: "name-unmatched",
    severity: "warning",
    when: "a name or pattern in an enabled [rule](rules.md), a [resource pool](pools.md) or a [setting](configuration.md) matches no VM, host, switch or port. VMs count only after every host was read once, and switches and ports only while the whole network is read",
  },
  {
    kind: "not-known",
    severity: "warning",
    when: "something could not be checked, such as the VLAN of a manager's VM whose switch port is unknown",
  },
] as const;
