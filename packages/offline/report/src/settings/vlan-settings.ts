/** Finds settings of a switch that stop a VLAN on all ports: suspension, a VLAN filter, and the MTU below OTV. */
import { rangeText, vlansIn } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import type { SwitchConfig } from "@trunkline/importers";
import type { ReportSources } from "../data/sources.ts";
import { linesOf, warning } from "./setting-finding.ts";
import type { SettingFinding } from "./setting-finding.ts";

export function vlanFindings(index: FabricIndex, { switches }: ReportSources): readonly SettingFinding[] {
  return [...(switches?.configs.values() ?? [])].flatMap((config) => [
    ...suspended(index, config),
    ...closedFilters(index, config),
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
    explains: ({ rule, subjects, message }) => {
      const [segment, ...others] = subjects.flatMap((subject) => index.segment(subject) ?? []);
      const isAbout = rule === "undefined-vlan" || message.includes("VLAN database");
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
