import { commandLine } from "@trunkline/model";
import type { CheckResult, Inventory } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";

/**
 * Systems that create VMs and keep track of them. libvirt does not know the VMs of Proxmox VE, so its hosts are
 * recognised by their services.
 */
export const vmManagers = [
  "OpenStack",
  "oVirt",
  "OpenNebula",
  "CloudStack",
  "KubeVirt",
  "ZStack",
  "Proxmox VE",
] as const;

/**
 * Returns the other system that manages a VM, such as OpenStack. Failover, balancing and power saving leave such a VM
 * alone. Returns undefined if there is none, or if the inventory lets Trunkline manage its VMs (`manageVmsOf`).
 */
export function otherManager(
  { manager, allows }: { readonly manager?: string; readonly allows?: readonly string[] },
  { manageVmsOf = [] }: Pick<Inventory, "manageVmsOf">,
): string | undefined {
  // Trunkline gives advice for the VMs that it reads from their manager.
  return manager === undefined || allows !== undefined || manageVmsOf.includes(manager) ? undefined : manager;
}

export const otherManagerText = (manager: string): string =>
  `${manager} manages this VM; to let Trunkline manage it, add \`manageVmsOf: [${manager}]\` to the inventory`;

export function notElsewhereManaged({ vm, source, manageVmsOf = [] }: MoveFacts): readonly CheckResult[] {
  const manager = otherManager(vm.needs ?? {}, { manageVmsOf });
  const results: CheckResult[] = [];
  if (manager !== undefined)
    results.push({
      rule: "other-manager",
      severity: "block",
      subject: vm.name,
      message: `${manager} manages this VM and would still expect it on ${source}`,
      fix: `migrate it with ${manager}`,
    });
  const blockJobs = vm.needs?.blockJobs ?? [];
  if (blockJobs.length > 0)
    results.push({
      rule: "block-job",
      severity: "block",
      subject: vm.name,
      message: `libvirt is copying or committing ${blockJobs.join(", ")} of the VM, which prevents a migration`,
      fix: `wait until the job ends; on ${source}: ${commandLine`virsh blockjob ${vm.name} ${blockJobs[0] ?? ""} --info`}`,
    });
  for (const blocker of vm.needs?.blockers ?? [])
    results.push({
      rule: "not-migratable",
      severity: "block",
      subject: vm.name,
      message: `libvirt cannot migrate this VM while it runs: ${blocker}`,
      fix: `migrate it while it is off, or change its definition for the next start: ${commandLine`virsh edit ${vm.name}`}`,
    });
  return results;
}
