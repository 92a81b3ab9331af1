import { commandLine } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";

export function hostBoundParts(facts: MoveFacts): readonly CheckResult[] {
  const { vm, target } = facts;
  const results: CheckResult[] = vm.hostDevices.map((device) => ({
    rule: "host-device",
    severity: "block",
    subject: `${vm.name}/${device}`,
    message: `${device} is a device of ${facts.source} and cannot migrate with the VM`,
    fix: "detach the device if the guest can work without it, or migrate the VM while it is off",
  }));
  for (const device of vm.needs?.replaceable ?? [])
    results.push({
      rule: "host-device",
      severity: "warn",
      subject: `${vm.name}/${device}`,
      message: `${device} stays on ${facts.source}: the guest sees it unplugged, and plugged in again if ${target} has the same device`,
    });
  if (results.length === 0)
    results.push({
      rule: "host-device",
      severity: "pass",
      subject: vm.name,
      message: "no device of the host is passed through",
    });
  const full = facts.targetFullFolders?.known === true ? facts.targetFullFolders.value : [];
  if (full.length > 0)
    results.push({
      rule: "host-space",
      severity: "block",
      subject: target,
      message: `libvirt on ${target} cannot write the files of ${vm.name}, because the file system of ${full.join(" and ")} is full or read-only`,
      fix: `free disk space on ${target}, or repair the file system; on ${target}: ${commandLine(["df", "-h", ...full])}; findmnt -O ro`,
    });
  return results;
}
