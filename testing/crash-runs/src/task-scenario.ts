/** One piece of work for each kind of task, on a small cluster. */
import type { Service } from "@trunkline/controller";
import { hostName } from "@trunkline/model";
import type { TaskKindName } from "@trunkline/model";
import { oneSwitch } from "@trunkline/simulator";
import type { ClusterSpec, SimulatedCluster } from "@trunkline/simulator";

export const requester = "ann";
/** Actor of the work that only prepares a run. */
export const preparer = "setup";

export interface TaskWork {
  readonly kind: TaskKindName;
  /** Default: `requester`. */
  readonly actor?: string;
  /** VMs on the first host. Default: 3, which is one more than the host sends at once. */
  readonly vms?: number;
  /** Runs on a controller that is not killed. `rest` waits until no task is open. */
  readonly prepare?: (service: Service, rest: (leastMs?: number) => Promise<void>) => Promise<void>;
  readonly request: (service: Service, cluster: SimulatedCluster) => Promise<unknown>;
}

const never = new AbortController().signal;
const [h1, h2] = [hostName("h1"), hostName("h2")];
const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
const namesIn = ({ vms }: SimulatedCluster): readonly string[] => vms.map(({ name }) => name);

export const taskWork = {
  migration: {
    kind: "move",
    request: async ({ moves }) => await moves.request({ ...options, vm: "vm1", target: h2 }, requester),
  },
  "disk move": {
    kind: "disk-move",
    request: async ({ diskMoves }) =>
      await diskMoves.request({ vm: "vm1", disk: "vda", to: "fast", pause: true, priority: 0 }, requester, never),
  },
  batch: {
    kind: "batch",
    request: async ({ batches }, cluster) => {
      const moves = namesIn(cluster).map((vm) => ({ vm, target: h2, after: [] }));
      return await batches.request({ moves, onFailure: "continue", options }, requester, never);
    },
  },
  "bulk migration": {
    kind: "bulk",
    request: async ({ bulk }, cluster) =>
      await bulk.request({ action: "migrate", vms: namesIn(cluster), options, mayVanish: false }, requester),
  },
  "bulk power-off": {
    kind: "bulk",
    // Three rounds of 16 actions.
    vms: 36,
    request: async ({ bulk }, cluster) =>
      await bulk.request({ action: "power-off", vms: namesIn(cluster), options, mayVanish: false }, requester),
  },
  evacuation: { kind: "evacuation", request: async ({ hosts }) => await hosts.enterMaintenance(h1, requester) },
  "return of VMs": {
    kind: "batch",
    prepare: async ({ hosts }, rest) => {
      await hosts.enterMaintenance(h1, preparer);
      await rest();
      await hosts.exitMaintenance(h1, preparer);
    },
    request: async ({ hosts }) => await hosts.returnVms(h1, requester, never),
  },
  standby: { kind: "standby", request: async ({ hosts }) => await hosts.changePower(h1, "standby", requester) },
  "wake-up": {
    kind: "standby",
    prepare: async ({ hosts }, rest) => {
      await hosts.changePower(hostName("h3"), "standby", preparer);
      await rest();
    },
    request: async ({ hosts }) => await hosts.changePower(hostName("h3"), "wake", requester),
  },
  update: {
    kind: "update",
    request: async ({ updates }) =>
      await updates.begin({ hosts: [h1, h2], options: { return: "home", reboot: "needed" } }, requester),
  },
  failover: {
    kind: "failover",
    actor: "trunkline",
    // The controller trusts the power control of a host only after some minutes.
    prepare: async (_, rest) => await rest(400_000),
    request: async (_, cluster) => cluster.turnOff("h1"),
  },
  "lease setup": {
    kind: "lease",
    request: async ({ failover }) =>
      await failover.changeLease(h1, { action: "prepare", path: "/dev/vg/leases", dryRun: false }, requester, never),
  },
  "storage drain": {
    kind: "storage-drain",
    request: async ({ storage }) => await storage.carryOut({ kind: "drain", host: h1, pool: "san" }, requester, never),
  },
} as const satisfies Readonly<Record<string, TaskWork>>;

export type WorkName = keyof typeof taskWork;

export const workNames = Object.keys(taskWork).filter((name): name is WorkName => name in taskWork);

export function taskCluster({ vms = 3 }: TaskWork): ClusterSpec {
  const names = ["h1", "h2", "h3"];
  return {
    hosts: names.map((name, at) => ({
      name,
      memoryMiB: 32_768,
      cpuThreads: 64,
      bootMs: 20_000,
      pools: ["san", "fast"],
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
      updates: { packages: 3, installMs: 10_000 },
    })),
    ...oneSwitch(names, 1e9),
    vms: Array.from({ length: vms }, (_, at) => ({
      name: `vm${at + 1}`,
      host: "h1",
      memoryMiB: 512,
      memoryInUseMiB: 128,
      workingSetMiB: 16,
      dirtyRateBps: 20e6,
      persistent: true,
      disks: [{ target: "vda", pool: "san", capacityMiB: 2_048, heldMiB: 1_024 }],
    })),
  };
}
