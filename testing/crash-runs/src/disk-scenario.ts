import type { MoveOptions } from "@trunkline/model";
import { SeededRandom, oneSwitch } from "@trunkline/simulator";
import type { CallName, ClusterSpec, DiskSpec, VmSpec } from "@trunkline/simulator";

/**
 * `power`: the host loses power for a while. `daemon-dies`, `daemon-hangs`: its libvirtd. `emulator`: QEMU of the VM.
 * `both`: libvirtd and then QEMU, which has the effect of a loss of power. `switched`: a person moves the disk with virsh.
 * `removed`: a person removes the image that the VM uses. `started`: a person starts a stopped VM with virsh.
 * `visited`: the same, and the person stops the VM again. `written`: a tool writes to the first image of a stopped VM.
 * `filled`: a backup takes nearly all room of the hosts' own pools for a while.
 */
export type DiskFaultKind =
  | "power"
  | "daemon-dies"
  | "daemon-hangs"
  | "emulator"
  | "both"
  | "switched"
  | "removed"
  | "started"
  | "visited"
  | "written"
  | "filled";

export interface DiskFault {
  readonly kind: DiskFaultKind;
  readonly vm: string;
  readonly forMs: number;
  /** The first call of this name, or a time since the start of the run. */
  readonly at: { readonly call: CallName; readonly when: "before" | "after" } | { readonly ms: number };
  readonly lagMs: number;
}

export interface PlannedDiskMove {
  readonly vm: string;
  readonly disk: string;
  readonly to: string;
  readonly afterMs: number;
  readonly pause: boolean;
  readonly format?: "qcow2" | "raw";
  readonly accept?: readonly string[];
  readonly cancelledAfterMs?: number;
}

export interface PlannedMigration extends Pick<MoveOptions, "copyStorage" | "storage" | "allowOffline" | "maxRateBps"> {
  readonly vm: string;
  readonly target: string;
  readonly afterMs: number;
}

export interface DiskScenario {
  readonly spec: ClusterSpec;
  readonly moves: readonly PlannedDiskMove[];
  readonly migrations: readonly PlannedMigration[];
  readonly faults: readonly DiskFault[];
  /** VMs that their hosts start after a loss of power, before anybody asks. */
  readonly autostarted: readonly string[];
  /** The operator asks to delete all images that are left behind, again and again. */
  readonly removesLeftovers: boolean;
  /** The operator starts no VM before this time. Default: 0. */
  readonly startsAfterMs?: number;
  /** The first start that a controller orders hangs for this time, and then fails. */
  readonly startHangsMs?: number | undefined;
}

export const callsOfDisks = [
  "create-volume",
  "start-disk-copy",
  "disk-places",
  "cancel-disk-copy",
  "suspend",
  "switch-disk",
  "store-disk",
  "resume",
  "remove-volume",
] as const satisfies readonly CallName[];

const pools = ["san", "fast", "own"] as const;

/** Later additions have random sequences of their own, so that the rest of a run stays the same. */
export const drawDiskScenario = (seed: number, random: SeededRandom): DiskScenario =>
  withHangingStart(
    withCeph(withStoppedVm(drawRunningVms(random), new SeededRandom(seed + apart)), new SeededRandom(seed + 2 * apart)),
    new SeededRandom(seed + 3 * apart),
  );

const apart = 5_000_011;

const withHangingStart = (scenario: DiskScenario, random: SeededRandom): DiskScenario =>
  random.next() < 0.4 ? { ...scenario, startHangsMs: random.next() * 60_000 } : scenario;

/** Some disks are RBD images, and some disk moves go to the RBD pool. */
function withCeph(scenario: DiskScenario, random: SeededRandom): DiskScenario {
  const { spec, moves } = scenario;
  if (random.next() < 0.65) return scenario;
  const onCeph = (disk: DiskSpec): DiskSpec => (random.next() < 0.5 ? { ...disk, pool: "ceph" } : disk);
  const vms = spec.vms.map((vm) =>
    vm.snapshots === 0 && vm.checkpoints === 0 ? { ...vm, disks: vm.disks?.map(onCeph) } : vm,
  );
  return {
    ...scenario,
    spec: { ...spec, hosts: spec.hosts.map((host) => ({ ...host, cephCluster: "a" })), vms },
    moves: moves.map((move) => (random.next() < 0.4 ? { ...move, to: "ceph", format: "raw" } : move)),
  };
}

