/**
 * Rule cluster-vlans: looks for the VLANs of a cluster on the switches, although the cables of its hosts are unknown.
 * The hosts must be behind trunks without a link. Which trunks is unknown, so these findings are never certain.
 */
import { remembered } from "@trunkline/model";
import { indexFabric } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Device, Port } from "../fabric.ts";
import { partOf } from "../layer-two/segment-parts.ts";
import { limits } from "../limits.ts";
import { carries } from "../ports.ts";
import { listText } from "../words.ts";
import type { Finding } from "./finding.ts";
import { ordered } from "./ordered.ts";
import { gapsKey, gapSubject, gapText, reachBetween } from "./gaps.ts";

/** A switch with trunks at which hosts may be. */
interface EdgeSwitch {
  readonly device: Device;
  readonly trunks: readonly Port[];
  /** Absent: all. */
  readonly defined: ReadonlySet<number> | undefined;
}

export function clusterVlans(index: FabricIndex): readonly Finding[] {
  const clusters = ordered(index).clusters.filter(({ hosts }) => hosts.some((host) => lacksCables(index, host)));
  const switches = clusters.length === 0 ? [] : edgeSwitches(index);
  if (switches.length === 0) return [];
  const needs = clusters.map(({ name, hosts }) => ({ cluster: name, segments: segmentsOf(index, hosts) }));
  const uses = needs.flatMap(({ cluster, segments }) => segments.map((segment) => ({ cluster, segment })));
  const known = indexFabric({
    ...index.fabric,
    devices: index.fabric.devices.map((device) => ({
      ...device,
      ports: device.ports.map(({ hasUnknownCable: _unknown, ...port }) => port),
    })),
  });
  return [
    ...needs.flatMap(({ cluster, segments }) => atEdge(index, cluster, segments, switches)),
    ...[...Map.groupBy(uses, ({ segment }) => segment)].flatMap(([segment, own]) =>
      betweenSwitches(
        known,
        segment,
        own.map(({ cluster }) => cluster),
        switches,
      ),
    ),
  ];
}

const lacksCables = (index: FabricIndex, host: string): boolean =>
  index.linksOf(host).length === 0 && index.device(host)?.ports.some((port) => port.hasUnknownCable) === true;

function edgeSwitches(index: FabricIndex): readonly EdgeSwitch[] {
  return ordered(index).devices.flatMap((device) => {
    const linked = new Set(index.linksOf(device.name).map(({ near }) => near.port));
    const trunks = device.ports.filter(
      ({ name, vlans, isEnabled, isRouted }) =>
        vlans.kind === "trunk" && isEnabled !== false && isRouted !== true && !linked.has(name),
    );
    const defined = device.vlans && new Set(device.vlans);
    return device.kind === "switch" && trunks.length > 0 ? [{ device, trunks, defined }] : [];
  });
}

function segmentsOf(index: FabricIndex, hosts: readonly string[]): readonly string[] {
  const used = hosts.flatMap((host) => [
    ...index.endpointsAt(host).flatMap(({ nics }) => nics.map(({ segment }) => segment)),
    ...[index.device(host)?.migration?.segment ?? []].flat(),
  ]);
  return [...new Set(used)].toSorted();
}

/** The virtual switch of each VLAN on the hosts of a cluster. */
function bridgesOf(index: FabricIndex, cluster: string): ReadonlyMap<number, string | undefined> {
  const networks = (index.cluster(cluster)?.hosts ?? []).flatMap((host) => index.device(host)?.networks ?? []);
  return new Map(networks.map(({ vlan, bridge }) => [vlan, bridge]));
}

