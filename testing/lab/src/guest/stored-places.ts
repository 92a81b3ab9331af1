import type { LabPlan, VmPlan } from "../topology/lab-plan.ts";

/** The folder that hosts with an operating system share (host/system.sh). */
export const SHARED = "/srv/vms";
export const KERNEL = `${SHARED}/vmlinuz`;
export const INITRAMFS = `${SHARED}/initrd.img`;

export const diskOf = (vm: VmPlan): string => `${SHARED}/${vm.name}.qcow2`;

export function bridgeOf(plan: LabPlan, host: string, vm: VmPlan): string {
  const bridge = plan.linuxBridges.find(({ node, segment }) => node.name === host && segment.name === vm.segment.name);
  if (bridge === undefined) throw new Error(`${host} has no bridge in ${vm.segment.name}`);
  return bridge.name;
}
