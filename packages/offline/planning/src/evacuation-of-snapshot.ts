/**
 * Plans the evacuation of a host from a snapshot, without querying hosts or switches. Checks of CPU, disks and VLANs
 * are reported as unknown.
 */
import { predict, usualDowntimeMs } from "@trunkline/migration";
import { planEvacuation } from "@trunkline/scheduler";
import type { MoveVerdict } from "@trunkline/scheduler";
import { TrunklineError, hostNamed, unknownsOf } from "@trunkline/model";
import type { EvacuationPlan, HostName, Snapshot, VmId, VmObservation } from "@trunkline/model";

export function evacuationOfSnapshot(snapshot: Snapshot, name: string): EvacuationPlan {
  const host = hostNamed(snapshot.hosts, name);
  if (host === undefined)
    throw new TrunklineError("host.unknown", `the snapshot has no host "${name}"`, {
      details: { host: name, known: snapshot.hosts.map((known) => known.name) },
    });
  const plan = planEvacuation({
    host: host.name,
    snapshot,
    arrivals: [],
    verdictOf: (id, target) => unaskedVerdict(snapshot, id, target, host.name),
  });
  const judged = plan.waves.flat().map(({ name: vm, target }) => ({ vm, checks: [notAsked(target)] }));
  return { ...plan, unknowns: unknownsOf(judged) };
}

function unaskedVerdict(snapshot: Snapshot, id: VmId, target: HostName, on: HostName): MoveVerdict | undefined {
  const vm = snapshot.vms.find((candidate) => candidate.id === id && candidate.host === on);
  return vm === undefined ? undefined : verdictWithout(snapshot, vm, target);
}

export function verdictWithout({ inventory }: Snapshot, vm: VmObservation, target: HostName): MoveVerdict {
  const rateBps = inventory.hosts.find((known) => known.name === target)?.migration?.rateBps;
  return { checks: [notAsked(target)], predicted: predictionOf(vm, rateBps) };
}

const notAsked = (target: string): EvacuationPlan["blocked"][number]["candidates"][number]["checks"][number] => ({
  rule: "snapshot-only",
  severity: "unknown",
  subject: target,
  message: `${target} was not checked, because the plan uses a saved snapshot`,
});

const predictionOf = (vm: VmObservation, rateBps: number | undefined): ReturnType<typeof predict> =>
  predict({
    memoryInUseBytes: vm.memoryInUseMiB === null ? undefined : vm.memoryInUseMiB * 1024 * 1024,
    memoryMiB: vm.memoryMiB,
    history: [],
    rateBps,
    maxDowntimeMs: usualDowntimeMs(),
  });
