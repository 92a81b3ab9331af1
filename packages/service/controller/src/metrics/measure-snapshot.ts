/** Sets a gauge for every state, so that unused states become zero. */
import type { HostName, Snapshot, StandbyPhase, VmObservation } from "@trunkline/model";
import { maintenances, powers, reaches, standbyPhases } from "./instruments.ts";
import type { Instruments } from "./instruments.ts";

/** Hosts in standby do not count as silent. */
export function measureSnapshot(
  instruments: Instruments,
  snapshot: Snapshot,
  phaseOf: (host: HostName) => StandbyPhase = () => "awake",
): void {
  const { automation } = snapshot;
  const hosts = snapshot.hosts.filter(({ name }) => phaseOf(name) === "awake");
  for (const phase of standbyPhases)
    instruments.hostsByStandby.set({ phase }, snapshot.hosts.filter(({ name }) => phaseOf(name) === phase).length);
  for (const reach of reaches)
    instruments.hosts.set({ reach }, hosts.filter((host) => host.reach.kind === reach).length);
  for (const state of maintenances)
    instruments.hostsByMaintenance.set({ state }, snapshot.hosts.filter((host) => host.maintenance === state).length);
  const vms = eachOnce(snapshot.vms);
  for (const power of powers) instruments.vms.set({ power }, vms.filter((vm) => vm.power === power).length);
  instruments.vmsLastSeen.set(vms.filter((vm) => vm.isLastSeen).length);
  instruments.automationPaused.set(automation.paused ? 1 : 0);
  instruments.snapshotTime.set(Date.parse(snapshot.takenAt) / msPerSecond);
}

/** Prefers current observations, then the running copy of a migrating VM. */
export function eachOnce(observations: readonly VmObservation[]): readonly VmObservation[] {
  const rank = (vm: VmObservation): number => (vm.isLastSeen ? 0 : 2) + (vm.power === "running" ? 1 : 0);
  const byId = new Map<string, VmObservation>();
  for (const vm of observations) {
    const other = byId.get(vm.id);
    if (other === undefined || rank(vm) > rank(other)) byId.set(vm.id, vm);
  }
  return [...byId.values()];
}

const msPerSecond = 1_000;
