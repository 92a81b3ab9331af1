/** Checks of disks, in migrations and in disk moves. */
import { block, unknown, warn } from "./row.ts";

export const storageTables = {
  storage: {
    "disk-reachable": [
      block(
        "the target lacks the disk",
        "shared storage; for a file or logical volume also [`--copy-storage full`](../tasks/migrate.md#copy-local-disks)",
      ),
      block(
        "the target cannot open the disk, or not in time; the message has the reason",
        "for a network disk: storage network, access list of the SAN; [for Ceph](ceph.md#migration-and-failover) also the key",
      ),
      block(
        "nothing proves that a writable block device with the same name is the same device",
        "on both hosts: `lsblk -o NAME,WWN,SERIAL,SIZE,TYPE DEVICE`",
      ),
      block(
        "nothing proves that a writable volume of a pool, or a writable network disk without a server's address, is the same disk",
        "`virsh vol-path` on both hosts; `<host>` in the disk's `<source>`, or `ceph-common` on both hosts. A person can accept this for a migration; a failover never does",
      ),
      block(
        "a shared image keeps its data in a file outside its folder",
        "the same file on the target; then accept the check",
      ),
      block(
        "a backing image is missing or different, unless `--copy-storage full` copies the disk",
        "shared storage, or a copy under the same name on the target",
      ),
      block(
        "the VM is off, and the backing chain of a writable disk could not be read",
        "`qemu-img info --backing-chain`",
      ),
      block(
        "nothing [proves](#what-proves-that-a-disk-is-shared) that a file or its backing file is the same on both hosts",
        "on both hosts: `findmnt -T FOLDER`, `stat -Lc '%i %s' FILE`; then accept the check",
      ),
      warn(
        "the medium of a CD or floppy drive with `startupPolicy='optional'` or `'requisite'` is missing: libvirt leaves the drive empty. For a start or a VM that is off, `'requisite'` blocks",
      ),
    ],
    "disk-access": [
      unknown(
        "a network disk has the same address, but the target's access cannot be tested, as with an iSCSI secret or a private Ceph secret. A failover tries the start",
      ),
      unknown("a medium that the guest only reads could not be compared: no `shell`, no permission"),
    ],
    "other-disk": [
      block(
        "the target has another file, device, volume or Ceph image under the name of a disk or floppy that the guest may write to",
        "shared storage",
      ),
    ],
    drbd: [
      block(
        "the disk is a writable DRBD device",
        "`drbdadm status`: if the target is `UpToDate` and the resource has `allow-two-primaries`, accept the check",
      ),
    ],
    "disk-encrypted": [
      block(
        "`--copy-storage full` would copy an encrypted disk while its VM runs, or from or to a block device",
        "migrate the VM while it is off, into a folder",
      ),
    ],
    "disk-checkpoints": [
      block(
        "the VM has checkpoints, and a qcow2 image becomes a logical volume or is converted while the VM is off",
        "a folder as the place; or accept this, and make a full backup afterwards",
      ),
    ],
    "disk-properties": [
      warn(
        "a copy cannot keep the [owner, preallocation or format options](../tasks/manage-storage.md#what-a-copy-keeps) of its image, or merges an image of several files into one",
        "the message names the command for the new image",
      ),
      unknown("these properties could not be read", "a shell with root or sudo on both hosts"),
    ],
    "disk-failover": [
      warn(
        "a copy takes a disk from shared to local storage, so no other host can restart the VM after a failure",
        "a pool that other hosts share",
      ),
    ],
    "host-local-backing": [
      block(
        "the medium in a CD or floppy drive is missing, different or cannot be opened on the target",
        "a copy under the same name",
      ),
    ],
  },
  "disk-copy": {
    "disk-copy": [
      block("the target's file may be the file that the VM uses", "compare the two, as above"),
      block(
        "the target has no running storage pool for the file's folder",
        "`virsh pool-define-as NAME dir --target FOLDER`, `virsh pool-start NAME`",
      ),
      block(
        "the [copy does not fit](../tasks/manage-storage.md#room-for-a-copy), together with the VM's other disks and the rest of other copies",
        "free some space",
      ),
      block(
        "`full`: the target has another file or logical volume with this name, another copy is creating one, or the VM's own [leftover](../tasks/manage-storage.md#delete-old-images) must be kept",
        "find its owner, then move it away; or choose another place with `--storage`",
      ),
      block(
        "the VM is off, and the disk can neither [go from host to host nor pass through Trunkline](../tasks/migrate.md#disks-of-stopped-vms)",
        "the message has both reasons",
      ),
      block("the VM is off, and the disk has a backing image", "start the VM, then migrate it"),
      block(
        "the copy needs a new image in a format other than raw, qcow2 or QED, as for a VMDK of several files; or the VM is off, and an image in a format other than raw or qcow2 cannot be read",
        "`trunkline disk move VM DISK --to POOL --format qcow2`",
      ),
      block(
        "the disk is a volume, and its folder belongs to a pool with another name on the target",
        "the same name and folder on both hosts",
      ),
      block("`incremental`: the target lacks the file", "create an image above the same backing file"),
      block(
        "`incremental`: something [needs](../tasks/manage-storage.md#before-a-file-is-overwritten-or-deleted) the target's file, or this is unknown",
        "choose another target",
      ),
      block(
        "`incremental`: the target's image has another format, size or backing file, has snapshots, or holds data that is not this VM's [leftover](../tasks/migrate.md#copy-local-disks)",
        "an empty image above the same backing file",
      ),
      block("the size of the disk or the room of the pool could not be read", "`virsh domblkinfo`, `virsh pool-list`"),
      warn("the allocated data fits, the full size of the disk does not", "free some space"),
      warn(
        "the VM runs, and its qcow2 image has preallocated metadata, as images of `virt-install` do: the copy also takes its holes (256 MiB or more). Room and duration include this",
        "migrate the VM while it is off, which sends no holes",
      ),
    ],
  },
  "disk-shared": {
    "disk-shared": [
      block("the disk is marked `<shareable/>`, and the target does not share it", "storage that the target shares"),
      block(
        "the running or stored definition of another VM on any known host names the file as a disk or backing image",
        "the same",
      ),
      block(
        "the source's libvirt does not list its VMs, or the disk may be on shared storage and another host does not answer",
        "try again when the host answers",
      ),
      unknown(
        "another host does not answer, and the disk is on a local file system",
        "`virsh domblklist` on that host",
      ),
    ],
  },
  "disk-move": {
    "disk-shared": [
      block(
        "the disk is marked `<shareable/>`, or another VM's definition on any host names the image, also as a backing file; or a host that may reach the image does not answer",
      ),
    ],
    "disk-place": [
      block(
        "`migrate --storage` names a disk that is no writable file or block device, or a place that is no active folder or LVM pool on the target; or two disks would get the same path",
      ),
      block(
        "the new place contains a file, a partition table, a file system or another VM's disk; the disk is already there; or the VM's next start would use another image than the running VM",
      ),
      block("a stopped VM has saved memory, or is also defined on another host. Both would still use the old image"),
    ],
    "disk-copy": [
      block(
        "the host cannot copy the image of a [stopped VM](../tasks/manage-storage.md#stopped-vms): it lacks a shell, root or `qemu-img`, or the definition names other backing files than the image",
      ),
    ],
    "disk-room": [
      block(
        "the [copy does not fit](../tasks/manage-storage.md#room-for-a-copy), together with the rest of other copies",
      ),
      warn(
        "the room does not suffice if the guest fills the disk, or if all disks of a folder or LVM pool grow to their full size",
      ),
    ],
    "disk-properties": [warn("as for a migration")],
    "disk-failover": [warn("the disk goes from shared to local storage, which ends failover for its VM")],
    "disk-snapshots": [
      block("the disk has snapshots that libvirt lists. They name the old image"),
      block(
        "the image contains other snapshots, unless the [whole file](../tasks/manage-storage.md#stopped-vms) is copied",
      ),
      block("a snapshot leaves the disk out, so a revert would attach its old image"),
    ],
    "disk-checkpoints": [
      block(
        "the VM has checkpoints, and a qcow2 image becomes raw or is converted while the VM is off. Both lose the changes since a checkpoint. If you accept this, make a full backup afterwards",
      ),
    ],
    "disk-encrypted": [block("the disk is encrypted, unless the whole file is copied")],
    "job-in-progress": [block("libvirt backs up or migrates the VM, or copies this disk")],
  },
};
