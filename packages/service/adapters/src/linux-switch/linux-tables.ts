/**
 * Converts the output of iproute2 (`ip -j`, `bridge -j`) into a reading of a Linux switch: Cumulus, SONiC, or a host
 * with a VLAN-aware bridge. Before iproute2 4.19, `bridge -j vlan` uses ports as keys.
 */
import { z } from "zod";
import type {
  LearnedMac,
  PhysicalPort,
  PhysicalPortCounters,
  PortFaults,
  PortStatus,
  SpanningTreeState,
  SwitchVlan,
} from "@trunkline/model";

const side = z.looseObject({
  bytes: z.number(),
  packets: z.number(),
  errors: z.number().default(0),
  dropped: z.number().default(0),
});

const linkSchema = z.looseObject({
  ifindex: z.number(),
  ifname: z.string(),
  flags: z.array(z.string()).default([]),
  mtu: z.number().optional(),
  operstate: z.string().default("UNKNOWN"),
  link_type: z.string().default(""),
  address: z.string().optional(),
  ifalias: z.string().optional(),
  master: z.string().optional(),
  linkinfo: z
    .looseObject({
      info_kind: z.string().optional(),
      info_data: z.looseObject({ vlan_filtering: z.number().optional() }).optional(),
      info_slave_kind: z.string().optional(),
      info_slave_data: z.looseObject({ state: z.string().optional() }).optional(),
    })
    .default({}),
  stats64: z.looseObject({ rx: side, tx: side }).optional(),
});
export type LinuxLink = z.output<typeof linkSchema>;
export const linksSchema = z.array(linkSchema);

const portVlan = z.looseObject({
  vlan: z.number(),
  vlanEnd: z.number().optional(),
  flags: z.array(z.string()).default([]),
});
export const vlansSchema = z.union([
  z.array(z.looseObject({ ifname: z.string(), vlans: z.array(portVlan).default([]) })),
  z
    .record(z.string(), z.array(portVlan))
    .transform((ports) => Object.entries(ports).map(([ifname, vlans]) => ({ ifname, vlans }))),
]);
type PortVlanLists = z.output<typeof vlansSchema>;

/** Ports are physical interfaces, bonds, teams, and members of a bridge, bond or team. */
const isPort = ({ link_type: type, linkinfo }: LinuxLink): boolean =>
  type === "ether" && (linkinfo.info_kind === undefined || isLag(linkinfo.info_kind) || hasMaster(linkinfo));

const isLag = (kind: string | undefined): boolean => kind === "bond" || kind === "team";
const hasMaster = ({ info_slave_kind: kind }: LinuxLink["linkinfo"]): boolean => kind === "bridge" || isLag(kind);

const statuses: Readonly<Record<string, PortStatus>> = {
  UP: "up",
  DOWN: "down",
  TESTING: "testing",
  DORMANT: "dormant",
  NOTPRESENT: "notPresent",
  LOWERLAYERDOWN: "lowerLayerDown",
};
const treeStates: ReadonlySet<string> = new Set(["disabled", "blocking", "listening", "learning", "forwarding"]);
const isTreeState = (state: string | undefined): state is SpanningTreeState =>
  state !== undefined && treeStates.has(state);

/** @param speeds in Mbit/s, by port name. */
export function portsOf(
  links: readonly LinuxLink[],
  lists: PortVlanLists | undefined,
  speeds: ReadonlyMap<string, number>,
): readonly PhysicalPort[] {
  const byName = new Map(links.map((link) => [link.ifname, link]));
  const pvids = new Map(
    lists?.flatMap(({ ifname, vlans }) =>
      vlans.flatMap(({ vlan, flags }) => (flags.includes("PVID") ? [[ifname, vlan] as const] : [])),
    ),
  );
  return links.filter(isPort).map((link): PhysicalPort => {
    const { ifname: name, ifindex: ifIndex, linkinfo, master, mtu, ifalias: alias } = link;
    const owner = master === undefined ? undefined : byName.get(master);
    const [speed = 0, pvid, stp] = [speeds.get(name), pvids.get(name), linkinfo.info_slave_data?.state];
    // A bridge without VLAN filtering forwards all VLANs and ignores its VLAN lists.
    const isUnaware = owner?.linkinfo.info_kind === "bridge" && owner.linkinfo.info_data?.vlan_filtering !== 1;
    return {
      ifIndex,
      name,
      ...(alias !== undefined && alias !== "" && { alias }),
      admin: link.flags.includes("UP") ? "up" : "down",
      oper: statuses[link.operstate] ?? "unknown",
      ...(speed > 0 && { speedBps: speed * 1_000_000 }),
      ...(mtu !== undefined && { mtu }),
      ...(master !== undefined && isLag(owner?.linkinfo.info_kind) && { lag: master }),
      ...(isTreeState(stp) && { stp }),
      ...(pvid !== undefined && !isUnaware && { pvid }),
      ...(isUnaware && { vlansUnread: true }),
    };
  });
}

export function vlansOf(lists: PortVlanLists, ports: readonly PhysicalPort[]): readonly SwitchVlan[] {
  const names = new Set(ports.flatMap(({ name, vlansUnread }) => (vlansUnread === true ? [] : [name])));
  const found = new Map<number, { readonly tagged: string[]; readonly untagged: string[] }>();
  for (const { ifname, vlans } of lists)
    for (const { vlan: first, vlanEnd: last = first, flags } of names.has(ifname) ? vlans : [])
      for (let id = first; id <= last; id += 1) {
        const lists = found.get(id) ?? { tagged: [], untagged: [] };
        found.set(id, lists);
        lists[flags.includes("Egress Untagged") ? "untagged" : "tagged"].push(ifname);
      }
  return [...found].toSorted(([left], [right]) => left - right).map(([id, ports]) => ({ id, name: "", ...ports }));
}

/**
 * Parses `bridge fdb show`, one address per line. Skips permanent entries, which belong to the bridge itself, and
 * entries without a master.
 */
export function macsIn(text: string): readonly LearnedMac[] {
  return text
    .split("\n")
    .flatMap((line): readonly LearnedMac[] => {
      const [, mac, port, vlan] = /^([\da-f:]{17}) dev (\S+)(?: vlan (\d+))?.* master /.exec(line) ?? [];
      if (mac === undefined || port === undefined || line.includes(" permanent")) return [];
      return [{ mac, vlan: vlan === undefined ? null : Number(vlan), port }];
    })
    .toSorted((left, right) => (left.vlan ?? 0) - (right.vlan ?? 0) || (left.mac < right.mac ? -1 : 1));
}

export const countersOf = (links: readonly LinuxLink[]): readonly PhysicalPortCounters[] =>
  links.filter(isPort).flatMap(({ ifname: port, stats64: stats }) =>
    stats === undefined
      ? []
      : [
          {
            port,
            receivedBytes: stats.rx.bytes,
            receivedFrames: stats.rx.packets,
            sentBytes: stats.tx.bytes,
            sentFrames: stats.tx.packets,
          },
        ],
  );

export const faultsOf = (links: readonly LinuxLink[]): Readonly<Record<string, PortFaults>> =>
  Object.fromEntries(
    links.flatMap(({ ifname, stats64: stats }) =>
      stats === undefined ? [] : [[ifname, { errors: stats.rx.errors + stats.tx.errors, drops: stats.tx.dropped }]],
    ),
  );
