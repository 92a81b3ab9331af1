/** Chooses the devices and links that the map draws. Without known switches, the networks of the hosts take their place. */
import { gatewayAddressText, linkId, measuredVm } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import { listText, unreadSwitches } from "@trunkline/model";
import type { NetworkMatrix } from "@trunkline/model";
import { limits } from "../limits.ts";
import { layoutOf } from "./layout.ts";
import type { LayoutDevice, LayoutLink, MapLayout } from "./layout.ts";

export interface DrawnLink extends LayoutLink {
  readonly id: string;
  /** No test has proven this connection. */
  readonly isUnknown?: boolean;
}

export interface Drawing {
  readonly layout: MapLayout;
  readonly links: readonly DrawnLink[];
  /** Hosts are small and show no VMs, and their links end at their rack. */
  readonly isDense: boolean;
  /** Texts that replace the name and the kind of a device. */
  readonly texts: ReadonlyMap<string, { readonly title: string; readonly note: string }>;
}

export interface DrawingOptions {
  /** Leaves out details, so that the whole cluster fits on the screen. */
  readonly isSummary: boolean;
  readonly isNarrow: boolean;
  /** In a large cluster, only these hosts are drawn. */
  readonly hosts?: readonly string[] | undefined;
}

type Network = NetworkMatrix["networks"][number];

const networkDevice = ({ id }: Pick<Network, "id">): string => `network ${id}`;
export const networkLink = (network: Pick<Network, "id">, host: string): string => `${networkDevice(network)} ${host}`;

export function drawingOf(index: FabricIndex, matrix: NetworkMatrix | undefined, options: DrawingOptions): Drawing {
  const { isSummary, isNarrow } = options;
  const { fabric } = index;
  const hasSwitches = fabric.devices.some(({ kind, name }) => kind === "switch" && name !== unreadSwitches);
  const networks = isSummary && !hasSwitches ? shownNetworks(matrix) : [];
  const all = fabric.devices.filter(({ kind }) => kind === "host").map(({ name }) => name);
  const hosts = new Set(all.length > limits.hostsWithVms ? (options.hosts ?? all) : all);
  const isDrawn = ({ name, kind }: LayoutDevice): boolean => {
    if (kind === "host") return hosts.has(name);
    if (kind === "external") return !isSummary;
    if (name === unreadSwitches) return networks.length === 0;
    const below = index.linksOf(name).filter(({ far }) => index.device(far.device)?.kind === "host");
    return below.length === 0 || below.some(({ far }) => hosts.has(far.device));
  };
  const devices = [
    ...fabric.devices.filter(isDrawn),
    ...networks.map((network) => ({ name: networkDevice(network), kind: "switch" })),
  ];
  const names = new Set(devices.map(({ name }) => name));
  const links = [
    ...fabric.links.map((link): DrawnLink => ({ id: linkId(link), a: link.a, b: link.b })),
    ...networks.flatMap((network) =>
      network.cells
        .filter(({ state, vms }) => state !== "missing" || vms.length > 0)
        .map(({ host, state }) => ({
          id: networkLink(network, host),
          a: { device: host },
          b: { device: networkDevice(network) },
          isUnknown: state === "unknown",
        })),
    ),
  ].filter(({ a, b }) => names.has(a.device) && names.has(b.device));
  const isLarge = hosts.size > limits.hostsWithVms;
  const isDense = isSummary ? isLarge || isNarrow : hosts.size > limits.hostsWithLinks;
  // In a column, links pass behind other devices. A few small hosts fit side by side even on a phone.
  const isColumn = isNarrow && hosts.size <= limits.hostsZoomedOut && (isLarge || !isSummary);
  return {
    layout: layoutOf(devices, links, isColumn, isDense),
    links,
    isDense,
    texts: new Map([
      [unreadSwitches, { title: "Switches", note: "not added yet" }],
      ...networks.map(
        (one) =>
          [networkDevice(one), { title: one.label, note: gatewayNote(index, one, matrix?.networks ?? []) }] as const,
      ),
    ]),
  };
}

/** The map shows only a few networks: faulty ones first, then by number of VMs. */
function shownNetworks(matrix: NetworkMatrix | undefined): readonly Network[] {
  const isFaulty = ({ cells }: Network): number => Number(cells.some(({ state }) => state === "missing"));
  return (matrix?.networks ?? [])
    .toSorted((one, other) => isFaulty(other) - isFaulty(one) || other.vms.length - one.vms.length)
    .slice(0, limits.networksOnMap);
}

/** A VM with one NIC shows which segment a network is. */
export const segmentOf = (index: FabricIndex, { vms }: Network): string | undefined =>
  vms.map((vm) => index.endpoint(vm)?.nics).find((nics) => nics?.length === 1)?.[0]?.segment;

function gatewayNote(index: FabricIndex, network: Network, all: readonly Network[]): string {
  const known = index.gatewaysIn(segmentOf(index, network) ?? "").map(gatewayAddressText);
  const addresses = known.length > 0 ? known : usedGateways(index, network, all);
  return addresses.length === 0 ? "network" : `gateway ${listText(addresses)}`;
}

/** An untagged network has no known VLAN. Its gateways are the next hops of the VMs that have no other network. */
function usedGateways(index: FabricIndex, network: Network, all: readonly Network[]): readonly string[] {
  const elsewhere = new Set(all.flatMap((other) => (other === network ? [] : other.vms)));
  const peers = network.vms.flatMap((vm) => (elsewhere.has(vm) ? [] : (measuredVm(index, vm)?.peers ?? [])));
  const hops = new Set(peers.map(({ nextHop }) => nextHop));
  return (index.fabric.measured?.gateways ?? []).flatMap(({ mac, address }) => (hops.has(mac) ? (address ?? mac) : []));
}
