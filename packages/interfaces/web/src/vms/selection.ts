/**
 * Selected VMs, shared by the list of VMs and the migration page. The selection may contain thousands of VMs, so it is
 * not part of the address. A reload of the page clears it.
 */
import { useSyncExternalStore } from "react";
import type { VmId, VmName } from "@trunkline/model";

export type SelectedVms = ReadonlyMap<string, VmName>;

let selected: SelectedVms = new Map();
const listeners = new Set<() => void>();

export function selectVms(next: SelectedVms): void {
  selected = next;
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

export const useSelectedVms = (): SelectedVms => useSyncExternalStore(subscribe, () => selected);

export const idsOf = (vms: SelectedVms): readonly VmId[] => [...vms.values()].map(({ id }) => id);
