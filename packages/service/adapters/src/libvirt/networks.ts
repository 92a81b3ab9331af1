import { parseNetwork, remoteErrorCode } from "@trunkline/libvirt";
import type { Connection, NetworkDescription } from "@trunkline/libvirt";
import type { NetworkForward, VirtualNetwork } from "@trunkline/model";
import { remoteCodeOf } from "./errors.ts";

export async function networksOf(connection: Connection, signal: AbortSignal): Promise<readonly VirtualNetwork[]> {
  const { networks } = await connection.call("connectListAllNetworks", { needResults: 1, flags: 0 }, { signal });
  const described = networks.map(async (network): Promise<readonly VirtualNetwork[]> => {
    try {
      const [{ active }, { xml }] = await Promise.all([
        connection.call("networkIsActive", { network }, { signal }),
        connection.call("networkGetXmlDesc", { network, flags: 0 }, { signal }),
      ]);
      return [virtualNetworkOf(parseNetwork(xml), active === 1)];
    } catch (error) {
      if (remoteCodeOf(error) === remoteErrorCode.noNetwork) return [];
      throw error;
    }
  });
  return (await Promise.all(described)).flat();
}

function virtualNetworkOf(network: NetworkDescription, isActive: boolean): VirtualNetwork {
  const { name, bridge, mtu, vlanTags, portGroups, addresses, devices } = network;
  return {
    name,
    isActive,
    forward: forwardOf(network),
    vlans: vlanTags,
    portGroups: portGroups.map((group) => ({ name: group.name, isDefault: group.isDefault, vlans: group.vlanTags })),
    addresses,
    devices,
    bridge,
    mtu,
    ...(network.isolated === "yes" ? { isolatesPorts: true } : {}),
    ...(network.virtualPort === "openvswitch" ? { isOpenVSwitch: true } : {}),
  };
}

/**
 * Mode `bridge` with a named bridge uses that bridge. Without a name it uses macvtap, like `private`, `vepa` and
 * `passthrough` (libvirt, formatnetwork, "Connectivity").
 */
function forwardOf({ forwardMode, bridge }: NetworkDescription): NetworkForward {
  switch (forwardMode) {
    case undefined:
      return "isolated";
    case "nat":
    case "route":
    case "open":
    case "hostdev":
      return forwardMode;
    case "bridge":
      return bridge === undefined ? "macvtap" : "bridge";
    default:
      return "macvtap";
  }
}
