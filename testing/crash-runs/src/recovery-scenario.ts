/** Draws a cluster from a seed. Some clusters have hosts, disks or rules that rightly prevent a failover. */
import { oneSwitch } from "@trunkline/simulator";
import type { ClusterSpec, HostSpec, SeededRandom } from "@trunkline/simulator";
import { paths } from "./power-scenario.ts";

export interface RecoveryScenario {
  readonly spec: ClusterSpec;
  readonly autostarted: readonly string[];
  /** The only hosts on which a rule allows the first VM. Empty: there is no rule. */
  readonly allowedHosts: readonly string[];
}

export function drawRecoveryScenario(random: SeededRandom): RecoveryScenario {
  const names = Array.from({ length: 3 + random.below(2) }, (_, at) => `h${at + 1}`);
  const networks = random.next();
  const hasLeases = random.next() < 0.2;
  const hosts = names.map((name, at): HostSpec => ({
    name,
    memoryMiB: 8_192,
    cpuThreads: 8,
    localPools: ["own"],
    bootMs: 10_000 + random.below(40_000),
    ...(hasLeases ? { lease: {} } : { power: [paths.ipmi] }),
    // `host add` stores no migration address.
    ...(networks < 0.5
      ? { migration: { address: `10.20.0.${at + 1}`, vlan: 20 } }
      : { addresses: (networks < 0.85 ? [10, 20] : [10]).map((network) => `10.${network}.0.${at + 1}`) }),
  }));
  const vms = Array.from({ length: 3 + random.below(3) }, (_, at) => ({
    name: `vm${at + 1}`,
    host: `h${1 + random.below(names.length)}`,
    memoryMiB: 512 * (1 + random.below(3)),
    memoryInUseMiB: 64,
    ...(random.next() < 0.04 ? { pool: "own" } : {}),
  }));
  return {
    spec: { hosts, ...oneSwitch(names, 1e9), vms },
    autostarted: vms.flatMap(({ name }) => (random.next() < 0.6 ? [name] : [])),
    allowedHosts: random.next() < 0.2 ? names.filter((name) => name === vms[0]?.host || random.next() < 0.4) : [],
  };
}
