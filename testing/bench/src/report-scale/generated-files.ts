/**
 * Generates NX-OS configurations and RVTools sheets of two sites. Each site has a core pair with HSRP, and each rack a
 * vPC pair with 48 ports and four hosts. A cluster has four racks, two in each site, and twelve VLANs.
 */
export interface Design {
  readonly switches: number;
  readonly vms: number;
  /** "listed": trunks allow the VLANs of their cluster. "all": every switch and trunk has every VLAN. */
  readonly trunks: "listed" | "all";
  readonly hasHostCables: boolean;
}

export interface GeneratedFiles {
  readonly files: ReadonlyMap<string, string>;
  /** Racks whose uplink lacks a VLAN that their VMs use. */
  readonly faults: number;
}

const hostsInRack = 4;
const racksInCluster = 4;
const vlansOfCluster = 12;
const racksPerFault = 25;
const migrationVlan = 50;
const sites = ["east", "west"] as const;

interface Rack {
  readonly number: number;
  readonly site: string;
  readonly cluster: number;
  readonly vlans: readonly number[];
  readonly hosts: readonly string[];
}

const range = (length: number): readonly number[] => Array.from({ length }, (_, at) => at);

export function generatedFiles(design: Design): GeneratedFiles {
  const racks = range((design.switches - 4) / 2).map((number): Rack => {
    const cluster = Math.floor(number / racksInCluster);
    return {
      number,
      site: sites[number % 2] ?? "",
      cluster,
      // Neighbouring clusters share two thirds of their VLANs.
      vlans: range(vlansOfCluster).map((at) => 100 + 4 * cluster + at),
      hosts: range(hostsInRack).map((at) => `esx${number * hostsInRack + at + 1}.example.org`),
    };
  });
  const vlans = [...new Set(racks.flatMap((rack) => rack.vlans))];
  const files = new Map(sheets(design, racks));
  const siteRows = ["device,site"];
  const add = (name: string, site: string, lines: readonly string[]): void => {
    files.set(
      `switches/${name}.cfg`,
      `!Command: show running-config\nversion 9.3(10)\nhostname ${name}\n${lines.join("\n")}\n`,
    );
    siteRows.push(`${name},${site}`);
  };
  for (const side of [1, 2]) {
    for (const site of sites) add(`${site}-core${side}`, site, core(design, site, side, racks, vlans));
    for (const rack of racks) add(`rack${rack.number}-${side}`, rack.site, access(design, rack, side, vlans));
  }
  files.set("sites.csv", `${siteRows.join("\n")}\n`);
  return { files, faults: racks.filter(isFaulty).length };
}

const isFaulty = ({ number }: Rack): boolean => number % racksPerFault === 3;

const trunk = (vlans?: readonly number[]): readonly string[] => [
  "  switchport",
  "  switchport mode trunk",
  ...(vlans === undefined ? [] : [`  switchport trunk allowed vlan ${vlans.join(",")}`]),
  "  mtu 9216",
  "  no shutdown",
];

const channel = (group: number, port: string, description: string, vlans?: readonly number[]): readonly string[] => [
  `interface port-channel${group}`,
  ...trunk(vlans),
  `  vpc ${group === 1 ? "peer-link" : group}`,
  ...member(group, port, description, vlans),
];

const member = (group: number, port: string, description: string, vlans?: readonly number[]): readonly string[] => [
  `interface ${port}`,
  `  description ${description}`,
  ...trunk(vlans),
  "  speed 40000",
  `  channel-group ${group} mode active`,
];

const start = (domain: number, side: number, vlans: readonly number[]): readonly string[] => [
  "feature vpc\nfeature lacp\nfeature hsrp\nfeature interface-vlan",
  ...[migrationVlan, ...vlans].map((vlan) => `vlan ${vlan}\n  name net${vlan}`),
  `vpc domain ${domain}`,
  `  peer-keepalive destination 172.${16 + side}.${domain >> 8}.${domain & 255} source 172.${19 - side}.${domain >> 8}.${domain & 255}`,
];

const subnet = (vlan: number): string => `10.${vlan >> 4}.${(vlan & 15) * 16}`;
const corePort = (rack: Rack, side: number): string => `Ethernet${2 + (rack.number >> 5)}/${(rack.number & 30) + side}`;

const allowed = ({ trunks }: Design, rack: Rack): readonly number[] | undefined =>
  trunks === "all" ? undefined : [migrationVlan, ...rack.vlans];

