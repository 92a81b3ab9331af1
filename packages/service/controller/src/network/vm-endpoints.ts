/** Converts the NICs of VMs, as the hypervisor reports them, into NICs of the fabric. Pure. */
import { vlanOnSwitches } from "@trunkline/fabric";
import type { FabricIndex, Nic } from "@trunkline/fabric";
import { attachmentsOf } from "@trunkline/migration";
import type { HostNetworking } from "@trunkline/migration";
import type { VmDescription } from "@trunkline/model";

export interface PlacedNic extends Pick<Nic, "network" | "attachment"> {
  readonly mac: string;
  /** The NIC's VLAN on the switches. */
  readonly vlan: number;
}

/** Omits NICs whose VLAN is unknown, such as an untagged NIC behind a switch that cannot be read. */
export function placedNics(
  index: FabricIndex,
  { nics }: VmDescription,
  host: string,
  networking: HostNetworking | undefined,
): readonly PlacedNic[] {
  const hasBridges = index.device(host)?.bridges !== undefined;
  return nics.flatMap((nic) => {
    const base = { mac: nic.mac, ...(nic.network !== undefined && { network: nic.network }) };
    const attachments = attachmentsOf(nic, networking);
    if (attachments.length === 0) return nic.vlans.map((vlan) => ({ ...base, vlan }));
    return attachments.flatMap((attachment) => {
      const place = { ...base, attachment };
      const vlan = hasBridges ? vlanOnSwitches(index, host, place) : attachment.vlan;
      return vlan === undefined ? [] : [{ ...place, vlan }];
    });
  });
}
