/** Seeded configurations of the VLAN between the complete host kvm2 and its switch, and the scripts that set them. */
import { randomOf } from "./move-history.fixture.ts";

const modes = ["tagged", "untagged", "native", "missing"] as const;
/**
 * How a port carries the VLAN. `untagged` sends frames without a tag, but does not put such frames into the VLAN;
 * `native` does both. The uplink of a bridge for one VLAN is a sub-interface if the VLAN is `tagged`, and otherwise the
 * device itself: with `native`, that device also has a sub-interface for another VLAN.
 */
export type Mode = (typeof modes)[number];

/** A Linux switch has VLANs for a whole LACP bond, so only the members of the active-backup bond can differ. */
const designs = {
  "VLAN-aware bridge on LACP": { vm: "web1", vlan: 110, isAware: true, uplink: "bond0", ports: ["lag2"] },
  "VLAN-aware bridge on active-backup": {
    vm: "app1",
    vlan: 130,
    isAware: true,
    uplink: "bond1",
    ports: ["swp23", "swp24"],
  },
  "bridge per VLAN on one card": { vm: "db1", vlan: 120, isAware: false, uplink: "eth2", ports: ["swp22"] },
  "bridge per VLAN on active-backup": {
    vm: "db1",
    vlan: 120,
    isAware: false,
    uplink: "bond1",
    ports: ["swp23", "swp24"],
  },
} as const;
type DesignName = keyof typeof designs;

interface Conditions {
  readonly hasTcpdump: boolean;
  readonly hasSecondPort: boolean;
  readonly isSwitchReadable: boolean;
}

export interface Configuration extends Conditions {
  readonly number: number;
  readonly design: DesignName;
  readonly host: Mode;
  /** The switch port of the active member, or of all members. */
  readonly port: Mode;
  readonly standbyPort: Mode;
  readonly activeMember: 0 | 1;
  /** Native VLAN of a switch port on which the VM's VLAN is not native. */
  readonly otherNative: number | undefined;
  readonly hasController: boolean;
  /** The target has the policy `FORWARD DROP`, and passes these bridged packets to iptables. */
  readonly firewall?: "untagged packets" | "all packets";
}

export const designOf = ({ design }: Pick<Configuration, "design">) => designs[design];

/** Chooses the mix of configurations and how long a connection waits. The connection alone decides whether a VM works. */
export function shouldWork(design: DesignName, host: Mode, port: Mode): boolean {
  const isNative = host === "native" || (host === "untagged" && !designs[design].isAware);
  return (host === "tagged" && port === "tagged") || (isNative && port === "native");
}

/**
 * Returns 32 configurations for each of the two kinds of bridge: all 16 pairs of modes, a working pair under each of the
 * 8 conditions, and 8 with a bond member that differs. Then 6 with a firewall follow.
 */
