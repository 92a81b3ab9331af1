/** Draws clusters with failing hosts from a seed, including their power controls, faults and times. */
import { oneSwitch, SeededRandom } from "@trunkline/simulator";
import type { ClusterSpec, HostSpec, LeaseSpec, VmSpec } from "@trunkline/simulator";
import { paths } from "./power-scenario.ts";

/**
 * `dies`: the host loses power. `dies-with-its-controller`: the management controller fails too. `cut-off`: the host is
 * unreachable over the management network, but its VMs run. `isolated`: the host is unreachable over all networks.
 * `hangs`: only the host's libvirt hangs. `no-storage`: only the storage with the leases is away.
 */
export type HostFault = "dies" | "dies-with-its-controller" | "cut-off" | "isolated" | "hangs" | "no-storage";

export interface FailoverFault {
  readonly host: string;
  readonly kind: HostFault;
  readonly atMs: number;
  readonly forMs: number;
  /**
   * Behaviour of the management controller during the fault. Before the fault, the controller reports the correct
   * state.
   */
  readonly controller?: "says-off" | "silent";
  /** The host also loses the storage of its lease. */
  readonly losesLease?: boolean;
}

export interface FailoverScenario {
  readonly spec: ClusterSpec;
  readonly faults: readonly FailoverFault[];
  /** Hosts whose management controller always reports that they are off. */
  readonly misreportingHosts: ReadonlySet<string>;
  readonly autostarted: readonly string[];
  readonly moves: readonly { readonly vm: string; readonly target: string; readonly atMs: number }[];
  /** An operator puts these hosts to sleep, most of them just before they fail. */
  readonly sleeps: readonly { readonly host: string; readonly atMs: number }[];
}

/** Time until definitions are saved, power controls are known and hosts have finished their autostart. */
const quietMs = 40_000;

export function drawFailoverScenario(seed: number, random: SeededRandom, given?: LeaseSpec | "none"): FailoverScenario {
  const hosts = Array.from({ length: 3 + random.below(3) }, (_, at) => `h${at + 1}`);
  const oneHost = (): string => hosts[random.below(hosts.length)] ?? "h1";
  const vms = Array.from({ length: 3 + random.below(4) }, (_, at) => `vm${at + 1}`);
  const first = {
    ...fault(oneHost(), quietMs + random.next() * 20_000, random),
    ...controllerFault(new SeededRandom(seed + apart)),
  };
  const second = fault(oneHost(), first.atMs + (random.next() < 0.5 ? 0 : random.next() * 100_000), random);
  const disks = new SeededRandom(seed + apartDisks);
  const snapshots = new SeededRandom(seed + apartSnapshots);
  const leases = new SeededRandom(seed + apartLeases);
  const hasLeases = leases.next() < 0.4 && given !== "none";
  const losesLease = leases.next() < 0.5;
  const spec: ClusterSpec = {
    hosts: hosts.map((name, at) => ({
      name,
      memoryMiB: 8_192,
      localPools: [ownPool],
      cpuThreads: 8,
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      power: random.next() < 0.8 ? [paths.ipmi] : [paths.redfish, paths.ipmi],
      ...(typeof given === "object" ? { lease: given, power: [] } : hasLeases ? leaseOf(leases) : {}),
    })),
    ...oneSwitch(hosts, 1e9),
    vms: vms.map((name) => ({
      name,
      host: oneHost(),
      memoryMiB: 512 * (1 + random.below(3)),
      memoryInUseMiB: 64 + random.below(400),
      dirtyRateBps: Math.round(50e6 * random.next()),
      workingSetMiB: 16,
      persistent: true,
      ...diskOf(hosts, disks),
      ...(snapshots.next() < 0.2 ? { snapshots: 2 } : {}),
    })),
  };
  const failing = random.next() < 0.6 || second.host === first.host ? [first] : [first, second];
  const outageMs = first.atMs - 60_000 + leases.next() * 120_000;
  const outage = hasLeases && leases.next() < 0.3 ? { atMs: outageMs, forMs: 30_000 + leases.next() * 400_000 } : null;
  // The end of a lease takes 140 s, and twice as long after a reset through the storage.
  const longerMs = hasLeases && leases.next() < 0.6 ? leases.next() * 300_000 : 0;
  const withoutStorage = leases.next() < 0.6 ? hosts : hosts.filter(() => leases.next() < 0.4);
  return {
    spec,
    faults: [
      ...failing.map((one) => ({ ...one, losesLease, forMs: one.forMs + longerMs })),
      ...(outage === null ? [] : withoutStorage.map((host) => ({ host, kind: "no-storage" as const, ...outage }))),
    ],
    misreportingHosts: new Set(random.next() < 0.2 ? [first.host] : []),
    autostarted: vms.filter(() => random.next() < 0.3),
    moves: Array.from({ length: random.below(4) }, () => ({
      vm: vms[random.below(vms.length)] ?? "vm1",
      target: random.next() < 0.5 ? first.host : oneHost(),
      atMs: first.atMs - 8_000 + random.next() * 9_000,
    })),
    sleeps: sleepsOf(hosts, first, new SeededRandom(seed + apartSleeps)),
  };
}

