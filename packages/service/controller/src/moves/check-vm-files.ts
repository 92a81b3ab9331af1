/** Checks the files that libvirt does not move with a VM that is off or paused. */
import type { CheckResult, HostName, VmSummary } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { readUefiVariables, readVmFiles } from "../definitions/vm-files.ts";
import type { VmFiles } from "../definitions/vm-files.ts";

export async function checkStoppedFiles(
  world: World,
  vm: VmSummary,
  target: HostName,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const { id, name, host } = vm;
  const stored = await tryRead(world.hypervisor(host).storedDefinition(id, signal));
  if (stored.known && stored.value?.hasSavedMemory === true)
    return [
      {
        rule: "saved-memory",
        severity: "block",
        subject: name,
        message: `the memory of ${name} was saved on ${host} when the VM was stopped`,
        fix: `start ${name}: the guest continues, and can then be migrated with its memory`,
      },
    ];
  return await checkCopy(world, vm, target, readVmFiles(world, host, id, signal), "");
}

export async function checkPausedFiles(
  world: World,
  vm: VmSummary,
  target: HostName,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const reading = readUefiVariables(world, vm.host, vm.id, signal).then((uefiVariables) => ({ uefiVariables }));
  return await checkCopy(world, vm, target, reading, `resume ${vm.name} first, or `);
}

async function checkCopy(
  world: World,
  { name, host }: VmSummary,
  target: HostName,
  reading: Promise<VmFiles>,
  otherFix: string,
): Promise<readonly CheckResult[]> {
  const files = await tryRead(reading);
  const known = { rule: "vm-files", subject: name } as const;
  const fix = `${otherFix}give ${host} and ${target} a shell in the inventory, whose user may run sudo without a password`;
  if (!files.known) return [{ ...known, severity: "block", message: files.why, fix }];
  const { uefiVariables, tpmState } = files.value;
  const kinds = [
    ...(uefiVariables === undefined ? [] : ["UEFI variables"]),
    ...(tpmState === undefined ? [] : ["TPM state"]),
  ].join(" and ");
  if (kinds === "") return [];
  return world.firmware(target) === undefined
    ? [{ ...known, severity: "block", message: `${kinds} of ${name} cannot be written on ${target}`, fix }]
    : [{ ...known, severity: "pass", message: `${kinds} of ${name} are copied to ${target}` }];
}
