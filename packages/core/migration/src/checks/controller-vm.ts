/**
 * Checks a VM in which Trunkline itself runs. The switch-over pauses the VM and Trunkline with it, so Trunkline could
 * not start the VM on the target. libvirt on the source must make all calls (peer-to-peer).
 */
import type { CheckResult } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";

export function controllerVm({ vm, source, target, controllerVm: own }: MoveFacts): readonly CheckResult[] {
  if (own === undefined) return [];
  const subject = vm.name;
  if (!own.hasPeerUri)
    return [
      {
        rule: "controller-vm",
        severity: "block",
        subject,
        message: `Trunkline runs in ${vm.name} and would be paused with it, so it could not resume the VM on ${target}`,
        fix: `add peerUri to ${target} in the inventory or with --peer-uri of host set (the libvirt URI by which ${source} reaches it), or migrate ${vm.name} with Trunkline on another machine`,
      },
    ];
  const message = `Trunkline runs in ${vm.name}, so libvirt on ${source} migrates this VM without Trunkline (peer-to-peer)`;
  const unlocked: CheckResult = {
    rule: "disk-lock",
    severity: "warn",
    subject,
    message: `if libvirt on ${target} dies at the switch-over, ${vm.name} runs twice, because no lock is known to protect its disks`,
    fix: `put its disks into files on storage whose locks work between hosts, or set lock_manager in qemu.conf on ${source} and ${target}`,
  };
  return [{ rule: "controller-vm", severity: "warn", subject, message }, ...(own.isLocked ? [] : [unlocked])];
}
