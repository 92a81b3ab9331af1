/**
 * Checks whether a VM can run on a host. Returns the reasons and fixes, worst first. Migrations, plans, failover and
 * `vm start` use the same checks.
 */
import { propertiesOf } from "@trunkline/model";
import type { CheckResult, Severity } from "@trunkline/model";
import { bridgesForward } from "./network/bridge-path.ts";
import { cpuCompatible, emulatorAgrees, machineOffered, memoryFits, openEndedCpuModes } from "./compute.ts";
import { controllerVm } from "./controller-vm.ts";
import { withTargetVlans } from "./network/nic-network.ts";
import { nextStartPossible, restartLosses } from "./next-start.ts";
import { disksCopied, disksNotShared, lostInNewImages } from "./storage/disk-copy.ts";
import { distance } from "./network/distance.ts";
import type { MoveFacts } from "./facts.ts";
import { clockKept, reenlightenment } from "./guest-clock.ts";
import { guestTrafficPasses } from "./network/guest-traffic.ts";
import { equipmentOnTarget } from "./host-equipment.ts";
import { hostBoundParts } from "./host-needs.ts";
import { hostPathsOnTarget } from "./host-paths.ts";
import { backingFilesTravel, dataFilesShared } from "./storage/image-contents.ts";
import { listenersOpen } from "./listening.ts";
import { portsStayIsolated } from "./network/isolated-ports.ts";
import { migrationNetwork } from "./network/migration-network.ts";
import { nicsAttachable, withConnectedNics } from "./network/nic-attachment.ts";
import { notChecked } from "./not-checked.ts";
import { notElsewhereManaged } from "./ownership.ts";
import { peerUriOpens } from "./peer-uri.ts";
import {
  definitionLocation,
  identityCollisions,
  noOtherJob,
  targetReachable,
  vmLocation,
  pausedByFault,
} from "./placement.ts";
import { selinuxChecks } from "./storage/selinux.ts";
import { sharedFoldersOnTarget } from "./storage/shared-folders.ts";
import { snapshotsTravel } from "./storage/snapshots.ts";
import { disksReachable } from "./storage/storage.ts";
import { variablesNotOverwritten } from "./storage/uefi-variables.ts";
import { blockUnproven } from "./unproven.ts";
import { knownProblems } from "./version-checks.ts";
import { comparedWithPackets, vlansReachTarget } from "./network/vlan-verdict.ts";
import { mappedNetworksMatch } from "./network/network-mapping.ts";

/**
 * `stopped-move`: a VM that is off is kept on the target. `start`: its definition moves, and it starts there. `restart`:
 * it starts from the backup of its definition, because its host has failed.
 */
export type Purpose = "migration" | "stopped-move" | "start" | "restart";

/** @param others results that need more than the facts, such as those of placement rules. */
export function checkVm(
  purpose: Purpose,
  facts: MoveFacts,
  others: readonly CheckResult[] = [],
): readonly CheckResult[] {
  switch (purpose) {
    case "migration":
      return checkMove(facts, others);
    case "stopped-move":
      return worstFirst([
        definitionLocation(facts),
        noOtherJob(facts),
        ...checkVm("start", facts, others).map(whileOff),
      ]);
    case "start":
      return worstFirst([...blockUnproven(snapshotsTravel(facts)), ...checkStart(facts, others)]);
    case "restart":
      return checkStart(facts, [...others, ...restartLosses(facts)]).filter(
        ({ rule }) => propertiesOf(rule).applies !== "planned",
      );
  }
}

const whileOff = (check: CheckResult): CheckResult =>
  check.severity === "block" && propertiesOf(check.rule).applies === "running" ? { ...check, severity: "warn" } : check;

export function checkMove(facts: MoveFacts, others: readonly CheckResult[] = []): readonly CheckResult[] {
  const results = [vmLocation(facts), ...checkPlace(facts), ...checkTransfer(facts)];
  return withOthers(
    facts,
    [
      ...results,
      ...emulatorAgrees(facts, results),
      ...nextStartPossible(facts, "warn", results),
      ...notChecked(facts, results),
    ],
    others,
  );
}

export function checkStart(facts: MoveFacts, others: readonly CheckResult[] = []): readonly CheckResult[] {
  const results = [
    ...checkPlace(facts),
    cpuCompatible(facts),
    ...disksCopied(facts),
    ...lostInNewImages(facts),
    ...disksNotShared(facts),
    ...backingFilesTravel(facts),
  ];
  const stored = nextStartPossible(facts, "block", results);
  const ofStarts = (found: readonly CheckResult[]): CheckResult[] =>
    found.filter(({ rule }) => propertiesOf(rule).applies !== "live").map((check) => atStart(facts, check));
  return withOthers(facts, ofStarts([...results, ...stored, ...notChecked(facts, results)]), ofStarts(others));
}

