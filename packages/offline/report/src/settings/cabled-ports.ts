/** Compares the settings of each switch port with the device at the other end of its cable. */
import { carries, endName, hasVlan, listed, rangeText } from "@trunkline/fabric";
import type { FabricIndex, LinkView } from "@trunkline/fabric";
import type { PortGuard } from "@trunkline/importers";
import { countText } from "@trunkline/model";
import { vmsOn } from "../data/host-groups.ts";
import type { ReportSources } from "../data/sources.ts";
import { linesOf, settingsAt, warning } from "./setting-finding.ts";
import type { PortSettings, SettingFinding } from "./setting-finding.ts";

interface Cable {
  readonly index: FabricIndex;
  readonly view: LinkView;
  readonly near: PortSettings;
  readonly far: PortSettings | undefined;
}

export function cabledPortFindings(index: FabricIndex, sources: ReportSources): readonly SettingFinding[] {
  return index.fabric.devices
    .flatMap(({ name }) => index.linksOf(name))
    .flatMap((view) => {
      const near = settingsAt(sources, view.near);
      if (near === undefined || view.nearPort?.isEnabled === false || view.farPort?.isEnabled === false) return [];
      const cable = { index, view, near, far: settingsAt(sources, view.far) };
      const rules =
        index.device(view.far.device)?.kind === "host"
          ? [portSecurity, bridgeAssurance, arpInspection]
          : [channelModes, bpduGuard];
      return [...rules, portMode].flatMap((rule) => rule(cable) ?? []);
    });
}

const lineOf = ({ own, logical }: PortSettings, guard: PortGuard): number | undefined =>
  logical.guards?.[guard] ?? own.guards?.[guard];

function vlansOfClusterNics({ index, view }: Cable) {
  const host = view.far.device;
  const hosts = index.fabric.clusters.find((cluster) => cluster.hosts.includes(host))?.hosts ?? [host];
  const vlans = view.nearPort?.vlans;
  return hosts
    .flatMap((one) => vmsOn(index, one))
    .flatMap(({ nics }) => nics.map(({ segment }) => index.vlanOf(segment, host) ?? 0))
    .filter((vlan) => vlans !== undefined && carries(vlans, vlan) === "yes");
}

const guardAt = ({ near, view }: Cable, line: number) =>
  ({
    ...warning,
    rule: "port-guard",
    subjects: [near.name, view.far.device],
    places: linesOf(near.config, line),
  }) as const;

function portSecurity(cable: Cable): SettingFinding | undefined {
  const { near, view } = cable;
  const line = lineOf(near, "port-security");
  const nics = line === undefined ? 0 : vlansOfClusterNics(cable).length;
  if (line === undefined || nics === 0) return undefined;
  const most = near.logical.secureAddresses ?? near.own.secureAddresses ?? 1;
  return {
    ...guardAt(cable, line),
    certainty: most <= nics ? "yes" : "unknown",
    message: `port security on ${near.name} accepts ${countText(most, "MAC address", "MAC addresses")} from ${view.far.device}, whose cluster has ${countText(nics, "VM adapter")} in these VLANs: an arriving VM can close the port or lose its frames`,
    evidence: ["an address that moves from one secure port of a switch to another is a violation too"],
    advice: "turn port security off on the ports of hosts",
  };
}

function bridgeAssurance(cable: Cable): SettingFinding | undefined {
  const { near, view } = cable;
  const line = lineOf(near, "bridge-assurance");
  if (line === undefined) return undefined;
  return {
    ...guardAt(cable, line),
    message: `${near.name} is a network port of spanning tree, but ${view.far.device} sends no BPDUs: bridge assurance blocks the port`,
    advice: "make the port an edge trunk",
    closes: { ports: [view.near] },
  };
}

