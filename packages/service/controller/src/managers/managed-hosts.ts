/**
 * Converts the reading of a manager into hosts, VMs and rules of the snapshot. Pure.
 *
 * A silent manager changes no host's state. Its hosts get `manager.silentSince`, and its VMs count as last seen.
 */
import { defined, managerProductNames, holdsMemory } from "@trunkline/model";
import type {
  HostFigures,
  HostHold,
  HostManager,
  HostObservation,
  HostReach,
  ManagedHost,
  ManagedVm,
  ManagerReading,
  Rule,
  VmObservation,
} from "@trunkline/model";
import type { ManagedCluster } from "@trunkline/ports";
import type { HostReading } from "../hosts/snapshot-builder.ts";

type Cluster = Pick<ManagedCluster, "added" | "reading" | "silence">;

export function managedHosts({ added, reading, silence }: Cluster): readonly HostReading[] {
  const { name, access, allows } = added;
  const manager: HostManager = {
    name,
    product: access.product,
    allows,
    ...(silence && { silentSince: silence.since }),
  };
  const common = { uri: access.url, manager, maintenance: "no" } as const;
  if (reading === undefined)
    return added.hosts.map((host) => ({
      observation: { ...common, name: host, reach: { kind: "not-asked-yet" }, observedAt: null, figures: null },
      vms: [],
      baseline: undefined,
    }));
  const vmsOn = Map.groupBy(reading.vms, ({ host }) => host);
  return reading.hosts.map((host) => {
    const guests = vmsOn.get(host.name) ?? [];
    const own = guests.filter(({ isContainer }) => isContainer !== true);
    const containers = guests.filter(({ isContainer }) => isContainer === true).map(containerOf);
    const isLastSeen = silence !== undefined || host.silent !== undefined;
    const vms = own.map((vm) => vmOf(vm, manager, host.observedAt ?? reading.readAt, isLastSeen));
    const observation: HostObservation = {
      ...common,
      name: host.name,
      reach: reachOf(host, reading),
      observedAt: host.observedAt,
      figures: figuresOf(host, reading, vms),
      ...(containers.length > 0 && { containers }),
      ...(host.isInMaintenance && {
        maintenance: vms.some(holdsMemory) ? "entering" : "in",
        holds: [maintenanceHold(reading, added.addedAt)],
      }),
    };
    return { observation, vms, baseline: undefined };
  });
}

function reachOf({ silent, observedAt }: ManagedHost, { hasQuorum, readAt }: ManagerReading): HostReach {
  if (!hasQuorum) return { kind: "not-asked-yet" };
  return silent === undefined ? { kind: "up" } : { kind: "unreachable", since: observedAt ?? readAt, why: silent };
}

function maintenanceHold({ product }: ManagerReading, since: string): HostHold {
  const actor = managerProductNames[product];
  const why = `${actor} has the host in maintenance mode`;
  return { by: "operator", kind: "maintenance", actor, why, fix: `end it in ${actor}`, since, until: null };
}

const noVersion = { major: 0, minor: 0, patch: 0 } as const;

function figuresOf(host: ManagedHost, { version }: ManagerReading, vms: readonly VmObservation[]): HostFigures | null {
  const { name, cpuThreads, cpuUsedRatio, memoryMiB, memoryUsedMiB, containerMemoryMiB } = host;
  if (cpuThreads === null || memoryMiB === null || memoryUsedMiB === null) return null;
  const [major = 0, minor = 0, patch = 0] = version.match(/\d+/g)?.map(Number) ?? [];
  return {
    hostname: name,
    hostUuid: "",
    arch: "",
    libvirtVersion: noVersion,
    hypervisorVersion: { major, minor, patch },
    cpuThreads,
    cpuUsedRatio,
    memoryMiB,
    memoryFreeMiB: Math.max(0, memoryMiB - memoryUsedMiB),
    memoryAssignedMiB: vms.filter(holdsMemory).reduce((sum, vm) => sum + vm.memoryMiB, containerMemoryMiB),
  };
}

const containerOf = ({ key, name, power, memoryMiB }: ManagedVm) => ({ key, name, power, memoryMiB });

const vmOf = (vm: ManagedVm, manager: HostManager, observedAt: string, isLastSeen: boolean): VmObservation => ({
  id: vm.id,
  name: vm.name,
  host: vm.host,
  manager: managerProductNames[manager.product],
  allows: manager.allows,
  managed: defined({
    key: vm.key,
    nics: vm.nics.map(({ name, network, tag, isConnected }) => defined({ name, network, tag, isConnected })),
    haState: vm.haState,
    lock: vm.lock,
  }),
  power: vm.power,
  reason: "other",
  memoryMiB: vm.memoryMiB,
  macs: vm.nics.flatMap(({ mac }) => mac ?? []),
  persistent: true,
  vcpus: vm.vcpus,
  cpuUsedRatio: vm.cpuUsedRatio,
  memoryInUseMiB: vm.memoryInUseMiB,
  rxBps: null,
  txBps: null,
  observedAt,
  isLastSeen,
});

export function managedRules({ added, reading }: Cluster): readonly Rule[] {
  if (reading === undefined || reading.rules.length === 0) return [];
  const names = new Map(
    reading.vms.flatMap(({ id, name, isContainer }) => (isContainer === true ? [] : [[id, name] as const])),
  );
  const ofVms = reading.rules.filter(({ vms }) => vms.some((id) => names.has(id)));
  return ofVms.map(({ kind, level, hosts, isEnabled, ...rule }) => ({
    kind,
    level,
    hosts,
    isEnabled,
    name: `${added.name}.${rule.name}`,
    vms: rule.vms.flatMap((id) => (names.has(id) ? [{ id, name: names.get(id) ?? id }] : [])),
    createdAt: added.addedAt,
    createdBy: managerProductNames[reading.product],
    manager: added.name,
  }));
}
