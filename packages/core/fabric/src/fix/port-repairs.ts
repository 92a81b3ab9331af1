/**
 * Separates changes that can be applied through the Open vSwitch database from changes that need manual work. Does not
 * access any switch.
 */
import type { Fabric } from "../fabric.ts";
import type { PortVlans } from "../ports.ts";
import type { ConfigChange } from "../config-change.ts";
import { isVlanChange, vlansAfter } from "./vlan-sets.ts";

export interface PortRepair {
  readonly device: string;
  readonly port: string;
  readonly before: PortVlans;
  readonly after: PortVlans;
}

export interface Repairs {
  readonly changes: readonly { readonly change: ConfigChange; readonly port: PortRepair }[];
  readonly left: readonly ConfigChange[];
}

export function portRepairs(fabric: Fabric, wanted: readonly ConfigChange[]): Repairs {
  const once = [...new Map(wanted.map((change) => [JSON.stringify(change), change])).values()];
  const changes: Repairs["changes"][number][] = [];
  const left: ConfigChange[] = [];
  for (const change of once) {
    const name = "port" in change ? change.port.device : change.device;
    const platform = fabric.devices.find((device) => device.name === name)?.platform;
    if (!isVlanChange(change) || platform !== "open-vswitch" || change.before.kind === "unknown") {
      left.push(change);
      continue;
    }
    const { device, port } = change.port;
    changes.push({ change, port: { device, port, before: change.before, after: vlansAfter(change) } });
  }
  return { changes, left };
}

/** Merges changes of the same port that are based on the same state: a trunk that lacks two VLANs gets both. */
export function mergedByPort(changes: readonly PortRepair[]): readonly PortRepair[] {
  const byPort = new Map<string, PortRepair>();
  for (const change of changes) {
    const key = `${change.device}/${change.port}`;
    const former = byPort.get(key);
    byPort.set(key, former === undefined ? change : { ...change, after: joined(former.after, change.after) });
  }
  return [...byPort.values()];
}

function joined(left: PortVlans, right: PortVlans): PortVlans {
  if (left.kind !== "trunk" || right.kind !== "trunk" || left.trunks === "all" || right.trunks === "all") return right;
  return { ...right, trunks: [...new Set([...left.trunks, ...right.trunks])].sort((a, b) => a - b) };
}
