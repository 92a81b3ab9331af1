/**
 * Checks a migration in the cluster of a manager. Devices are left to the manager, and on vSphere also storage and
 * processors. Its verdict is the rule `manager-check`.
 */
import { indexFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { managerProductNames, memoryText } from "@trunkline/model";
import type { CheckResult, HostName, ManagedVm, ManagerReading, NetworkReport } from "@trunkline/model";
import { worstFirst } from "../checks/checks.ts";
import { networkImpact } from "../network/network-impact.ts";
import { checkManagedNics, networksOfNodeNic } from "./node-networks.ts";
import type { NodeTests } from "./node-networks.ts";

export interface ManagedNetworkFacts {
  readonly reading: ManagerReading;
  /** `vm.host` is the source. */
  readonly vm: ManagedVm;
  readonly target: HostName;
  /** Contains the cluster of the reading. */
  readonly fabric: Fabric;
  readonly fabricProblem?: string | undefined;
  readonly tests?: NodeTests | undefined;
}

export interface ManagedMoveFacts extends ManagedNetworkFacts {
  /** Why the reading is old. */
  readonly silence?: string | undefined;
  /** Memory of other VMs that are on their way to the target. */
  readonly arrivingMiB: number;
  /** Rate limit of the request or of a link. */
  readonly limitBps?: number | undefined;
}

/** @param others the manager's own verdict, the results of `checkManagedNetwork`, rules and holds. */
export function checkManagedMove(facts: ManagedMoveFacts, others: readonly CheckResult[]): readonly CheckResult[] {
  return worstFirst([
    vmLocation(facts),
    targetReachable(facts),
    ...noOtherJob(facts),
    memoryFits(facts),
    ...rateLimited(facts),
    ...others,
  ]);
}

/** Returns the problems of a guest that the HA manager takes along with `leader`. */
export function checkFollower(
  facts: ManagedMoveFacts,
  leader: ManagedVm,
  others: readonly CheckResult[],
): readonly CheckResult[] {
  const problems = [...noOtherJob(facts), ...others].filter(({ severity }) => severity !== "pass");
  return problems.map((check) => ({
    ...check,
    message: `${facts.vm.name} moves with ${leader.name}: ${check.message}`,
  }));
}

/** Returns the checks of each NIC and the findings of the fabric. A port that both name is reported once. */
export function checkManagedNetwork(
  facts: ManagedNetworkFacts,
  bytes: number,
): { readonly checks: readonly CheckResult[]; readonly network: NetworkReport } {
  const { reading, vm, target, fabric, fabricProblem, tests } = facts;
  const ofNics = checkManagedNics({ index: indexFabric(fabric), reading, tests }, vm, target, true);
  const { checks, network } = networkImpact(
    { fabric, fabricProblem, vm: { name: vm.name }, source: vm.host, target },
    { bytes },
  );
  const problems = ofNics.filter(({ severity }) => severity !== "pass");
  const isRepeated = ({ rule, subject, severity }: CheckResult): boolean =>
    rule === "port-group"
      ? severity === "block" && problems.some((one) => one.severity === "block" && one.rule === "bridge-present")
      : rule === "vlan-path" &&
        problems.some((one) => one.subject === subject && (severity !== "block" || one.severity === "block"));
  const networks = vm.nics.flatMap((nic) =>
    networksOfNodeNic(reading, nic).map(({ name, tag }) => ({
      name: tag === undefined ? name : `VLAN ${tag}`,
      mac: nic.mac ?? "",
    })),
  );
  const others = checks.filter((one) => !isRepeated(one) && !isLeftToManager(one) && !isSettledByPackets(one, ofNics));
  return {
    checks: [...ofNics, ...others],
    network: tests === undefined || networks.length === 0 ? network : { ...network, networks },
  };
}

/** True for a doubt about switch ports, if the checks of the NICs have a result from packets and leave nothing open. */
export const isSettledByPackets = ({ rule, severity }: CheckResult, checks: readonly CheckResult[]): boolean =>
  rule === "vlan-path" &&
  severity === "unknown" &&
  checks.some((one) => one.rule === "vlan-heard") &&
  checks.every((one) => one.severity !== "unknown" || !one.rule.startsWith("vlan-"));

/** The manager chooses the migration network. If that network fails, the VM stays where it is. */
export const isLeftToManager = ({ rule, severity }: CheckResult): boolean =>
  rule === "move-network" && severity === "unknown";

function vmLocation({ reading, vm, silence }: ManagedMoveFacts): CheckResult {
  const about = { rule: "vm-location", subject: vm.name } as const;
  const product = managerProductNames[reading.product];
  const silent = silence ?? reading.hosts.find(({ name }) => name === vm.host)?.silent;
  if (silent !== undefined)
    return {
      ...about,
      severity: "block",
      message: `it is unknown whether ${vm.name} still runs on ${vm.host}: ${silent}`,
      fix: "show the state of the manager with: trunkline manager list",
    };
  if (vm.power === "running" || vm.power === "paused")
    return { ...about, severity: "pass", message: `${product} reports ${vm.name} as ${vm.power} on ${vm.host}` };
  return {
    ...about,
    severity: "block",
    message: `${vm.name} is not running on ${vm.host} (${vm.power}), so it cannot be migrated live`,
    fix: `move it with ${product}`,
  };
}

function targetReachable({ reading, target, silence }: ManagedMoveFacts): CheckResult {
  const about = { rule: "target-reachable", subject: target } as const;
  const product = managerProductNames[reading.product];
  const host = reading.hosts.find(({ name }) => name === target);
  const silent = host === undefined ? "it has left the cluster" : host.silent;
  if (silent === undefined && silence !== undefined)
    return { ...about, severity: "unknown", message: `it is unknown whether ${target} is still online: ${silence}` };
  if (silent === undefined) return { ...about, severity: "pass", message: `${product} reports ${target} as online` };
  const message = `${product} has no current data of ${target}: ${silent}`;
  return { ...about, severity: "block", message, fix: `check ${target} in ${product}, or choose another target` };
}

function noOtherJob({ reading, vm }: ManagedMoveFacts): readonly CheckResult[] {
  const about = { rule: "job-in-progress", severity: "block", subject: vm.name } as const;
  const running = reading.migrations.find((migration) => migration.vm === vm.id);
  if (running !== undefined) {
    const message = `${running.user ?? "another user"} is already migrating ${vm.name}`;
    return [{ ...about, message, fix: "wait until that migration ends" }];
  }
  if (vm.lock === undefined) return [];
  return [{ ...about, message: `${vm.name} is locked (${vm.lock})`, fix: "wait until the job of the lock ends" }];
}

/** Only warns, because both managers overcommit memory. */
function memoryFits({ reading, vm, target, arrivingMiB }: ManagedMoveFacts): CheckResult {
  const about = { rule: "memory-fits", subject: target } as const;
  const { memoryMiB = null, memoryUsedMiB = null } = reading.hosts.find(({ name }) => name === target) ?? {};
  if (memoryMiB === null || memoryUsedMiB === null)
    return { ...about, severity: "unknown", message: `the memory of ${target} is unknown` };
  const freeMiB = Math.max(0, memoryMiB - memoryUsedMiB - arrivingMiB);
  const message = `${target} has ${memoryText(freeMiB)} free, and ${vm.name} may use ${memoryText(vm.memoryMiB)}`;
  if (freeMiB >= vm.memoryMiB) return { ...about, severity: "pass", message };
  return { ...about, severity: "warn", message, fix: `migrate another VM away from ${target} first` };
}

function rateLimited({ vm, limitBps }: ManagedMoveFacts): readonly CheckResult[] {
  if (!vm.isHaManaged) return [];
  const limit = limitBps === undefined ? "" : `, and ignores the limit of ${Math.round(limitBps / 1e6)} Mbit/s`;
  return [
    {
      rule: "manager-ha",
      severity: limitBps === undefined ? "pass" : "warn",
      subject: vm.name,
      message: `the HA manager carries out this migration, so it cannot be cancelled${limit}`,
    },
  ];
}
