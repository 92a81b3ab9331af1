/** Finds the segment of each port group, and creates segments that the document lacks. Pure. */
import { segmentName, untaggedVlan } from "@trunkline/fabric";
import type { Fabric, Port, Segment } from "@trunkline/fabric";
import { append } from "@trunkline/model";
import { uplinksOf } from "./host-network.ts";
import type { Uplink } from "./host-network.ts";
import type { PortGroup } from "./port-groups.ts";

export interface CabledHost {
  readonly site: string | undefined;
  readonly uplinks: readonly Uplink[];
  /** The switch port of each uplink whose cable is known, by the name of the uplink. */
  readonly farPorts: ReadonlyMap<string, Port>;
}

/** Reasons why a port group leads into no single, known segment. */
export const noSegment = {
  unknown: "vPort and dvPort do not give their VLAN",
  untagged: "they have no VLAN, so they use the native VLAN of switch ports that are not known, or an overlay",
  trunk: "they pass several VLANs to the guest",
} as const;

export class HostSegments {
  readonly #byVlan = new Map<number, Segment[]>();
  readonly #names: Set<string>;
  readonly #sites: readonly string[];
  readonly #changed = new Map<string, Segment>();

  constructor({ segments }: Fabric, sites: readonly string[]) {
    this.#names = new Set(segments.map(({ name }) => name));
    this.#sites = sites;
    for (const segment of segments)
      for (const vlan of new Set([segment.vlan, ...Object.values(segment.vlanBySite ?? {})]))
        append(this.#byVlan, vlan, segment);
  }

  of(group: PortGroup | undefined, host: CabledHost): Segment | keyof typeof noSegment {
    if (group === undefined || group.vlan === "") return "unknown";
    if (!/^\d+$/.test(group.vlan)) return "trunk";
    const vlan = group.vlan === "0" ? nativeVlan(group, host) : Number(group.vlan);
    if (vlan === undefined) return "untagged";
    const sameNamed = this.#byVlan.get(vlan) ?? [];
    const isAt = (site: string) => (segment: Segment) =>
      (segment.vlanBySite?.[site] ?? segment.vlan) === vlan && (segment.sites?.includes(site) ?? true);
    const known = host.site === undefined ? sameNamed[0] : sameNamed.find(isAt(host.site));
    if (known !== undefined) return known;
    let name = segmentName(group.name);
    for (let number = 1; this.#names.has(name); number += 1) name = `vlan-${vlan}${number === 1 ? "" : `-${number}`}`;
    const sites = this.#sites.filter((site) => !sameNamed.some(isAt(site)));
    const segment = { name, vlan, subnets: [], ...(sameNamed.length > 0 && { sites }) };
    this.#names.add(name);
    this.#changed.set(name, segment);
    append(this.#byVlan, vlan, segment);
    return segment;
  }

  /** The adapters in the segment need this MTU, unless the document names one. */
  needsMtu(segment: Segment, mtu: number): void {
    if (segment.mtu === undefined && mtu > (this.#changed.get(segment.name)?.mtu ?? ethernetMtu))
      this.#changed.set(segment.name, { ...segment, mtu });
  }

  newOrChanged(): readonly Segment[] {
    return [...this.#changed.values()];
  }
}

function nativeVlan(group: PortGroup, { uplinks, farPorts }: CabledHost): number | undefined {
  const ports = uplinksOf(group, uplinks).active.flatMap(({ name }) => farPorts.get(name) ?? []);
  const vlans = new Set(ports.map((port) => untaggedVlan(port.vlans)));
  return vlans.size === 1 ? [...vlans][0] : undefined;
}

const ethernetMtu = 1_500;
