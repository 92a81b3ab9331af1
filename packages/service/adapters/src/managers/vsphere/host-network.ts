/** Converts the standard and distributed switches of an ESXi host into uplinks and networks. Pure. */
import { macText, networkVlan, parseVlan } from "@trunkline/fabric";
import { defined } from "@trunkline/model";
import type { ManagedHostNetwork, ManagedNeighbour, ManagedNetwork, ManagedUplink } from "@trunkline/model";
import { itemsOf, nameOf, plainName } from "./properties.ts";
import type { VimObject } from "./properties.ts";
import { find, findAll, isTrue, numberOf, textAt, textsAt } from "./xml.ts";
import type { Element } from "./xml.ts";
import { groupOfPort, isEveryVlan, policyOf, vlansInRanges } from "./port-groups.ts";
import type { PortGroup } from "./port-groups.ts";
import type { SwitchState } from "./switch-states.ts";

export const hostNetworkPaths = [
  "network",
  "config.network.pnic",
  "config.network.vswitch",
  "config.network.portgroup",
  "config.network.proxySwitch",
  "config.virtualNicManagerInfo.netConfig",
] as const;

/** @param hints the answer of `QueryNetworkHint`. */
export function hostNetwork(
  host: VimObject,
  groups: ReadonlyMap<string, PortGroup>,
  hints: readonly Element[],
  states: ReadonlyMap<string, SwitchState> = new Map(),
): ManagedHostNetwork {
  const cards = itemsOf(host, "config.network.pnic");
  if (cards.length === 0)
    return { uplinks: [], networks: [], unknown: `vCenter does not report the network of ${nameOf(host)}` };
  const cardsOf = (owner: Element): readonly string[] =>
    textsAt(owner, "pnic").flatMap(
      (key) =>
        textAt(
          cards.find((card) => textAt(card, "key") === key),
          "device",
        ) ?? [],
    );
  const [standard, proxies] = [itemsOf(host, "config.network.vswitch"), itemsOf(host, "config.network.proxySwitch")];
  const uplinks = [...standard, ...proxies].flatMap((owner) => {
    const name = switchNameOf(owner);
    const linked = cards.filter(
      (card) => find(card, "linkSpeed") !== undefined && cardsOf(owner).includes(textAt(card, "device") ?? ""),
    );
    return cardsOf(owner).map((device) => {
      const [card, hint] = [cards, hints].map((list) => list.find((one) => textAt(one, "device") === device));
      const lag = findAll(owner, "hostLag").find((one) =>
        cardsAtPorts(owner, findAll(one, "uplinkPort")).includes(device),
      );
      const bond = lag === undefined ? undefined : `${name}-${textAt(lag, "lagName") ?? textAt(lag, "lagKey")}`;
      const state = states.get(textAt(owner, "dvsUuid") ?? "");
      const spec = findAll(owner, "spec.backing.pnicSpec").find((one) => textAt(one, "pnicDevice") === device);
      const port = textAt(spec, "uplinkPortKey");
      const group = groupOfPort(groups, textAt(spec, "uplinkPortgroupKey"), port);
      const lagConfig = lag && state?.lags.find((one) => textAt(one, "key") === textAt(lag, "lagKey"));
      // The health check needs a second uplink that answers its frames.
      const health = linked.length < 2 ? undefined : healthOf(state, host.id, port);
      return {
        ...uplinkOf(device, card, hint),
        ...defined({ switch: name, bond, mtu: numberOf(find(owner, "mtu")), health }),
        trunks: trunksOf(group, lagConfig),
        ...(isBlocked(group) && { isUp: false }),
      };
    });
  });
  const attached = new Set(itemsOf(host, "network").map(({ text }) => text));
  const networks = [
    ...itemsOf(host, "config.network.portgroup").map((group) => {
      const owner = standard.find((one) => textAt(one, "name") === textAt(group, "spec.vswitchName"));
      return standardNetwork(group, owner, owner === undefined ? [] : cardsOf(owner));
    }),
    ...[...groups.values()].flatMap((group) => {
      const proxy = proxies.find(
        (one) => group.switchUuid !== undefined && textAt(one, "dvsUuid") === group.switchUuid,
      );
      // A host has only those NSX segments of its switch that belong to its transport zones.
      const isPresent = attached.has(group.id) || (proxy !== undefined && !isNsx(group.config));
      return isPresent && !group.isUplink ? [distributedNetwork(group, proxy, nameOf(host))] : [];
    }),
  ];
  return defined({ uplinks, networks: withoutNamesakes(networks), migration: migrationOf(host, groups) });
}

const switchNameOf = (owner: Element): string => plainName(textAt(owner, "dvsName") ?? textAt(owner, "name") ?? "");

const isBlocked = (group: PortGroup | undefined): boolean => isTrue(find(policyOf(group, "blocked"), "value"));

