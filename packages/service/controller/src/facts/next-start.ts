import { known } from "@trunkline/migration";
import type { MoveFacts } from "@trunkline/migration";
import type { HostName, Renames } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { tryDisk } from "./disks/disk-proofs.ts";
import { hostNeedsFound } from "./host/host-needs.ts";
import { neededAtNextStart } from "./vm-parts.ts";
import type { VmParts } from "./vm-parts.ts";

/** Looks on the target for the things that only the stored definition of a running VM needs. */
export async function inspectNextStart(
  world: World,
  parts: VmParts,
  [source, target]: readonly [source: HostName, target: HostName],
  signal: AbortSignal,
  renames?: Renames,
): Promise<MoveFacts["nextStart"]> {
  if (!parts.isOff && !parts.stored.known) return parts.stored;
  const vm = neededAtNextStart(parts);
  if (vm === undefined) return undefined;
  const [disks, needs, equipment] = await Promise.all([
    Promise.all(
      vm.disks.map(
        async (disk) =>
          await tryDisk({ source: world.files(source), target: world.files(target) }, disk, signal, renames),
      ),
    ),
    hostNeedsFound(world, [source, target], vm, signal),
    tryRead(world.hypervisor(target).equipment(vm, signal)),
  ]);
  return known({ vm, disks, equipment, ...needs });
}
