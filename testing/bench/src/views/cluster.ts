/** Hosts with 30 VMs each and 24 VLANs, in racks of 25. */
import type { ClusterSpec, LinkSpec } from "@trunkline/simulator";

export const vmsPerHost = 30;
const hostsPerRack = 25;
const vlanCount = 24;
const migrationVlan = 20;
const firstVlan = 100;

const range = (length: number): readonly number[] => Array.from({ length }, (_, at) => at);
const vlans = { kind: "trunk", trunks: [migrationVlan, ...range(vlanCount).map((at) => firstVlan + at)] } as const;

const link = ([a, aPort, b, bPort]: readonly [string, string, string, string], rateBps: number): LinkSpec => ({
  a: { device: a, port: aPort },
  b: { device: b, port: bPort },
  rateBps,
  capacityBps: rateBps,
});

export function racksOf(hostCount: number): ClusterSpec {
  const racks = range(Math.ceil(hostCount / hostsPerRack));
  const ports = ["core", ...range(hostsPerRack).map((at) => `p${at}`)].map((name) => ({ name, vlans }));
  return {
    poolBytes: { san: 2 ** 50 },
    hosts: range(hostCount).map((at) => ({
      name: `h${at}`,
      memoryMiB: 524_288,
      cpuThreads: 64,
      bridges: [{ name: "br0", uplinks: [{ name: "up0", vlans }] }],
      migration: { address: `10.20.${at >> 7}.${1 + (at & 127)}`, vlan: migrationVlan, port: "migr0", rateBps: 25e9 },
      power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
    })),
    vms: range(hostCount * vmsPerHost).map((at) => ({
      name: `vm-${at}`,
      host: `h${Math.floor(at / vmsPerHost)}`,
      memoryMiB: 4_096 * (1 + (at % 3)),
      vcpus: 4,
      cpuDemand: (at % 17) / 10,
      trafficBps: (at % 23) * 1e6,
      nics: [{ vlans: [firstVlan + (at % vlanCount)] }],
    })),
    switches: [
      { name: "core", ports: racks.map((rack) => ({ name: `r${rack}`, vlans })) },
      ...racks.map((rack) => ({ name: `rack${rack}`, ports })),
    ],
    links: [
      ...range(hostCount).map((at) =>
        link([`h${at}`, "up0", `rack${Math.floor(at / hostsPerRack)}`, `p${at % hostsPerRack}`], 25e9),
      ),
      ...racks.map((rack) => link([`rack${rack}`, "core", "core", `r${rack}`], 400e9)),
    ],
  };
}
