import type { MoveRequest } from "@trunkline/model";
import type { Arrival } from "@trunkline/scheduler";
import type { MoveContext } from "./judged-move.ts";

/** Pending batch moves of VMs that a rule keeps together with this VM. They do not break the rule. */
export function followersOf(
  { snapshot, planned = [] }: Pick<MoveContext, "snapshot" | "planned">,
  { vm, target }: MoveRequest,
): readonly Arrival[] {
  const binding = snapshot.rules.filter(({ kind, vms }) => kind === "together" && vms.some(({ id }) => id === vm));
  const others = new Set(binding.flatMap(({ vms }) => vms.map(({ id }) => id)));
  return planned.filter((one) => one.target === target && one.vm !== vm && others.has(one.vm));
}
