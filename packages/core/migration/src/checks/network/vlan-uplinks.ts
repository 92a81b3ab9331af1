/** Finds the VLANs of a NIC on the switches. */
import { indexFabric, judgeUplinks, nicExits, vlanOnSwitches } from "@trunkline/fabric";
import type { FabricIndex, Nic, UplinkVerdict } from "@trunkline/fabric";
import { commandLine } from "@trunkline/model";
import type { CheckResult, VmNic } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { attachmentsOf } from "./nic-uplinks.ts";

/** One VLAN of a NIC. */
export interface NicVlan {
  readonly place: Pick<Nic, "network" | "attachment">;
  /** The VLAN on the switches. Undefined for untagged frames behind a switch port that is unknown. */
  readonly vlan: number | undefined;
  /** Undefined if the target's uplinks are not assigned to the NIC's bridge. */
  readonly uplinks: UplinkVerdict | undefined;
}

type NicHosts = Pick<MoveFacts, "fabric" | "source" | "target"> & Partial<Pick<MoveFacts, "sourceNetworking">>;

export function vlansOfNic({ fabric, source, target, sourceNetworking }: NicHosts, nic: VmNic): readonly NicVlan[] {
  const index = indexFabric(fabric);
  const label = nic.network === undefined ? {} : { network: nic.network };
  const attachments = attachmentsOf(nic, sourceNetworking);
  const judged = (place: NicVlan["place"], vlan: number | undefined): NicVlan => ({
    place,
    vlan,
    uplinks: vlan === undefined ? undefined : judgeUplinks(index, { host: target, nic: place, vlan, model: source }),
  });
  if (attachments.length === 0) return nic.vlans.map((vlan) => judged(label, vlan));
  return attachments.map((attachment) => {
    const place = { ...label, attachment };
    const hasBridges = index.device(source)?.bridges !== undefined;
    if (hasBridges) return judged(place, vlanOnSwitches(index, source, place));
    // A failed source cannot be read. The target's bridge then shows the VLAN, unless it sends untagged frames.
    const tag = nicExits(index, target, place, undefined)?.exits[0]?.sends;
    return judged(place, attachment.vlan ?? (tag === 0 ? undefined : tag));
  });
}

/** A VLAN-aware bridge may drop the frames of an untagged NIC, whatever VLAN the switches would put them in. */
export function droppedUntagged(
  index: FabricIndex,
  { vm, source, target }: MoveFacts,
  place: NicVlan["place"],
): readonly CheckResult[] {
  const exitsAt = (host: string) => nicExits(index, host, place, undefined);
  const { network, exits = [] } = exitsAt(target) ?? {};
  const [first] = exits;
  const leavesToday = exitsAt(source)?.exits.some(({ sends }) => sends !== undefined) === true;
  if (network === undefined || first === undefined || !leavesToday) return [];
  if (exits.some(({ sends, port }) => sends !== undefined || port.vlans.kind === "unknown")) return [];
  const port = first.port.lag ?? first.port.name;
  return [
    {
      rule: "vlan-trunked",
      severity: "block",
      subject: `${target}/${port}`,
      message: `port ${port} of ${network} on ${target} does not carry the VLAN of NICs without a tag: on ${target}, ${vm.name} would be cut off`,
      fix: `compare the PVIDs; on both hosts: ${commandLine`bridge vlan show dev ${port}`}`,
    },
  ];
}