function arpInspection(cable: Cable): SettingFinding | undefined {
  const { near, view } = cable;
  const { inspectedVlans, filters } = near.config;
  if (inspectedVlans === undefined || lineOf(near, "arp-trust") !== undefined) return undefined;
  const hasList = (vlan: number): boolean =>
    filters.applied.some(({ kind, vlans }) => kind === "arp" && hasVlan(vlans, vlan));
  const vlans = listed(vlansOfClusterNics(cable)).filter((vlan) => hasVlan(inspectedVlans, vlan) && !hasList(vlan));
  if (vlans.length === 0) return undefined;
  return {
    ...guardAt(cable, near.logical.line),
    message: `ARP inspection in VLAN ${rangeText(vlans)} does not trust ${near.name}: a VM that migrates to ${view.far.device} has no DHCP binding at this port, so its ARP packets are dropped`,
    advice: "trust the ports of hosts, or allow the addresses of the VMs with an ARP access list",
  };
}

function bpduGuard(cable: Cable): SettingFinding | undefined {
  const { near, far, view } = cable;
  const line = lineOf(near, "bpdu-guard");
  if (line === undefined || far === undefined || (far.config.spanningTree?.mode ?? "off") === "off") return undefined;
  if ([near, far].some((end) => lineOf(end, "bpdu-filter") !== undefined || end.logical.vlans.kind === "routed"))
    return undefined;
  return {
    ...guardAt(cable, line),
    message: `${near.name} has BPDU guard, but leads to the switch ${view.far.device}: its first BPDU closes the port`,
    advice: "turn BPDU guard off on links between switches",
    closes: { ports: [view.near] },
  };
}

/** The pairs of modes that form a channel: static, LACP and PAgP. */
const matchingModes = new Set(["on on", "active active", "active passive", "desirable desirable", "auto desirable"]);

function channelModes({ near, far, view }: Cable): SettingFinding | undefined {
  const [mode, farMode] = [near.own.channelMode, far?.own.channelMode];
  if (far === undefined || mode === undefined || farMode === undefined || near.name > far.name) return undefined;
  if (matchingModes.has([mode, farMode].sort().join(" "))) return undefined;
  return {
    ...warning,
    rule: "channel",
    subjects: [near.name, far.name],
    message: `${near.name} has the channel mode "${mode}", and ${far.name} has "${farMode}": the channel does not form`,
    advice: 'use the mode "active" at both ends; the change interrupts the link',
    places: [near, far].flatMap(({ config, own }) => linesOf(config, own.line)),
    closes: { ports: [view.near] },
  };
}

function portMode({ near: { config, logical, name }, far, view }: Cable): SettingFinding | undefined {
  const { profile, dormantTrunk, vlans } = logical;
  const isDormant =
    dormantTrunk !== undefined && view.nearPort?.vlans.kind === "access" && view.farPort?.vlans.kind === "trunk";
  if (profile?.isEnabled !== false && (!isDormant || vlans.kind !== "access")) return undefined;
  const explains = ({ rule, subjects }: SettingFinding): boolean =>
    ["vlan-path", "trunk-symmetry", "peer-link", "lag-members"].includes(rule) &&
    [name, endName(view.near), view.id].some((one) => subjects.includes(one));
  const base = { ...warning, rule: "port-mode", subjects: [name], explains } as const;
  if (profile?.isEnabled === false)
    return {
      ...base,
      message: `${name} inherits the port profile ${profile.name}, which is not enabled: none of its settings applies`,
      advice: 'check all ports of the profile, then give it "state enabled"',
      places: linesOf(config, profile.line),
    };
  return {
    ...base,
    ...(far === undefined && { needsEffect: true }),
    message: `${name} has a list of allowed VLANs and faces a trunk, but is in access mode: its tagged VLANs do not pass`,
    advice: "make the port a trunk, and keep its list",
    places: linesOf(config, logical.vlansLine ?? logical.line),
    typed: { device: config.name, lines: [`interface ${logical.name}`, " switchport mode trunk"] },
  };
}
