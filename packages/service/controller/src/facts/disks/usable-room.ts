import { dirname } from "node:path";
import type { HostName } from "@trunkline/model";
import type { StorageRoom, World } from "@trunkline/ports";

/** Returns the room for an image. libvirt counts blocks that are reserved for root as free, but QEMU cannot use them. */
export async function usableRoomFor(
  world: Pick<World, "hypervisor" | "storage">,
  host: HostName,
  path: string,
  signal: AbortSignal,
): Promise<StorageRoom | undefined> {
  const [room, space] = await Promise.all([
    world.hypervisor(host).roomFor(path, signal),
    world.storage(host)?.fileSystemSpace(dirname(path), signal),
  ]);
  if (room === undefined || space?.known !== true) return room;
  return { ...room, availableBytes: Math.min(room.availableBytes, space.value.freeBytes) };
}
