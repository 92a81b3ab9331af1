import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { HostLink, HostPackets, NetworkReader, PingRoute } from "@trunkline/ports";
import type { Host } from "../../host/host.ts";
import { simulatedFrames } from "./frames.ts";
import { notSimulated } from "./host-line.ts";
import type { HostLine } from "./host-line.ts";

/** Bridges, MAC tables and counters of simulated hosts belong to their virtual switch. */
export const simulatedNetwork = (line: HostLine): NetworkReader => ({
  links: async (signal) => linksOf(await line.reach(signal)),
  configuration: async (signal) => {
    const { addresses } = (await line.reach(signal)).spec;
    if (addresses === undefined)
      throw new TrunklineError("host.failed", notSimulated("addresses besides those of the inventory"));
    const card = { name: "up0", mac: "02:00:00:00:00:01", mtu: 1_500, isUp: true, addresses: [] };
    const vlans = addresses.map((address, at) => ({
      ...card,
      name: `vlan${at}`,
      kind: "vlan",
      lower: card.name,
      addresses: [{ address, prefixLength: 24 }],
    }));
    return { devices: [card, ...vlans], bridges: [] };
  },
  openVSwitchBridges: async (signal) => await line.lacks("bridges besides those of their virtual switch", signal),
  macAddress: async (_device, signal) => await line.lacks("MAC addresses", signal),
  macTable: async (_bridge, signal) => await line.lacks("Linux bridges", signal),
  openVSwitchMacTable: async (_bridge, signal) =>
    await line.lacks("bridges besides those of their virtual switch", signal),
  bridgeFirewall: async (signal) => await line.lacks("firewall", signal),
  tools: async (signal) => await line.lacks("programs that manage their network", signal),
  counters: async (signal) => {
    await line.reach(signal);
    return [];
  },
  maxTcpWindowBytes: async (_side, signal) => await line.lacks("TCP settings", signal),
});

export function simulatedPackets(line: HostLine): HostPackets {
  const reaches = async ({ to }: Pick<PingRoute, "to">, signal: AbortSignal): Promise<Known<boolean>> =>
    await line.ask(signal, ({ name, spec, shared }) => {
      const other = line
        .hosts()
        .find((candidate) => candidate.migrationAddress === to || candidate.spec.addresses?.includes(to) === true);
      return known(other?.power === "on" && shared.network.reaches(name, other.name, spec.migration?.vlan ?? 0));
    });
  return {
    ping: async (route, _count, signal) => ({ reaches: await reaches(route, signal) }),
    isAlive: reaches,
    dropsSilently: async (_route, _mtu, signal) => await line.lacks("limit on the size of packets", signal),
    // Simulated hosts have no firewall.
    isPortOpen: async (to, _port, _patience, signal) => await reaches({ to }, signal),
    ...simulatedFrames(line),
    sampleTraffic: async (nics, seconds, signal) =>
      await line.ask(
        signal,
        ({ copies, shared }) =>
          known(
            nics.map(({ mac }) => {
              const vm = [...copies.values()].find((copy) => copy.vm.nics.some((nic) => nic.mac === mac))?.vm;
              if (vm === undefined) return unknown(`the host has no NIC ${mac}`);
              return known({ flows: vm.nics[0]?.mac === mac ? shared.network.flows.sample(vm) : [], hellos: [] });
            }),
          ),
        seconds * 1000,
      ),
    teachBridge: async (_bridge, _port, _addresses, signal) => await line.lacks("raw sockets", signal),
    sendArpProbes: async (_device, _address, signal) => {
      await line.reach(signal);
    },
    pingAllNodes: async (_device, signal) => {
      await line.reach(signal);
    },
  };
}

function linksOf({ name: device, shared: { network } }: Host): readonly HostLink[] {
  return (network.devices.get(device)?.bridges ?? []).flatMap(({ name: bridge, mtu, ports }) => [
    { name: bridge, mtu, isUp: true, isVlanAware: false, kind: "openvswitch" },
    ...ports.map(({ name }): HostLink => {
      const cables = network.links.filter(({ a, b }) =>
        [a, b].some((end) => end.device === device && end.port === name),
      );
      const isUp = cables.length === 0 || cables.some((cable) => cable.isUp);
      const kind = name.startsWith("vnet") ? "tun" : undefined;
      return { name, mtu, isUp, isVlanAware: false, kind, mac: kind === "tun" ? undefined : cardAddress(device, name) };
    }),
  ]);
}

/** Returns a fixed address for each card of each host. */
function cardAddress(host: string, card: string): string {
  const hash = new TextEncoder().encode(`${host} ${card}`).reduce((sum, byte) => (sum * 131 + byte) % 2 ** 40, 0);
  return `02${hash.toString(16).padStart(10, "0").replaceAll(/../g, ":$&")}`;
}
