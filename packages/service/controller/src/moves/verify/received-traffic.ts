/** Watches the counters of a VM's NIC. This needs no shell and no address of the guest. */
import { known, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { MoveRequest } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";

const limits = {
  polls: 20,
  pollMs: 1_000,
  /** More than the host's own bridge sends in that time, for example for spanning tree. */
  bytes: 2_000,
} as const;

/** A VM that receives this much gets ten times `limits.bytes` during the test. */
export const visibleRxBps = 8_000;

export async function receivesTraffic(
  world: World,
  { vm, target }: MoveRequest,
  signal: AbortSignal,
): Promise<Known<boolean>> {
  let first: number | undefined;
  for (let poll = 0; poll <= limits.polls; poll += 1) {
    if (poll > 0) await world.clock.sleep(limits.pollMs, signal);
    const survey = await tryRead(world.hypervisor(target).survey(new Map(), signal));
    if (!survey.known) return survey;
    const bytes = survey.value.vms.find(({ id }) => id === vm)?.rxBytes;
    // libvirt reports no counters until the migration's job has ended.
    if (bytes === undefined) continue;
    first ??= bytes;
    if (bytes - first >= limits.bytes) return known(true);
  }
  return first === undefined ? unknown(`${target} reports no counters of the VM`) : known(false);
}
