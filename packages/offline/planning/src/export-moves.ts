/**
 * Writes recommended migrations as commands of the system that manages the VMs. That system checks each migration
 * again. Pure.
 *
 * INVARIANT: every exported migration is possible on its own, whichever of the others were made or failed.
 */
import { Rooms } from "@trunkline/scheduler";
import { commandLine } from "@trunkline/model";
import type { BalancePlan, HostName, Snapshot, VmObservation } from "@trunkline/model";

export const exportFormats = ["cloudstack", "opennebula", "watcher"] as const;
export type ExportFormat = (typeof exportFormats)[number];

const managers = { cloudstack: "CloudStack", opennebula: "OpenNebula", watcher: "OpenStack" } as const;

export interface ExportedMove {
  readonly vm: VmObservation;
  /** Names that the hosts themselves report. */
  readonly source: string;
  readonly target: string;
}

export interface ExportedPlan {
  readonly moves: readonly ExportedMove[];
  readonly commands: readonly string[];
  readonly left: readonly { readonly name: string; readonly why: string }[];
}

/** The balance otherwise leaves the VMs of other systems in place. */
export function withManagedVms(snapshot: Snapshot, format: ExportFormat): Snapshot {
  const { inventory } = snapshot;
  const manageVmsOf = [...(inventory.manageVmsOf ?? []), managers[format]];
  return { ...snapshot, inventory: { ...inventory, manageVmsOf } };
}

export function exportMoves(snapshot: Snapshot, plan: BalancePlan, format: ExportFormat): ExportedPlan {
  const memory = new Rooms(snapshot, []);
  const hostnames = new Map(snapshot.hosts.map(({ name, figures }) => [name, figures?.hostname ?? name]));
  const moves: ExportedMove[] = [];
  const left: { name: string; why: string }[] = [];
  for (const { vm: id, name, target, isTemporary } of plan.moves) {
    const vm = snapshot.vms.find((one) => one.id === id && one.power === "running" && !one.isLastSeen);
    const why = vm === undefined ? "it does not run" : whyLeft(vm, target, isTemporary);
    if (vm === undefined || why !== undefined) left.push({ name, why: why ?? "" });
    else {
      // The VM stays counted on its source, too, because its migration may fail.
      memory.place(vm, target);
      moves.push({ vm, source: hostnames.get(vm.host) ?? vm.host, target: hostnames.get(target) ?? target });
    }
  }
  return { moves, commands: commandsOf(moves, format), left };

  function whyLeft(vm: VmObservation, target: HostName, isTemporary: boolean): string | undefined {
    if (vm.manager !== managers[format]) return `${managers[format]} does not manage it`;
    if (format === "opennebula" && oneId(vm) === undefined) return "its name does not contain the ID of OpenNebula";
    if (!isTemporary && memory.candidateOn(vm, target) !== undefined) return undefined;
    return `${target} can take it only after other migrations; export again when these are done`;
  }
}

function commandsOf(moves: readonly ExportedMove[], format: ExportFormat): readonly string[] {
  if (moves.length === 0) return [];
  switch (format) {
    case "cloudstack":
      return moves.map(cloudstackCommand);
    case "opennebula":
      return moves.map(({ vm, target }) => commandLine`onevm migrate --live --enforce ${oneId(vm) ?? ""} ${target}`);
    case "watcher":
      return [watcherCommand(moves)];
  }
}

/** CloudStack's own search for a name also finds names that contain it. */
function cloudstackCommand({ vm, target }: ExportedMove): string {
  const filter = `.host[] | select(.name == ${JSON.stringify(target)}) | .id`;
  const list = "cmk -o json list hosts type=Routing filter=id,name";
  const find = `hostid=$(${list} | ${commandLine`jq -er ${filter}`})`;
  return `${find} && ${commandLine`cmk migrate virtualmachine virtualmachineid=${vm.id}`} hostid="$hostid"`;
}

/** Creates an action plan that somebody has to start (strategy "actuator", watcher/applier/actions/migration.py). */
function watcherCommand(moves: readonly ExportedMove[]): string {
  const actions = moves.map(({ vm, source, target }) => ({
    action_type: "migrate",
    resource_id: vm.id,
    input_parameters: { migration_type: "live", source_node: source, destination_node: target },
  }));
  const create = ["openstack", "optimize", "audit", "create", "--goal", "unclassified", "--strategy", "actuator"];
  return commandLine([...create, "--parameter", `actions=${JSON.stringify(actions)}`]);
}

const oneId = ({ name }: VmObservation): string | undefined => /^one-(\d+)$/.exec(name)?.[1];
