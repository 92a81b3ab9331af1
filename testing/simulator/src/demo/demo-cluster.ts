/**
 * Cluster for demonstrations: four hosts in two racks, two switches, and 24 VMs with different loads. A fifth host is
 * empty and connected, but not in the inventory. `trunkline host add` adds it.
 */
import { SeededRandom } from "../clock/seeded-random.ts";
import type { ClusterSpec, HostSpec, LinkSpec, VmSpec } from "../cluster/spec.ts";
import { demoFabric } from "./demo-fabric.ts";

export function demoCluster(seed: number): ClusterSpec {
  const random = new SeededRandom(seed);
  const freeMiB = new Map<string, number>(hostNames.map((name) => [name, hostMemoryMiB]));
  const hosts = hostNames.map((name, at): HostSpec => ({
    ...machine,
    name,
    ownCpuRatio: 0.01 + 0.02 * random.next(),
    migration: { address: `10.20.0.${11 + at}`, vlan: 20, port: "migr0", rateBps: 10e9 },
  }));
  const vms = kinds.flatMap((kind) =>
    Array.from({ length: kind.count }, (_, number) => vmOfKind(kind, number + 1, random, freeMiB)),
  );
  const links = [
    ...hostNames.map((device, at): LinkSpec => ({
      a: { device, port: "up0" },
      b: { device: at < 2 ? "rack-a" : "rack-b", port: `to-${1 + (at % 2)}` },
      rateBps: 10e9,
    })),
    { a: { device: "rack-a", port: "isl" }, b: { device: "rack-b", port: "isl" }, rateBps: 10e9 },
  ];
  const spareLink = { a: { device: spare.name, port: "up0" }, b: { device: "rack-b", port: "to-3" }, rateBps: 10e9 };
  return {
    hosts: [...hosts, spare],
    switches: ["rack-a", "rack-b"].map((name) => ({
      name,
      ports: ["to-1", "to-2", ...(name === "rack-b" ? ["to-3"] : []), "isl", "edge"].map((port) => ({
        name: port,
        vlans: name === "rack-b" && port === "to-2" ? withoutVlan40 : trunk,
      })),
    })),
    links: [...links, spareLink],
    probes: [{ name: "office", at: { device: "rack-a", port: "edge" }, vlan: 10 }],
    vms,
    poolBytes: Object.fromEntries(Object.entries(poolGib).map(([name, gib]) => [name, gib * 2 ** 30])),
    fabric: demoFabric({ hosts: hostNames, links, vms }, siteOf),
  };
}

export const siteOf = (device: string): string => (["ada", "grace", "rack-a"].includes(device) ? "north" : "south");

interface Kind {
  readonly name: string;
  readonly count: number;
  readonly memoryMiB: number;
  readonly vcpus: number;
  readonly vlan: number;
  readonly dirtyRateBps: number;
  readonly workingSetRatio: number;
  readonly cpuRatio: number;
  /** Space that the disk of a VM takes. The disk is twice as large. */
  readonly diskGib: number;
}

/** Typical loads: web servers write little memory, databases write much. */
const kinds: readonly Kind[] = [
  {
    name: "web",
    count: 8,
    memoryMiB: 4_096,
    vcpus: 2,
    vlan: 10,
    dirtyRateBps: 80e6,
    workingSetRatio: 0.05,
    cpuRatio: 0.3,
    diskGib: 20,
  },
  {
    name: "app",
    count: 6,
    memoryMiB: 8_192,
    vcpus: 4,
    vlan: 10,
    dirtyRateBps: 200e6,
    workingSetRatio: 0.08,
    cpuRatio: 0.45,
    diskGib: 40,
  },
  {
    name: "db",
    count: 3,
    memoryMiB: 24_576,
    vcpus: 8,
    vlan: 30,
    dirtyRateBps: 900e6,
    workingSetRatio: 0.1,
    cpuRatio: 0.55,
    diskGib: 300,
  },
  {
    name: "cache",
    count: 2,
    memoryMiB: 16_384,
    vcpus: 4,
    vlan: 30,
    dirtyRateBps: 1_500e6,
    workingSetRatio: 0.2,
    cpuRatio: 0.2,
    diskGib: 10,
  },
  {
    name: "build",
    count: 2,
    memoryMiB: 8_192,
    vcpus: 8,
    vlan: 40,
    dirtyRateBps: 1_200e6,
    workingSetRatio: 0.3,
    cpuRatio: 0.8,
    diskGib: 120,
  },
  {
    name: "mail",
    count: 1,
    memoryMiB: 8_192,
    vcpus: 4,
    vlan: 10,
    dirtyRateBps: 60e6,
    workingSetRatio: 0.04,
    cpuRatio: 0.15,
    diskGib: 200,
  },
  {
    name: "monitor",
    count: 1,
    memoryMiB: 4_096,
    vcpus: 2,
    vlan: 40,
    dirtyRateBps: 120e6,
    workingSetRatio: 0.1,
    cpuRatio: 0.25,
    diskGib: 60,
  },
  {
    name: "vpn",
    count: 1,
    memoryMiB: 2_048,
    vcpus: 2,
    vlan: 10,
    dirtyRateBps: 10e6,
    workingSetRatio: 0.02,
    cpuRatio: 0.1,
    diskGib: 5,
  },
];

