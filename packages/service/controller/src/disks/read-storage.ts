import { isInStandby, messageOf } from "@trunkline/model";
import type { HostName, SilentHost, Snapshot } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { VmDisks, World } from "@trunkline/ports";
import { stallTestOf } from "../facts/disks/stalled-storage.ts";
import { poolsOn } from "./inspect-pools.ts";
import type { HostPool } from "./inspect-pools.ts";

export interface HostStorages {
  readonly pools: readonly HostPool[];
  readonly disks: ReadonlyMap<HostName, readonly VmDisks[]>;
  readonly silent: readonly SilentHost[];
}

/** Never rejects because a host fails or does not answer. */
export async function readStorage(
  world: World,
  { hosts }: Pick<Snapshot, "hosts">,
  signal: AbortSignal,
): Promise<HostStorages> {
  const pools: HostPool[] = [];
  const disks = new Map<HostName, readonly VmDisks[]>();
  const silent: SilentHost[] = [];
  const waiting = hosts.values();
  const askOneByOne = async (): Promise<void> => {
    for (const { name, reach, standby } of waiting) {
      if (reach.kind === "unreachable") {
        silent.push(
          isInStandby({ reach, standby })
            ? { host: name, why: "it is in standby", isInStandby: true }
            : { host: name, why: reach.why },
        );
        continue;
      }
      const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.questionMs)]);
      try {
        const [own, used] = await Promise.all([
          poolsOn(world, name, bounded),
          world.hypervisor(name).vmDisks?.(bounded, stallTestOf(world.files(name), bounded)),
        ]);
        pools.push(...own);
        if (used !== undefined) disks.set(name, used);
      } catch (error) {
        silent.push({ host: name, why: messageOf(error) });
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(sharedLimits.hostsAskedAtOnce, hosts.length) }, askOneByOne));
  return { pools, disks, silent: silent.toSorted((one, other) => (one.host < other.host ? -1 : 1)) };
}