/** Finds VLANs that are undefined on a switch, or missing on a trunk, that has the other VLANs of the cluster. */
function atEdge(
  index: FabricIndex,
  cluster: string,
  segments: readonly string[],
  switches: readonly EdgeSwitch[],
): readonly Finding[] {
  const bridges = bridgesOf(index, cluster);
  const undefinedOn = new Map<string, string[]>();
  const missingOn = new Map<string, string[]>();
  for (const { device, trunks, defined } of switches) {
    const needed = segments.flatMap((segment) => {
      const vlan = index.vlanOf(segment, device.name);
      return vlan === undefined ? [] : [{ segment, vlan }];
    });
    const lacking = needed.filter(({ vlan }) => defined?.has(vlan) === false);
    // A switch without any VLAN of the cluster serves other hosts.
    if (lacking.length === needed.length) continue;
    const fitting = trunks.flatMap(({ name, vlans }) => {
      const missing = new Set(needed.filter(({ vlan }) => carries(vlans, vlan) === "no"));
      const served = new Set(needed.filter((one) => !missing.has(one)).map(({ vlan }) => bridges.get(vlan)));
      // An uplink needs only the VLANs of its own virtual switch.
      const own = needed.filter(({ vlan }) => served.has(bridges.get(vlan)));
      const ownMissing = own.filter((one) => missing.has(one));
      return own.length > 0 && 2 * ownMissing.length <= own.length ? [{ name, missing: ownMissing }] : [];
    });
    if (fitting.length > 0)
      for (const { segment } of lacking) remembered(undefinedOn, segment, () => []).push(device.name);
    for (const { name, missing } of fitting)
      for (const { segment } of missing) remembered(missingOn, segment, () => []).push(`${device.name}/${name}`);
  }
  return segments.flatMap((segment) => {
    const vlanAt = (device: string): number => index.vlanOf(segment, device) ?? 0;
    const vlan = `VLAN ${index.segment(segment)?.vlan ?? "?"} (${segment}), which cluster ${cluster} uses,`;
    const isNowhere = switches.every(({ device, defined }) => defined?.has(vlanAt(device.name)) === false);
    const devices = undefinedOn.get(segment) ?? (isNowhere ? switches.map(({ device }) => device.name) : []);
    const ports = missingOn.get(segment) ?? [];
    return [
      ...(devices.length === 0
        ? []
        : uncertain([...devices, segment, cluster], {
            message: `${vlan} is not defined on ${listText(devices)}: hosts that are connected there are cut off from it`,
            advice: "define the VLAN on the switches to which the hosts are connected",
          })),
      ...(ports.length === 0
        ? []
        : uncertain([...ports, segment, cluster], {
            message: `${vlan} is missing on ${listText(ports)}, although other VLANs of the cluster are allowed there`,
            advice: "allow the VLAN on these ports if they lead to uplinks that need it",
          })),
    ];
  });
}

/** @param known the fabric without unknown cables, which would make every gap between two switches unknown. */
function betweenSwitches(
  known: FabricIndex,
  segment: string,
  clusters: readonly string[],
  switches: readonly EdgeSwitch[],
): readonly Finding[] {
  const offering = switches.flatMap(({ device, trunks, defined }) => {
    const vlan = known.vlanOf(segment, device.name) ?? 0;
    return defined?.has(vlan) !== false && trunks.some(({ vlans }) => carries(vlans, vlan) === "yes")
      ? [device.name]
      : [];
  });
  const gateways = known.gatewaysIn(segment).flatMap(({ members }) => members.map(({ device }) => device));
  const parts = [
    ...Map.groupBy(new Set([...gateways, ...offering]), (device) => partOf(known, segment, device) ?? device).values(),
  ];
  const [[main] = [], ...others] =
    gateways.length > 0 ? parts : parts.toSorted((one, other) => other.length - one.length);
  if (main === undefined) return [];
  const found = others.slice(0, limits.clusterVlanParts).flatMap((devices) => {
    const reach = reachBetween(known, segment, devices[0] ?? main, main);
    // Switches that are joined by routed links are meant to be apart.
    const isGap =
      reach.kind === "missing" &&
      reach.gaps.every((gap) =>
        gap.kind === "device" ? gap.isInTunnel !== true : known.port(gap.port)?.isRouted !== true,
      );
    return isGap ? [{ gaps: reach.gaps, devices }] : [];
  });
  return [...Map.groupBy(found, ({ gaps }) => gapsKey(gaps)).values()].flatMap((same) => {
    const [gaps, devices] = [same[0]?.gaps ?? [], same.flatMap((one) => one.devices)];
    return uncertain([...new Set(gaps.map(gapSubject)), segment, ...clusters], {
      message: `${[...new Set(gaps.map((gap) => gapText(known, gap)))].join(", ")}; hosts of ${listText(clusters)} that are connected to ${listText(devices)} are cut off from ${main} in ${segment}`,
      advice: "add the VLAN there if hosts are connected on both sides",
    });
  });
}

const uncertain = (subjects: readonly string[], texts: Pick<Finding, "message" | "advice">): readonly Finding[] => [
  {
    rule: "cluster-vlans",
    severity: "warn",
    certainty: "unknown",
    subjects,
    ...texts,
    evidence: ["it is unknown to which switch ports the hosts are connected"],
  },
];
