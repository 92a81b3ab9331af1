/** Checks of the place, the processor, the memory and its copy. */
import { block, unknown, warn } from "./row.ts";

export const generalTables = {
  place: {
    "vm-location": [
      block(
        "the source stops answering, or loses the VM, during the checks",
        "`trunkline vm list` shows where the VM is",
      ),
      block(
        "the VM is off, has crashed, is starting, or was paused by a migration. Other paused VMs can migrate",
        "start the VM, or add `--allow-offline` if it is off",
      ),
      block(
        "the guest sleeps (`pmsuspended`). Trunkline shows such a VM as `paused` with the reason `sleeping`",
        "`trunkline vm resume` wakes it",
      ),
      block(
        "the target has a copy that is not shut off; for a VM that is off, any definition of it",
        "find the true copy: `virsh domstate --reason` on both hosts",
      ),
      warn("the VM is paused because a disk reported an error", "`virsh domblkerror`"),
    ],
    "guest-paused": [
      warn(
        "nobody asked for the pause of the guest, and its alarm `vm-paused` would end on the target. Only a person can migrate it",
        "resume or restart the guest",
      ),
    ],
    "target-reachable": [
      block("libvirt on the target does not answer", "`virsh -c URI list`"),
      block(
        "both hosts report the same UUID, as cloned machines do",
        "different `host_uuid` in `/etc/libvirt/libvirtd.conf`, then restart libvirtd",
      ),
      warn("the target's QEMU is older, which upstream does not support", "upgrade QEMU"),
    ],
    "identity-collision": [
      block(
        "another VM on the target has the same name or MAC address",
        "`virsh domrename` while the other VM is off; `virsh edit`",
      ),
      block(
        "another VM on the target keeps its UEFI variables in the same file, or the target does not list its VMs",
        "`virsh edit`",
      ),
      block("the target has a VM with the same UUID that is not shut off", "find the true copy, as above"),
      block("the target has a stopped definition of the VM under another name", "`virsh domrename` on the target"),
      warn("the target has a stopped definition of the VM, which the migration replaces unless the VM is transient"),
    ],
    "qemu-older": [
      block(
        "the target's QEMU is older, and the live migration is automatic: an evacuation, a host update, load balancing or standby",
        "upgrade QEMU, migrate the VM yourself, or set `balance.olderQemu` for clusters that stay mixed",
      ),
    ],
    "controller-vm": [
      warn("Trunkline runs in this VM, so libvirt on the source drives the migration (`--p2p`)"),
      block("the same, and the target has no `peerUri` in the inventory", "add `peerUri`, or run Trunkline elsewhere"),
    ],
    "disk-lock": [
      warn(
        "Trunkline runs in this VM, and no lock would stop [a second copy](../contributors/state-machine.md#two-drivers). Only a person can migrate it",
        "image files on storage with working locks, or `lock_manager` in `qemu.conf`",
      ),
    ],
    "peer-uri": [
      block(
        "with `--p2p`: root on the source cannot open the target's `peerUri`, or reaches another host there",
        "as root on the source: `virsh -c URI hostname`",
      ),
      unknown("the test needs a `shell` with root, and `virsh` on the source"),
    ],
    "job-in-progress": [
      block(
        "libvirt migrates, backs up or dumps the VM",
        "wait; `virsh domjobinfo` shows the progress. Aborting a backup loses it",
      ),
      block("the guest agent reports frozen file systems", "wait for the backup, or `virsh domfsthaw`"),
      unknown("the guest agent is connected, but does not say whether the file systems are frozen"),
    ],
    "stored-definition": [
      warn(
        "only the stored definition needs a disk, medium, file, device, secret or network that the target lacks, so the next start there fails. For a start or a shutdown on the way, this blocks",
        "provide it, or `virsh edit`",
      ),
      warn(
        "in `failover explain`: a disk or NIC was attached without `--config`, or the VM has checkpoints. A restart loses them",
        "attach it with `--config`",
      ),
    ],
    "placement-rules": [
      block(
        "the migration breaks a [must rule](rules.md), and is automatic or the rule is `on` or `off`",
        "disable the rule, or migrate the other VMs first",
      ),
      warn(
        "the migration breaks a should rule, or you named the target and the migration breaks `affinity` or `anti-affinity`",
        "the same",
      ),
    ],
    "cpu-reservation": [
      block(
        "the VM's [resource pool](pools.md) reserves threads for it, and the target has too few unreserved threads",
        "migrate another VM with a reservation away, or reserve less",
      ),
    ],
    "target-maintenance": [
      block(
        "the target is in maintenance. Plans leave such a host out, and `migrate` fails with `host.in-maintenance`",
        "end the maintenance",
      ),
    ],
    "target-quarantine": [
      block(
        "the target is in quarantine. Plans leave such a host out, and `migrate` fails with `host.in-quarantine`",
        "end the quarantine",
      ),
    ],
    "saved-memory": [
      block("the VM is off, and libvirt has saved its memory on the source", "start the VM, then migrate it"),
    ],
    "vm-files": [
      block(
        "the VM is off, and its UEFI variables or TPM state cannot be copied",
        "a `shell` with root or sudo on both hosts",
      ),
      block(
        "the VM is paused, and its UEFI variables cannot be copied. QEMU stores them on the target only when the guest runs again",
        "resume the VM first",
      ),
    ],
  },
  snapshots: {
    snapshots: [
      block(
        "the migration copies a disk that the snapshot covers: the copy contains only what the guest sees. A VM that is off keeps its internal snapshots",
        "put the disk on shared storage",
      ),
      block(
        "the migration copies a disk live, and its image has snapshots that libvirt does not list (`qemu-img snapshot`)",
        "migrate the VM while it is off",
      ),
      block("an external snapshot needs files that the target does not share", "put the files on shared storage"),
      block(
        "the VM has more than 200 snapshots or 4 MiB of descriptions, or the descriptions cannot be read",
        "`virsh snapshot-list --tree`",
      ),
      warn(
        "in a live migration, the target's libvirt cannot revert to the snapshot: 11.2 and 11.3 to internal ones, before 9.9 to external ones",
        "upgrade libvirt",
      ),
    ],
  },
  compute: {
    "cpu-compatible": [
      block(
        "the target lacks a CPU feature that the running guest has; the message names it",
        "[a common CPU model](processors.md)",
      ),
      block(
        "the guest has `host-passthrough` or `maximum`, and the target's processor has another vendor or lacks a feature of the source's",
        "the same",
      ),
      block("Trunkline moves such a guest by itself, and the processors cannot be compared", "migrate it yourself"),
      unknown("a host does not report its processor, or libvirt has no model for processors that differ"),
    ],
    "machine-type": [
      block(
        "the target's QEMU lacks the machine type",
        "upgrade QEMU, or use an older type at the VM's next cold start",
      ),
      block(
        "the target lacks the accelerator",
        "enable virtualisation and load `kvm`; for emulation install the emulator",
      ),
    ],
    "memory-fits": [
      block(
        "VMs that are not off, arriving migrations and this VM exceed the target's memory (`memoryMiB` of the inventory, otherwise libvirt's)",
        "migrate a VM away, or choose another target",
      ),
      block("the VM may use more memory than is free, reclaimable caches included", "the same"),
    ],
  },
  releases: {
    "cpu-threads": [
      warn(
        'KVM guest with a named CPU model and several threads in a socket, to QEMU 10.0 or later with libvirt before 11.10: "extra features: ht", or "missing features: cmp_legacy"',
        "libvirt 11.10 on the target",
      ),
    ],
    "cpu-vmx": [
      warn(
        "guest with a named CPU model and `vmx`, from libvirt before 9.10 to 9.10–10.1",
        "libvirt 10.2 on the target",
      ),
    ],
    "virtio-queues": [
      warn(
        "from QEMU 10.0.13 to 11.1 or later, which may reject virtio devices that have booted on 10.0.13: `vring.num 1024 exceeds allocated max`. Seen with Debian's builds; other stable releases are untested",
        "migrate the VM while it is off",
      ),
    ],
    "tls-rekey": [
      block(
        "copy with QEMU's own TLS of a VM with 16 GiB or more over one connection, which may crash QEMU when GnuTLS renews its keys. Does not apply if the VM's QEMU and the target are known to have GnuTLS 3.8.11 or later",
        "the relay; `migrate_tls_priority` without AES in `qemu.conf`; or QEMU 11.0 on the source, with which Trunkline uses two connections",
      ),
      warn("the same with `--connections 1`"),
    ],
    "parallel-failure": [
      warn(
        "several connections from QEMU before 11.0, without the relay or with `--p2p`. QEMU can crash with the VM if the migration fails",
        "`--connections 1` without `--transport`, QEMU 11.0 on the source",
      ),
    ],
    "tls-disk-copy": [
      warn(
        "copy of disks with QEMU's own TLS over several connections, from libvirt before 10.3",
        "`--connections 1`, libvirt 10.3 on the source",
      ),
    ],
    "post-copy-recovery": [
      warn(
        "post-copy is allowed to libvirt 11.2 or 11.3, which crashes when a broken post-copy is resumed",
        "libvirt 11.4 on the target",
      ),
    ],
    userfaultfd: [
      warn(
        "post-copy is allowed, and QEMU on the target may not catch page faults",
        "`sysctl vm.unprivileged_userfaultfd=1`; since libvirt 10.1 also `/dev/userfaultfd`",
      ),
    ],
    "storage-unrecognised": [
      block(
        'libvirt on the source takes the shared file system for a local one: "unsafe" (MooseFS, JuiceFS, BeeGFS before libvirt 9.6, a folder that the source exports)',
        "`shared_filesystems` in `/etc/libvirt/qemu.conf` of both hosts",
      ),
    ],
    "tcg-dirty-bitmap": [
      block(
        "emulated guest (without KVM) whose RAM block is a multiple of 256 KiB, from QEMU before 9.0, which loses writes of such a guest",
        "KVM, or QEMU 9.0 on the source",
      ),
    ],
    "tcg-dirty-race": [
      warn(
        "emulated guest whose RAM block has another size, which only a wrapper around QEMU causes. QEMU loses writes of such a guest less often. The test guests of `trunkline lab` are exempt",
        "KVM, or QEMU 9.0 without the wrapper",
      ),
    ],
  },
  distance: {
    distance: [
      warn(
        "the round-trip times vary strongly, and the shortest is at most 50 ms: load is more likely than distance, so the other rows do not apply",
      ),
      warn("a round trip takes more than 150 ms", "a host in between, or a cold start on the target"),
      warn(
        "a disk stays behind: the VM's reads and writes may take a round trip longer",
        "storage in the target's site. `--copy-storage full` copies only disks that the hosts do not share",
      ),
      warn(
        "a disk moves too: each write takes a round trip longer until the migration is over. With libvirt before 8.0, the copy ends only if the guest writes little",
      ),
      warn(
        "the TCP windows limit eight connections together to less than 250 Mbit/s and less than the hosts' own rate",
        "raise the `sysctl` values that the message names",
      ),
    ],
  },
  copy: {
    convergence: [
      block(
        "`--mode auto` without post-copy, and the guest dirties memory faster than it is sent, even if slowed down. Only measured or learned dirty rates block",
        "a higher `--rate`, a longer `--max-downtime`, a quieter hour, `--allow-postcopy`; `--mode precopy` tries it anyway",
      ),
      block("`--mode postcopy`, and `migration.postCopy` of a host is `never`", "`--mode auto`"),
      warn("`--mode auto` will slow the guest down or miss the `--deadline`, or post-copy is used"),
      warn("the copy does not end in the requested mode", "a higher `--rate`, `--mode auto`"),
      unknown("the copy may not end in the requested mode", "the same"),
      unknown("the dirty rate could not be measured, and a busy guest would have to be slowed down", "try again"),
    ],
    "stream-encrypted": [
      block(
        "a host cannot run [the relay](prediction.md#the-relay), and no setting or option [allows another way](inventory.md#encrypted-migrations)",
        "a shell with `python3` on both hosts, `--tls certificates`, or `--tls off`",
      ),
    ],
    transport: [
      block(
        "`--transport` requests something that one of the hosts [cannot do](prediction.md#transport), or that encryption, `--p2p` or `postCopy: allowed` excludes",
        "omit the option, or upgrade that host",
      ),
    ],
  },
  plans: {
    "snapshot-only": [unknown("the plan uses a saved cluster snapshot, so the target was not checked")],
    refused: [block("the checks have already refused this target for the VM during this evacuation")],
    restart: [block("in a failover, the host has refused the VM, or its start there has failed too often")],
  },
  managers: {
    "vm-location": [block("the VM is neither running nor paused, or there is no current data of its host")],
    "target-reachable": [block("the manager cannot reach the target"), unknown("the manager does not answer")],
    "job-in-progress": [block("the VM is locked, or somebody is migrating it")],
    "target-maintenance": [block("the target is in maintenance mode, also in that of the manager")],
    "memory-fits": [warn("the target has less free memory than the VM may use")],
    "cpu-compatible": [
      block("the target lacks an instruction set of the VM's CPU type, or the type is `host` and the vendors differ"),
      unknown("the processors differ in another way that the guest may see, or one was not read"),
    ],
    "disk-reachable": [
      block(
        "a storage of the VM is not available on the target, or a local disk has neither `--copy-storage` nor a replication job to the target",
      ),
    ],
    "disk-access": [unknown("the state of a storage is not reported")],
    "disk-room": [
      block("the full size of the copied disks, with those of running migrations, exceeds the free space"),
      unknown("a size is not reported"),
    ],
    "guest-vlan": [warn("the guest may tag frames itself, and the target lacks VLANs that the source carries")],
    "same-network": [
      block("a bridge without uplinks has another address on the target, so the guest loses its gateway"),
    ],
    "node-address": [
      block("the NIC's tag on a bridge that is not VLAN-aware takes the frames from a VLAN device of the node"),
    ],
    "network-applied": [
      block(
        "the target has changes that were not applied, and neither its kernel nor an earlier reading shows the applied settings",
      ),
      warn("the target has such changes, and the applied settings are known"),
    ],
    teaming: [warn("IP hash has no port-channel, another policy has one, or Notify Switches is off")],
    "switch-health": [
      warn("the health check of the distributed switch finds a fault of the VLAN, the MTU or the teaming"),
    ],
    "manager-group": [
      block("the HA manager would restart a container on the target"),
      warn("it takes other VMs along"),
    ],
    "manager-check": [
      block(
        "the manager's own check finds a problem, such as with storage, devices or HA rules; or Proxmox VE would refuse to copy the disks",
      ),
      warn("vCenter's check warns, or Proxmox VE would also copy unused disks"),
      unknown("the login may not ask for this check, or the request for it fails"),
    ],
    "manager-ha": [warn("Proxmox's HA manager will ignore the rate limit")],
  },
};