/** The VM of the first disk move is off, and a person may start it at any moment of that disk move. */
function withStoppedVm(scenario: DiskScenario, random: SeededRandom): DiskScenario {
  const { spec, moves, faults } = scenario;
  const vm = moves[0]?.vm;
  if (vm === undefined || random.next() < 0.7) return scenario;
  const calls = ["create-volume", "store-disk"] as const;
  const starts = Array.from({ length: random.below(3) }, (): DiskFault => {
    const call = calls[random.below(calls.length + 1)];
    const when = random.next() < 0.5 ? "before" : "after";
    const at = call === undefined ? { ms: random.next() * 20_000 } : ({ call, when } as const);
    return { kind: "started", vm, forMs: 0, at, lagMs: random.next() < 0.5 ? 0 : random.next() * 400 };
  });
  const vms = spec.vms.map((one) => (one.name === vm ? { ...one, isStopped: true } : one));
  return { ...scenario, spec: { ...spec, vms }, faults: [...faults, ...starts] };
}

function drawRunningVms(random: SeededRandom): DiskScenario {
  const hosts = Array.from({ length: 2 + random.below(2) }, (_, at) => `h${at + 1}`);
  const names = Array.from({ length: 1 + random.below(3) }, (_, at) => `vm${at + 1}`);
  const oneOf = <T>(values: readonly T[]): T => values[random.below(values.length)] as T;
  const vms = names.map((name): VmSpec => {
    const disks = ["vda", ...(random.next() < 0.4 ? ["vdb"] : [])].map((target): DiskSpec => {
      const capacityMiB = 1_024 * (1 + random.below(8));
      const heldMiB = Math.ceil(capacityMiB * random.next());
      return { target, pool: oneOf(pools), capacityMiB, heldMiB, isBusy: random.next() < 0.15 };
    });
    const memory = { memoryMiB: 512, workingSetMiB: 16, dirtyRateBps: 20e6 };
    const described = { snapshots: random.next() < 0.15 ? 2 : 0, checkpoints: random.next() < 0.25 ? 2 : 0 };
    return { name, host: oneOf(hosts), ...memory, ...described, persistent: true, disks };
  });
  const moves = Array.from({ length: 1 + random.below(4) }, (): PlannedDiskMove => {
    const { name, disks = [] } = oneOf(vms);
    const draw = random.next();
    return {
      vm: name,
      disk: oneOf(disks).target,
      to: oneOf(pools),
      afterMs: random.next() * 6_000,
      pause: random.next() < 0.8,
      format: oneOf(["qcow2", "raw"]),
      ...(draw < 0.2 ? { cancelledAfterMs: random.next() * 8_000 } : {}),
    };
  });
  const hurried = new Set(moves.flatMap(({ vm, pause }) => (pause ? [] : [vm])));
  const migrations =
    random.next() < 0.4 ? [{ vm: oneOf(names), target: oneOf(hosts), afterMs: random.next() * 6_000 }] : [];
  // After a migration that lost its host, a person has to stop the paused copy. `crash-anywhere` covers this.
  const deadly = migrations.length === 0 ? (["power", "emulator", "both"] as const) : [];
  const kinds = [...deadly, "daemon-dies", "daemon-hangs", "switched"] as const;
  return {
    spec: {
      hosts: hosts.map((name, at) => ({
        name,
        memoryMiB: 8_192,
        cpuThreads: 8,
        pools: pools.slice(0, -1),
        localPools: pools.slice(-1),
        migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      })),
      ...oneSwitch(hosts, 1e9),
      vms,
      // Some copies find their target full.
      poolBytes: { fast: random.next() < 0.2 ? 3e9 : 1e13 },
    },
    moves,
    migrations,
    faults: Array.from({ length: random.below(3) }, () => ({
      kind: oneOf(kinds),
      vm: oneOf(names),
      forMs: 5_000 + random.next() * 60_000,
      at:
        random.next() < 0.7
          ? { call: oneOf(callsOfDisks), when: oneOf(["before", "after"]) }
          : { ms: random.next() * 20_000 },
      lagMs: random.next() < 0.5 ? 0 : random.next() * 400,
    })),
    // Without a pause, a host that starts the VM by itself may take the old image. `disk move --no-pause` accepts this.
    autostarted: names.filter((name) => !hurried.has(name) && random.next() < 0.5),
    removesLeftovers: random.next() < 0.5,
  };
}
