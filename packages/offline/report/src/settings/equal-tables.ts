/** The settings that switches must share, for each kind of group. docs/reference/report.md has the sources. */
import { bareAddress, isInSubnet, networkOf, rangeText } from "@trunkline/fabric";
import type { EqualSetting } from "@trunkline/fabric";
import type { GatewayConfig, InterfaceConfig, StatedKey, SwitchConfig } from "@trunkline/importers";

/** A switch, one of its interfaces, or a gateway on that interface. */
export interface Member {
  readonly name: string;
  readonly config: SwitchConfig;
  readonly port?: InterfaceConfig;
  readonly gateway?: GatewayConfig;
}

export interface Row extends EqualSetting<Member> {
  /** Default: the first line of the member. */
  readonly line?: (member: Member) => number | undefined;
}

const statedAt = ({ config, port, gateway }: Member, key: StatedKey) => (gateway ?? port ?? config).stated?.[key];

/** @param usual the value without a line. */
const stated = (
  key: StatedKey,
  usual?: string,
  applies: (member: Member) => boolean = () => true,
): Pick<Row, "read" | "line"> => ({
  read: (member) => (applies(member) ? (statedAt(member, key)?.value ?? usual) : undefined),
  line: (member) => statedAt(member, key)?.line,
});

const isVpc = ({ config }: Member): boolean => config.platform === "nx-os";
const isVlt = ({ config }: Member): boolean => config.platform === "os10";
const usesMst = ({ config }: Member): boolean => config.spanningTree?.mode === "mst";
const setText = (values: readonly string[] = []): string | undefined =>
  [...new Set(values)].sort().join(" and ") || undefined;

const suspends = "NX-OS suspends the vPC on the secondary switch";
const changesTree = "a vPC is suspended on the secondary switch, and other pairs change their tree at a failover";
const noChannel = "the links do not form one channel";
const noBackup = "the routers do not back each other up";
const oldMac = "a migrated VM keeps sending to the old one";

export const pairRows: readonly Row[] = [
  {
    name: "domain",
    ...stated("domain"),
    read: ({ config }) => config.pair?.domain?.toLowerCase(),
    effect: "the switches do not form a pair",
  },
  { name: "system MAC address", ...stated("systemMac", "default", isVpc), effect: noChannel },
  { name: "VLT MAC address", ...stated("systemMac", "default", isVlt), effect: noChannel },
  {
    name: "setting peer-routing",
    ...stated("peerGateway", "off", isVlt),
    effect: "frames to the MAC address of one router can be lost at the other",
  },
  {
    name: "spanning-tree mode",
    ...stated("treeMode"),
    read: ({ config }) => config.spanningTree?.mode,
    effect: changesTree,
  },
  { name: "MST region", ...stated("treeRegion", "none", usesMst), effect: changesTree },
  { name: "MST revision", ...stated("treeRevision", "0", usesMst), effect: changesTree },
  {
    name: "MST instances",
    ...stated("treeMode"),
    read: (member) =>
      usesMst(member)
        ? (setText(member.config.spanningTree?.instances?.map(({ id, vlans }) => `${id} (VLAN ${rangeText(vlans)})`)) ??
          "none")
        : undefined,
    effect: changesTree,
  },
  { name: "VLANs without spanning tree", ...stated("treeOffVlans", "none"), effect: changesTree },
  { name: "bridge assurance", ...stated("assurance", "on", isVpc), effect: suspends },
  { name: "default port type", ...stated("portType", "normal", isVpc), effect: suspends },
  { name: "default guard", ...stated("treeGuard", "none", isVpc), effect: suspends },
  {
    name: "setting peer-gateway",
    ...stated("peerGateway", "off", isVpc),
    effect: "frames to the MAC address of one router can be lost at the other",
  },
  {
    name: "tunnel address",
    read: ({ config }) =>
      config.platform === "junos" || [...config.interfaces.values()].every(({ pairId }) => pairId === undefined)
        ? undefined
        : (config.vtep?.address ?? "none"),
    line: ({ config }) => config.tunnel?.line,
    effect: "other leaves do not see the pair as one tunnel endpoint",
  },
];

export const channelNumberRows: readonly Row[] = [
  {
    name: "vPC or MLAG number",
    read: ({ config, port }) => (config.pair === undefined ? undefined : (port?.pairId ?? "none")),
    effect: noChannel,
  },
  { name: "Ethernet segment", read: ({ port }) => port?.ethernetSegment ?? "none", effect: noChannel },
];

const firstLink = ({ config, port }: Member): InterfaceConfig | undefined =>
  [...config.interfaces.values()].find(({ role, parent }) => role === "port" && parent === port?.name);

/** VLANs and MTU are part of the fabric, where the rule lag-members compares them and gives commands. */
export const channelRows: readonly Row[] = [
  {
    name: "channel mode",
    read: (member) =>
      firstLink(member)
        ?.channelMode?.replace(/active|passive/, "LACP")
        .replace(/^on$/, "static"),
    line: (member) => firstLink(member)?.line,
    effect: noChannel,
  },
  { name: "LACP system ID", ...stated("systemMac", "default"), effect: noChannel },
  {
    name: "speed",
    read: (member) => {
      const bps = member.port?.speedBps ?? firstLink(member)?.speedBps;
      return isVpc(member) && bps !== undefined ? `${bps / 1e6} Mbit/s` : undefined;
    },
    effect: suspends,
  },
  { name: "duplex mode", ...stated("duplex", "full", isVpc), effect: suspends },
  { name: "port type", ...stated("portType", "normal", isVpc), effect: suspends },
  { name: "spanning-tree guard", ...stated("treeGuard", "none", isVpc), effect: suspends },
];

