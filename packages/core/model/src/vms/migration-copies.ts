import type { VmObservation } from "../records/vm.ts";

type Copy = Pick<VmObservation, "id" | "power" | "reason" | "isLastSeen">;

/**
 * Leaves out the paused copy of each VM that migrates and runs on the other host. Every other second copy stays,
 * because it needs attention.
 */
export function withoutMigrationCopies<Vm extends Copy>(vms: readonly Vm[]): readonly Vm[] {
  if (!vms.some(isPausedByMigration)) return vms;
  const running = new Set(vms.filter((vm) => vm.power === "running" && !vm.isLastSeen).map(({ id }) => id));
  return vms.filter((vm) => !isPausedByMigration(vm) || !running.has(vm.id));
}

const isPausedByMigration = ({ power, reason }: Copy): boolean =>
  power === "paused" && (reason === "migration" || reason === "postcopy");
