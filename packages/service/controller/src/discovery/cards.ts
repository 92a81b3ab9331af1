/** Finds the physical network cards of a host and those below a given device. Pure. */
import type { HostNetwork, NetworkDevice } from "@trunkline/model";

/**
 * Finds the network cards of a host, except links to the management controller. Containers have no cards, so their veth
 * devices count.
 */
export function cardsOf(network: HostNetwork): readonly string[] {
  const plugged = network.devices.filter(({ isUp, mac }) => isUp && mac !== undefined && mac !== noMac);
  const cards = plugged.filter((device) => device.kind === undefined && !isLinkToManagement(device, network));
  return (cards.length === 0 ? plugged.filter(({ kind }) => kind === "veth") : cards).map(({ name }) => name);
}

export function cardsBelow(network: HostNetwork, name: string, depth = 0): readonly string[] {
  const device = network.devices.find((candidate) => candidate.name === name);
  if (device === undefined || depth > deepest) return [];
  const below = (names: readonly string[]): readonly string[] => [
    ...new Set(names.flatMap((one) => cardsBelow(network, one, depth + 1))),
  ];
  switch (device.kind) {
    case undefined:
    case "veth":
      return [name];
    case "bridge":
      return below(network.bridges.find((bridge) => bridge.name === name)?.uplinks ?? []);
    case "openvswitch": {
      // The kernel does not report the Open vSwitch bridge of a port, so several uplinks are ambiguous.
      const outward = network.devices.filter(({ master, kind }) => master === "ovs-system" && !inward.has(kind ?? ""));
      return outward.length === 1 ? below(outward.map((port) => port.name)) : [];
    }
    default:
      return device.lower === undefined
        ? below(network.devices.filter(({ master }) => master === name).map((port) => port.name))
        : below([device.lower]);
  }
}

/** Servers use some USB network cards only to reach their own management controller. */
const isLinkToManagement = ({ name, master }: NetworkDevice, { devices }: HostNetwork): boolean =>
  /^(usb|idrac|enx|en\w*u\d)/.test(name) && master === undefined && !devices.some(({ lower }) => lower === name);

const inward: ReadonlySet<string> = new Set(["tun", "openvswitch", "veth", "dummy"]);
const noMac = "00:00:00:00:00:00";
const deepest = 8;
