/** Gives a cluster VMs from 1 GiB to 1 TiB, whose starts and exits take up to minutes. */
import { SeededRandom } from "@trunkline/simulator";
import type { ClusterSpec, VmSpec } from "@trunkline/simulator";

/** Uses a separate random sequence, so that the rest of the run stays the same. */
const apart = 17_000_023;

/** Guests use as little memory as before, to migrate quickly. */
export function withLargeVms(spec: ClusterSpec, seed: number): ClusterSpec {
  const random = new SeededRandom(seed + apart);
  const vms = spec.vms.map((vm): VmSpec => {
    const memoryGiB = 2 ** random.below(11);
    const startMs = (0.2 + 0.8 * random.next()) * (10_000 + 300 * memoryGiB);
    const used = {
      memoryInUseMiB: vm.memoryInUseMiB ?? vm.memoryMiB,
      workingSetMiB: vm.workingSetMiB ?? vm.memoryMiB / 8,
    };
    return { ...vm, ...used, memoryMiB: 1_024 * memoryGiB, startMs, exitMs: startMs / 3 };
  });
  // Each host has room for all VMs and for copies of them.
  const memoryMiB = 2 * vms.reduce((sum, vm) => sum + vm.memoryMiB, 8_192);
  return { ...spec, vms, hosts: spec.hosts.map((host) => ({ ...host, memoryMiB })) };
}
