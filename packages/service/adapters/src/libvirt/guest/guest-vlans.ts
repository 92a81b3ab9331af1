/** Reads the VLANs that a guest has registered with its virtio NICs (QMP query-rx-filter), whether or not it sends in them. */
import type { Dom } from "@trunkline/libvirt";
import type { RegisteredVlans } from "@trunkline/ports";
import { askMonitor } from "../monitor.ts";
import type { Ask } from "../monitor.ts";

const limits = {
  /** A longer list is a range that a bridge in the guest allows, and says nothing about the VLANs in use. */
  vlans: 128,
} as const;

interface ReceiveFilter {
  readonly "main-mac": string;
  readonly "vlan-table"?: readonly number[];
}

/** An empty list does not prove that the guest receives no tags, because vhost-net bypasses the filter. */
export async function guestVlansOf(ask: Ask, dom: Dom): Promise<readonly RegisteredVlans[]> {
  const answer = await askMonitor<readonly ReceiveFilter[]>(ask, dom, "query-rx-filter");
  return (answer.return ?? []).map(({ "main-mac": mac, "vlan-table": table = [] }) => ({
    mac,
    // Linux registers VLAN 0 for every NIC, and VLAN 1 for every port of a bridge.
    vlans: table.length > limits.vlans ? [] : table.filter((vlan) => vlan > 1),
  }));
}
