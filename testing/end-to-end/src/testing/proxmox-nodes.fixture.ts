/**
 * Gives complete hosts the devices that Proxmox VE creates, and plugs network namespaces into them as its guests.
 * Sources: `tap_plug`, `activate_bridge_vlan` and `$compute_fwbr_names` in src/PVE/Network.pm of pve-common (057f62f7), and
 * `generate_sdn_config` in src/PVE/Network/SDN/Zones/VlanPlugin.pm of pve-network (1869d5e7).
 */
import type { CompleteLab } from "@trunkline/lab";

export interface Layout {
  /** As in the matrix. */
  readonly label: string;
  readonly bridge: string;
  readonly tag?: number;
  readonly hasFirewall?: boolean;
  /** At the switch. */
  readonly vlan: number;
  readonly portsOf: (host: number) => readonly string[];
  readonly isUntagged?: boolean;
}

const lacp = (host: number) => [`lag${host}`];
const card = (host: number) => [`swp${host}2`];
const activeBackup = (host: number) => [`swp${host}3`, `swp${host}4`];

export const layouts: readonly Layout[] = [
  { label: "br0 (VLAN 110)", bridge: "br0", tag: 110, vlan: 110, portsOf: lacp },
  { label: "vmbr0 (VLAN 130)", bridge: "vmbr0", tag: 130, hasFirewall: true, vlan: 130, portsOf: activeBackup },
  { label: "vnet1", bridge: "vnet1", vlan: 131, portsOf: activeBackup },
  { label: "vmbr1 (VLAN 120)", bridge: "vmbr1", tag: 120, hasFirewall: true, vlan: 120, portsOf: card },
  { label: "vnet2", bridge: "vnet2", vlan: 121, portsOf: card },
  { label: "vmbr1", bridge: "vmbr1", vlan: 122, portsOf: card, isUntagged: true },
];

export const interfacesOfNode = [
  ...[0, 1, 2, 3, 4].map((number) => ({ iface: `eth${number}`, type: "eth" })),
  { iface: "bond0", type: "bond", slaves: "eth0 eth1", bond_mode: "802.3ad" },
  { iface: "bond1", type: "bond", slaves: "eth3 eth4", bond_mode: "active-backup" },
  { iface: "br0", type: "bridge", bridge_ports: "bond0", bridge_vlan_aware: 1, bridge_vids: "10 20 30 110" },
  { iface: "vmbr0", type: "bridge", bridge_ports: "bond1", bridge_vlan_aware: 1, bridge_vids: "130 131" },
  { iface: "vmbr1", type: "bridge", bridge_ports: "eth2" },
].map((entry) => ({ ...entry, active: 1 }));

export const sdnSettings = {
  "/cluster/sdn/zones": [
    { zone: "aware", type: "vlan", bridge: "vmbr0" },
    { zone: "plain", type: "vlan", bridge: "vmbr1" },
  ],
  "/cluster/sdn/vnets": [
    { vnet: "vnet1", zone: "aware", tag: 131 },
    { vnet: "vnet2", zone: "plain", tag: 121 },
  ],
};

const batch = (program: string, lines: readonly string[]): string =>
  `${program} -batch - <<END\n${lines.join("\n")}\nEND\n`;

const nodeScript = [
  "for vm in db1 app1; do virsh destroy $vm || true; done >/dev/null 2>&1\n",
  batch("ip", [
    ...["br1", "br120", "eth2.120"].map((name) => `link del ${name}`),
    "link add vmbr0 up type bridge vlan_filtering 1",
    "link set bond1 master vmbr0",
    "link add vnet1 up type bridge",
    "link add vmbr0.131 link vmbr0 up master vnet1 type vlan id 131",
    ...["vmbr1", "vmbr1v121", "vnet2"].map((name) => `link add ${name} up type bridge`),
    "link set eth2 master vmbr1",
    "link add eth2.121 link eth2 up master vmbr1v121 type vlan id 121",
    "link add ln_vnet2 up master vnet2 type veth peer name pr_vnet2",
    "link set pr_vnet2 up master vmbr1v121",
  ]),
  batch("bridge", ["vlan add vid 130-131 dev bond1", "vlan add vid 131 dev vmbr0 self"]),
].join("");

export const vlanChange = (change: "add" | "del", { vlan, portsOf, isUntagged }: Layout, host: number): string =>
  batch(
    "bridge",
    portsOf(host).map((port) => `vlan ${change} vid ${vlan} dev ${port}${isUntagged === true ? " pvid untagged" : ""}`),
  );

export async function makeNodes(lab: CompleteLab): Promise<void> {
  const added = layouts.filter(({ vlan }) => vlan % 10 !== 0);
  const gateways = added.map(
    ({ vlan }) => `bridge vlan add vid ${vlan} dev br0 self
ip link add br0.${vlan} link br0 up type vlan id ${vlan}
ip address add 10.91.${vlan}.254/24 dev br0.${vlan}\n`,
  );
  const ports = added.flatMap((layout) => [1, 2].map((host) => vlanChange("add", layout, host)));
  await Promise.all([
    lab.on("sw", [...gateways, ...ports].join("")),
    lab.on("kvm1", nodeScript),
    lab.on("kvm2", nodeScript),
  ]);
}

export const macOf = (id: number): string => `bc:24:11:00:0${Math.floor(id / 100)}:${String(id).slice(1)}`;
export const addressOf = ({ vlan }: Layout, id: number): string => `10.91.${vlan}.${Math.floor(id / 100) * 10}`;

const isCreatedForTag = ({ bridge, tag }: Layout): boolean => bridge === "vmbr1" && tag !== undefined;

/** Returns a script that starts a container with this ID. */
export function plug(layout: Layout, id: number): string {
  const { bridge, tag, hasFirewall = false, vlan } = layout;
  const isCreated = isCreatedForTag(layout);
  const [veth, master] = [`veth${id}i0`, isCreated ? `${bridge}v${tag}` : bridge];
  const port = hasFirewall ? `fwpr${id}p0` : veth;
  const devices = [
    `netns add ct${id}`,
    `link add ${veth} up type veth peer name eth0 address ${macOf(id)} netns ct${id}`,
    ...(isCreated
      ? [`link add ${master} up type bridge`, `link add eth2.${tag} link eth2 up master ${master} type vlan id ${tag}`]
      : []),
    ...(hasFirewall
      ? [
          `link add fwbr${id}i0 up type bridge`,
          `link add fwln${id}i0 up master fwbr${id}i0 type veth peer name ${port}`,
          `link set ${veth} master fwbr${id}i0`,
        ]
      : []),
    `link set ${port} up master ${master}`,
  ];
  return [
    batch("ip", devices),
    tag === undefined || isCreated
      ? ""
      : batch("bridge", [`vlan del vid 1 dev ${port}`, `vlan add vid ${tag} dev ${port} pvid untagged`]),
    batch(`ip -n ct${id}`, [
      "link set eth0 up",
      `address add ${addressOf(layout, id)}/24 dev eth0`,
      `route add default via 10.91.${vlan}.254`,
    ]),
  ].join("");
}

/** Also removes the devices of a tag, so that the node is again one that never had such a guest. */
export function unplug(layout: Layout, id: number): string {
  const { bridge, tag, hasFirewall = false } = layout;
  const devices = [
    `veth${id}i0`,
    ...(hasFirewall ? [`fwln${id}i0`, `fwbr${id}i0`] : []),
    ...(isCreatedForTag(layout) ? [`eth2.${tag}`, `${bridge}v${tag}`] : []),
  ];
  return batch("ip", [...devices.map((name) => `link del ${name}`), `netns del ct${id}`]);
}
