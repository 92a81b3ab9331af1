/** Completes the evacuation of a manager's host: the guests that stay, and the commands of Proxmox VE for them. */
import { indexFabric } from "@trunkline/fabric";
import { checkManagedNics } from "@trunkline/migration";
import type { CheckedCluster } from "@trunkline/migration";
import { commandLine, holdsMemory, listText } from "@trunkline/model";
import type {
  CheckResult,
  EvacuatedVm,
  Evacuation,
  EvacuationPlan,
  HostName,
  ManagedVm,
  ManagerReading,
  Snapshot,
  VmId,
} from "@trunkline/model";
import { clusterOfHost } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { checkEquipment } from "../moves/managed/judge-managed.ts";
import { askManagedFabric } from "../network/fabric-view.ts";
import { nodeTests, testedCluster } from "../knowledge/tested-clusters.ts";
import { testNodesOnce } from "../readiness/test-nodes.ts";

interface Context {
  readonly world: InformedWorld;
  readonly cluster: { snapshot(): Snapshot };
  readonly stopSignal: AbortSignal;
}

interface Node extends CheckedCluster {
  readonly host: HostName;
  /** The hosts that Trunkline keeps free. */
  readonly closed: ReadonlySet<HostName>;
}

export async function completedPlan(context: Context, plan: EvacuationPlan): Promise<EvacuationPlan> {
  const node = await nodeOf(context, plan.host);
  if (node === undefined) return plan;
  const leaving = new Set(plan.waves.flat().map(({ vm }) => vm));
  const stays = staysOn(node);
  return {
    ...plan,
    blocked: withAdvice(node, plan.blocked),
    stays: [...plan.stays.filter(({ vm }) => !stays.some((one) => one.vm === vm)), ...stays],
    managerStep: maintenanceStep(node, leaving),
  };
}

export async function completedEvacuation(context: Context, evacuation: Evacuation): Promise<Evacuation> {
  const { host, state, vms } = evacuation;
  const containers = (clusterOfHost(context.world, host)?.reading?.vms ?? []).flatMap((vm) =>
    vm.host === host && vm.isContainer === true && vm.power !== "shutoff" ? [vm.name] : [],
  );
  const isMoving = state === "running" && vms.every(({ options }) => options === undefined);
  const node = isMoving ? undefined : await nodeOf(context, host);
  return {
    ...evacuation,
    ...(containers.length > 0 && { containers }),
    ...(node && {
      vms: withAdvice(node, vms),
      stays: staysOn(node).filter(({ vm }) => !vms.some((one) => one.vm === vm)),
      managerStep: maintenanceStep(node, new Set()),
    }),
  };
}

/** @returns undefined for other hosts than those of Proxmox VE. */
async function nodeOf({ world, cluster, stopSignal }: Context, host: HostName): Promise<Node | undefined> {
  const managed = clusterOfHost(world, host);
  const reading = managed?.reading;
  if (managed === undefined || reading?.product !== "proxmox") return undefined;
  const nodes = testedCluster(managed);
  if (nodes !== undefined) await testNodesOnce(world, nodes, stopSignal);
  const snapshot = cluster.snapshot();
  const { fabric } = await askManagedFabric(world, snapshot, { reading }, stopSignal);
  const closed = new Set(snapshot.hosts.flatMap(({ name, maintenance }) => (maintenance === "no" ? [] : [name])));
  return { host, reading, closed, index: indexFabric(fabric), tests: nodes && nodeTests(world, nodes) };
}

function staysOn(node: Node): EvacuationPlan["stays"] {
  return node.reading.vms
    .filter(({ host, isContainer, power }) => host === node.host && (isContainer === true || power === "shutoff"))
    .toSorted((one, other) => one.name.localeCompare(other.name, "en"))
    .map((vm) => ({
      vm: vm.id,
      name: vm.name,
      why:
        vm.power === "shutoff"
          ? `it is a ${vm.isContainer === true ? "container" : "VM"} that is off`
          : "it is a running container, which cannot migrate live",
      options: [{ kind: "fix", text: moveAdvice(node, vm) }],
    }));
}

const isDoubt = ({ severity }: CheckResult): boolean => severity === "block" || severity === "unknown";

