/** The fabric and the commands identify hosts and VMs by name, so two clusters must not share one. Pure. */
import type { ManagerReading } from "@trunkline/model";

export interface TakenNames {
  readonly hosts: ReadonlySet<string>;
  readonly vms: ReadonlySet<string>;
}

/** Leaves out hosts whose name is taken, with a remark. A VM whose name is taken gets the manager's name appended. */
export function withoutTakenNames(reading: ManagerReading, manager: string, taken: TakenNames): ManagerReading {
  const doubled = reading.hosts.filter(({ name }) => taken.hosts.has(name));
  if (doubled.length === 0 && !reading.vms.some(({ name }) => taken.vms.has(name))) return reading;
  return {
    ...reading,
    hosts: reading.hosts.filter(({ name }) => !taken.hosts.has(name)),
    vms: reading.vms
      .filter(({ host }) => !taken.hosts.has(host))
      .map((vm) => (taken.vms.has(vm.name) ? { ...vm, name: `${vm.name}.${manager}` } : vm)),
    remarks: [
      ...reading.remarks,
      ...doubled.map(({ name }) => ({
        message: `${name} and its VMs are ignored, because another host has the same name`,
        fix: "remove the other host, or use a separate controller for this cluster",
      })),
    ],
  };
}
