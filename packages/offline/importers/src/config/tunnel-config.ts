/** The control plane of a VXLAN tunnel endpoint, independent of its platform. Readers also supply the commands of fixes. */

export interface TunnelConfig {
  readonly line: number;
  readonly udpPort?: number;
  /** By VLAN, including VLANs that the switch does not define. */
  readonly vnis: ReadonlyMap<number, { readonly vni: number; readonly line: number }>;
  /** VNIs of VRFs. Their VLANs have no hosts. */
  readonly routedVnis?: ReadonlySet<number>;
  /** Returns the settings that apply if the VLAN is mapped to the VNI. */
  readonly control: (vlan: number, vni: number) => VniControl;
}

export type Commands = readonly string[];

export interface VniControl {
  /** Maps the VLAN to the VNI. Missing if another mapping must be removed first. */
  readonly map?: Commands;
  /** Faults that need no comparison with other leaves. */
  readonly defects: readonly Defect[];
  /** Set if the control plane cannot be judged. `text` continues the name of the switch. */
  readonly doubt?: Doubt;
  /** Missing if the VNI does not use EVPN. */
  readonly targets?: RouteTargets;
  /** The targets that a border gateway uses towards other domains, if they are separate. */
  readonly remoteTargets?: RouteTargets;
  /** EOS: the VLAN is part of a VLAN-aware bundle. */
  readonly isBundled?: boolean;
  readonly floodList?: { readonly line: number; readonly addresses: ReadonlySet<string> };
  readonly multicast?: { readonly line: number; readonly group: string };
  readonly addTargets?: (imports: readonly string[], exports: readonly string[]) => Commands;
  readonly addPeers?: (addresses: readonly string[]) => Commands;
}

export interface Remark {
  readonly text: string;
  readonly line: number;
  /** Default: the file of the configuration. */
  readonly file?: string;
}

export interface Doubt extends Remark {
  /** The keywords of the line, or of the line that is missing. Users accept all doubts with one command together. */
  readonly command: string;
}

export interface Defect extends Remark {
  /** Equal for defects that repeat one mistake in several VLANs. */
  readonly cause: string;
  /** No tunnel of the leaf works. */
  readonly stopsAll?: boolean;
  /** @param model the settings of a leaf where the VNI works. */
  readonly repair?: (model: VniControl | undefined) => Commands;
}

export interface RouteTargets extends Omit<Remark, "text"> {
  /** `*:10` accepts this number from any autonomous system. */
  readonly imports: readonly string[];
  readonly exports: readonly string[];
  readonly isAutomatic?: boolean;
}

export interface BgpConfig {
  readonly line: number;
  readonly asn: number;
  readonly routerId?: string;
  /** The enabled neighbours for EVPN. */
  readonly sessions: readonly EvpnSession[];
}

export interface EvpnSession {
  readonly line: number;
  /** Missing for a range of addresses and for an interface. */
  readonly address?: string;
  readonly remoteAs?: number;
  readonly localAs?: number;
  /** Route targets are extended communities, which some platforms send only on request. */
  readonly sendsTargets: boolean;
  /** NX-OS puts its own autonomous system into the route targets that it receives. */
  readonly rewritesTargets: boolean;
  /** False if an external neighbour may not get the routes of other leaves with their own next hop. */
  readonly passesRoutes: boolean;
  /** The session leads from a border gateway to another domain. */
  readonly isBorder: boolean;
  /** The line of a route map that can drop routes or change their targets. */
  readonly filterLine?: number;
}

export const when = <Item>(condition: boolean, ...items: readonly Item[]): readonly Item[] => (condition ? items : []);

/** Reads `65001` and `1.10` (RFC 5396). */
export function asNumber(text = ""): number | undefined {
  const [, high = "0", low] = /^(?:(\d+)\.)?(\d+)$/.exec(text) ?? [];
  return low === undefined ? undefined : Number(high) * 65_536 + Number(low);
}

/** Returns `65001:10` for any spelling of this route target, and undefined for other texts. */
export function routeTarget(text: string): string | undefined {
  const [, owner, number] = /^(?:target:)?([\d.]+|\*)L?:(\d+)$/.exec(text) ?? [];
  return owner === undefined ? undefined : `${asNumber(owner) ?? owner}:${Number(number)}`;
}

export const targetLines = (prefix: string, imports: readonly string[], exports: readonly string[]): Commands => [
  ...imports.map((target) => `${prefix}route-target import ${target}`),
  ...exports.map((target) => `${prefix}route-target export ${target}`),
];

/** Expands `10,20-22` in the written order. */
export const numbersIn = (list = ""): readonly number[] =>
  list.split(",", 4094).flatMap((part) => {
    const [first, last = first] = /^\d{1,9}(?:-\d{1,9})?$/.test(part) ? part.split("-").map(Number) : [];
    if (first === undefined || last === undefined) return [];
    return Array.from({ length: Math.min(last - first + 1, 4094) }, (_, at) => first + at);
  });

/** The automatic route target of RFC 8365, 5.1.2.1. Its number also has the type of the service, 1 for VXLAN. */
export const standardTarget = (asn: number | undefined, vni: number): string =>
  `${(asn ?? 0) % 65_536}:${2 ** 28 + vni}`;
