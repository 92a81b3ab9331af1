/**
 * Moves a VM that is off: its local disks, its firmware and TPM files, then its definition. The source keeps all of them
 * until the target has the definition, and its disk files after that.
 */
import { isDeepStrictEqual } from "node:util";
import { TrunklineError } from "@trunkline/model";
import type { MoveRequest, VmId } from "@trunkline/model";
import type { Hypervisor, World } from "@trunkline/ports";
import { moveDefinitionWithFiles } from "../definitions/vm-files.ts";
import { diskProgress } from "../state/move-events.ts";
import type { MoveObserver } from "../state/move-observer.ts";
import { StoppedDisks, endStoppedCopies } from "./copy/stopped-disks.ts";

interface StoppedMove {
  readonly observer?: Pick<MoveObserver, "progress" | "remark"> | undefined;
  /** Aborting ends the move, unless the target is already getting the definition. */
  readonly cancelled: AbortSignal;
}

export async function moveStoppedVm(
  world: World,
  request: MoveRequest,
  { observer, cancelled }: StoppedMove,
  signal: AbortSignal,
): Promise<void> {
  const { vm, vmName: name, source, target, plan, renames } = request;
  const move = async (beforeCommit?: () => Promise<void>): Promise<void> =>
    await moveDefinitionWithFiles(world, [source, target], { id: vm, name, renames, beforeCommit }, signal);
  if (plan?.disks === undefined) return await move();
  const copying = AbortSignal.any([signal, cancelled]);
  const definedDisks = async () => (await world.hypervisor(source).describeVm(vm, copying))?.disks;
  const disks = new StoppedDisks(world, request, (text) => observer?.remark(text));
  const totalBytes = plan.disks.reduce((sum, { allocatedBytes }) => sum + allocatedBytes, 0);
  const beganMs = world.clock.nowMs();
  const report = (copiedBytes: number): void =>
    observer?.progress(diskProgress(world.clock.nowMs() - beganMs, { copiedBytes, totalBytes }));
  try {
    const before = await definedDisks();
    await disks.copy(report, copying);
    await move(async () => {
      const [now] = await Promise.all([definedDisks(), disks.requireNewest(copying)]);
      if (!isDeepStrictEqual(now, before))
        throw new TrunklineError("host.failed", `the disks in the definition of ${name} changed during the copy`);
    });
  } finally {
    await endStoppedCopies(world, request);
  }
}

/** @throws host.failed if the VM is not off. */
export async function removeDefinition(hypervisor: Hypervisor, vm: VmId, signal: AbortSignal): Promise<void> {
  const state = await hypervisor.domainState(vm, signal);
  if (state.kind === "absent") return;
  if (state.kind === "unreachable" || state.power !== "shutoff")
    throw new TrunklineError(
      "host.failed",
      `the definition on ${hypervisor.host} was not removed, because it is in use`,
    );
  await hypervisor.undefine(vm, signal);
}
