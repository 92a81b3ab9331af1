/**
 * Generates badly balanced clusters of any size: a fifth of the hosts carries half of the load, two thirds of the
 * memory are assigned, and some rules are violated.
 */
import type { HostName, Rule, RuleKind, Snapshot, VmObservation } from "@trunkline/model";
import type { SeededRandom } from "@trunkline/simulator";
import { snapshotOf } from "../cluster-snapshot.ts";
import type { SyntheticVm } from "../cluster-snapshot.ts";

export interface Size {
  readonly hosts: number;
  readonly vms: number;
  readonly rules: number;
}

const host = { threads: 64, memoryMiB: 524_288, ownThreads: 0 } as const;

export function syntheticSnapshot({ hosts, vms, rules }: Size, random: SeededRandom): Snapshot {
  const placed = new Int32Array(hosts);
  const list = Array.from({ length: vms }, () => drawnVm(placed, vms / hosts, random));
  const machines = Array.from({ length: hosts }, () => host);
  const snapshot = snapshotOf(machines, list, takenMs);
  const names = snapshot.hosts.map(({ name }) => name);
  return {
    ...snapshot,
    rules: Array.from({ length: rules }, (_, index) => drawnRule(index, snapshot.vms, names, random)),
  };
}

function drawnVm(placed: Int32Array, perHost: number, random: SeededRandom): SyntheticVm {
  const isBusy = random.next() < busyShare;
  const hotHosts = Math.max(1, Math.floor(placed.length * hotShare));
  let on = Math.floor(random.next() * (isBusy ? hotHosts : placed.length));
  while ((placed[on] ?? 0) >= perHost * fullest) on = Math.floor(random.next() * placed.length);
  placed[on] = (placed[on] ?? 0) + 1;
  const vcpus = 2 ** (1 + Math.floor(random.next() * 3));
  const load = isBusy ? 0.5 + random.next() / 2 : random.next() * 0.3;
  return { vcpus, threads: vcpus * load, memoryMiB: Math.round(host.memoryMiB / perHost / 2 / 1.5), host: on };
}

const takenMs = Date.UTC(2026, 0, 1);
const busyShare = 0.3;
const hotShare = 0.2;
/** Maximum number of VMs per host, relative to an even distribution. */
const fullest = 2;

function drawnRule(
  index: number,
  vms: readonly VmObservation[],
  hosts: readonly HostName[],
  random: SeededRandom,
): Rule {
  const kinds = ["apart", "apart", "together", "on", "off"] as const satisfies readonly RuleKind[];
  const kind = kinds[index % kinds.length] ?? "apart";
  const drawn = <Item>(list: readonly Item[], count: number): readonly Item[] => [
    ...new Set(Array.from({ length: count }, () => list[Math.floor(random.next() * list.length)] as Item)),
  ];
  const members = drawn(vms, 2 + Math.floor(random.next() * 3));
  const named = kind === "on" || kind === "off" ? drawn(hosts, Math.max(1, Math.floor(hosts.length / 4))) : [];
  return {
    name: `rule-${index}`,
    kind,
    level: index % 3 === 0 ? "should" : "must",
    vms: members.map(({ id, name }) => ({ id, name })),
    hosts: named,
    isEnabled: true,
    createdAt: new Date(index).toISOString(),
    createdBy: "bench",
  };
}
