/** Adds what the checks need to know about a migration that libvirt on the source drives. */
import { unknown } from "@trunkline/migration";
import type { MoveFacts } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { World } from "@trunkline/ports";
import { isWrittenTo } from "./disks/disk-place.ts";

/** @param isOwnVm this controller runs inside the VM and is paused with it, so only the source can drive the migration. */
export async function withPeerFacts<Facts extends MoveFacts>(
  world: World,
  facts: Facts,
  isOwnVm: boolean,
  signal: AbortSignal,
): Promise<Facts> {
  if (!isOwnVm && facts.driver !== "peer-to-peer") return facts;
  const uri = world.inventory.hosts.find(({ name }) => name === facts.target)?.peerUri;
  const [login, isLocked = false] = await Promise.all([
    uri === undefined ? undefined : world.system(hostName(facts.source))?.openLibvirt(uri, signal),
    isOwnVm ? isLockedAgainstSecondCopy(world, facts, signal) : undefined,
  ]);
  return {
    ...facts,
    driver: "peer-to-peer",
    ...(uri !== undefined && { peer: { uri, login: login ?? unknown(noShell) } }),
    ...(isOwnVm && { controllerVm: { hasPeerUri: uri !== undefined, isLocked } }),
  };
}

/** One locked disk suffices, because a QEMU that cannot take all its locks does not continue the guest. */
async function isLockedAgainstSecondCopy(world: World, facts: MoveFacts, signal: AbortSignal): Promise<boolean> {
  const hosts = [hostName(facts.source), hostName(facts.target)] as const;
  const exclusive = facts.vm.disks.filter((disk) => isWrittenTo(disk) && disk.isShareable !== true);
  const paths = exclusive.flatMap(({ backing }) => (backing.kind === "file" ? backing.path : []));
  const [configs, locks] = await Promise.all([
    Promise.all(hosts.map(async (host) => await world.system(host)?.qemuConfig(signal))),
    // The target sees the lock of the source's QEMU only if locks work between the hosts.
    Promise.all(paths.map(async (path) => await world.files(hosts[1])?.isLocked(path, signal))),
  ]);
  // libvirt's lock managers leave out network disks.
  const isManaged = exclusive.some(({ backing }) => backing.kind === "file" || backing.kind === "block");
  const hasManager = configs.every((config) => config?.known === true && config.value.lockManager !== undefined);
  return (isManaged && hasManager) || locks.some((lock) => lock?.known === true && lock.value);
}
