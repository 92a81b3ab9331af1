/** Finds the groups whose members must have equal settings, and compares each with its table in equal-tables.ts. */
import { bareAddress, disjointSets, networkOf, unequalSettings } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import type { SwitchConfig } from "@trunkline/importers";
import type { ReportSources } from "../data/sources.ts";
import {
  anycastRows,
  channelNumberRows,
  channelRows,
  groupRows,
  pairedSviRows,
  pairRows,
  presenceRows,
} from "./equal-tables.ts";
import type { Member, Row } from "./equal-tables.ts";
import { linesOf, namesGateway, settingsAt } from "./setting-finding.ts";
import type { ProblemRule, SettingFinding } from "./setting-finding.ts";

interface Group {
  readonly rule: ProblemRule;
  readonly owner: string;
  readonly members: readonly Member[];
  readonly rows: readonly Row[];
  readonly segment?: string;
}

export function unequalFindings(index: FabricIndex, sources: ReportSources): readonly SettingFinding[] {
  const configs = [...(sources.switches?.configs.values() ?? [])];
  const pairs = groupsBy(configs, ({ name }) => index.device(name)?.mlag);
  const groups = [
    ...pairs.flatMap((pair) => pairGroups(index, sources, pair)),
    ...anycastGroups(index, configs, pairs),
    ...electedGroups(index, configs),
  ];
  return groups.flatMap(({ rule, owner, members: all, rows, segment }) =>
    unequalSettings(owner, all, rows).map(({ setting, members, finding }): SettingFinding => ({
      ...finding,
      rule,
      subjects: [...finding.subjects, ...(segment === undefined ? [] : [segment])],
      places: members.flatMap((member) =>
        linesOf(member.config, setting.line?.(member) ?? (member.gateway ?? member.port ?? member.config).line),
      ),
      cause: [rule, setting.name, ...finding.subjects].join("\n"),
      explains: (other) =>
        rows === groupRows &&
        ["group", "address"].includes(setting.name) &&
        (other.rule === "duplicate" || other.rule === "addressing") &&
        index.gatewaysIn(segment ?? "").some(({ name }) => namesGateway(other, name)),
    })),
  );
}

/** Leaves out the items without a key, and the groups of one. */
const groupsBy = <Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string | number | undefined,
): readonly (readonly Item[])[] =>
  [...Map.groupBy(items, keyOf)].flatMap(([key, own]) => (key === undefined || own.length < 2 ? [] : [own]));

const enabledPorts = (configs: readonly SwitchConfig[], ...roles: readonly string[]) =>
  configs.flatMap((config) =>
    [...config.interfaces.values()]
      .filter(({ role, isShutDown }) => isShutDown !== true && roles.includes(role))
      .map((port) => ({ name: config.name, config, port })),
  );

const segmentOf = (index: FabricIndex, member: Member | undefined): string | undefined =>
  index.segmentsOfVlan(member?.port?.vlan ?? 0, member?.name ?? "")[0]?.name;

function pairGroups(index: FabricIndex, sources: ReportSources, pair: readonly SwitchConfig[]): readonly Group[] {
  const channels = enabledPorts(pair, "lag")
    .filter(({ port }) => port.isPeerLink !== true)
    .map((one) => ({ ...one, name: `${one.name}/${one.port.name}` }));
  const matched = groupsBy(channels, ({ port }) => port.ethernetSegment ?? port.pairId);
  const cables = pair
    .flatMap(({ name }) => index.linksOf(name))
    .flatMap(({ near, far, farPort }) => {
      const own =
        farPort?.lag === undefined || pair.some(({ name }) => name === far.device)
          ? undefined
          : settingsAt(sources, near);
      return own === undefined
        ? []
        : [{ name: own.name, config: own.config, port: own.logical, farChannel: `${far.device}/${farPort?.lag}` }];
    });
  const cabled = groupsBy(
    [...new Map(cables.map((one) => [`${one.name} ${one.farChannel}`, one])).values()],
    ({ farChannel }) => farChannel,
  );
  // Without a known cable, two channels with one name and without partners are meant to be one.
  const partnered = new Set([...matched, ...cabled].flat().map(({ name }) => name));
  const namesakes = groupsBy(channels, ({ name, port }) => (partnered.has(name) ? undefined : port.name));
  const svis = enabledPorts(pair, "svi");
  const lonely = [...Map.groupBy(svis, ({ port }) => port.vlan).values()].flatMap(([svi, other]): readonly Group[] => {
    const peer = pair.find((config) => config !== svi?.config && config.vlans.has(svi?.port.vlan ?? 0));
    const segment = segmentOf(index, svi);
    const isAlone =
      other === undefined &&
      index
        .gatewaysIn(segment ?? "")
        .some(({ group, members }) => group !== undefined && members.length === 1 && members[0]?.device === svi?.name);
    return svi === undefined || peer === undefined || !isAlone
      ? []
      : [
          {
            rule: "gateway-settings",
            owner: `the gateway of ${segment}`,
            members: [{ name: peer.name, config: peer }, svi],
            rows: presenceRows,
            segment,
          },
        ];
  });
  const owner = "a port-channel of the pair";
  return [
    {
      rule: "pair-settings",
      owner: "the pair",
      members: pair.filter((config) => config.pair !== undefined).map((config) => ({ name: config.name, config })),
      rows: pairRows,
    },
    ...matched.map((members): Group => ({ rule: "pair-settings", owner, members, rows: channelRows })),
    ...[...cabled, ...namesakes].map((members): Group => ({
      rule: "channel",
      owner,
      members,
      rows: channelNumberRows,
    })),
    ...lonely,
    ...groupsBy(svis, ({ port }) => port.vlan).map((members): Group => ({
      rule: "gateway-settings",
      owner: `the SVI of VLAN ${members[0]?.port.vlan}`,
      members,
      rows: pairedSviRows,
      segment: segmentOf(index, members[0]),
    })),
  ];
}

