/** A controller with a static snapshot. Rejects all changes. */
import type { ControlPlane } from "@trunkline/controller";
import { TrunklineError, hostName, vmId } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";

export function staticPlane(hosts: number, vms: number): ControlPlane {
  const snapshot = snapshotOf(hosts, vms);
  const refuse = async (): Promise<never> => {
    throw new TrunklineError("service.unavailable", "this benchmark cluster is read-only");
  };
  return {
    cluster: { snapshot: () => snapshot, refresh: async () => snapshot },
    alarms: { list: async () => [], acknowledge: refuse, test: refuse },
    tasks: { open: async () => [], stored: async () => [], find: refuse, children: refuse, cancel: refuse },
    loads: { of: () => [], vms: { of: () => [] } },
    moves: {
      request: refuse,
      preview: refuse,
      cancel: refuse,
      setPriority: refuse,
      limitRate: refuse,
      find: refuse,
      page: async () => [],
      accuracy: refuse,
      transitions: refuse,
    },
    diskMoves: {
      request: refuse,
      preview: refuse,
      cancel: refuse,
      setPriority: refuse,
      limitRate: refuse,
      find: refuse,
      page: async () => [],
    },
    batches: { preview: refuse, request: refuse, cancel: refuse, find: refuse, list: refuse },
    bulk: { preview: refuse, request: refuse, cancel: refuse, find: refuse, list: refuse },
    balance: { plan: refuse },
    rules: { list: refuse, preview: refuse, add: refuse, setEnabled: refuse, remove: refuse },
    vms: {
      lookUpAddress: async () => undefined,
      addresses: () => new Map(),
      placements: refuse,
      runningSince: () => undefined,
      secondDefinitions: () => [],
      definitions: refuse,
      definition: refuse,
      details: refuse,
      planStart: refuse,
      power: refuse,
      setAutostart: refuse,
      openConsole: refuse,
    },
    pools: { list: refuse, set: refuse, remove: refuse, assign: refuse, release: refuse },
    hosts: {
      profile: refuse,
      system: refuse,
      updates: refuse,
      add: refuse,
      remove: refuse,
      previewEvacuation: refuse,
      enterMaintenance: refuse,
      exitMaintenance: refuse,
      returnVms: refuse,
      maintenanceVms: refuse,
      evacuation: async () => undefined,
      cutOff: () => [],
      changeQuarantine: refuse,
      planPower: refuse,
      standby: refuse,
      changePower: refuse,
      setPowerAutomation: refuse,
    },
    failover: {
      status: () => ({ automation: "off", hosts: [], vms: [] }),
      powerProblems: () => [],
      confirmOff: refuse,
      changeLease: refuse,
      retry: refuse,
      cancel: refuse,
    },
    updates: { preview: refuse, begin: refuse, proceed: refuse, stop: refuse, find: refuse, list: async () => [] },
    hostPlans: { compatibility: refuse, failover: refuse, standby: refuse },
    fabric: { read: refuse, readWithHosts: refuse, observe: refuse, switches: refuse, changePorts: refuse },
    storage: {
      pools: refuse,
      disks: refuse,
      leftovers: refuse,
      removeLeftover: refuse,
      plan: refuse,
      carryOut: refuse,
      observed: () => ({ pools: [], stopped: [] }),
    },
    automation: { current: () => ({ paused: false }), pause: refuse, resume: refuse },
    ssh: { test: refuse, trustHost: refuse, createKey: refuse },
    switches: { add: refuse, test: refuse, remove: () => undefined },
    powerControls: { list: () => [], certificate: refuse, add: refuse, test: refuse, remove: refuse },
    managers: {
      list: async () => [],
      alarms: async () => [],
      identify: refuse,
      add: refuse,
      test: refuse,
      remove: refuse,
      record: refuse,
    },
  };
}

function snapshotOf(hosts: number, vms: number): Snapshot {
  const at = new Date(0).toISOString();
  return {
    version: 1,
    sequence: 1,
    takenAt: at,
    hosts: Array.from({ length: hosts }, (_, index) => ({
      name: hostName(`host-${index}`),
      uri: `qemu+tls://host-${index}/system`,
      reach: { kind: "up" },
      observedAt: at,
      figures: null,
      maintenance: "no",
    })),
    vms: Array.from({ length: vms }, (_, index) => ({
      id: vmId(`6f1d9d1e-1111-4222-8333-${index.toString(16).padStart(12, "0")}`),
      // Multiplying by a prime avoids names in sorted order.
      name: `vm-${(index * 7_919) % vms}.${["web", "db", "cache", "build"][index % 4] ?? ""}`,
      host: hostName(`host-${index % hosts}`),
      power: index % 10 === 0 ? "shutoff" : "running",
      reason: "booted",
      memoryMiB: 1_024 * ((index % 16) + 1),
      macs: [`52:54:00:${[16, 8, 0].map((shift) => ((index >> shift) & 255).toString(16).padStart(2, "0")).join(":")}`],
      persistent: true,
      vcpus: 4,
      cpuUsedRatio: (index % 100) / 100,
      memoryInUseMiB: 512,
      rxBps: index,
      txBps: index,
      observedAt: at,
      isLastSeen: false,
    })),
    inventory: { hosts: [], switches: [], links: [], probes: [], services: [] },
    automation: { paused: false },
    rules: [],
  };
}
