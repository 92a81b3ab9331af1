/** Completes the evacuation of a Proxmox node: the containers that stay, and advice for guests that prefer the node. */
import { indexFabric, managedNicChecks } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import { commandLine, holdsMemory, listText } from "@trunkline/model";
import type {
  EvacuatedVm,
  Evacuation,
  EvacuationPlan,
  HostName,
  ManagedVm,
  ManagerReading,
  Snapshot,
} from "@trunkline/model";
import { clusterOfHost } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { checkEquipment } from "../moves/managed/judge-managed.ts";
import { askManagedFabric } from "../network/fabric-view.ts";

interface Context {
  readonly world: InformedWorld;
  readonly cluster: { snapshot(): Snapshot };
  readonly stopSignal: AbortSignal;
}

export async function completedPlan(context: Context, plan: EvacuationPlan): Promise<EvacuationPlan> {
  const why = "it is a container, which Trunkline does not move";
  const options = [{ kind: "fix", text: "move it with Proxmox VE, which restarts it" }] as const;
  const containers = containersOn(context, plan.host).map(({ id: vm, name }) => ({ vm, name, why, options }));
  return {
    ...plan,
    blocked: await withAdvice(context, plan.host, plan.blocked),
    stays: [...plan.stays, ...containers],
  };
}

export async function completedEvacuation(context: Context, evacuation: Evacuation): Promise<Evacuation> {
  const containers = containersOn(context, evacuation.host).map(({ name }) => name);
  return {
    ...evacuation,
    vms: await withAdvice(context, evacuation.host, evacuation.vms),
    ...(containers.length > 0 && { containers }),
  };
}

const containersOn = ({ world }: Context, host: HostName): readonly ManagedVm[] =>
  clusterOfHost(world, host)?.reading?.vms.filter(
    (vm) => vm.host === host && vm.isContainer === true && vm.power !== "shutoff",
  ) ?? [];

/** HA would move such a guest straight back. Only Proxmox's own maintenance mode keeps it away. */
async function withAdvice<Entry extends Pick<EvacuatedVm, "vm" | "options">>(
  { world, cluster, stopSignal }: Context,
  host: HostName,
  entries: readonly Entry[],
): Promise<readonly Entry[]> {
  const reading = clusterOfHost(world, host)?.reading;
  if (reading === undefined) return entries;
  const rules = reading.rules.filter(
    ({ isEnabled, preference, hosts }) => isEnabled && preference !== undefined && hosts.join() === host,
  );
  const isHeld = ({ vm, options }: Entry): boolean =>
    options !== undefined && rules.some(({ vms }) => vms.includes(vm));
  if (!entries.some(isHeld)) return entries;
  const { fabric } = await askManagedFabric(world, cluster.snapshot(), { reading }, stopSignal);
  const advice = { kind: "fix", text: maintenanceAdvice(indexFabric(fabric), reading, host) } as const;
  return entries.map((entry) =>
    isHeld(entry)
      ? { ...entry, options: [advice, ...(entry.options ?? []).filter(({ kind }) => kind === "leave")] }
      : entry,
  );
}

/** The maintenance mode moves all HA guests of the node, so all of them are checked. */
function maintenanceAdvice(index: FabricIndex, reading: ManagerReading, host: HostName): string {
  const guests = reading.vms.filter((vm) => vm.host === host && vm.isHaManaged && holdsMemory(vm));
  const problems = guests.flatMap((vm) => {
    const targets = choicesOfHa(reading, vm);
    if (vm.isContainer === true) return [`HA would restart the container ${vm.name}`];
    if (targets.length === 0) return [`the HA rule of ${vm.name} allows no other node`];
    const checks = targets.flatMap((target) => [
      ...managedNicChecks(index, reading, vm, target),
      ...(checkEquipment(reading, [vm], { target, copyStorage: "full" }, []).checks.get(vm) ?? []),
    ]);
    return checks
      .flatMap(({ severity, message }) => (severity === "block" || severity === "unknown" ? [message] : []))
      .slice(0, 1);
  });
  if (problems.length > 0)
    return `HA leaves its preferred node only in Proxmox's own maintenance mode, which is not proven safe: ${problems.join("; ")}`;
  const targets = listText([...new Set(guests.flatMap((vm) => choicesOfHa(reading, vm)))].toSorted(), "or");
  return `let HA move its guests to ${targets}, where their checks pass: ${commandLine`ha-manager crm-command node-maintenance enable ${host}`}`;
}

/** Returns the nodes among which HA chooses when the guest has to leave. */
function choicesOfHa({ hosts, rules }: ManagerReading, vm: ManagedVm): readonly HostName[] {
  const available = hosts
    .filter(({ name, silent, isInMaintenance }) => name !== vm.host && silent === undefined && !isInMaintenance)
    .map(({ name }) => name);
  const rule = rules.find(
    ({ kind, isEnabled, vms }) => (kind === "on" || kind === "off") && isEnabled && vms.includes(vm.id),
  );
  if (rule?.kind !== "on") return available.filter((name) => rule?.hosts.includes(name) !== true);
  const { nodes, isStrict } = rule.preference ?? {
    nodes: rule.hosts.map((node) => ({ node, priority: 0 })),
    isStrict: rule.level === "must",
  };
  const usable = nodes.filter(({ node }) => available.includes(node));
  if (usable.length === 0 && !isStrict) return available;
  return usable.filter(({ priority }) => usable.every((other) => other.priority <= priority)).map(({ node }) => node);
}
