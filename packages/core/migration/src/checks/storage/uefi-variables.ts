import { commandLine } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";

/**
 * A VM that arrives or starts writes its UEFI variables to the path in its definition. Another VM may have this path:
 * `virsh domrename` keeps the file's name.
 */
export function variablesNotOverwritten({ vm, target, variablesUsers }: MoveFacts): readonly CheckResult[] {
  const [user] = variablesUsers?.vms ?? [];
  const [unasked] = variablesUsers?.unasked ?? [];
  const about = { rule: "identity-collision", severity: "block", subject: vm.name } as const;
  const file = `${vm.variablesPath} on ${target}`;
  if (user !== undefined) {
    const message = `the UEFI variables of ${vm.name} would overwrite ${file}, which ${user.name} uses`;
    const fix = `choose another target, or give one of the VMs its own file; on ${target}: ${commandLine`virsh edit ${user.name}`}`;
    return [{ ...about, message, fix }];
  }
  if (unasked === undefined) return [];
  const message = `it is unknown whether another VM keeps its UEFI variables in ${file}: ${unasked.why}`;
  return [{ ...about, message, fix: `try again when ${target} answers` }];
}