export function configurationsOf(seed: number): readonly Configuration[] {
  const random = randomOf(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[random(items.length)] as Item;
  const shuffled = <Item>(items: readonly Item[]): readonly Item[] =>
    items
      .map((item) => ({ item, rank: random(2 ** 30) }))
      .toSorted((one, other) => one.rank - other.rank)
      .map(({ item }) => item);
  const both = [true, false];
  const conditions = both.flatMap((isSwitchReadable) =>
    both.flatMap((hasTcpdump) => both.map((hasSecondPort) => ({ isSwitchReadable, hasTcpdump, hasSecondPort }))),
  );
  const pairs = modes.flatMap((host) => modes.map((port) => ({ host, port, standbyPort: port })));
  const kinds = [
    ["VLAN-aware bridge on LACP", "VLAN-aware bridge on active-backup"],
    ["bridge per VLAN on one card", "bridge per VLAN on active-backup"],
  ] as const;
  const drawn = kinds.flatMap(([usual, bonded]) => {
    const design = (): DesignName => pick([usual, usual, bonded]);
    const working = pairs.filter(({ host, port }) => shouldWork(usual, host, port));
    const twice = shuffled([...conditions, ...conditions]);
    return [
      ...pairs.map((pair, at) => ({ ...pair, ...(twice[at] as Conditions), design: design() })),
      ...conditions.map((given) => ({ ...pick(working), ...given, design: design() })),
      ...conditions.map((given, at) => {
        const pair = pick(working);
        const wrong = pick(modes.filter((mode) => mode !== pair.port));
        const differing = at % 2 === 0 ? { port: wrong } : { standbyPort: wrong };
        return { ...pair, ...differing, ...given, hasSecondPort: pick(both), design: bonded };
      }),
    ];
  });
  // A switch that was added stays, so the configurations without it come first.
  const ofVlans = shuffled(drawn)
    .toSorted((one, other) => Number(one.isSwitchReadable) - Number(other.isSwitchReadable))
    .map((configuration, at) => ({
      ...configuration,
      number: at + 1,
      activeMember: pick([0, 1] as const),
      otherNative: pick([undefined, 1, 999]),
      hasController: pick(both),
    }));
  const healthy = ofVlans.filter(
    (one) => one.isSwitchReadable && one.standbyPort === one.port && shouldWork(one.design, one.host, one.port),
  );
  const withFirewall = (["untagged packets", "all packets"] as const).flatMap((firewall) => {
    const [aware, plain] = [
      pick(healthy.filter((one) => designOf(one).isAware)),
      pick(healthy.filter((one) => !designOf(one).isAware)),
    ];
    const inMode = (mode: Mode) => ({ ...aware, host: mode, port: mode, standbyPort: mode });
    return [inMode("tagged"), inMode("native"), plain].map((one) => ({ ...one, firewall }));
  });
  return [...ofVlans, ...withFirewall.map((one, at) => ({ ...one, number: ofVlans.length + at + 1 }))];
}

export function titleOf(given: Configuration): string {
  return [
    `${given.number}: ${given.design}, host ${given.host}, switch ${given.port}`,
    ...(given.standbyPort === given.port ? [] : [`standby ${given.standbyPort}`]),
    ...(given.otherNative === undefined ? [] : [`other native VLAN ${given.otherNative}`]),
    ...(given.firewall === undefined ? [] : [`firewall for ${given.firewall}`]),
    ...(given.hasTcpdump ? ["tcpdump"] : []),
    ...(given.hasSecondPort ? ["second port"] : []),
    ...(given.isSwitchReadable ? ["readable switch"] : []),
    ...(given.hasController ? ["running controller"] : []),
  ].join(", ");
}

const flags = { tagged: "", untagged: "untagged", native: "pvid untagged" };

/** Commands for `bridge -batch`. Adding a VLAN that a port has replaces its flags. */
const setMode = (port: string, vlan: number, mode: Mode): readonly string[] => [
  `vlan add vid ${vlan} dev ${port} ${mode === "missing" ? "" : flags[mode]}`,
  ...(mode === "missing" ? [`vlan del vid ${vlan} dev ${port}`] : []),
];

const batch = (program: "ip" | "bridge", lines: readonly string[]): string =>
  lines.length === 0 ? "" : `${program} -batch - <<END\n${lines.join("\n")}\nEND\n`;

export interface Change {
  readonly apply: string;
  readonly undo: string;
}

export function switchChange(given: Configuration): Change {
  const { vlan, ports, isAware } = designOf(given);
  const { otherNative } = given;
  const modeAt = (at: number): Mode =>
    ports.length === 1 || at === given.activeMember ? given.port : given.standbyPort;
  const other = (port: string, mode: Mode) => (otherNative === undefined ? [] : setMode(port, otherNative, mode));
  const usual = isAware || ports.length === 1 ? "tagged" : "missing";
  const apply = ports.flatMap((port, at) => [
    ...other(port, modeAt(at) === "native" ? "tagged" : "native"),
    ...setMode(port, vlan, modeAt(at)),
  ]);
  const undo = ports.flatMap((port) => [...other(port, "missing"), ...setMode(port, vlan, usual)]);
  return { apply: batch("bridge", apply), undo: batch("bridge", undo) };
}

export const activate = (member: number): string => `ip link set bond1 type bond active_slave eth${3 + member}\n`;

/** @param bridge the bridge of the VM. */
export function targetChange(given: Configuration, bridge: string): Change {
  const uplink = designOf(given).isAware ? awareUplink(given) : plainUplink(given);
  // A bridge with only one port is not promiscuous, which hides frames from tcpdump.
  const second = [`link add second up master ${bridge} type veth peer name second-end`, "link set second-end up"];
  return {
    apply: uplink.apply + activate(given.activeMember) + (given.hasSecondPort ? batch("ip", second) : ""),
    undo: uplink.undo + activate(0) + (given.hasSecondPort ? "ip link delete second\n" : ""),
  };
}

function awareUplink(given: Configuration): Change {
  const { uplink, vlan } = designOf(given);
  return {
    apply: batch("bridge", setMode(uplink, vlan, given.host)),
    undo: batch("bridge", [...setMode(uplink, vlan, "tagged"), ...setMode(uplink, 1, "native")]),
  };
}

function plainUplink(given: Configuration): Change {
  const { uplink } = designOf(given);
  const subInterface = (vlan: number, master: string) =>
    `link add ${uplink}.${vlan} link ${uplink} up ${master} type vlan id ${vlan}`;
  const steps = {
    tagged: [[subInterface(120, "master br120")], [`link delete ${uplink}.120`]],
    untagged: [[`link set ${uplink} master br120`], []],
    native: [[`link set ${uplink} master br120`, subInterface(121, "")], [`link delete ${uplink}.121`]],
    missing: given.number % 2 === 0 ? [[], []] : [[subInterface(121, "master br120")], [`link delete ${uplink}.121`]],
  } as const;
  const [add, remove] = steps[given.host];
  const usual = ["link add eth2.120 link eth2 up master br120 type vlan id 120", "link set bond1 master br1"];
  return {
    apply: batch("ip", ["link delete eth2.120", `link set ${uplink} nomaster`, ...add]),
    undo:
      batch("ip", [...remove, `link set ${uplink} nomaster`, ...usual]) +
      batch("bridge", setMode("bond1", 130, "tagged")),
  };
}

export const tcpdumpChange = ({ hasTcpdump }: Configuration): Change =>
  hasTcpdump
    ? { apply: "", undo: "" }
    : { apply: "mv /usr/bin/tcpdump /usr/lib/tcpdump\n", undo: "mv /usr/lib/tcpdump /usr/bin/tcpdump\n" };

export const firewallChange = ({ firewall }: Configuration): Change =>
  firewall === undefined
    ? { apply: "", undo: "" }
    : {
        apply: `modprobe br_netfilter; iptables -P FORWARD DROP
sysctl -q net.bridge.bridge-nf-filter-vlan-tagged=${Number(firewall === "all packets")}\n`,
        undo: "iptables -P FORWARD ACCEPT\n",
      };

/** Like `shouldWork`, this only chooses how long a connection waits. */
export const shouldPassFirewall = (given: Configuration): boolean =>
  given.firewall === undefined ||
  (given.firewall === "untagged packets" && designOf(given).isAware && given.host === "tagged");
