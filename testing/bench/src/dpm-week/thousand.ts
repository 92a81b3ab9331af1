/**
 * Measures the power planner with 1,000 hosts and 20,000 VMs at night. Most hosts can sleep then, which is the most
 * expensive case.
 */
import { readConfig } from "@trunkline/config";
import { DemandHistory, outlookOf, planPower } from "@trunkline/scheduler";
import type { PoweredHost } from "@trunkline/scheduler";
import type { HostName, Snapshot } from "@trunkline/model";
import { SeededRandom } from "@trunkline/simulator";
import { syntheticSnapshot } from "../drs-scale/synthetic-snapshot.ts";
import { provenHost } from "./power-manager.ts";

export interface Decided {
  readonly leastS: number;
  readonly mostS: number;
  readonly asleepHosts: number;
}

export function decideThousand(): Decided {
  const { power } = readConfig();
  const snapshot = atNight(syntheticSnapshot({ hosts: 1_000, vms: 20_000, rules: 300 }, new SeededRandom(1)));
  const nowThreads = snapshot.vms.reduce((sum, { vcpus, cpuUsedRatio }) => sum + vcpus * (cpuUsedRatio ?? 0), 0);
  const history = new DemandHistory({ stepMs: 300_000, keepMs: 28 * 86_400_000 });
  const nowMs = Date.parse(snapshot.takenAt);
  for (let step = 14 * 288; step >= 0; step -= 1) history.add(nowMs - step * 300_000, nowThreads);
  const hosts = new Map<HostName, PoweredHost>(
    snapshot.hosts.map(({ name }) => [
      name,
      {
        host: name,
        automation: "automatic",
        standby: provenHost(name),
        hasPowerControl: true,
        figures: power,
        needed: null,
        services: { kind: "nothing" },
      },
    ]),
  );
  const outlook = outlookOf({ history, nowThreads, ...power });
  const seconds: number[] = [];
  let asleepHosts = 0;
  for (let round = 0; round < rounds; round += 1) {
    const before = process.cpuUsage();
    const input = { snapshot, hosts, outlook, settings: power, arrivals: [], resting: new Map(), allAwake: null };
    asleepHosts = planPower(input).actions.length;
    const { user, system } = process.cpuUsage(before);
    seconds.push((user + system) / 1_000_000);
  }
  return { leastS: Math.min(...seconds), mostS: Math.max(...seconds), asleepHosts };
}

function atNight(snapshot: Snapshot): Snapshot {
  const less = <T extends { readonly cpuUsedRatio: number | null }>(figures: T): T => ({
    ...figures,
    cpuUsedRatio: (figures.cpuUsedRatio ?? 0) / 3,
  });
  return {
    ...snapshot,
    vms: snapshot.vms.map(less),
    hosts: snapshot.hosts.map((host) => ({ ...host, figures: host.figures === null ? null : less(host.figures) })),
  };
}

const rounds = 3;
