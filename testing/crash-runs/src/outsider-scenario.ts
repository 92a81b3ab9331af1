/** Draws a cluster from a seed, with locked and unlocked disks, a shareable disk and a common base image. */
import { oneSwitch } from "@trunkline/simulator";
import type { ClusterSpec, DiskSpec, HostSpec, SeededRandom } from "@trunkline/simulator";
import { paths } from "./power-scenario.ts";

export interface OutsiderScenario {
  readonly spec: ClusterSpec;
  readonly automation: "off" | "manual" | "automatic";
  readonly autostarted: readonly string[];
  /** Hosts with libvirt-guests and ON_BOOT=start. */
  readonly resuming: readonly string[];
  /** The operator runs the commands that alarms print. */
  readonly followsAdvice?: boolean;
}

export function drawOutsiderScenario(random: SeededRandom): OutsiderScenario {
  const names = Array.from({ length: 3 + random.below(2) }, (_, at) => `h${at + 1}`);
  const hosts = names.map((name, at): HostSpec => ({
    name,
    memoryMiB: 16_384,
    cpuThreads: 8,
    cephCluster: "one",
    // Every boot is short enough for a quick reboot. A long outage delays the power instead.
    bootMs: 6_000 + random.below(13_000),
    power: [paths.ipmi],
    migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
  }));
  const shareable: DiskSpec = { target: "vdb", format: "raw", sharedWith: "quorum", isShareable: true };
  const hasShareable = random.next() < 0.5;
  const vms = Array.from({ length: 3 + random.below(2) }, (_, at) => {
    const kind = random.next();
    const own: DiskSpec = { target: "vda", ...(kind < 0.4 ? { pool: "ceph" } : kind < 0.8 ? { base: "debian" } : {}) };
    return {
      name: `vm${at + 1}`,
      host: `h${1 + random.below(names.length)}`,
      memoryMiB: 512,
      memoryInUseMiB: 64 * (1 + random.below(8)),
      disks: hasShareable && at < 2 ? [own, shareable] : [own],
    };
  });
  const mode = random.next();
  const hasResuming = random.next() < 0.25;
  return {
    spec: { hosts, ...oneSwitch(names, 1e9), vms, locksFiles: random.next() < 0.6 },
    automation: mode < 0.6 ? "automatic" : mode < 0.85 ? "manual" : "off",
    autostarted: vms.flatMap(({ name }) => (random.next() < 0.4 ? [name] : [])),
    resuming: names.filter(() => hasResuming && random.next() < 0.6),
  };
}
