/**
 * Handles VLANs that nodes route instead of bridge. netlab gives each of their links a separate subnet, so each link
 * becomes a segment with its own name and VLAN number. If a node on the link bridges the VLAN, the link stays in the
 * common VLAN.
 */
import { networkOf, vlanMax } from "@trunkline/fabric";
import type { NoteList } from "@trunkline/fabric";
import type { NetlabInterface, NetlabLink, NetlabLinkEnd, NetlabNode, NetlabTopology, NetlabVlan } from "./topology.ts";

export function withLinksOfRoutedVlans(topology: NetlabTopology, notes: NoteList): NetlabTopology {
  const nodes = new Map(topology.nodes);
  const used = new Set(
    [topology, ...nodes.values()].flatMap(({ vlans }) => [...vlans.values()].map(({ vlan }) => vlan)),
  );
  const links = topology.links.map((link) => splitTrunk(routedAccess(link)));
  const named = new Set([...links.flatMap(namesAtLink), ...[...nodes.values()].flatMap(namesAtNode)]);
  const isUsed = ([name, { mode }]: readonly [string, NetlabVlan]): boolean => named.has(name) || mode !== "route";
  return {
    ...topology,
    links,
    vlans: new Map([...topology.vlans].filter(isUsed)),
    nodes: new Map(
      [...nodes].map(([name, node]) => [name, { ...node, vlans: new Map([...node.vlans].filter(isUsed)) }]),
    ),
  };

  /** For a trunk, `mode` of the link end applies to the native VLAN. Tagged VLANs use the mode of the node. */
  function isRouted({ node, mode, vlans }: NetlabLinkEnd, vlan: string): boolean {
    const own = vlans.trunk === undefined || vlan === vlans.native ? mode : undefined;
    return (own ?? nodes.get(node)?.vlans.get(vlan)?.mode) === "route";
  }

  function routedAccess(link: NetlabLink): NetlabLink {
    const ends = link.ends.filter(({ vlans }) => vlans.access !== undefined);
    if (ends.length === 0 || !ends.every((end) => isRouted(end, end.vlans.access ?? ""))) return link;
    const plain = { access: undefined, trunk: undefined, native: undefined };
    return { ...link, ends: link.ends.map((end) => ({ ...end, vlans: plain, isRouted: true })) };
  }

  function splitTrunk(link: NetlabLink): NetlabLink {
    const ends = link.ends.filter(({ vlans }) => vlans.trunk !== undefined);
    const routed = (ends[0]?.vlans.trunk ?? []).filter(
      (name) => ends.length > 1 && ends.every((end) => isRouted(end, name)),
    );
    if (routed.length === 0) return link;
    const where = link.ends
      .map(({ node }) => node)
      .toSorted()
      .join("-");
    const names = new Map(routed.map((name) => [name, `${name}@${where}-${link.index}`]));
    for (const [name, own] of names) addVlan(link, name, own);
    const renamed = (name: string): string => names.get(name) ?? name;
    return {
      ...link,
      ends: link.ends.map((end) => ({
        ...end,
        vlans: {
          access: end.vlans.access,
          trunk: end.vlans.trunk?.map(renamed),
          native: end.vlans.native === undefined ? undefined : renamed(end.vlans.native),
        },
      })),
    };
  }

  function addVlan(link: NetlabLink, name: string, own: string): void {
    let vlan = vlanMax;
    while (used.has(vlan)) vlan -= 1;
    used.add(vlan);
    const isMeant = (port: NetlabInterface, end: NetlabLinkEnd): boolean =>
      port.type === "vlan_member" && port.parent === end.ifname && (port.vlans.access ?? port.sviVlan) === name;
    const ports = link.ends.flatMap((end) =>
      (nodes.get(end.node)?.interfaces ?? []).filter((port) => isMeant(port, end)),
    );
    const subnets = [...new Set(ports.flatMap(({ addresses }) => addresses.flatMap((one) => networkOf(one) ?? [])))];
    for (const end of link.ends) {
      const node = nodes.get(end.node);
      const known = node?.vlans.get(name);
      if (node === undefined || known === undefined) continue;
      nodes.set(end.node, {
        ...node,
        vlans: new Map([...node.vlans, [own, { ...known, vlan, vni: undefined, subnets: subnets.toSorted() }]]),
        interfaces: node.interfaces.map((port) =>
          isMeant(port, end) ? { ...port, vlans: { ...port.vlans, access: own } } : port,
        ),
      });
    }
    notes.add(link.path, `routes VLAN ${name}; imported as segment ${own} with the unused VLAN number ${vlan}`);
  }
}

const namesAtLink = ({ ends }: NetlabLink): readonly string[] =>
  ends.flatMap(({ vlans: { access, trunk = [], native } }) =>
    [access, native, ...trunk].filter((name) => name !== undefined),
  );

const namesAtNode = ({ interfaces, vxlanVlans }: NetlabNode): readonly string[] => [
  ...vxlanVlans,
  ...interfaces.flatMap(({ type, vlans, sviVlan }) => {
    if (type === "svi") return sviVlan ?? [];
    return type === "vlan_member"
      ? (vlans.access ?? sviVlan ?? [])
      : [vlans.access, ...(vlans.trunk ?? [])].filter((name) => name !== undefined);
  }),
];