/**
 * In some runs, VMs have RBD disks that name no monitor, and hosts of a second Ceph cluster have other images with the
 * same names.
 */
export function withCephClusters(spec: ClusterSpec, random: SeededRandom): ClusterSpec {
  if (random.next() < 0.7) return spec;
  const hosts = spec.hosts.map((host) => ({ ...host, cephCluster: random.next() < 0.3 ? "b" : "a" }));
  const vms = spec.vms.map((vm): VmSpec => {
    if (vm.pool !== undefined || vm.snapshots !== undefined || random.next() < 0.4) return vm;
    const own = hosts.find(({ name }) => name === vm.host)?.cephCluster;
    const strangersOn = hosts.filter(({ cephCluster }) => cephCluster !== own).map(({ name }) => name);
    return { ...vm, disks: [{ target: "vda", pool: "ceph", lacksMonitor: true }], strangersOn };
  });
  return { ...spec, hosts, vms };
}

function sleepsOf(hosts: readonly string[], first: FailoverFault, random: SeededRandom): FailoverScenario["sleeps"] {
  if (random.next() < 0.7) return [];
  const host = random.next() < 0.7 ? first.host : (hosts[random.below(hosts.length)] ?? "h1");
  return [{ host, atMs: first.atMs - 15_000 + random.next() * 20_000 }];
}

const apartSleeps = 7_000_003;
const apartSnapshots = 13_000_027;
const apartLeases = 11_000_027;

/** Some leases prove nothing. Half of the hosts have no power control. */
function leaseOf(random: SeededRandom): Pick<HostSpec, "lease" | "power"> {
  const kind = random.next();
  const working = kind < 0.4 ? {} : ({ slowWatchdog: kind < 0.65 ? "iTCO_wdt" : "wdat_wdt" } as const);
  const lease = kind < 0.7 ? working : kind < 0.85 ? ({ hasWatchdog: false } as const) : ({ isUsed: false } as const);
  return random.next() < 0.5 ? { lease, power: [] } : { lease };
}

/**
 * Some VMs have a local disk under a path where other hosts may have a different file. Some VMs are defined on a second
 * host.
 */
function diskOf(
  hosts: readonly string[],
  random: SeededRandom,
): Pick<VmSpec, "pool" | "strangersOn" | "oldDefinitionsOn"> {
  const isOwn = random.next() < 0.2;
  const strangersOn = hosts.filter(() => random.next() < 0.5);
  const oldDefinitionsOn = hosts.filter(() => random.next() < 0.07);
  return { oldDefinitionsOn, ...(isOwn ? { pool: ownPool, strangersOn } : {}) };
}

const ownPool = "own";
const apartDisks = 3_000_017;

/** Uses a separate random sequence, so that the rest of the run stays the same. */
function controllerFault(random: SeededRandom): Pick<FailoverFault, "controller"> {
  const controller = ([undefined, "says-off", "silent"] as const)[random.below(3)];
  return controller === undefined ? {} : { controller };
}

const apart = 1_000_003;

function fault(host: string, atMs: number, random: SeededRandom): FailoverFault {
  const kinds = [
    "dies",
    "dies",
    "dies",
    "dies-with-its-controller",
    "cut-off",
    "cut-off",
    "isolated",
    "hangs",
  ] as const;
  return { host, kind: kinds[random.below(kinds.length)] ?? "dies", atMs, forMs: 20_000 + random.next() * 180_000 };
}
