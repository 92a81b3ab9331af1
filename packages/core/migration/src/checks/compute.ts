import {
  commandLine,
  holdsMemory,
  isOlder,
  memoryFix,
  memoryRoom,
  ordinaryMemoryMiB,
  propertiesOf,
} from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";
import { machineType } from "./machine-types.ts";

/**
 * These modes give the guest all CPU features of its first host, but the live XML does not list them. libvirt 9.0 answers
 * "superset" for them on any host, which proves nothing.
 */
export const openEndedCpuModes: readonly string[] = ["host-passthrough", "maximum"];

export function cpuCompatible(facts: MoveFacts): CheckResult {
  const rule = "cpu-compatible";
  const { vm, target, cpu } = facts;
  const subject = `${vm.name}/cpu`;
  if (!cpu.known) return { rule, severity: "unknown", subject, message: `the CPU could not be compared: ${cpu.why}` };
  if (cpu.value.verdict === "compatible")
    return {
      rule,
      severity: "pass",
      subject,
      message: `${target} offers ${vm.cpuModel ?? "the default CPU"}: ${cpu.value.why}`,
    };
  return {
    rule,
    severity: "block",
    subject,
    message: `${target} cannot offer the guest's CPU ${vm.cpuModel ?? ""}: ${cpu.value.why}`,
    fix: cpuFix(facts),
  };
}

export const cpuFix = ({ source, target }: MoveFacts): string =>
  `give the VM a CPU model that both hosts offer: ${commandLine`trunkline host baseline ${source} ${target}`}`;

/** Checks whose blocks explain a refusal of QEMU better than its own words. */
export function emulatorAgrees({ vm, emulator }: MoveFacts, others: readonly CheckResult[]): readonly CheckResult[] {
  if (
    emulator === undefined ||
    others.some(({ rule, severity }) => severity === "block" && propertiesOf(rule).stopsQemu === true)
  )
    return [];
  const about = { rule: "not-migratable", subject: vm.name } as const;
  if (!emulator.known)
    return [
      { ...about, severity: "unknown", message: `QEMU did not say whether it can migrate the VM: ${emulator.why}` },
    ];
  return emulator.value.blockers.map((blocker) => ({
    ...about,
    severity: "block",
    message: `QEMU cannot migrate this VM while it runs: ${blocker}`,
    fix: `migrate it while it is off, or change its definition for the next start: ${commandLine`virsh edit ${vm.name}`}`,
  }));
}

export function machineOffered(facts: MoveFacts): readonly CheckResult[] {
  const rule = "machine-type";
  const { vm, target, targetMachines } = facts;
  if (!targetMachines.known)
    return [
      {
        rule,
        severity: "unknown",
        subject: vm.machine,
        message: `${target} did not report its machine types: ${targetMachines.why}`,
      },
    ];
  const { machines, accelerators } = targetMachines.value;
  const results: CheckResult[] = [];
  if (machines.includes(vm.machine))
    results.push({
      rule,
      severity: "pass",
      subject: vm.machine,
      message: `${target} offers the machine type ${vm.machine}`,
    });
  else
    results.push({
      rule,
      severity: "block",
      subject: vm.machine,
      message: `${target} does not offer the machine type ${vm.machine} for ${vm.arch}`,
      fix: machineFix(facts, machines),
    });
  if (!accelerators.includes(vm.accelerator))
    results.push({
      rule,
      severity: "block",
      subject: vm.accelerator,
      message: `${target} cannot run VMs of type ${vm.accelerator} (it offers ${accelerators.join(", ")})`,
      fix:
        vm.accelerator === "kvm"
          ? `enable virtualisation and load kvm on ${target}`
          : `install the emulator on ${target}`,
    });
  return results;
}

/** New releases of QEMU drop old machine types, and distributions have types of their own. */
function machineFix({ vm, source, target }: MoveFacts, offered: readonly string[]): string {
  const own = machineType(vm.machine);
  const related = offered.flatMap((name) => machineType(name) ?? []).filter(({ family }) => family === own?.family);
  if (own !== undefined && related.length > 0 && related.every(({ version }) => isOlder(version, own.version)))
    return `upgrade QEMU on ${target}, or give the VM an older machine type at its next cold start`;
  const kind = related.length > 0 ? "a newer machine type" : "a machine type";
  return `give the VM ${kind} that both hosts offer, and shut it down and start it; on ${source}: ${commandLine`virsh edit ${vm.name}`}`;
}

export function memoryFits(facts: MoveFacts): CheckResult {
  const rule = "memory-fits";
  const { vm, target, targetHost, targetMemoryMiB, inFlight } = facts;
  if (vm.needs?.hugePageKiB !== undefined) {
    const message = `${vm.name} uses only huge pages, which the check huge-pages covers`;
    return { rule, severity: "pass", subject: target, message };
  }
  if (!targetHost.known || !targetMemoryMiB.known)
    return { rule, severity: "unknown", subject: target, message: `${target} did not report its memory` };
  const placed = targetHost.value.vms
    .filter((other) => other.id !== vm.id && holdsMemory(other))
    .reduce((sum, other) => sum + ordinaryMemoryMiB(other), 0);
  const coming = inFlight.reduce((sum, move) => sum + move.memoryMiB, 0);
  const { targetAvailableMiB: available, memoryOvercommit } = facts;
  const memoryFreeMiB = Math.max(targetHost.value.memoryFreeMiB, available.known ? available.value : 0);
  const room = memoryRoom({ memoryMiB: targetMemoryMiB.value, memoryFreeMiB, memoryOvercommit }, placed, coming);
  const budget = room.capacityMiB + placed + coming;
  const after = placed + coming + vm.memoryMiB;
  const sum = `${placed} MiB assigned + ${coming} MiB for arriving VMs + ${vm.memoryMiB} MiB for ${vm.name} = ${after} of ${budget} MiB`;
  if (after > budget)
    return {
      rule,
      severity: "block",
      subject: target,
      message: `${target} would be ${after - budget} MiB short of memory: ${sum}`,
      fix: memoryFix(target, room, vm.memoryMiB),
    };
  const freeMiB = Math.max(0, room.freeMiB);
  if (freeMiB < vm.memoryMiB) {
    const message = `only ${freeMiB} MiB are free on ${target}, but ${vm.name} may use ${vm.memoryMiB} MiB`;
    // libvirt does not count all caches that can be freed, such as the cache of ZFS.
    if (!available.known)
      return {
        rule,
        severity: "unknown",
        subject: target,
        message: `${message}; it is unknown whether caches could be freed: ${available.why}`,
        fix: `on ${target}: grep MemAvailable /proc/meminfo`,
      };
    return {
      rule,
      severity: "block",
      subject: target,
      message,
      fix: `free memory on ${target}, or choose another target`,
    };
  }
  return { rule, severity: "pass", subject: target, message: sum };
}