/** Two thirds of the VMs start on the first two hosts, so that there is something to balance. */
const places = [0, 0, 1, 1, 2, 3] as const;

function vmOfKind(kind: Kind, number: number, random: SeededRandom, freeMiB: Map<string, number>): VmSpec {
  const spread = (): number => 0.7 + 0.6 * random.next();
  const spec = hostNames[places[random.below(places.length)] ?? 0] ?? "ada";
  const [emptiest = spec] = [...hostNames].toSorted((a, b) => (freeMiB.get(b) ?? 0) - (freeMiB.get(a) ?? 0));
  const host = (freeMiB.get(spec) ?? 0) >= kind.memoryMiB ? spec : emptiest;
  freeMiB.set(host, (freeMiB.get(host) ?? 0) - kind.memoryMiB);
  return {
    name: kind.count === 1 ? kind.name : `${kind.name}-${String(number).padStart(2, "0")}`,
    host,
    memoryMiB: kind.memoryMiB,
    memoryInUseMiB: Math.round(kind.memoryMiB * Math.min(1, 0.7 * spread())),
    workingSetMiB: Math.round(kind.memoryMiB * kind.workingSetRatio),
    dirtyRateBps: Math.round(kind.dirtyRateBps * spread()),
    vcpus: kind.vcpus,
    cpuDemand: kind.vcpus * Math.min(1, kind.cpuRatio * spread()),
    trafficBps: Math.round(400e6 * kind.cpuRatio * spread()),
    disks: [
      { target: "vda", capacityMiB: 2 * kind.diskGib * mibPerGib, heldMiB: kind.diskGib * mibPerGib },
      ...(kind.name === "mail"
        ? [{ target: "vdb", pool: "archive", capacityMiB: archiveMib, heldMiB: archiveMib / 4 }]
        : []),
    ],
    nics: [{ vlans: [kind.vlan] }],
    ...(kind.vlan === 10 ? { service: { address: `10.10.${kinds.indexOf(kind)}.${number}`, echoPort: 7 } } : {}),
  };
}

const hostMemoryMiB = 98_304;
const mibPerGib = 1_024;
const archiveMib = 1_000 * mibPerGib;
/** Sizes of the storage pools that all hosts share. */
const poolGib = { san: 2_400, archive: 4_000 } as const;
const machine = {
  pools: Object.keys(poolGib),
  memoryMiB: hostMemoryMiB,
  cpuThreads: 32,
  power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
  // Shorter than usual, so that users of the demonstration do not have to wait.
  bootMs: 15_000,
  updates: { packages: 3 },
} as const satisfies Partial<HostSpec>;
const spare: HostSpec = { ...machine, name: "hedy", uri: "qemu+ssh://root@hedy/system", isUnlisted: true };
const hostNames = ["ada", "grace", "edsger", "barbara"] as const;
const trunk = { kind: "trunk", trunks: "all" } as const;
/** VLAN 40 is missing on the port to the last host, as a problem that users can find and fix. */
const withoutVlan40 = { kind: "trunk", trunks: [10, 20, 30] } as const;
