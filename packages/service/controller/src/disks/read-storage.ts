import { isInStandby, messageOf } from "@trunkline/model";
import type { HostName, SilentHost, Snapshot } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { VmDisks, World } from "@trunkline/ports";
import { forEachHost } from "../concurrency/for-each-host.ts";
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
  await forEachHost(hosts, async ({ name, reach, standby }) => {
    if (reach.kind === "unreachable") {
      silent.push(
        isInStandby({ reach, standby })
          ? { host: name, why: "it is in standby", isInStandby: true }
          : { host: name, why: reach.why },
      );
      return;
    }
    const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.questionMs)]);
    try {
      const answers = [
        poolsOn(world, name, bounded),
        Promise.resolve(world.hypervisor(name).vmDisks?.(bounded, stallTestOf(world.files(name), bounded))),
      ] as const;
      // The host counts as asked until both questions have ended.
      await Promise.allSettled(answers);
      const [own, used] = await Promise.all(answers);
      pools.push(...own);
      if (used !== undefined) disks.set(name, used);
    } catch (error) {
      silent.push({ host: name, why: messageOf(error) });
    }
  });
  return { pools, disks, silent: silent.toSorted((one, other) => (one.host < other.host ? -1 : 1)) };
}
