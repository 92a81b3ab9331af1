/** Reads the sizes of the disks of many VMs from libvirt's block statistics. */
import { domainState, numberParam, statsFlags, statsGroups, stringParam } from "@trunkline/libvirt";
import type { Connection, ProcedureResult, TypedParam } from "@trunkline/libvirt";
import type { SizedDisk } from "@trunkline/model";
import { systemClock } from "../../system/system-clock.ts";

const limits = {
  /** A VM in a long job delays the answer by one second. */
  attempts: 11,
  pauseMs: 100,
} as const;

type Domain = ProcedureResult<"connectListAllDomains">["domains"][number];
type Size = Pick<SizedDisk, "capacityBytes" | "allocatedBytes">;

/**
 * Sizes by UUID and target name. With `noWait`, libvirt leaves out the sizes of a VM while any other question to its
 * QEMU is open, so such VMs are asked again. Without it, a QEMU that hangs would occupy the connection for 30 seconds.
 */
export async function sizesOf(
  connection: Connection,
  domains: readonly Domain[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, ReadonlyMap<string, Size>>> {
  const sizes = new Map<string, ReadonlyMap<string, Size>>();
  let doms = domains;
  // An empty list would stand for all VMs.
  for (let attempt = 1; attempt <= limits.attempts && doms.length > 0; attempt += 1) {
    if (attempt > 1) await systemClock.sleep(limits.pauseMs, signal);
    const stats = { doms, stats: statsGroups.state | statsGroups.block, flags: statsFlags.noWait };
    const { records } = await connection.call("connectGetAllDomainStats", stats, { signal });
    for (const { dom, params } of records) sizes.set(dom.uuid, sizesIn(params));
    doms = records.filter(({ params }) => wasBusy(params)).map(({ dom }) => dom);
  }
  return sizes;
}

const isOff = (params: readonly TypedParam[]): boolean => numberParam(params, "state.state") === domainState.shutoff;

const wasBusy = (params: readonly TypedParam[]): boolean =>
  !isOff(params) && [...sizesIn(params).values()].every(({ capacityBytes }) => capacityBytes === null);

/**
 * Sizes by target name. For running VMs, `physical` is the allocated size that QEMU reports, and `allocation` the
 * highest written offset. For others, `allocation` is the allocated size (virStorageSourceUpdateBackingSizes).
 */
function sizesIn(params: readonly TypedParam[]): ReadonlyMap<string, Size> {
  const allocated = isOff(params) ? "allocation" : "physical";
  const sizes = new Map<string, Size>();
  for (let at = 0; at < (numberParam(params, "block.count") ?? 0); at += 1) {
    const name = stringParam(params, `block.${at}.name`);
    if (name === undefined) continue;
    sizes.set(name, {
      capacityBytes: numberParam(params, `block.${at}.capacity`) ?? null,
      allocatedBytes: numberParam(params, `block.${at}.${allocated}`) ?? null,
    });
  }
  return sizes;
}
