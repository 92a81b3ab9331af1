/** Finds the switches that act as one (vPC, MLAG, VSX, EVPN multihoming), and names their link groups. */
import { bareAddress } from "@trunkline/fabric";
import type { NoteList } from "@trunkline/fabric";
import type { Cabling } from "./cabling.ts";
import type { Switch, SwitchPort } from "./switches.ts";

/** The peer of each paired switch. */
export type Peers = ReadonlyMap<Switch, Switch>;

export const peerLinkOf = ({ ports }: Switch): readonly SwitchPort[] =>
  ports.filter(({ logical }) => logical.isPeerLink === true);

/** Networks reuse domain numbers and peer addresses, so a cable counts first, then the addresses, then the domain. */
export function peersOf(switches: readonly Switch[], cabling: Cabling, notes: NoteList): Peers {
  const peers = new Map<Switch, Switch>();
  const join = (candidates: readonly (Switch | undefined)[]): void => {
    const [a, b, ...others] = candidates;
    if (a !== undefined && b !== undefined && a !== b && others.length === 0 && !peers.has(a) && !peers.has(b))
      peers.set(a, b).set(b, a);
  };
  const single = (): readonly Switch[] => switches.filter((one) => one.config.pair !== undefined && !peers.has(one));
  const domainOf = ({ config }: Switch): string =>
    `${config.platform === "nvue" ? "cumulus" : config.platform} ${config.pair?.domain}`;
  for (const port of single().flatMap(peerLinkOf)) {
    const far = cabling.farEnd(port);
    if (far?.logical.isPeerLink === true) join([port.owner, far.owner]);
  }
  const addressesOf = (one: Switch): string =>
    [ownAddress(one) ?? one.name, one.config.pair?.peerAddress].map(String).toSorted().join(" ");
  for (const group of Map.groupBy(single(), (one) => `${domainOf(one)} ${addressesOf(one)}`).values())
    if (!isContradicted(group)) join(group);
  for (const group of Map.groupBy(single(), domainOf).values()) if (!isContradicted(group)) join(group);
  // Only a pair may share a tunnel address, so two halves with one address are meant to be a pair.
  for (const [address, group] of Map.groupBy(single(), ({ config }) => config.vtep?.address))
    if (address !== undefined && !isContradicted(group)) join(group);
  for (const { name, config } of single())
    notes.add(
      `${config.file}:${config.line}`,
      `${name} is half of a pair, but its peer was not found: add the peer's configuration, or the cables of the peer link`,
    );
  const multihomed = switches.flatMap(({ ports }) =>
    ports.filter(({ logical }) => logical.ethernetSegment !== undefined),
  );
  for (const ports of Map.groupBy(multihomed, ({ logical }) => logical.ethernetSegment).values())
    join([...new Set(ports.map(({ owner }) => owner))]);
  return peers;
}

/** Without a source address, the keepalive of a vPC uses the management port. */
function ownAddress({ config }: Switch): string | undefined {
  if (config.pair?.ownAddress !== undefined || !["nx-os", "os10"].includes(config.platform))
    return config.pair?.ownAddress;
  const address = config.interfaces.get(config.platform === "os10" ? "mgmt1/1/1" : "mgmt0")?.addresses[0];
  return address === undefined ? undefined : bareAddress(address);
}

function isContradicted(group: readonly Switch[]): boolean {
  return group.slice(0, 2).some(({ config }, at) => {
    const [expected, actual] = [config.pair?.peerAddress, group[1 - at]?.config.pair?.ownAddress];
    return expected !== undefined && actual !== undefined && expected !== actual;
  });
}

export function domainName(one: Switch, peers: Peers): string | undefined {
  const peer = peers.get(one);
  return peer === undefined ? undefined : [one.name, peer.name].toSorted().join("+");
}

/**
 * Returns the `lag` of each port. In a pair, equal names mean the same group, but on the switches only the vPC or MLAG
 * number does. A group takes the name of its first interface, with the switch as prefix if another group has the name.
 */
export function lagNames(switches: readonly Switch[], peers: Peers): ReadonlyMap<SwitchPort, string> {
  const names = new Map<SwitchPort, string>();
  for (const one of switches) {
    const peer = peers.get(one);
    if (peer !== undefined && peer.name < one.name) continue;
    const members = [...one.ports, ...(peer?.ports ?? [])].filter(({ own }) => own.parent !== undefined);
    const groups = [
      ...Map.groupBy(members, ({ owner, own, logical }) =>
        logical.isPeerLink === true
          ? "peer link"
          : (logical.ethernetSegment ?? logical.pairId ?? `${owner.name}\n${own.parent}`),
      ).values(),
    ];
    const uses = Map.groupBy(groups, ([first]) => first?.own.parent);
    for (const ports of groups) {
      const [first] = ports;
      const name = first?.own.parent ?? "";
      for (const port of ports) names.set(port, uses.get(name)?.length === 1 ? name : `${first?.owner.name}:${name}`);
    }
  }
  return names;
}