/** The range of a LAG replaces that of the uplink port group (vSphere API, `VMwareDvsLagVlanConfig`). */
function trunksOf(group: PortGroup | undefined, lag: Element | undefined): ManagedUplink["trunks"] {
  const ranges = [find(lag, "vlan"), policyOf(group, "vlan")]
    .map((spec) => findAll(spec, "vlanId").filter(({ children }) => children.length > 0))
    .find(({ length }) => length > 0);
  const vlans = ranges && vlansInRanges(ranges);
  return vlans === undefined || isEveryVlan(vlans) ? "all" : vlans.filter((vlan) => vlan > 0);
}

function healthOf(state: SwitchState | undefined, host: string, port: string | undefined): ManagedUplink["health"] {
  const results = state?.health.get(host)?.filter((result) => (textAt(result, "uplinkPortKey") ?? port) === port) ?? [];
  if (results.length === 0) return undefined;
  const vlans = (field: string): readonly number[] =>
    vlansInRanges(results.flatMap((result) => findAll(result, field)));
  return {
    // An old success is no evidence.
    trunked: state?.problem === undefined ? vlans("trunkedVlan") : [],
    untrunked: vlans("untrunkedVlan"),
    smallMtu: vlans("vlanNotSupportSwitchMtu"),
    hasTeamingMismatch: results.some((result) => textAt(result, "teamingStatus")?.endsWith("Mismatch") === true),
  };
}

const teamingOf = (policy: Element | undefined, notify: Element | undefined) =>
  defined({ usesIpHash: policy && policy.text === "loadbalance_ip", notifiesSwitches: notify && isTrue(notify) });

function uplinkOf(name: string, card: Element | undefined, hint: Element | undefined): ManagedUplink {
  const megabits = numberOf(find(card, "linkSpeed.speedMb"));
  const received = [...findAll(hint, "subnet"), ...findAll(hint, "network")].flatMap(
    (one) => parseVlan(textAt(one, "vlanId")) ?? [],
  );
  return defined({
    name,

    mac: macText(textAt(card, "mac") ?? ""),
    speedBps: megabits === undefined || megabits === 0 ? undefined : megabits * 1e6,
    // A card without a link has no speed.
    isUp: megabits !== undefined,
    neighbour: neighbourOf(hint),
    heardVlans: received.length === 0 ? undefined : [...new Set(received)].sort((left, right) => left - right),
  });
}

function neighbourOf(hint: Element | undefined): ManagedNeighbour | undefined {
  const [cdp, lldp] = [find(hint, "connectedSwitchPort"), find(hint, "lldpInfo")];
  const parameter = (key: string): string | undefined =>
    textAt(
      findAll(lldp, "parameter").find((one) => textAt(one, "key") === key),
      "value",
    );
  const port = textAt(lldp, "portId");
  // Some switches send a number or a MAC address as the port's ID, and its name as the description.
  const lldpPorts = [port, parameter("Port Description")];
  const isPortNamed = port !== undefined && !/^\d+$/.test(port) && macText(port) === undefined;
  const neighbours = [
    { protocol: "cdp", names: [textAt(cdp, "devId"), textAt(cdp, "systemName")], ports: [textAt(cdp, "portId")] },
    {
      protocol: "lldp",
      names: [parameter("System Name"), textAt(lldp, "chassisId")],
      ports: isPortNamed ? [port] : lldpPorts.toReversed(),
    },
  ] as const;
  const filled = (texts: readonly (string | undefined)[]) =>
    texts.flatMap((text) => (text === undefined || text.trim() === "" ? [] : [text.trim()]));
  const native = defined({ nativeVlan: parseVlan(textAt(cdp, "vlan")) });
  return neighbours
    .map(({ protocol, names, ports }) => ({ protocol, names: filled(names), ports: filled(ports), ...native }))
    .find(({ names, ports }) => names.length > 0 && ports.length > 0);
}

function standardNetwork(group: Element, owner: Element | undefined, cards: readonly string[]): ManagedNetwork {
  const name = plainName(textAt(group, "spec.name") ?? "");
  const vlan = numberOf(find(group, "spec.vlanId"));
  const teaming = (field: string): Element | undefined =>
    find(group, `computedPolicy.nicTeaming.${field}`) ??
    find(group, `spec.policy.nicTeaming.${field}`) ??
    find(owner, `spec.policy.nicTeaming.${field}`);
  const order = teaming("nicOrder");
  const listed = (role: string): readonly string[] => textsAt(order, role).filter((card) => cards.includes(card));
  return defined({
    name,
    kind: "port-group" as const,
    switch: plainName(textAt(group, "spec.vswitchName") ?? ""),
    vlan: vlan ?? networkVlan.all,
    active: order === undefined ? cards : listed("activeNic"),
    standby: listed("standbyNic"),
    ...teamingOf(teaming("policy"), teaming("notifySwitches")),
    mtu: numberOf(find(owner, "mtu")),
    unknown:
      owner === undefined || vlan === undefined
        ? `vCenter does not report the switch or the VLAN of ${name}`
        : undefined,
  });
}

