/** Draws clusters with sleeping hosts from a seed, including power controls, roles of hosts and earlier wake tests. */
import { emptyFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { neverSlept } from "@trunkline/scheduler";
import { hostName } from "@trunkline/model";
import type { HostRecord } from "@trunkline/model";
import type { ClusterSpec, HostSpec, SeededRandom, SimulatedPowerControl } from "@trunkline/simulator";
import { oneSwitch } from "@trunkline/simulator";

export interface PowerScenario {
  readonly spec: ClusterSpec;
  /** Hosts that running workloads need, with their role. The fabric document contains the same facts. */
  readonly needed: ReadonlyMap<string, string>;
  /** Hosts that other machines depend on, or whose services are unknown, with the reason. */
  readonly serving: ReadonlyMap<string, string>;
}

export const paths = {
  ipmi: { method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] },
  redfish: { method: "redfish", can: ["tell", "shut-down", "cut", "wake"] },
  lan: { method: "wake-on-lan", can: ["wake"] },
  suspend: { method: "suspend", can: ["shut-down"] },
} as const satisfies Readonly<Record<string, SimulatedPowerControl>>;

const choices: readonly (readonly SimulatedPowerControl[])[] = [
  [paths.ipmi, paths.lan],
  [paths.redfish],
  [paths.redfish, paths.ipmi],
  // Without a management controller, the power state of a silent host is unknown.
  [paths.suspend, paths.lan],
];

export function drawPowerScenario(random: SeededRandom): PowerScenario {
  const hosts = Array.from({ length: 4 + random.below(3) }, (_, at) => `h${at + 1}`);
  const carrier = hosts[random.below(hosts.length)] ?? "h1";
  const role = (["gateway", "storage", "way", "none"] as const)[random.below(4)] ?? "none";
  const spec: ClusterSpec = {
    hosts: hosts.map((name, at) => ({
      name,
      memoryMiB: 8_192,
      cpuThreads: 8,
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      power: choices[random.below(choices.length)] ?? [paths.ipmi],
    })),
    ...oneSwitch(hosts, 1e10),
    vms: Array.from({ length: hosts.length + random.below(hosts.length) }, (_, at) => ({
      name: `vm${at + 1}`,
      host: hosts[random.below(hosts.length)] ?? "h1",
      memoryMiB: 512 * (1 + random.below(3)),
      memoryInUseMiB: 64 + random.below(128),
      vcpus: 4,
      cpuDemand: quietThreads,
      dirtyRateBps: Math.round(50e6 * random.next()),
      workingSetMiB: 16,
      persistent: true,
    })),
    fabric: documentOf(hosts, carrier, role),
  };
  const serving = servingOf(hosts, spec.vms.length);
  return {
    spec: { ...spec, hosts: spec.hosts.map((host) => ({ ...host, ...serving.get(host.name)?.spec })) },
    needed: role === "none" ? new Map() : new Map([[carrier, role]]),
    serving: new Map([...serving].map(([name, { why }]) => [name, why])),
  };
}

type Serving = Pick<HostSpec, "processes" | "usedPorts" | "hasNoShell">;

/**
 * Chooses a host that other machines depend on, or may depend on. Every third cluster has none, so that enough hosts
 * can sleep.
 * @param number derived from the seed.
 */
function servingOf(hosts: readonly string[], number: number): ReadonlyMap<string, { spec: Serving; why: string }> {
  const host = hosts.at(-1);
  if (host === undefined || number % 3 === 0) return new Map();
  const server = servers[number % servers.length] ?? "ceph-osd";
  return new Map([
    [
      host,
      number % 3 === 1
        ? number % 2 === 0
          ? { spec: { processes: [server] }, why: `runs ${server}` }
          : { spec: { usedPorts: [7_000] }, why: "has a client on port 7000" }
        : { spec: { hasNoShell: true }, why: "cannot be asked what it serves" },
    ],
  ]);
}

const servers = ["ceph-osd", "glusterfsd", "nfsd", "conmon", "tgtd"] as const;

function documentOf(hosts: readonly string[], carrier: string, role: "gateway" | "storage" | "way" | "none"): Fabric {
  const nics = [{ segment: "users", addresses: [] }];
  const box = { name: "box", kind: "switch", ports: [{ name: "p1", vlans: trunk }] } as const;
  const server = { name: "nas", kind: "server", device: carrier, nics } as const;
  return {
    ...emptyFabric,
    segments: [{ name: "users", vlan: 10, subnets: ["10.10.0.0/24"] }],
    devices: [
      ...hosts.map(
        (name) =>
          ({
            name,
            kind: "host",
            ports: [
              { name: "up0", vlans: trunk },
              { name: "down0", vlans: trunk },
            ],
          }) as const,
      ),
      { name: "s1", kind: "switch", ports: hosts.map((name) => ({ name: `to-${name}`, vlans: trunk })) },
      ...(role === "way" ? [box] : []),
    ],
    links: role === "way" ? [{ a: { device: carrier, port: "down0" }, b: { device: "box", port: "p1" } }] : [],
    endpoints: [{ name: "vm1", kind: "vm", device: "h1", nics }, ...(role === "storage" ? [server] : [])],
    gateways:
      role === "gateway"
        ? [{ name: "gw", segment: "users", kind: "static", address: "10.10.0.1", members: [{ device: carrier }] }]
        : [],
  };
}

/** Marks a host's wake test as passed long ago, because runs cover only later behaviour. */
export function provenRecord(name: string, at: string): HostRecord {
  const host = hostName(name);
  const lastExit = { outcome: "succeeded", at, tookMs: 95_000, method: "ipmi", why: null } as const;
  return { host, holds: [], standby: { ...neverSlept(host, at), lastExit } };
}

const trunk = { kind: "trunk", trunks: "all" } as const;

export const [quietThreads, busyThreads] = [0.3, 3];