/** A running container is restarted on its target, so its network must be proven there. */
function moveAdvice(node: Node, vm: ManagedVm): string {
  const isOff = vm.power === "shutoff";
  const freeMiB = (name: HostName): number => {
    const { memoryMiB, memoryUsedMiB } = node.reading.hosts.find((host) => host.name === name) ?? {};
    return (memoryMiB ?? 0) - (memoryUsedMiB ?? 0);
  };
  const problemOn = (target: HostName): string | undefined =>
    checkManagedNics(node, vm, target).find((check) => (isOff ? check.severity === "block" : isDoubt(check)))
      ?.message ?? (isOff || freeMiB(target) >= vm.memoryMiB ? undefined : `${target} has too little free memory`);
  const targets = choicesOfHa(node.reading, vm)
    .filter((name) => !node.closed.has(name))
    .toSorted((one, other) => freeMiB(other) - freeMiB(one));
  const target = targets.find((name) => problemOn(name) === undefined);
  if (target === undefined)
    return `no node is proven safe for it: ${targets.map(problemOn)[0] ?? "no other node is available"}`;
  if (vm.isContainer !== true) return `move it on ${node.host} with: ${commandLine`qm migrate ${vm.key} ${target}`}`;
  const command = commandLine`pct migrate ${vm.key} ${target} ${{ "--restart": !isOff }}`;
  return isOff
    ? `move it on ${node.host} with: ${command}`
    : `its network works on ${target}; restart it there by entering on ${node.host}: ${command}`;
}

/** HA would move such a guest straight back. Only Proxmox's own maintenance mode keeps it away. */
function withAdvice<Entry extends Pick<EvacuatedVm, "vm" | "options">>(
  node: Node,
  entries: readonly Entry[],
): readonly Entry[] {
  const rules = node.reading.rules.filter(
    ({ isEnabled, preference, hosts }) => isEnabled && preference !== undefined && hosts.join() === node.host,
  );
  const isHeld = ({ vm, options }: Entry): boolean =>
    options !== undefined && rules.some(({ vms }) => vms.includes(vm));
  if (!entries.some(isHeld)) return entries;
  const { problems, targets } = byMaintenanceMode(node, new Set());
  const text =
    problems.length > 0
      ? `HA leaves its preferred node only in Proxmox's own maintenance mode, which is not proven safe: ${problems.join("; ")}`
      : `let HA move its guests to ${targets}, where their checks pass: ${maintenanceCommand(node.host)}`;
  return entries.map((entry) =>
    isHeld(entry)
      ? { ...entry, options: [{ kind: "fix", text }, ...(entry.options ?? []).filter(({ kind }) => kind === "leave")] }
      : entry,
  );
}

const maintenanceCommand = (host: HostName): string =>
  commandLine`ha-manager crm-command node-maintenance enable ${host}`;

/** @param leaving the VMs that Trunkline migrates first. */
function maintenanceStep(node: Node, leaving: ReadonlySet<VmId>): string {
  const { host, reading } = node;
  if (reading.hosts.some(({ name, isInMaintenance }) => name === host && isInMaintenance))
    return `Proxmox VE has ${host} in its own maintenance mode`;
  const { problems } = byMaintenanceMode(node, leaving);
  if (problems.length > 0)
    return `HA may still place guests on ${host}, and Proxmox's own maintenance mode is not proven safe: ${problems.join("; ")}`;
  return `${leaving.size > 0 ? "after the migrations, " : ""}keep HA from placing guests on ${host} with: ${maintenanceCommand(host)}`;
}

/** The maintenance mode moves all HA guests of the node, so all of them are checked. */
function byMaintenanceMode(node: Node, leaving: ReadonlySet<VmId>) {
  const { reading, host } = node;
  const guests = reading.vms.filter(
    (vm) => vm.host === host && vm.isHaManaged && holdsMemory(vm) && !leaving.has(vm.id),
  );
  const problems = guests.flatMap((vm) => {
    const targets = choicesOfHa(reading, vm);
    if (vm.isContainer === true) return [`HA would restart the container ${vm.name}`];
    if (targets.length === 0) return [`the HA rule of ${vm.name} allows no other node`];
    const checks = targets.flatMap((target) => [
      ...checkManagedNics(node, vm, target),
      ...(checkEquipment(reading, [vm], { target, copyStorage: "full" }, []).checks.get(vm) ?? []),
    ]);
    return checks.find(isDoubt)?.message ?? [];
  });
  return {
    problems,
    targets: listText([...new Set(guests.flatMap((vm) => choicesOfHa(reading, vm)))].toSorted(), "or"),
  };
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
