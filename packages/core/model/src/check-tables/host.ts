/** Checks of the devices, files and power controls of a host. */
import { block, unknown, warn } from "./row.ts";

export const hostTables = {
  host: {
    "host-file": [
      block(
        "the target lacks a file, folder, socket or device of the VM's definition, such as firmware, a log folder or `/dev/hwrng`",
        "copy or create it, as the message says",
      ),
      block("the target's firmware has another size, which QEMU refuses", "the same package version on both hosts"),
      warn(
        "a serial port, parallel port or input device (`/dev/ttyUSB0`) exists on both hosts: after the migration, the guest uses the target's device",
      ),
    ],
    "host-device": [
      block(
        "a device of the host other than USB is passed through to the VM, or the VM has a 9p share. Network cards with a [failover partner](https://libvirt.org/formatdomain.html#teaming-a-virtio-hostdev-nic-pair) pass",
        "`virsh detach-device`, or migrate the VM while it is off",
      ),
      warn(
        "a USB device is passed through: libvirt unplugs it, and plugs in the same one on the target if there is one",
      ),
    ],
    "host-space": [
      block(
        "the file system of `/etc/libvirt/qemu`, `/var/lib/libvirt/qemu` or `/var/log/libvirt/qemu` is full or read-only, so libvirt could not store or start the VM",
        "free some space, or repair the file system",
      ),
    ],
    tpm: [
      block(
        "the target's libvirt lacks the VM's TPM backend",
        "for `emulator`: install `swtpm` and `swtpm-tools`, restart libvirt",
      ),
    ],
    "security-driver": [
      block(
        "the VM has a `<seclabel>` of AppArmor or SELinux, and the target's libvirt does not use that driver. A start only warns if libvirt generated the label, because the VM then starts without it",
        "enable the driver, check `security_driver` in `qemu.conf`, restart libvirt",
      ),
    ],
    "host-programs": [
      warn(
        "only in `doctor` and `network check`: a host lacks a program that the checks run",
        "the printed command installs it",
      ),
      unknown("the programs could not be listed", "`trunkline doctor`"),
    ],
    selinux: [
      block(
        "SELinux is enforcing on the target, and the boolean for the file system of a disk, backing image or medium is off: `virt_use_nfs`, `virt_use_samba` or `virt_use_fusefs`",
        "`setsebool -P BOOLEAN on`. Accept the block if the VM runs unconfined, or if a local policy allows the access",
      ),
      unknown("the booleans or the file system could not be read", "`getsebool -a`"),
    ],
    "cpu-pinning": [
      block(
        "the VM is pinned to processors that are missing or offline on the target",
        "`virsh vcpupin VM VCPU CPULIST --live --config`",
      ),
      warn("a vCPU is pinned to the same single processor as one of a running VM on the target", "the same"),
    ],
    "switch-over": [
      warn(
        "the source cannot run the [guard](../contributors/state-machine.md#the-guard) that limits the guest's pause",
        "a shell with `python3` and access to libvirt",
      ),
      warn(
        "in a dry run: the hosts cannot [hand frames over](../contributors/client-outage.md#handing-frames-over)",
        "shells with `python3`, as root or with sudo",
      ),
    ],
    "guest-clock": [
      block("the VM has a fixed TSC frequency that the target neither has nor can scale to", "another target"),
      warn(
        "the VM's clock has local time, and the hosts differ in their offset from UTC",
        "the same time zone on both",
      ),
      warn("the VM has Hyper-V `reenlightenment` without a TSC frequency", "a `frequency` for the timer `tsc`"),
    ],
    "numa-nodes": [
      block(
        "the VM's memory is bound to NUMA nodes that the target lacks",
        "`virsh numatune --config`, for the next start",
      ),
    ],
    "huge-pages": [
      block("too few huge pages of the VM's size are free, on its NUMA nodes or in total", "`virsh allocpages`"),
    ],
    "libvirt-secret": [
      block(
        "the target's libvirt lacks the secret of a disk (Ceph, iSCSI, LUKS) or of the TPM's state. A secret's value never leaves its host",
        "`virsh secret-define`, `virsh secret-set-value`",
      ),
    ],
    "network-filter": [
      block(
        "the target's libvirt lacks the network filter of a NIC",
        "`virsh nwfilter-dumpxml`, then `virsh nwfilter-define` on the target",
      ),
      warn("the filter, or a filter that it includes, has other rules on the target", "the same"),
    ],
    "console-address": [
      block(
        "a graphical console listens on an address that the target lacks, or in a libvirt network that is not active there",
        "at the next start: `listen='0.0.0.0'`, or a network that every host has",
      ),
      block(
        "a fixed port of the console is in use on the target: VNC, SPICE with or without TLS, or the websocket",
        "at the next start: `autoport='yes'`, `websocket='-1'`",
      ),
    ],
    "listen-address": [
      block(
        "the same for serial ports, channels and forwarded ports that use TCP or UDP. Of a range, only the first and the last port are checked",
        "another address or port at the next start",
      ),
    ],
    "device-name": [
      block(
        "the target already has a network device with the fixed name of a NIC",
        "at the next start: no `<target dev=…>`",
      ),
    ],
    "vsock-cid": [
      block("another VM on the target uses the same vsock address", "at the next start: `<cid auto='yes'/>`"),
    ],
    "shared-folder": [
      block(
        "the target lacks a virtiofs folder of the guest, or has a different one",
        "mount the same storage on the target",
      ),
    ],
    virtiofs: [
      block(
        "the source has libvirt before 10.5, or a host has QEMU before 8.2 or virtiofsd before 1.11",
        "upgrade, or migrate the VM while it is off",
      ),
    ],
    "shared-memory": [warn("the VM gets a copy of the memory, without the programs that share it on the source")],
    "other-manager": [
      block(
        "[another system](../tasks/balance-load.md#vms-that-another-system-manages) manages the VM, and would expect it on the source, unless the inventory's `manageVmsOf` names that system",
        "migrate the VM with that system; [accept](checks.md#accepting-a-block) the block if the system is gone",
      ),
    ],
    "not-migratable": [
      block(
        "a transient disk, shared memory without `role='master'`, the CPU feature `invtsc` without a `tsc` frequency, or encrypted memory (SEV)",
        "migrate the VM while it is off, or change its definition",
      ),
      block("the VM's QEMU names another reason, as for a CPU with `migratable='off'`", "the same"),
    ],
    "block-job": [
      block(
        "libvirt copies a disk of the VM, or commits its top image",
        "wait; `virsh blockjob VM DISK --info` shows the progress",
      ),
    ],
    "not-checked": [
      unknown(
        "a path, port, address, name or UUID in the VM's definition refers to something outside the VM, and no check covers it",
        "check it on the target yourself",
      ),
    ],
  },
  "power-control": {
    "power-answers": [
      block(
        "the power control refuses the request, or does not report the running host as on",
        "check the login, the address and the firmware",
      ),
      unknown("the power control is unreachable"),
    ],
    "power-identity": [
      block("the power control belongs to another machine", "correct the address, or set `machineUuid`"),
      warn(
        "the Redfish or IPMI controller reports no UUID",
        "compare its address with `ipmitool lan print` on the host",
      ),
    ],
    "power-orders": [
      block("the Redfish service cannot shut the host down", "add `ipmi` as a second method"),
      unknown("the Redfish service lists no start command while the host is on", "`trunkline host test-wake`"),
    ],
    "host-can-suspend": [
      block("libvirt reports that the host cannot be suspended in this way", "enable it in the firmware"),
    ],
    "wake-packet-arrives": [
      warn(
        "no network of the controller's machine has this broadcast address",
        "let the router forward directed broadcasts",
      ),
    ],
    "wake-on-lan-enabled": [
      block(
        "the host has no card with this MAC address, or Wake-on-LAN is off",
        "correct `mac`; `ethtool -s CARD wol g`",
      ),
    ],
  },
};
