import type { UpdateOptions } from "@trunkline/model";
import type { ClusterSpec, HostSpec, SeededRandom } from "@trunkline/simulator";
import { oneSwitch } from "@trunkline/simulator";

const updateFaults = ["fails", "hangs", "old-kernel", "never-boots", "off", "vm-started"] as const;
export type InjectedUpdateFault = (typeof updateFaults)[number];

export interface UpdateScenario {
  readonly spec: ClusterSpec;
  readonly faults: ReadonlyMap<string, InjectedUpdateFault>;
  readonly autostarted: readonly string[];
  readonly options: UpdateOptions;
  /** Hosts that are in standby when the run begins. */
  readonly asleep: readonly string[];
  /** Time from the begin of the run until an operator stops it once. undefined: never. */
  readonly stopAfterMs: number | undefined;
  /** Factor for the times of installations, boots and repairs. Absent: 1. */
  readonly timeRatio?: number;
}

const [oldQemu, newQemu] = [
  { major: 7, minor: 2, patch: 15 },
  { major: 8, minor: 2, patch: 2 },
];

const powerControl = { method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] } as const;

/** @param isLarge false: few hosts and VMs, and short installations. Such a run takes a third of the time. */
export function drawUpdateScenario(random: SeededRandom, isLarge: boolean): UpdateScenario {
  const moreHosts = isLarge ? random.below(3) : Number(random.next() < 0.15);
  const names = Array.from({ length: 3 + moreHosts }, (_, at) => `h${at + 1}`);
  const timeRatio = isLarge ? 1 : 0.3;
  // Three hosts stay awake, so that each VM has a place and the cluster has a reserve.
  const asleep = names.slice(3).filter(() => random.next() < 0.4);
  const awake = names.filter((name) => !asleep.includes(name));
  const hosts = names.map((name, at): HostSpec => {
    const isCurrent = random.next() < 0.15;
    return {
      name,
      memoryMiB: 16_384,
      cpuThreads: 8,
      bootMs: timeRatio * 90_000,
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      power: asleep.includes(name) || random.next() < 0.5 ? [powerControl] : [],
      hypervisorVersion: isCurrent ? newQemu : oldQemu,
      updates: isCurrent
        ? {}
        : { packages: 1 + random.below(40), installMs: timeRatio * (20_000 + random.below(60_000)), qemu: newQemu },
    };
  });
  const vms = Array.from({ length: (isLarge ? names.length : 1) + random.below(names.length) }, (_, at) => ({
    name: `vm${at + 1}`,
    host: awake[random.below(awake.length)] ?? "h1",
    memoryMiB: 512 * (1 + random.below(3)),
    memoryInUseMiB: 64 + random.below(128),
    dirtyRateBps: Math.round(50e6 * random.next()),
    workingSetMiB: 16,
    persistent: true,
  }));
  const pinned = awake
    .filter(() => random.next() < 0.15)
    .map((host) => ({ name: `gpu-${host}`, host, memoryMiB: 512, persistent: true, hostDevices: ["0000:01:00.0"] }));
  const off = names.map((host) => ({ name: `off-${host}`, host, memoryMiB: 512, persistent: true, isStopped: true }));
  const faults = new Map<string, InjectedUpdateFault>();
  for (const name of names)
    if (random.next() < 0.3) faults.set(name, updateFaults[random.below(updateFaults.length)] ?? "fails");
  return {
    spec: { hosts, ...oneSwitch(names, 1e10), vms: [...vms, ...pinned, ...off] },
    faults,
    autostarted: off.filter(({ host }) => awake.includes(host) && random.next() < 0.5).map(({ name }) => name),
    options: {
      return: "home",
      reboot: "needed",
      atOnce: random.next() < 0.5 ? 1 : 2 + random.below(2),
      shutDown: pinned.map(({ name }) => name),
    },
    asleep,
    timeRatio,
    stopAfterMs: random.next() < 0.2 ? random.next() * (isLarge ? 600_000 : 300_000) : undefined,
  };
}
