import type { BatchSpec } from "@trunkline/controller";
import { hostName } from "@trunkline/model";
import type { HostName, IdleGuest } from "@trunkline/model";
import { SeededRandom } from "@trunkline/simulator";
import type { ClusterSpec, SimulatedCluster } from "@trunkline/simulator";

/** Uses a separate random sequence, so that the rest of the run stays the same. */
export function drawBatch(seed: number, { vms, hosts }: SimulatedCluster): BatchSpec | undefined {
  const random = new SeededRandom(seed + apart);
  if (random.below(4) > 0) return undefined;
  const names = [...new Set(Array.from({ length: 3 }, () => vms[random.below(vms.length)]?.name ?? "vm1"))];
  return {
    moves: names.map((vm, at) => ({
      vm,
      target: hostName(hosts[random.below(hosts.length)]?.name ?? "h1"),
      after: at > 0 && random.below(2) === 0 ? names.slice(at - 1, at) : [],
    })),
    onFailure: random.below(2) === 0 ? "stop" : "continue",
    options: { driver: "client", mode: "auto", handover: false, priority: 0, allowOffline: true },
  };
}

export function drawIdle(seed: number, { vms }: SimulatedCluster): Map<string, IdleGuest> {
  const random = new SeededRandom(seed + 2 * apart);
  const guests: readonly (IdleGuest | undefined)[] = ["paused", "off", undefined, undefined, undefined];
  return new Map(
    vms.flatMap(({ name, persistent }) => {
      const guest = guests[random.below(guests.length)];
      return guest === undefined || (guest === "off" && !persistent) ? [] : [[name, guest] as const];
    }),
  );
}

export interface DrawnEvacuation {
  readonly host: HostName;
  readonly shutDown: readonly string[];
  /** Time until maintenance ends and the VMs return. Absent: the host stays in maintenance. */
  readonly returnsAfterMs?: number;
}

export function drawEvacuation(seed: number, { hosts, vms }: SimulatedCluster): DrawnEvacuation | undefined {
  const random = new SeededRandom(seed + 3 * apart);
  if (random.below(3) > 0) return undefined;
  const host = hostName(hosts[random.below(hosts.length)]?.name ?? "h1");
  const shutDown = vms.flatMap(({ name }) => (random.below(4) === 0 ? [name] : []));
  return random.below(2) === 0 ? { host, shutDown } : { host, shutDown, returnsAfterMs: random.next() * 120_000 };
}

/** The VMs of some runs have snapshots and checkpoints, local disks, or devices of their host. */
export function withSpecialVms(seed: number, spec: ClusterSpec): ClusterSpec {
  const random = new SeededRandom(seed + 4 * apart);
  const hasSnapshots = seed % 4 === 0;
  const hasLocalDisks = random.below(3) === 0;
  const sharesStorage = random.below(2) === 0;
  const hosts = spec.hosts.map((host) => ({
    ...host,
    localPools: ["ssd"],
    ...(hasLocalDisks && !sharesStorage ? { pools: [] } : {}),
  }));
  const vms = spec.vms.map((vm) => ({
    ...vm,
    ...(hasSnapshots ? { snapshots: 2, checkpoints: 2 } : {}),
    ...(hasLocalDisks && (!sharesStorage || random.below(2) === 0) ? { pool: "ssd" } : {}),
    ...(random.below(12) === 0 ? { hostDevices: ["PCI device 0000:03:00.0"] } : {}),
  }));
  return { ...spec, hosts, vms };
}

const apart = 1_000_003;
