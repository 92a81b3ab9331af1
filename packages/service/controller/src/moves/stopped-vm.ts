/**
 * Moves a VM that is off: its local disks, its firmware and TPM files, then its definition. The source keeps all of them
 * until the target has the definition, and its disk files after that.
 */
import { isDeepStrictEqual } from "node:util";
import { TrunklineError } from "@trunkline/model";
import type { DomainState, MoveRequest, VmId } from "@trunkline/model";
import type { Hypervisor, World } from "@trunkline/ports";
import { moveDefinitionWithFiles } from "../definitions/vm-files.ts";
import { diskProgress } from "../state/move-events.ts";
import type { MoveObserver } from "../state/move-observer.ts";
import { StoppedDisks, endStoppedCopies } from "./copy/stopped-disks.ts";

const limits = {
  /** Refusals after which the definition stays on the target. A single one may come from another job of libvirt. */
  removals: 3,
} as const;

interface StoppedMove {
  readonly observer?: Pick<MoveObserver, "progress" | "remark"> | undefined;
  /** Aborting ends the move, unless the target is already getting the definition. */
  readonly cancelled: AbortSignal;
  readonly onTarget?: TargetDefinition;
}

export async function moveStoppedVm(
  world: World,
  request: MoveRequest,
  { observer, cancelled, onTarget }: StoppedMove,
  signal: AbortSignal,
): Promise<void> {
  const { vm, vmName: name, source, target, plan, renames } = request;
  const move = async (beforeCommit?: () => Promise<void>): Promise<void> => {
    onTarget?.noteSending();
    await moveDefinitionWithFiles(world, [source, target], { id: vm, name, renames, beforeCommit }, signal);
  };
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

/** Remembers what this process has done with the definition on the target, which the target's answers do not show. */
export class TargetDefinition {
  #isUnsent = false;
  readonly #refusals: string[] = [];

  /** Only the process that begins a move knows that nothing was sent before. */
  noteBeginning(): void {
    this.#isUnsent = true;
  }

  noteSending(): void {
    this.#isUnsent = false;
  }

  /** @throws host.failed, host.unreachable. */
  async remove(target: Hypervisor, vm: VmId, signal: AbortSignal): Promise<void> {
    try {
      await removeDefinition(target, vm, signal);
    } catch (error) {
      if (error instanceof TrunklineError && error.code === "host.failed") this.#refusals.push(error.message);
      throw error;
    }
  }

  addTo(state: DomainState): DomainState {
    if (state.kind === "unreachable" && this.#isUnsent) return { ...state, gotNoDefinition: true };
    const whyNotRemoved = this.#refusals[limits.removals - 1];
    return state.kind === "present" && whyNotRemoved !== undefined ? { ...state, whyNotRemoved } : state;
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
