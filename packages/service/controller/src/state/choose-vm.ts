import { TrunklineError, vmsNamed } from "@trunkline/model";
import type { HostName, PowerState, Snapshot, VmObservation } from "@trunkline/model";

/**
 * @param target the requested host; undefined if not chosen yet. Another VM with the same name on the target is ignored here, because the checks report the
 * collision.
 * @returns the running or paused copy, else a stopped copy.
 * @throws vm.unknown, vm.ambiguous.
 */
export function chooseVm(snapshot: Snapshot, wanted: string, target: HostName | undefined): VmObservation {
  const bearers = vmsNamed(snapshot.vms, wanted);
  const elsewhere = new Set(bearers.filter((vm) => vm.host !== target).map((vm) => vm.id));
  const matches = elsewhere.size === 1 ? bearers.filter((vm) => elsewhere.has(vm.id)) : bearers;
  const ids = new Set(matches.map((vm) => vm.id));
  if (ids.size > 1)
    throw new TrunklineError(
      "vm.ambiguous",
      `${matches.length} VMs match "${wanted}": ${matches.map((vm) => `${vm.name} (${vm.id}) on ${vm.host}`).join(", ")}`,
    );
  const [best] = matches.toSorted((left, right) => rank(left) - rank(right));
  if (best !== undefined) return best;
  const owner = snapshot.hosts.find(
    ({ containers }) => containers?.some(({ name, key }) => name === wanted || key === wanted) === true,
  );
  if (owner !== undefined)
    throw new TrunklineError(
      "host.managed",
      `${wanted} is a container on ${owner.name}, and Trunkline only checks its network`,
      { hint: "Move it with Proxmox VE. The nodes that would cut it off are in: trunkline alarm list" },
    );
  // The VM may be on an unreachable host, so the hint explains how to fix the connection.
  const hint = snapshot.hosts.flatMap(({ reach }) => (reach.kind === "unreachable" ? (reach.hint ?? []) : []))[0];
  const which = snapshot.hosts.every(({ reach }) => reach.kind === "up") ? "host" : "reachable host";
  const message = `no ${which} has a VM "${wanted}" (${whoWasAsked(snapshot)})`;
  throw new TrunklineError("vm.unknown", message, hint === undefined ? {} : { hint });
}

const ranks: Readonly<Record<PowerState, number>> = { running: 0, paused: 1, other: 2, crashed: 3, shutoff: 4 };

const rank = (vm: VmObservation): number => ranks[vm.power] + (vm.isLastSeen ? 10 : 0);

function whoWasAsked({ hosts }: Snapshot): string {
  const up = hosts.filter((host) => host.reach.kind === "up").map((host) => host.name);
  const asked = up.length === 0 ? "no host answered" : `asked: ${up.join(", ")}`;
  const silent = hosts.flatMap(({ name, reach }) => {
    if (reach.kind === "not-asked-yet") return [`${name} (no answer yet)`];
    return reach.kind === "unreachable" ? [`${name} (${reach.why})`] : [];
  });
  return silent.length === 0 ? asked : `${asked}; not answering: ${silent.join(", ")}`;
}
