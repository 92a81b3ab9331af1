/** Finds settings of a switch that stop a VLAN on all ports: suspension, a VLAN filter, DHCP snooping, and the MTU below OTV. */
import { bitsOf, hasVlan, isTunnelGap, rangeText, vlansIn } from "@trunkline/fabric";
import type { FabricIndex, VlanBits } from "@trunkline/fabric";
import type { InterfaceConfig, SwitchConfig } from "@trunkline/importers";
import type { ReportSources } from "../data/sources.ts";
import { linesOf, warning } from "./setting-finding.ts";
import type { SettingFinding } from "./setting-finding.ts";

export function vlanFindings(index: FabricIndex, { switches }: ReportSources): readonly SettingFinding[] {
  return [...(switches?.configs.values() ?? [])].flatMap((config) => [
    ...suspended(index, config),
    ...closedFilters(index, config),
    ...untrustedSnooping(config),
    ...narrowOtv(index, config),
  ]);
}

function suspended(index: FabricIndex, config: SwitchConfig): readonly SettingFinding[] {
  return [...config.suspendedVlans].map(([vlan, { line, file = config.file, remedy }]) => ({
    ...warning,
    rule: "undefined-vlan",
    subjects: [config.name],
    message: `VLAN ${vlan} is ${remedy === "no shutdown" ? "shut down" : "suspended"} on ${config.name}, so the switch drops its frames`,
    advice: "find out why, then turn the VLAN on",
    places: [{ file, line }],
    needsEffect: true,
    explains: ({ rule, subjects, gaps = [] }) => {
      const [segment, ...others] = subjects.flatMap((subject) => index.segment(subject) ?? []);
      const isAbout = rule === "undefined-vlan" || gaps.some((gap) => gap.kind === "device" && !isTunnelGap(gap));
      return isAbout && subjects.includes(config.name) && segment?.vlan === vlan && others.length === 0;
    },
    typed: config.usesVtp === true ? undefined : { device: config.name, lines: [`vlan ${vlan}`, ` ${remedy}`] },
  }));
}

/** A map with an entry for IP packets drops the IP packets that match no entry. */
function closedFilters(index: FabricIndex, config: SwitchConfig): readonly SettingFinding[] {
  return config.filters.applied.flatMap(({ kind, name, vlans: bits, line }) => {
    const entries = kind === "map" ? (config.filters.maps.get(name) ?? []) : [];
    const matchesIp = entries.some(({ lists }) => lists.length === 0 || lists.some((list) => list.startsWith("ip ")));
    if (!matchesIp || entries.some(({ drops }) => !drops)) return [];
    const vlans = vlansIn(bits);
    return [
      {
        ...warning,
        rule: "vlan-filter",
        subjects: [config.name],
        message: `the VLAN filter ${name} of ${config.name} has no entry that forwards: it drops all IP packets in VLAN ${rangeText(vlans)}`,
        advice: "add a last entry that forwards all other frames",
        places: linesOf(config, line),
        closes: { ports: index.linksOf(config.name).map(({ near }) => near), vlans },
      },
    ];
  });
}

/** DHCP snooping drops the answers of servers at all ports that are not trusted. NX-OS trusts a vPC peer link itself. */
function untrustedSnooping(config: SwitchConfig): readonly SettingFinding[] {
  const { snooping, interfaces, name } = config;
  if (snooping === undefined) return [];
  const vlansOf = ({ vlans }: InterfaceConfig): VlanBits => {
    if (vlans.kind === "access") return bitsOf([vlans.tag, vlans.voice ?? vlans.tag]);
    return vlans.kind === "trunk" ? vlans.allowed : vlans.kind === "routed" ? 0n : snooping.vlans;
  };
  let [used, trusted] = [0n, 0n];
  for (const port of interfaces.values()) {
    const logical = interfaces.get(port.parent ?? "") ?? port;
    if (port.isShutDown === true || logical.isPeerLink === true) continue;
    used |= vlansOf(logical);
    if (port.guards?.["dhcp-trust"] !== undefined) trusted |= vlansOf(logical);
  }
  const vlans = [...config.vlans.keys()].filter(
    (vlan) => vlan !== 1 && hasVlan(snooping.vlans & used & ~trusted, vlan),
  );
  if (vlans.length === 0) return [];
  return [
    {
      ...warning,
      rule: "port-guard",
      subjects: [name],
      message: `DHCP snooping on ${name} trusts no port in VLAN ${rangeText(vlans)}: machines behind the switch get no address from a DHCP server`,
      advice: "trust the ports that lead to the DHCP server or its relay",
      places: linesOf(config, snooping.line),
    },
  ];
}

/** OTV adds this header, and NX-OS does not fragment its packets. */
const otvBytes = 42;

function narrowOtv(index: FabricIndex, config: SwitchConfig): readonly SettingFinding[] {
  return [...config.interfaces.values()].flatMap(({ role, parent = "", vlans, isShutDown }) => {
    const join =
      role === "otv" && isShutDown !== true && config.platform === "nx-os" ? config.interfaces.get(parent) : undefined;
    if (join?.mtu === undefined || vlans.kind !== "trunk") return [];
    const largest = Math.max(
      1500,
      ...vlansIn(vlans.allowed).flatMap((vlan) => index.segmentsOfVlan(vlan, config.name)[0]?.mtu ?? []),
    );
    if (join.mtu >= largest + otvBytes) return [];
    return [
      {
        ...warning,
        rule: "mtu-path",
        subjects: [`${config.name}/${join.name}`],
        message: `the OTV join interface ${config.name}/${join.name} has MTU ${join.mtu}, but packets of ${largest} bytes need ${largest + otvBytes}: they are lost between the sites`,
        advice: "raise the MTU on the whole path between the sites",
        places: linesOf(config, join.mtuLine ?? join.line),
      },
    ];
  });
}
