/**
 * Plans how the VMs of another system would run here: the balance, the hosts that could sleep, the VMs without room, and
 * the networks that each host needs. The planners are those of the controller. Pure.
 */
import { readConfig } from "@trunkline/config";
import { Rooms, neverSlept, noPrediction, placeVms, planPower } from "@trunkline/scheduler";
import type { Outlook } from "@trunkline/scheduler";
import { hostName } from "@trunkline/model";
import type {
  BalancePlan,
  BalanceThreshold,
  BlockedVm,
  HostName,
  Snapshot,
  VmId,
  VmObservation,
} from "@trunkline/model";
import type { Cluster, EstateNetwork, EstateVm } from "@trunkline/importers";
import { holdsMemory, idOf, observationOf, snapshotOf } from "@trunkline/importers";
import { balanceOfSnapshot } from "./balance-of-snapshot.ts";
import { exportMoves, withManagedVms } from "./export-moves.ts";
import type { ExportedPlan } from "./export-moves.ts";

export interface ClusterPlan {
  /** Empty: the hosts are in no cluster. */
  readonly name: string;
  /** The plan is for one host that is in no cluster. `name` is that of the host. */
  readonly isSingleHost?: true;
  readonly vms: {
    readonly running: number;
    readonly paused: number;
    readonly off: number;
    readonly unknownLoad: number;
  };
  readonly balance: BalancePlan;
  /** Running and paused VMs, with their hosts after all moves. */
  readonly placement: readonly PlacedVm[];
  readonly unplaced: readonly UnplacedVm[];
  readonly standby: { readonly always: readonly HostName[]; readonly night: readonly HostName[] };
  readonly networks: readonly HostNetworks[];
}

export interface HostNetworks {
  readonly host: HostName;
  readonly networks: readonly EstateNetwork[];
}

export interface PlacedVm {
  readonly vm: VmId;
  readonly name: string;
  readonly host: HostName;
  readonly vcpus: number;
  readonly memoryMiB: number;
}

export interface UnplacedVm {
  readonly name: string;
  readonly memoryMiB: number;
  readonly why: string;
}

export interface PlanOptions {
  readonly threshold: BalanceThreshold;
  /** Demand at night, divided by the demand in the file. */
  readonly nightRatio: number;
  readonly takenAt: string;
}

export function planCluster(cluster: Cluster, options: PlanOptions): ClusterPlan {
  const { threshold, nightRatio, takenAt } = options;
  const known = snapshotOf(cluster, takenAt);
  const present = new Set(known.vms.map(({ id }) => id));
  const unplaced = cluster.vms.map((vm) => observationOf(vm, takenAt)).filter(({ id }) => !present.has(id));
  const first = placed(known, unplaced);
  const balance = balanceOfSnapshot(first.snapshot, threshold, undefined);
  const after = moved(first.snapshot, balance);
  const second = withoutOverflow(after);
  const running = cluster.vms.filter(({ power }) => power === "running");
  const paused = cluster.vms.filter(({ power }) => power === "paused").length;
  const byHost = Map.groupBy(second.snapshot.vms.filter(holdsMemory), ({ host }) => host);
  const listed = new Map(cluster.vms.map((vm) => [idOf(vm), vm]));
  const hosts = known.hosts.map(({ name }) => ({ host: name, vms: byHost.get(name) ?? [] }));
  return {
    name: cluster.name,
    ...(cluster.hosts[0]?.isSingleHost === true && { isSingleHost: true }),
    vms: {
      running: running.length,
      paused,
      off: cluster.vms.length - running.length - paused,
      unknownLoad: running.filter(({ cpuUsedRatio }) => cpuUsedRatio === null).length,
    },
    balance,
    placement: hosts.flatMap(({ host, vms }) =>
      vms.map(({ id, name, vcpus, memoryMiB }) => ({ vm: id, name, host, vcpus, memoryMiB })),
    ),
    unplaced: [...first.unplaced, ...second.unplaced],
    standby: { always: sleepersOf(second.snapshot, 1), night: sleepersOf(second.snapshot, nightRatio) },
    networks: hosts.map(({ host, vms }) => ({
      host,
      networks: networksOf(vms.flatMap(({ id }) => listed.get(id) ?? [])),
    })),
  };
}

/** The moves of a plan for OpenStack, as an action plan of Watcher. */
export function watcherPlan(cluster: Cluster, { balance }: ClusterPlan, takenAt: string): ExportedPlan {
  const snapshot = snapshotOf(cluster, takenAt);
  const vms = snapshot.vms.map((vm) => ({ ...vm, manager: "OpenStack" }));
  return exportMoves(withManagedVms({ ...snapshot, vms }, "watcher"), balance, "watcher");
}