const checkPlace = (facts: MoveFacts): readonly CheckResult[] => [
  targetReachable(facts),
  ...identityCollisions(facts),
  ...variablesNotOverwritten(facts),
  ...notElsewhereManaged(facts),
  ...machineOffered(facts),
  memoryFits(facts),
  ...disksReachable(facts),
  ...dataFilesShared(facts),
  ...selinuxChecks(facts.target, facts.settings?.selinux),
  ...hostBoundParts(facts),
  ...hostPathsOnTarget(facts),
  ...listenersOpen(facts),
  ...equipmentOnTarget(facts),
  ...clockKept(facts),
  ...sharedFoldersOnTarget(facts),
  ...(facts.renameChecks ?? []),
  ...nicsAttachable(facts),
  ...mappedNetworksMatch(facts),
  ...vlansReachTarget({ ...facts, vm: withConnectedNics(withTargetVlans(facts)) }),
  ...guestTrafficPasses(facts),
  ...bridgesForward(facts),
  ...portsStayIsolated(facts),
];

const checkTransfer = (facts: MoveFacts): readonly CheckResult[] => [
  ...controllerVm(facts),
  ...pausedByFault(facts),
  ...peerUriOpens(facts),
  noOtherJob(facts),
  ...snapshotsTravel(facts),
  cpuCompatible(facts),
  ...reenlightenment(facts),
  ...knownProblems(facts),
  ...disksCopied(facts),
  ...lostInNewImages(facts),
  ...disksNotShared(facts),
  ...migrationNetwork(facts),
  ...distance(facts),
];

/**
 * A guest that starts again gets the CPU of its definition, which may have fewer features than the current one. It also
 * gets new security labels.
 */
function atStart({ vm, source, target }: MoveFacts, check: CheckResult): CheckResult {
  if (check.rule === "cpu-compatible" && openEndedCpuModes.includes(vm.cpuModel ?? ""))
    return { ...check, severity: "pass", message: `the guest gets the CPU of ${target} when it starts` };
  if (check.rule === "cpu-compatible" && check.severity === "block") return { ...check, severity: "unknown" };
  const hasGeneratedLabels = vm.needs?.securityLabels?.every(({ isGenerated }) => isGenerated) === true;
  if (check.rule === "security-driver" && check.severity === "block" && hasGeneratedLabels)
    return { ...check, severity: "warn", message: `${check.message}; the VM would start without this protection` };
  if (check.rule === "tpm" && vm.needs?.tpmBackend !== "emulator")
    return {
      ...check,
      rule: "host-device",
      severity: "block",
      message: `the TPM of ${vm.name} belongs to ${source}, and its keys stay there`,
      fix: "remove the TPM if the guest can start without its keys",
    };
  if (check.rule !== "disk-reachable") return check;
  const disk = vm.disks.find((one) => check.subject === `${vm.name}/${one.target}`);
  const policy = vm.needs?.optionalMedia?.find((medium) => medium.target === disk?.target)?.policy;
  if (check.severity === "warn" && policy === "requisite")
    return {
      ...check,
      severity: "block",
      message: `${target} does not have the medium in drive ${disk?.target ?? ""}, but libvirt requires it at each start (startupPolicy='requisite')`,
      fix: `put a copy of it on ${target} under the same name`,
    };
  return check;
}

function withOthers(facts: MoveFacts, results: CheckResult[], others: readonly CheckResult[]): readonly CheckResult[] {
  const compared = others.flatMap((one) => (one.rule === "vlan-path" ? comparedWithPackets(facts, one) : [one]));
  return worstFirst(blockUnproven([...results, ...compared.filter((finding) => !isReported(results, finding))]));
}

export const worstFirst = (results: readonly CheckResult[]): readonly CheckResult[] =>
  results.toSorted((left, right) => rank[left.severity] - rank[right.severity]);

/**
 * True if another check already reported the problem. A packet test of the migration network overrides the
 * description.
 */
function isReported(results: readonly CheckResult[], { rule, severity, subject }: CheckResult): boolean {
  if (rule === "vlan-path")
    return results.some(
      (one) => one.subject === subject && (severity === "block" ? one.severity === "block" : one.severity !== "pass"),
    );
  if (rule !== "move-network") return false;
  const tried = results.filter((one) => one.rule === "migration-network");
  if (severity === "unknown") return tried.some((one) => one.severity !== "unknown");
  return severity === "block" && tried.some((one) => one.severity !== "unknown");
}

const rank: Readonly<Record<Severity, number>> = { block: 0, warn: 1, unknown: 2, pass: 3 };
