import { pausedText, pauseKindOf, commandLine, isOlder, versionText } from "@trunkline/model";
import type { CheckResult, VmSummary } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";
import type { Known } from "./known.ts";

export function vmLocation(facts: MoveFacts): CheckResult {
  const { vm, source, target, sourceState, targetState } = facts;
  const rule = "vm-location";
  const subject = vm.name;
  if (sourceState.kind === "unreachable")
    return {
      rule,
      severity: "block",
      subject,
      message: `${source} does not answer: ${sourceState.why}`,
      fix: nextStep(facts.sourceHost, `start libvirtd or virtqemud on ${source}, then try again`),
    };
  if (sourceState.kind === "absent")
    return {
      rule,
      severity: "block",
      subject,
      message: `${source} does not have ${vm.name}`,
      fix: "trunkline vm list shows where it is",
    };
  if (targetState.kind === "present" && targetState.power !== "shutoff")
    return {
      rule,
      severity: "block",
      subject,
      message: `${target} already has a ${targetState.power} copy of ${vm.name} (${targetState.reason})`,
      fix: `first find out which copy is the right one: ${commandLine`virsh domstate --reason ${vm.name}`} on both hosts`,
    };
  if (sourceState.reason === "sleeping")
    return {
      rule,
      severity: "block",
      subject,
      message: `the guest of ${vm.name} sleeps (suspend to memory), so its memory is on ${source} but cannot be migrated`,
      fix: `wake the guest, then try again: ${commandLine`trunkline vm resume ${vm.name}`}`,
    };
  const isIdle = sourceState.power === "paused" && pauseKindOf(sourceState) !== "in-transit";
  if (sourceState.power !== "running" && !isIdle)
    return {
      rule,
      severity: "block",
      subject,
      message: `${vm.name} is ${sourceState.power} on ${source}, not running`,
      fix:
        sourceState.power === "shutoff"
          ? "start it first, or move its definition and files: --allow-offline"
          : `find out why: ${commandLine`virsh domstate --reason ${vm.name}`} on ${source}`,
    };
  if (targetState.kind === "unreachable")
    return {
      rule,
      severity: "unknown",
      subject,
      message: `${vm.name} runs on ${source}, but it is unknown whether ${target} has a copy`,
      fix: nextStep(facts.targetHost, `start libvirtd or virtqemud on ${target}`),
    };
  const message = `${vm.name} ${isIdle ? "is paused" : "runs"} on ${source}, and ${target} has no copy`;
  if (sourceState.reason === "io-error")
    return {
      rule,
      severity: "warn",
      subject,
      message: `${message}. It is paused because one of its disks reported an error`,
      fix: `on ${source}: ${commandLine`virsh domblkerror ${vm.name}`}`,
    };
  return { rule, severity: "pass", subject, message };
}

/** The target calls every pause requested, so the migration hides the fault. */
export function pausedByFault({ vm, target, sourceState }: MoveFacts): readonly CheckResult[] {
  if (sourceState.kind !== "present" || pauseKindOf(sourceState) !== "fault") return [];
  return [
    {
      rule: "guest-paused",
      severity: "warn",
      subject: vm.name,
      message: `${vm.name} is ${pausedText(sourceState.reason)}, and nobody asked for it. On ${target}, it stays paused without an alarm`,
      fix: "repair the guest first, as its alarm says: trunkline alarm list",
    },
  ];
}

/** For a VM that is off. A definition on the target may belong to a newer or an older state of its disks. */
export function definitionLocation({ vm, source, target, sourceState, targetState }: MoveFacts): CheckResult {
  const known = { rule: "vm-location", subject: vm.name } as const;
  const list = "trunkline vm list shows where the VM is defined";
  if (sourceState.kind === "unreachable")
    return { ...known, severity: "block", message: `${source} does not answer: ${sourceState.why}`, fix: list };
  if (sourceState.kind !== "present" || sourceState.power !== "shutoff")
    return { ...known, severity: "block", message: `${vm.name} is no longer off on ${source}`, fix: list };
  if (targetState.kind === "unreachable")
    return { ...known, severity: "block", message: `${target} does not answer: ${targetState.why}`, fix: list };
  if (targetState.kind === "present")
    return { ...known, severity: "block", message: `${target} already has a definition of ${vm.name}`, fix: list };
  return { ...known, severity: "pass", message: `${vm.name} is off, and only ${source} has its definition` };
}

/** A hint for this particular host takes precedence over the usual fix. */
const nextStep = (host: Known<unknown>, usual: string): string => (host.known ? usual : (host.hint ?? usual));

