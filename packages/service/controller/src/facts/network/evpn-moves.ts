/** Checks whether the EVPN fabric would treat a move to another leaf switch as a move or as a duplicate address. */
import { indexFabric, leavesOf, moveLimit } from "@trunkline/fabric";
import type { MoveFacts } from "@trunkline/migration";
import type { CheckResult, VmNic } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { plainCheck } from "../../network/evpn-tables.ts";
import type { EvpnReading } from "../../network/evpn-tables.ts";

export interface TaggedVm {
  readonly name: string;
  readonly nics: readonly Pick<VmNic, "mac" | "vlans">[];
}

export interface EvpnVerdict {
  readonly checks: readonly CheckResult[];
  readonly blockedForMs?: number;
}

export async function evpnMoves(
  world: World,
  { vm, fabric, source, target }: Pick<MoveFacts, "fabric" | "source" | "target"> & { readonly vm: TaggedVm },
  read: (macs: readonly string[]) => Promise<EvpnReading>,
): Promise<EvpnVerdict> {
  const switches = world.evpnSwitches?.() ?? [];
  const index = indexFabric(fabric);
  const names = switches.map(({ name }) => name);
  const leaves = (host: string, vlan: number): string => leavesOf(index, host, vlan, names).toSorted().join(" ");
  // Moves between hosts of one leaf do not count. Without described cables, every move may count.
  const changesLeaf = (vlan: number): boolean =>
    leaves(source, vlan) === "" || leaves(source, vlan) !== leaves(target, vlan);
  const moving = vm.nics.filter(({ mac, vlans }) => {
    // The fabric has the VLAN of a NIC without a tag. If not, the switches are asked for the address anyway.
    const placed = index.endpoint(vm.name)?.nics.filter((nic) => nic.mac === mac) ?? [];
    const all = [...vlans, ...placed.flatMap(({ segment }) => index.vlanOf(segment, source) ?? [])];
    return all.length === 0 || all.some(changesLeaf);
  });
  if (switches.length === 0 || moving.length === 0) return { checks: [] };
  const macs = moving.map(({ mac }) => mac);
  const { tables, silent } = await read(macs);
  const found = macs.flatMap((mac) => moveLimit({ tables, routes: [] }, mac, vm.name));
  const blocks = found.filter(({ severity }) => severity === "block");
  const isForAWhile = blocks.length > 0 && blocks.every(({ waitS }) => waitS !== undefined);
  return {
    checks: [...found.map(plainCheck), ...silent],
    ...(isForAWhile ? { blockedForMs: 1000 * Math.max(...blocks.map(({ waitS = 0 }) => waitS)) } : {}),
  };
}
