import type { HostName, Snapshot } from "@trunkline/model";

/** Hosts, VMs and rules of the clusters that Proxmox VE or vCenter manage. */
export type ManagedPart = Pick<Snapshot, "hosts" | "vms" | "rules">;

export interface ManagedHosts {
  /** Returns the same object until something changes, and undefined if there is no manager. */
  current(): ManagedPart | undefined;
  /** Reads the managers of these hosts. Rejects only if the caller aborts. */
  refresh(hosts: readonly HostName[] | "all", signal: AbortSignal): Promise<void>;
}

export const withManagedPart = (snapshot: Snapshot, { hosts, vms, rules }: ManagedPart): Snapshot => ({
  ...snapshot,
  hosts: [...snapshot.hosts, ...hosts],
  vms: [...snapshot.vms, ...vms],
  rules: [...rules, ...snapshot.rules],
  inventory: {
    ...snapshot.inventory,
    hosts: [...snapshot.inventory.hosts, ...hosts.map(({ name, uri }) => ({ name, uri }))],
  },
});