function core(
  design: Design,
  site: string,
  side: number,
  racks: readonly Rack[],
  vlans: readonly number[],
): readonly string[] {
  const rank = side + (site === "east" ? 0 : 2);
  return [
    ...start(site === "east" ? 1 : 2, side, vlans),
    `spanning-tree vlan 1-3967 priority ${4096 * rank}`,
    ...vlans.map(
      (vlan) =>
        `interface Vlan${vlan}\n  no shutdown\n  ip address ${subnet(vlan)}.${1 + rank}/20\n  hsrp 1\n    preempt\n    priority ${150 - 10 * rank}\n    ip ${subnet(vlan)}.1`,
    ),
    ...channel(1, "Ethernet1/1", `${site}-core${3 - side} Ethernet1/1`),
    ...channel(2, "Ethernet1/2", `${site === "east" ? "west" : "east"}-core${side} Ethernet1/2`),
    ...racks
      .filter((rack) => rack.site === site)
      .flatMap((rack) => [
        ...channel(
          10 + rack.number,
          corePort(rack, 1),
          `rack${rack.number}-1 Ethernet1/${50 + side}`,
          allowed(design, rack),
        ),
        ...member(
          10 + rack.number,
          corePort(rack, 2),
          `rack${rack.number}-2 Ethernet1/${50 + side}`,
          allowed(design, rack),
        ),
      ]),
  ];
}

function access(design: Design, rack: Rack, side: number, vlans: readonly number[]): readonly string[] {
  const uplink = isFaulty(rack) ? [migrationVlan, ...rack.vlans.slice(1)] : allowed(design, rack);
  return [
    ...start(10 + rack.number, side, design.trunks === "all" ? vlans : rack.vlans),
    ...range(48).flatMap((at) => {
      const host = rack.hosts[at];
      const description = design.hasHostCables ? [`  description ${host} vmnic${side - 1}`] : [];
      const settings =
        host === undefined ? ["  switchport", "  shutdown"] : [...description, ...trunk(allowed(design, rack))];
      return [`interface Ethernet1/${at + 1}`, ...settings];
    }),
    ...channel(1, "Ethernet1/49", `rack${rack.number}-${3 - side} Ethernet1/49`),
    ...channel(2, "Ethernet1/51", `${rack.site}-core1 ${corePort(rack, side)}`, uplink),
    ...member(2, "Ethernet1/52", `${rack.site}-core2 ${corePort(rack, side)}`, uplink),
  ];
}

function sheets(design: Design, racks: readonly Rack[]): readonly (readonly [string, string])[] {
  const hosts = racks.flatMap((rack) =>
    rack.hosts.map((name) => ({ name, rack, cluster: `cluster${rack.cluster + 1}` })),
  );
  const used = new Map<number, number>();
  const vms = range(design.vms).flatMap((at) => {
    const host = hosts[at % hosts.length];
    const vlan = host?.rack.vlans[Math.floor(at / hosts.length + at) % vlansOfCluster];
    if (host === undefined || vlan === undefined) return [];
    const serial = (used.get(vlan) ?? 10) + 1;
    used.set(vlan, serial);
    const mac = `00:50:56:${at
      .toString(16)
      .padStart(6, "0")
      .replaceAll(/(..)\B/g, "$1:")}`;
    const address = `10.${vlan >> 4}.${(vlan & 15) * 16 + (serial >> 8)}.${serial & 255}`;
    return [{ name: `vm${at + 1}`, host, vlan, mac, address, memoryMiB: 2048 << (at % 5) }];
  });
  const sheet = (name: string, titles: string, rows: readonly string[]) =>
    [`rvtools/${name}.csv`, `${[titles, ...rows].join("\n")}\n`] as const;
  return [
    sheet(
      "vInfo",
      "VM,Powerstate,Template,CPUs,Memory,Datacenter,Cluster,Host",
      vms.map(
        ({ name, host, memoryMiB }) => `${name},poweredOn,False,2,${memoryMiB},Metro,${host.cluster},${host.name}`,
      ),
    ),
    sheet(
      "vNetwork",
      "VM,Adapter,Network,Switch,Connected,Mac Address,IPv4 Address,Host",
      vms.map(
        ({ name, host, vlan, mac, address }) =>
          `${name},Vmxnet3,net${vlan},vSwitch0,True,${mac},${address},${host.name}`,
      ),
    ),
    sheet(
      "vHost",
      "Host,Datacenter,Cluster,Speed,# CPU,# Cores,# Memory",
      hosts.map(({ name, cluster }) => `${name},Metro,${cluster},2600,2,64,1048576`),
    ),
    sheet(
      "vNIC",
      "Host,Network Device,Speed,Switch",
      hosts.flatMap(({ name }) => [0, 1].map((at) => `${name},vmnic${at},25000,vSwitch0`)),
    ),
    sheet(
      "vSwitch",
      "Host,Switch,MTU",
      hosts.map(({ name }) => `${name},vSwitch0,9000`),
    ),
    sheet(
      "vPort",
      "Host,Port Group,Switch,VLAN",
      hosts.flatMap(({ name, rack }) => [
        `${name},vMotion,vSwitch0,${migrationVlan}`,
        ...rack.vlans.map((vlan) => `${name},net${vlan},vSwitch0,${vlan}`),
      ]),
    ),
    sheet(
      "vSC_VMK",
      "Host,Port Group,Device,IP Address,Subnet mask,MTU",
      hosts.map(({ name }, at) => `${name},vMotion,vmk1,192.168.${(at + 1) >> 8}.${(at + 1) & 255},255.255.0.0,9000`),
    ),
  ];
}