const isNsx = (config: Element | undefined): boolean =>
  textAt(config, "backingType") === "nsx" || find(config, "logicalSwitchUuid") !== undefined;

function distributedNetwork(group: PortGroup, proxy: Element | undefined, host: string): ManagedNetwork {
  const { name, config, switchName } = group;
  const base = {
    name,
    kind: "distributed-port-group",
    switch: proxy === undefined ? switchName : switchNameOf(proxy),
  } as const;
  const unknown = (why: string): ManagedNetwork => ({
    ...base,
    vlan: networkVlan.all,
    active: [],
    standby: [],
    unknown: why,
  });
  // An overlay reports VLAN 0, which does not mean untagged.
  if (isNsx(config)) return unknown(`${name} is an NSX segment, whose paths Trunkline cannot follow`);
  const spec = policyOf(group, "vlan");
  if (spec?.type?.endsWith("PvlanSpec") === true) return unknown(`${name} uses a private VLAN`);
  const isTrunk = spec?.type?.endsWith("TrunkVlanSpec") === true;
  const vlan = isTrunk
    ? networkVlan.all
    : spec?.type?.endsWith("VlanIdSpec") === true
      ? numberOf(find(spec, "vlanId"))
      : undefined;
  if (vlan === undefined) return unknown(`vCenter does not report the VLAN of ${name}`);
  const order = policyOf(group, "uplinkTeamingPolicy.uplinkPortOrder");
  if (proxy === undefined || order === undefined)
    return unknown(`vCenter does not report the uplinks of ${name} on ${host}`);
  // A port group names uplinks or link groups. The host maps these names to ports, and the ports to cards.
  const cardsOf = (role: string): readonly string[] =>
    textsAt(order, role).flatMap((uplink) => {
      const lag = findAll(proxy, "hostLag").find((one) => textAt(one, "lagName") === uplink);
      const own = findAll(proxy, "uplinkPort").filter((port) => textAt(port, "value") === uplink);
      return cardsAtPorts(proxy, lag === undefined ? own : findAll(lag, "uplinkPort"));
    });
  const mtu = numberOf(find(proxy, "mtu"));
  const trunks = isTrunk ? vlansInRanges(findAll(spec, "vlanId")) : undefined;
  const teaming = (field: string): Element | undefined =>
    find(policyOf(group, `uplinkTeamingPolicy.${field}`), "value");
  const usesLag = findAll(proxy, "hostLag").some((lag) =>
    textsAt(order, "activeUplinkPort").includes(textAt(lag, "lagName") ?? ""),
  );
  return {
    ...base,
    vlan,
    active: cardsOf("activeUplinkPort"),
    standby: cardsOf("standbyUplinkPort"),
    ...defined({ mtu, trunks: trunks === undefined || isEveryVlan(trunks) ? undefined : trunks }),
    ...teamingOf(usesLag ? undefined : teaming("policy"), teaming("notifySwitches")),
    ...(isBlocked(group) && { isBlocked: true }),
  };
}

function cardsAtPorts(proxy: Element, ports: readonly Element[]): readonly string[] {
  const keys = ports.map((port) => textAt(port, "key"));
  return findAll(proxy, "spec.backing.pnicSpec").flatMap((card) =>
    keys.includes(textAt(card, "uplinkPortKey")) ? (textAt(card, "pnicDevice") ?? []) : [],
  );
}

/** NICs refer to networks by name, so a name must have one meaning. */
const withoutNamesakes = (networks: readonly ManagedNetwork[]): readonly ManagedNetwork[] =>
  [...Map.groupBy(networks, ({ name }) => name)]
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .flatMap(([name, [first, second]]) => {
      if (first === undefined || second === undefined) return first ?? [];
      return { ...first, unknown: `several port groups have the name ${name}` };
    });

function migrationOf(host: VimObject, groups: ReadonlyMap<string, PortGroup>): ManagedHostNetwork["migration"] {
  const config = itemsOf(host, "config.virtualNicManagerInfo.netConfig").find(
    (one) => textAt(one, "nicType") === "vmotion",
  );
  const selected = textsAt(config, "selectedVnic");
  const adapter = findAll(config, "candidateVnic").find((one) => selected.includes(textAt(one, "key") ?? ""));
  const address = textAt(adapter, "spec.ip.ipAddress") ?? "";
  if (address === "") return undefined;
  const distributed = groups.get(textAt(adapter, "spec.distributedVirtualPort.portgroupKey") ?? "")?.name;
  const network = distributed ?? plainName(textAt(adapter, "portgroup") ?? "");
  return { address, ...(network !== "" && { network }) };
}