interface Placed {
  readonly snapshot: Snapshot;
  readonly unplaced: readonly UnplacedVm[];
}

function placed(snapshot: Snapshot, vms: readonly VmObservation[]): Placed {
  if (vms.length === 0) return { snapshot, unplaced: [] };
  const { moves, blocked } = placeVms(
    vms,
    () => new Rooms(snapshot, [], vms),
    () => ({ checks: [], predicted: noPrediction }),
  );
  const targets = new Map(moves.map(({ vm, target }) => [vm, target]));
  const sizes = new Map(vms.map(({ id, memoryMiB }) => [id, memoryMiB]));
  const added = vms.flatMap((vm) => {
    const host = targets.get(vm.id);
    return host === undefined ? [] : [{ ...vm, host }];
  });
  return {
    snapshot: { ...snapshot, vms: [...snapshot.vms, ...added] },
    unplaced: blocked.map((vm) => ({ name: vm.name, memoryMiB: sizes.get(vm.vm) ?? 0, why: whyUnplaced(vm) })),
  };
}

function whyUnplaced({ candidates, why }: BlockedVm): string {
  const isFull = candidates.length > 0 && candidates.every(({ checks }) => checks[0]?.rule === "memory-fits");
  return isFull ? "no host has enough memory left" : why;
}

function moved(snapshot: Snapshot, { moves }: BalancePlan): Snapshot {
  const targets = new Map(moves.map(({ vm, target }) => [vm, target]));
  return { ...snapshot, vms: snapshot.vms.map((vm) => ({ ...vm, host: targets.get(vm.id) ?? vm.host })) };
}

/** Other systems may assign more memory than a host has. Takes VMs off such hosts, and looks for room elsewhere. */
function withoutOverflow(snapshot: Snapshot): Placed {
  const excess = new Set<VmObservation>();
  const byHost = Map.groupBy(snapshot.vms.filter(holdsMemory), ({ host }) => host);
  for (const { name, figures } of snapshot.hosts) {
    const vms = byHost.get(name) ?? [];
    let missingMiB = vms.reduce((sum, vm) => sum + vm.memoryMiB, 0) - (figures?.memoryMiB ?? 0);
    for (const vm of vms.toSorted((one, other) => other.memoryMiB - one.memoryMiB)) {
      if (missingMiB <= 0) break;
      excess.add(vm);
      missingMiB -= vm.memoryMiB;
    }
  }
  const rest = { ...snapshot, vms: snapshot.vms.filter((vm) => !excess.has(vm)) };
  return placed(
    rest,
    [...excess].map((vm) => ({ ...vm, host: hostName("") })),
  );
}

/** A VM keeps the VLAN that its network has on its present host, so one name may appear with several VLANs. */
function networksOf(vms: readonly EstateVm[]): readonly EstateNetwork[] {
  const networks = new Map(vms.flatMap((vm) => vm.networks).map((one) => [`${one.name}\n${one.vlan}`, one]));
  return [...networks.keys()].toSorted().flatMap((key) => networks.get(key) ?? []);
}

/** Assumes that every host can be turned off and woken. */
function sleepersOf(snapshot: Snapshot, demandRatio: number): readonly HostName[] {
  const vms = snapshot.vms.map((vm) => ({ ...vm, cpuUsedRatio: (vm.cpuUsedRatio ?? 1) * demandRatio }));
  const threads = vms.reduce((sum, vm) => sum + (vm.power === "running" ? vm.vcpus * vm.cpuUsedRatio : 0), 0);
  const settings = readConfig().power;
  const hosts = snapshot.hosts.map(({ name }) => {
    const standby = { ...neverSlept(name, snapshot.takenAt), lastExit: wokeOnce };
    const powered = { host: name, automation: "automatic", standby, hasPowerControl: true, needed: null } as const;
    return [name, { ...powered, figures: settings, services: { kind: "nothing" } }] as const;
  });
  const plan = planPower({
    snapshot: { ...snapshot, vms },
    arrivals: [],
    resting: new Map(),
    settings,
    outlook: steady(threads),
    hosts: new Map(hosts),
    allAwake: null,
  });
  return plan.actions.flatMap(({ host, action }) => (action === "standby" ? [host] : []));
}

const wokeOnce = { outcome: "succeeded", at: "1970-01-01T00:00:00.000Z", tookMs: 0, method: null, why: null } as const;

/** Half a day of constant demand, with the reserve that the controller keeps as long as it has no history. */
function steady(threads: number): Outlook {
  const high = threads * 1.5;
  const stepMs = 300_000;
  const steps = Array.from({ length: 144 }, (_, step) => ({ afterMs: (step + 1) * stepMs, value: threads, high }));
  return { nowThreads: threads, soonThreads: threads, laterThreads: high, riseThreads: 0, basis: "constant", steps };
}