export function targetReachable(facts: MoveFacts): CheckResult {
  const rule = "target-reachable";
  const { target, targetHost, sourceHost } = facts;
  if (!targetHost.known)
    return {
      rule,
      severity: "block",
      subject: target,
      message: `libvirt on ${target} does not answer: ${targetHost.why}`,
      fix: nextStep(
        targetHost,
        `check that libvirtd or virtqemud runs on ${target} and that its URI opens: virsh -c URI list`,
      ),
    };
  if (sourceHost.known && sourceHost.value.hostUuid === targetHost.value.hostUuid)
    return {
      rule,
      severity: "block",
      subject: target,
      message: `${facts.source} and ${target} report the same host UUID, so libvirt treats them as one host`,
      fix: "give each host its own host_uuid in /etc/libvirt/libvirtd.conf (or virtqemud.conf) and restart the daemon",
    };
  const version = targetHost.value.libvirtVersion;
  if (sourceHost.known && isOlder(targetHost.value.hypervisorVersion, sourceHost.value.hypervisorVersion))
    return {
      rule,
      severity: "warn",
      subject: target,
      message: `QEMU on ${target} (${versionText(targetHost.value.hypervisorVersion)}) is older than on ${facts.source} (${versionText(sourceHost.value.hypervisorVersion)})`,
      fix: "QEMU does not support migration to an older version; upgrade the target first",
    };
  return { rule, severity: "pass", subject: target, message: `libvirt ${versionText(version)} on ${target} answers` };
}

export function identityCollisions(facts: MoveFacts): readonly CheckResult[] {
  const rule = "identity-collision";
  const { vm, target, targetHost } = facts;
  if (!targetHost.known)
    return [{ rule, severity: "unknown", subject: vm.name, message: `${target} did not report its VMs` }];
  const results: CheckResult[] = [];
  for (const other of targetHost.value.vms) {
    if (other.id === vm.id) {
      if (other.power !== "shutoff")
        results.push({
          rule,
          severity: "block",
          subject: vm.name,
          message: `${target} already has a ${other.power} VM with the UUID of ${vm.name}, named ${other.name}`,
          fix: `first find out which copy is the right one: ${commandLine`virsh domstate --reason ${vm.id}`} on both hosts`,
        });
      // libvirt refuses a known UUID with another name (`virDomainObjListAddLocked`).
      else if (other.name !== vm.name)
        results.push({
          rule,
          severity: "block",
          subject: vm.name,
          message: `${target} has a stopped definition of ${vm.name} under the name ${other.name}, which libvirt does not replace`,
          fix: `on ${target}: ${commandLine`virsh domrename ${other.name} ${vm.name}`}`,
        });
      else
        results.push({
          rule,
          severity: "warn",
          subject: vm.name,
          message: `${target} has a stopped definition of ${vm.name} with the same UUID; the migration replaces it`,
        });
      continue;
    }
    if (other.name === vm.name)
      results.push({
        rule,
        severity: "block",
        subject: vm.name,
        message: `${target} already has another VM named ${other.name} (UUID ${other.id})`,
        fix: renameCommand(other, target),
      });
    const shared = vm.nics.map((nic) => nic.mac).filter((mac) => other.macs.includes(mac));
    for (const mac of shared)
      results.push({
        rule,
        severity: "block",
        subject: `${vm.name}/${mac}`,
        message: `${other.name} on ${target} has the same MAC address ${mac}`,
        fix: `give one of the two NICs another MAC; on ${target}: ${commandLine`virsh edit ${other.name}`}`,
      });
  }
  if (results.length > 0) return results;
  return [{ rule, severity: "pass", subject: vm.name, message: `name, UUID and MAC addresses are free on ${target}` }];
}

/** libvirt renames only stopped VMs with a definition. The UUID makes the new name unique. */
function renameCommand(other: VmSummary, target: string): string {
  const rename = commandLine`virsh domrename ${other.name} ${`${other.name}-${other.id}`}`;
  return `on ${target}: ${other.power === "shutoff" ? "" : "once the other VM is off: "}${rename}`;
}

export function noOtherJob({ vm, source, isGuestFrozen }: MoveFacts): CheckResult {
  const known = { rule: "job-in-progress", subject: vm.name } as const;
  if (isGuestFrozen?.known === true && isGuestFrozen.value)
    return {
      ...known,
      severity: "block",
      message: `the file systems of ${vm.name} are frozen, probably for a backup, which could not thaw them after a migration`,
      fix: `wait for the backup; if none is running, on ${source}: ${commandLine`virsh domfsthaw ${vm.name}`}`,
    };
  if (vm.job === "none" && isGuestFrozen?.known === false)
    return {
      ...known,
      severity: "unknown",
      message: `it is unknown whether a backup has frozen the guest: ${isGuestFrozen.why}`,
    };
  if (vm.job === "none") return { ...known, severity: "pass", message: "no other libvirt job is running for the VM" };
  return {
    ...known,
    severity: "block",
    message: `libvirt is already running a job for the VM (${vm.jobName ?? vm.job}): wait until it ends, or ask the person who started it`,
    fix: `on ${source}: ${commandLine`virsh domjobinfo ${vm.name}`}`,
  };
}
