import type { HostUpdates, UpdateOptions } from "@trunkline/model";

export type Waiting = Pick<
  HostUpdates,
  "updates" | "removes" | "keptBack" | "licenses" | "reboot" | "onOldQemu" | "problems"
>;

type Consent = Pick<UpdateOptions, "allowRemoval" | "acceptLicenses">;

export const isUpdateDue = ({ updates, reboot, onOldQemu }: Waiting, options: UpdateOptions): boolean =>
  updates.length > 0 || onOldQemu.length > 0 || isRebootDue(reboot, options);

export const isRebootDue = (reasons: readonly string[], { reboot }: Pick<UpdateOptions, "reboot">): boolean =>
  reboot === "always" || (reboot === "needed" && reasons.length > 0);

/** Returns why the updates must not be installed, also if an operator continues the run. null: no reason. */
export function whyRefused({ removes, licenses = [], problems }: Waiting, consent: Consent): string | null {
  const lost = unconfirmedRemovals(removes, consent).filter((name) => vital.test(name));
  const why = [...problems];
  if (lost.length > 0)
    why.push(
      `the updates would remove ${lost.join(", ")}, which a host may need. Resolve the conflict, or start a run with: --allow-removal ${lost.join(" ")}`,
    );
  if (licenses.length > 0 && consent.acceptLicenses !== true)
    why.push(
      `the license of ${licenses.join(", ")} must be accepted. To accept it, start a run with: --accept-licenses`,
    );
  return why.length === 0 ? null : why.join("; ");
}

/** Returns the removed packages that an operator has yet to confirm. */
export const unconfirmedRemovals = (removes: readonly string[], { allowRemoval = [] }: Consent): readonly string[] =>
  removes.filter((name) => !oldKernel.test(name) && !allowRemoval.includes(name));

/** Packages of one kernel version. Those without a complete version depend on the newest kernel. */
const oldKernel = /^(?:linux|(?:pve|proxmox)-(?:kernel|headers))-(?:[a-z]+-)*\d+\.\d+\.\d+/;

/** Packages without which a host may not boot, run VMs, reach its storage or be reachable. */
const vital = new RegExp(
  `^(?:${[
    "libvirt-daemon|libvirt-clients|qemu-system|qemu-kvm|proxmox-ve|pve-manager|sanlock",
    "linux-image-|linux-generic|(?:pve|proxmox)-(?:default-)?kernel|kernel(?:-default|-core)?$|grub|shim|systemd(?:-sysv|-boot)?$|udev$",
    "openssh-server|sudo$|openvswitch|ifupdown|ifenslave|bridge-utils|vlan$|iproute2?$|netplan|network-manager$|NetworkManager$|wicked$",
    "nfs-(?:common|utils|client)$|open-iscsi|iscsi-initiator-utils|multipath-tools|device-mapper-multipath|lvm2$|mdadm$|ceph-common|glusterfs-client|zfsutils",
  ].join("|")})`,
);
