/** Finds disks that libvirt cannot open at a start. */
import { TrunklineError, isOlder } from "@trunkline/model";
import type { HostName, Snapshot, Version, VmDescription } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";

export interface StartOnHost {
  readonly world: World;
  readonly snapshot: Snapshot;
  readonly vm: VmDescription;
  readonly host: HostName;
}

/** libvirt 9.0 refuses volumes of RBD pools (virDomainDiskTranslateSourcePool). Later versions were not tested. */
const firstUntested: Version = { major: 9, minor: 1, patch: 0 };

/** @returns warnings. @throws vm.no-place if libvirt would refuse the start. */
export async function checkDisksOfStart(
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
