/** Finds problems of network disks before a start. Unlike files, such disks have no lock that stops a second writer. */
import { TrunklineError, isOlder } from "@trunkline/model";
import type { HostName, Snapshot, Version, VmDescription } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { nameOf } from "../facts/disk-identity.ts";
import { isWrittenTo } from "../facts/disk-place.ts";
import { otherUsersOf } from "../facts/disk-users.ts";
import { isCephImage } from "../facts/network-disks.ts";

export interface StartOnHost {
  readonly world: World;
  readonly snapshot: Snapshot;
  readonly vm: VmDescription;
  readonly host: HostName;
}

/** @returns warnings. @throws vm.no-place if libvirt would refuse the start. */
export async function checkDisksOfStart(start: StartOnHost, signal: AbortSignal): Promise<readonly string[]> {
  return (await Promise.all([volumesOfCephPools(start, signal), otherWriters(start, signal)])).flat();
}

/** libvirt 9.0 refuses volumes of RBD pools (virDomainDiskTranslateSourcePool). Later versions were not tested. */
const firstUntested: Version = { major: 9, minor: 1, patch: 0 };

async function volumesOfCephPools(
  { world, snapshot, vm, host }: StartOnHost,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const volumes = vm.disks.flatMap(({ target, backing }) => (backing.kind === "volume" ? { target, ...backing } : []));
  if (volumes.length === 0) return [];
  const read = await tryRead((async () => await world.hypervisor(host).storagePools?.(signal, "none"))());
  const pools = (read.known ? read.value : undefined) ?? [];
  const volume = volumes.find(({ pool }) => pools.some(({ name, type }) => name === pool && type === "rbd"));
  if (volume === undefined) return [];
  const problem = `the disk ${volume.target} is a volume of the RBD pool ${volume.pool}`;
  const hint = "Define the disk with type='network' and protocol='rbd', as virt-install does.";
  const version = snapshot.hosts.find(({ name }) => name === host)?.figures?.libvirtVersion;
  if (version === undefined || !isOlder(version, firstUntested))
    return [`${problem}, which libvirt may refuse. ${hint}`];
  throw new TrunklineError("vm.no-place", `${vm.name} cannot start on ${host}: ${problem}, which libvirt refuses`, {
    hint,
  });
}

async function otherWriters(
  { world, snapshot, vm, host }: StartOnHost,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const disks = vm.disks.filter((disk) => isWrittenTo(disk) && disk.isShareable !== true && isCephImage(disk.backing));
  const warnings = disks.map(async ({ target, backing }) => {
    const path = nameOf(backing);
    const { vms: users } = await otherUsersOf(world, { id: vm.id, host, path }, signal);
    return users
      .filter((user) =>
        snapshot.vms.some((other) => other.name === user.name && other.host === user.host && other.power !== "shutoff"),
      )
      .map(
        (user) =>
          `${user.name} runs on ${user.host} with ${path}, the image of the disk ${target}. If both use the same Ceph cluster, their writes destroy the data`,
      );
  });
  return (await Promise.all(warnings)).flat();
}
