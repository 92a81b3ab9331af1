/**
 * Converts the CPU shares and limits of resource pools into settings of single VMs, which is all that a host can
 * enforce. Pure.
 *
 * INVARIANTS
 * - The limits of the VMs in a pool add up to no more than the limit of the pool, on whichever hosts they run.
 * - The part of a pool's limit that idle VMs do not need goes to its busy VMs.
 */
import type { CpuControl, ResourceClaim, ResourcePool, VmId, VmObservation } from "@trunkline/model";
import { sumOf } from "../sum-of.ts";
import { divide } from "./divide.ts";
import { sharesOf } from "./shares.ts";

type RunningVm = Pick<VmObservation, "id" | "vcpus" | "cpuUsedRatio">;

/** A VM may use this multiple of its last use, so that a VM at its limit gets more in the next round. */
const headroom = 2;
/** Demands are rounded up to this many threads, so that small changes of the load change no limit. */
const stepThreads = 0.1;

interface Member {
  readonly shares: number;
  readonly limit: number;
  /** Threads that the member needs now, and the most that it could use. */
  readonly needed: number;
  readonly most: number;
  readonly reserved: number;
  readonly vm?: VmId;
  readonly members: readonly Member[];
}

/** @returns an entry for each running VM that is in a pool. */
export function cpuControlsOf(
  pools: readonly ResourcePool[],
  running: readonly RunningVm[],
): ReadonlyMap<VmId, CpuControl> {
  const vms = new Map(running.map((vm) => [vm.id, vm]));
  const poolMember = (pool: ResourcePool): Member => {
    const members = [
      ...pool.vms.flatMap(({ id, cpu }) => {
        const vm = vms.get(id);
        return vm === undefined ? [] : [vmMember(vm, cpu)];
      }),
      ...pools
        .filter(({ parent }) => parent === pool.name)
        .map(poolMember)
        .filter((inner) => inner.members.length > 0),
    ];
    const limit = pool.cpu.limit ?? Infinity;
    const total = (figure: "needed" | "most" | "reserved"): number => sumOf(members, (member) => member[figure]);
    return {
      shares: sharesOf(pool.cpu, "cpu"),
      limit,
      needed: Math.min(limit, total("needed")),
      most: Math.min(limit, total("most")),
      reserved: Math.max(pool.cpu.reservation, total("reserved")),
      members,
    };
  };
  const controls = new Map<VmId, CpuControl>();
  const handOut = ({ vm, limit, members }: Member, shares: number, given: number): void => {
    const threads = Math.min(limit, given);
    if (vm !== undefined) {
      // Rounds down, after a margin for the errors of floating-point numbers.
      const limitThreads = threads === Infinity ? null : Math.floor(threads * 1_000 + 1e-6) / 1_000;
      controls.set(vm, { shares: Math.max(1, Math.round(shares)), limitThreads });
      return;
    }
    const parts = partsOf(threads, members);
    const allShares = sumOf(members, (member) => member.shares);
    for (const [at, member] of members.entries()) handOut(member, (shares * member.shares) / allShares, parts[at] ?? 0);
  };
  for (const top of pools.filter(({ parent }) => parent === null).map(poolMember)) handOut(top, top.shares, Infinity);
  return controls;
}

/** Hosts limit each vCPU to an equal part. So a VM whose whole load is on one vCPU needs that load for every vCPU. */
function vmMember({ id, vcpus, cpuUsedRatio }: RunningVm, claim: ResourceClaim): Member {
  const limit = claim.limit ?? Infinity;
  const most = Math.min(vcpus, limit);
  const busiestVcpu = (cpuUsedRatio ?? 1) * vcpus;
  const steps = Math.max(1, Math.ceil((headroom * busiestVcpu * vcpus) / stepThreads));
  const needed = Math.min(most, steps * stepThreads);
  const shares = sharesOf(claim, "cpu", vcpus);
  return { vm: id, shares, limit, needed, most, reserved: claim.reservation, members: [] };
}

/** Divides by shares among those that need it, then the rest among all. */
function partsOf(threads: number, members: readonly Member[]): readonly number[] {
  if (threads === Infinity) return members.map(() => Infinity);
  const first = divide(
    threads,
    members.map(({ shares, reserved, needed }) => ({ shares, least: Math.min(reserved, needed), most: needed })),
  );
  return divide(
    threads,
    members.map(({ shares, most }, at) => ({ shares, least: first[at] ?? 0, most })),
  );
}
