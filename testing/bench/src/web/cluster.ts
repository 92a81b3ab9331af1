/**
 * A simulated data center with racks of hosts behind one core switch. Each rack has its own VLAN, so that broadcasts
 * stay within the rack.
 */
import type { ClusterSpec, HostSpec, LinkSpec, SwitchSpec, VmSpec } from "@trunkline/simulator";

const hostsPerRack = 40;
const migrationVlan = 20;
const firstRackVlan = 100;
const uplinkBps = 25e9;
const coreBps = 400e9;
const kinds = ["build", "cache", "db", "web"] as const;

const numbered = (name: string, index: number): string => `${name}-${String(index + 1).padStart(5, "0")}`;
const rackOf = (host: number): number => Math.floor(host / hostsPerRack);
const trunkOf = (rack: number) => ({ kind: "trunk", trunks: [migrationVlan, firstRackVlan + rack] }) as const;

export function dataCenter(hostCount: number, vmCount: number): ClusterSpec {
  const racks = Array.from({ length: Math.ceil(hostCount / hostsPerRack) }, (_, rack) => rack);
  const hosts = Array.from({ length: hostCount }, (_, index): HostSpec => ({
    name: numbered("host", index),
    memoryMiB: 524_288,
    cpuThreads: 64,
    bridges: [{ name: "br0", uplinks: [{ name: "up0", vlans: trunkOf(rackOf(index)) }] }],
    migration: {
      address: `10.20.${index >> 8}.${index & 255}`,
      vlan: migrationVlan,
      port: "migr0",
      rateBps: uplinkBps,
    },
  }));
  const vms = Array.from({ length: vmCount }, (_, index): VmSpec => {
    const host = index % hostCount;
    return {
      name: numbered(kinds[(index + host) % kinds.length] ?? "web", index),
      host: numbered("host", host),
      memoryMiB: 4_096 * (1 + (index % 4)),
      vcpus: 4,
      cpuDemand: (index % 37) / 10,
      trafficBps: (index % 23) * 2e6,
      nics: [{ vlans: [firstRackVlan + rackOf(host)] }],
    };
  });
  return { hosts, vms, switches: [core(racks), ...racks.map(rackSwitch)], links: linksOf(hosts, racks) };
}

const core = (racks: readonly number[]): SwitchSpec => ({
  name: "core",
  ports: racks.map((rack) => ({ name: numbered("rack", rack), vlans: { kind: "trunk", trunks: [migrationVlan] } })),
});

const rackSwitch = (rack: number): SwitchSpec => ({
  name: numbered("rack", rack),
  ports: ["core", ...Array.from({ length: hostsPerRack }, (_, at) => `h${at}`)].map((name) => ({
    name,
    vlans: name === "core" ? { kind: "trunk", trunks: [migrationVlan] } : trunkOf(rack),
  })),
});

const linksOf = (hosts: readonly HostSpec[], racks: readonly number[]): readonly LinkSpec[] => [
  ...hosts.map(({ name }, index): LinkSpec => ({
    a: { device: name, port: "up0" },
    b: { device: numbered("rack", rackOf(index)), port: `h${index % hostsPerRack}` },
    rateBps: uplinkBps,
  })),
  ...racks.map((rack): LinkSpec => ({
    a: { device: numbered("rack", rack), port: "core" },
    b: { device: "core", port: numbered("rack", rack) },
    rateBps: coreBps,
  })),
];
