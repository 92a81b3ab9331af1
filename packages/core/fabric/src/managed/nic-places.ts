/** Decides in which VLANs of the switches the NIC of a managed VM is. */
import { defined } from "@trunkline/model";
import type { ManagedHost, ManagedNetwork, ManagedNic, ManagedUplink, ManagerReading } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { networkVlan } from "../fabric.ts";
import { vlanOnSwitches } from "../layer-two/nic-exits.ts";
import type { NicPlace } from "../layer-two/nic-exits.ts";
import { limits } from "../limits.ts";

export interface NicVlans {
  readonly vlans: readonly { readonly place: NicPlace; readonly vlan: number }[];
  /** Why `vlans` lacks VLANs that the NIC uses. */
  readonly unknown?: string;
}

export const networkNamed = (host: ManagedHost, name: string): ManagedNetwork | undefined =>
  host.network.networks.find((network) => network.name === name);

export const hasUplinks = ({ active, standby }: ManagedNetwork): boolean => active.length + standby.length > 0;

/** True if no host connects the network to a card. Its frames then never reach a switch. */
export const isInternal = ({ hosts }: ManagerReading, name: string): boolean =>
  hosts.every((host) => {
    const network = networkNamed(host, name);
    return network === undefined || (network.unknown === undefined && !hasUplinks(network));
  });

/** Equal for NICs that every check treats alike. */
export const nicKey = ({ network, tag, trunks, unknown, doubt }: ManagedNic): string =>
  [network, tag, trunks, unknown, doubt].join("\u0000");

export const pendingText = (host: string): string =>
  `the network configuration of ${host} has changes that were not applied`;

export const activeUplinks = (
  { network: { uplinks } }: ManagedHost,
  { active }: ManagedNetwork,
): readonly ManagedUplink[] => uplinks.filter(({ name, isUp }) => active.includes(name) && isUp !== false);

/** Returns why the settings cannot prove that the NIC works on the host. */
export function doubtAbout(host: ManagedHost, nic: ManagedNic): string | undefined {
  const network = networkNamed(host, nic.network);
  const bases = network === undefined ? [] : activeUplinks(host, network).map(({ basis }) => basis);
  const { pendingChanges } = host.network;
  const isPending =
    pendingChanges === "included"
      ? bases.some((basis) => basis !== "kernel")
      : pendingChanges === "excluded" && bases.includes("earlier");
  return host.silent ?? nic.doubt ?? network?.doubt ?? (isPending ? pendingText(host.name) : undefined);
}

export function placeOf({ product }: ManagerReading, network: string, tag: number | undefined): NicPlace {
  return { network, ...(product === "proxmox" && { attachment: { bridge: network, ...defined({ vlan: tag }) } }) };
}

/** Returns the tags of a NIC; undefined stands for none. A guest with very many VLANs has only its own tag listed. */
export function tagsOfNic({ tag, trunks = [] }: Pick<ManagedNic, "tag" | "trunks">): {
  readonly tags: readonly (number | undefined)[];
  readonly isListed: boolean;
} {
  const isListed = trunks.length <= limits.nicTrunkVlans;
  return { tags: [...new Set([tag, ...(isListed ? trunks : [])])], isListed };
}

export function vlansOfNic(index: FabricIndex, reading: ManagerReading, host: ManagedHost, nic: ManagedNic): NicVlans {
  const unknown = (why: string): NicVlans => ({ vlans: [], unknown: why });
  if (nic.unknown !== undefined) return unknown(nic.unknown);
  const network = networkNamed(host, nic.network);
  if (network === undefined) return unknown(host.network.unknown ?? `${host.name} does not list ${nic.network}`);
  if (network.unknown !== undefined) return unknown(network.unknown);
  if (isInternal(reading, network.name)) return { vlans: [] };
  const { tag, trunks = network.trunks ?? [] } = nic;
  const isNicTagging = tag !== undefined || trunks.length > 0;
  if (network.vlan !== networkVlan.all && isNicTagging)
    return unknown(`the NIC has a VLAN of its own inside the VLAN of ${network.name}`);
  const { tags: ofNic, isListed } = tagsOfNic({ ...nic, trunks });
  const isTrunkGroup = reading.product === "vsphere" && network.vlan === networkVlan.all;
  if (isTrunkGroup && (trunks.length === 0 || !isListed))
    return unknown(`${network.name} passes several VLANs, among which the guest chooses`);
  const tags = isTrunkGroup ? trunks.map((own) => (own === networkVlan.untagged ? undefined : own)) : ofNic;
  const found = tags.map((own) => {
    const place = placeOf(reading, network.name, own);
    const fixed = network.vlan === networkVlan.all || network.vlan === networkVlan.untagged ? own : network.vlan;
    const vlan = host.network.unknown === undefined ? (vlanOnSwitches(index, host.name, place) ?? fixed) : fixed;
    return { place, vlan };
  });
  const vlans = found.flatMap(({ place, vlan }) => (vlan === undefined ? [] : [{ place, vlan }]));
  if (!isListed) return { vlans, unknown: `the guest may use any of ${trunks.length} VLANs` };
  if (vlans.length === found.length) return { vlans };
  const why = `the NIC has no VLAN tag, and the native VLAN of the switch port behind ${network.name} on ${host.name} is unknown`;
  return { vlans, unknown: host.network.unknown ?? why };
}