const anycastOf = ({ port }: Member): readonly GatewayConfig[] =>
  port?.gateways.filter(({ kind }) => kind === "anycast") ?? [];
const subnetOf = (member: Member): string | undefined =>
  networkOf(member.port?.addresses[0] ?? anycastOf(member)[0]?.address ?? "");
const hasGateway = ({ port }: Member): boolean => port?.gateways.some(({ address }) => address !== undefined) === true;

const gatewayMtu: Row = {
  name: "MTU",
  read: ({ port }) => port && (port.stated?.mtu?.value ?? String(port.mtu ?? 1500)),
  effect: "large routed packets pass only some of these switches",
  certainty: "unknown",
};

/** For the switches that have the VLAN of a gateway, and that would be expected to serve it. */
export const presenceRows: readonly Row[] = [
  {
    name: "SVI state",
    read: ({ port }) => (port === undefined ? "missing or down" : "up"),
    effect: "a VM may not reach its gateway from a switch without the SVI",
    certainty: "unknown",
  },
];

/** For the enabled SVIs of one VLAN in a pair. */
export const pairedSviRows: readonly Row[] = [
  // The switches of a pair may use one VLAN number for two separate uplinks.
  {
    name: "subnet",
    read: (member) => (hasGateway(member) ? undefined : subnetOf(member)),
    effect: "the switches have different subnets in one VLAN",
    certainty: "unknown",
  },
  {
    name: "virtual gateway",
    read: (member) => (anycastOf(member).length > 0 ? undefined : hasGateway(member) ? "set" : "missing"),
    effect: noBackup,
  },
];

/** For the leaves that share an anycast gateway. A member has no port if only its peer has an enabled SVI. */
export const anycastRows: readonly Row[] = [
  {
    name: "address",
    read: (member) =>
      setText(
        (anycastOf(member).length > 0
          ? anycastOf(member).flatMap(({ address }) => address ?? [])
          : member.port?.addresses
        )?.map(bareAddress),
      ) ?? "none",
    effect: "only some of these switches have the gateway of a VM",
  },
  {
    name: "prefix length",
    read: (member) => subnetOf(member)?.split("/")[1] ?? (anycastOf(member).length > 0 ? "none" : undefined),
    effect: "some addresses are routed on only some of these switches",
  },
  // EVPN can let each switch accept the gateway addresses that the others advertise.
  {
    name: "MAC address",
    read: (member) =>
      member.port === undefined || subnetOf(member) === undefined
        ? undefined
        : ((anycastOf(member).length === 0
            ? statedAt(member, "mac")?.value
            : (anycastOf(member)[0]?.mac ?? member.config.anycastMac)) ?? "default"),
    line: ({ config }) => config.stated?.mac?.line,
    effect: oldMac,
    certainty: "unknown",
  },
  gatewayMtu,
  // The names of VRFs are local to a switch.
  {
    name: "VRF",
    read: ({ port }) => port && (port.vrf ?? "default"),
    effect: "a migrated VM may get other routes",
    certainty: "unknown",
  },
];

const isVrrp2 = (member: Member): boolean =>
  member.gateway?.kind === "vrrp" && statedAt(member, "version")?.value !== "3";
const isIndented = ({ config }: Member): boolean => ["ios", "nx-os", "eos"].includes(config.platform);

/** For the routers of HSRP, VRRP or GLBP. */
export const groupRows: readonly Row[] = [
  { name: "group", read: ({ gateway }) => `${gateway?.kind.toUpperCase()} ${gateway?.group}`, effect: noBackup },
  { name: "address", read: ({ gateway }) => bareAddress(gateway?.address ?? ""), effect: noBackup },
  { name: "HSRP version", ...stated("version", "1", ({ gateway }) => gateway?.kind === "hsrp"), effect: noBackup },
  {
    name: "VRRP version",
    ...stated(
      "version",
      "2",
      (member) => member.gateway?.kind === "vrrp" && (isIndented(member) || member.config.platform === "aos-cx"),
    ),
    effect: noBackup,
  },
  {
    name: "advertisement interval",
    ...stated(
      "interval",
      "1",
      (member) => isVrrp2(member) && (isIndented(member) || member.config.platform === "junos"),
    ),
    effect: noBackup,
  },
  { name: "authentication", ...stated("authentication", "none", isIndented), effect: noBackup },
  gatewayMtu,
  { name: "key", ...stated("key"), isSecret: true, effect: noBackup },
  {
    name: "MAC address",
    read: ({ gateway }) =>
      gateway?.mac === undefined || gateway.mac.startsWith("00:00:0c:9f:f") ? "default" : gateway.mac,
    effect: "the MAC address of the gateway changes at a failover",
  },
  {
    name: "prefix length",
    read: ({ port, gateway }) => port?.addresses.find((own) => isInSubnet(gateway?.address ?? "", own))?.split("/")[1],
    effect: "only one router serves some addresses",
  },
  {
    name: "VRF",
    read: ({ port, config }) => (config.pair === undefined ? undefined : (port?.vrf ?? "default")),
    effect: "the routes of a VM may depend on the router",
    certainty: "unknown",
  },
];