/** The SVIs of one VNI, or of one VLAN in a pair, serve one broadcast domain for certain. */
function anycastGroups(
  index: FabricIndex,
  configs: readonly SwitchConfig[],
  pairs: readonly (readonly SwitchConfig[])[],
): readonly Group[] {
  const svis = enabledPorts(configs, "svi");
  const byVlan = new Map(svis.map((svi) => [`${svi.name} ${svi.port.vlan}`, svi]));
  const peers = new Map(pairs.flatMap((pair) => pair.map((config, at) => [config, pair[1 - at]] as const)));
  const domains = Map.groupBy(
    svis,
    ({ name, config, port }) =>
      config.vlans.get(port.vlan ?? 0)?.vni ?? `${index.device(name)?.mlag ?? name} ${port.vlan}`,
  );
  const groups = [...domains.values()].flatMap((own): readonly Group[] => {
    const virtual = new Set(
      own.flatMap(({ port }) => port.gateways.flatMap(({ kind, address }) => (kind === "anycast" ? [address] : []))),
    );
    // Junos and IOS XE make an anycast gateway from equal addresses of the interfaces themselves.
    const sharedMacs = groupsBy(own, ({ port }) =>
      port.gateways.length > 0 ? undefined : port.stated?.mac?.value,
    ).flat();
    const addresses = new Set(
      groupsBy(own, ({ port }) => (port.gateways.length > 0 ? undefined : port.addresses[0])).map(
        ([svi]) => svi?.port.addresses[0],
      ),
    );
    const serving = own.filter((svi) => {
      const {
        gateways,
        addresses: [address],
      } = svi.port;
      return (
        gateways.some(({ kind }) => kind === "anycast") ||
        sharedMacs.includes(svi) ||
        (address !== undefined &&
          svi.config.vlans.get(svi.port.vlan ?? 0)?.vni !== undefined &&
          svi.port.stated?.mac !== undefined &&
          own.length === 1) ||
        (address === undefined ? virtual.size > 0 : virtual.has(address) || addresses.has(address))
      );
    });
    const members = new Set<Member>(serving);
    for (const { config, port } of serving) {
      const peer = peers.get(config);
      if ((port.gateways.length > 0 || port.stated?.mac !== undefined) && peer?.vlans.has(port.vlan ?? 0) === true)
        members.add(byVlan.get(`${peer.name} ${port.vlan}`) ?? { name: peer.name, config: peer });
    }
    return [
      {
        rule: "gateway-settings",
        owner: `the anycast gateway of VLAN ${own[0]?.port.vlan}`,
        members: [...members],
        rows: anycastRows,
        segment: segmentOf(index, own[0]),
      },
    ];
  });
  // A leaf without any anycast gateway relies on central routers by design.
  const routing = [...new Set(groups.flatMap(({ members }) => members.map(({ config }) => config)))];
  return groups.flatMap((group) => {
    const [first] = group.members;
    const vlan = first?.port?.vlan ?? 0;
    const vni = first?.config.vlans.get(vlan)?.vni;
    if (vni === undefined) return [group];
    const compared = new Set(group.members.map(({ config }) => config));
    const bare = routing.filter(
      (config) => !compared.has(config) && config.vlans.get(vlan)?.vni === vni && !byVlan.has(`${config.name} ${vlan}`),
    );
    return bare.length === 0
      ? [group]
      : [
          group,
          {
            ...group,
            rows: presenceRows,
            members: [...bare.map((config) => ({ name: config.name, config })), ...group.members],
          },
        ];
  });
}

/** Routers belong together if they share the address, or the group and the subnet. */
function electedGroups(index: FabricIndex, configs: readonly SwitchConfig[]): readonly Group[] {
  const routers = enabledPorts(
    configs.filter(({ name }) => index.device(name)?.interfaces !== undefined),
    "svi",
    "port",
    "lag",
    "subinterface",
  ).flatMap((member) =>
    member.port.gateways.flatMap((gateway) => {
      if (gateway.group === undefined || gateway.address === undefined || gateway.isShutDown === true) return [];
      const segment =
        segmentOf(index, member) ??
        index.device(member.name)?.interfaces?.find(({ address }) => address === member.port.addresses[0])?.segment;
      return [
        {
          ...member,
          gateway,
          segment,
          address: bareAddress(gateway.address),
          group: `${gateway.kind} ${gateway.group} ${networkOf(member.port.addresses[0] ?? "")}`,
        },
      ];
    }),
  );
  return groupsBy(routers, ({ segment }) => segment).flatMap((own) => {
    const sets = disjointSets<string>();
    // Sites may keep their own groups on purpose, and separate them by their keys.
    const inSite = (name: string, value: string): string => `${index.siteOf(name)} ${value}`;
    for (const { name, address, group } of own) sets.join(inSite(name, address), inSite(name, group));
    const base = {
      rule: "gateway-settings",
      owner: `the gateway of ${own[0]?.segment}`,
      segment: own[0]?.segment,
    } as const;
    const local = groupsBy(own, ({ name, address }) => sets.find(inSite(name, address)));
    const alone = own.filter((router) => !local.some((members) => members.includes(router)));
    return [...local, ...groupsBy(alone, ({ address, group }) => `${address} ${group}`)].map((members) => ({
      ...base,
      members,
      rows: groupRows,
    }));
  });
}
