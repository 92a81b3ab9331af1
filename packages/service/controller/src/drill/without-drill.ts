import { isDrillVm } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";

const hidden = new WeakMap<Snapshot, Snapshot>();

/** Hides the VM of a drill from failover and the backup of definitions. Equal snapshots stay the same object. */
export function withoutDrill(snapshot: Snapshot): Snapshot {
  const known = hidden.get(snapshot);
  if (known !== undefined) return known;
  const vms = snapshot.vms.filter(({ id }) => !isDrillVm(id));
  const rest = vms.length === snapshot.vms.length ? snapshot : { ...snapshot, vms };
  hidden.set(snapshot, rest);
  return rest;
}
