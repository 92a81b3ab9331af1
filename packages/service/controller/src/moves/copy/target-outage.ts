/**
 * Detects a target that was restarted during the move. Its copy of the VM is gone, whether or not the VM ran there, and libvirt answers like a host that never
 * had a copy.
 */
import type { DomainState, MoveRequest } from "@trunkline/model";
import type { Journal, World } from "@trunkline/ports";
import { hasStartedSince } from "../../hosts/host-uptime.ts";

/**
 * Adds to the target's state whether the target was off since the move began. Checks this only if the source's copy
 * would otherwise be resumed.
 */
export async function withOutage(
  world: World,
  journal: Journal,
  { id, target: host }: MoveRequest,
  { source, target }: { readonly source: DomainState; readonly target: DomainState },
  signal: AbortSignal,
): Promise<DomainState> {
  const isEmpty = target.kind === "absent" || (target.kind === "present" && target.power === "shutoff");
  if (!isEmpty || source.kind !== "present" || source.power !== "paused" || source.reason !== "migration")
    return target;
  const begun = (await journal.transitions(id)).findLast(({ event }) => event?.kind === "start");
  if (begun === undefined || (await hasStartedSince(world, host, begun.at, signal)) !== true) return target;
  return { kind: "absent", wasHostOff: true };
}
