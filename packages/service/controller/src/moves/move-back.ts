/** Returns a VM that an optional migration has cut off. */
import type { MoveRequest, Snapshot } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import type { WakeFor } from "../state/wake-for.ts";
import type { MoveQueue } from "./move-queue.ts";
import { moveRequest } from "./move-request.ts";
import { defaultMoveOptions } from "./planned-verdict.ts";

export interface MoveBackOptions {
  readonly world: World;
  readonly snapshot: Snapshot;
  readonly queue: Pick<MoveQueue, "request" | "unfinished">;
  readonly wakeFor: WakeFor;
}

/** The VM goes where it was before, and its packets cannot get there from the host that cuts it off. */
const accept = ["placement-rules", "vlan-heard", "network-mapping"];

export async function moveBack(
  { world, snapshot, queue, wakeFor }: MoveBackOptions,
  { id, vm, vmName, source, target, asked }: MoveRequest,
): Promise<void> {
  if (queue.unfinished.all().some((move) => move.vm === vm && move.id !== id)) return;
  // This also ends a standby for which the VM has left.
  await wakeFor([source], vmName);
  const why = `the VM may be cut off on ${target}`;
  const spec = { ...defaultMoveOptions, priority: asked.priority + 1, vm, target: source, accept };
  await queue.request(
    moveRequest(world, snapshot, spec, { by: asked.by, origin: "drs", outlivesProcess: true, why, undoes: id }),
  );
}
