/** Chooses the hosts of a drill, its guest, and the VMs whose migrations are checked. Pure. */
import type { PlacedVm } from "@trunkline/migration";
import type { Drill, DrillGuest, HostObservation } from "@trunkline/model";
import type { EmulatorOffer } from "@trunkline/ports";
import { folderOf } from "../facts/disks/identify-files.ts";

const limits = {
  /** Enough for a second on a link of 10 Gbit/s. An emulated guest needs seconds to verify each 256 MiB. */
  memoryMiB: { kvm: 2_048, qemu: 256 },
  leastMiB: 64,
  /** Share of a host's free memory that the guest may take. */
  freeShare: 0.25,
  checkedVms: 12,
} as const;

/** An unreachable host takes part, and fails. */
export const leftOutOf = (hosts: readonly HostObservation[]): Drill["leftOut"] =>
  hosts.flatMap(({ name: host, holds: [hold] = [] }) =>
    hold === undefined ? [] : [{ host, why: `it takes no VMs (${hold.kind})` }],
  );

/** Takes the accelerator and the machine type that most hosts offer, so that a host which differs is the one that fails. */
export function guestFor(
  hosts: readonly HostObservation[],
  offers: readonly EmulatorOffer[],
  wantedMiB: number | undefined,
): DrillGuest | null {
  const versioned = offers.flatMap(({ machines }) =>
    [...new Set(machines)].filter((name) => /^pc-(?:q35|i440fx)-[\w.]+$/.test(name)),
  );
  const [best] = [...Map.groupBy(versioned, (name) => name)].toSorted(
    ([one, ofOne], [other, ofOther]) =>
      ofOther.length - ofOne.length || other.localeCompare(one, "en", { numeric: true }),
  );
  if (best === undefined) return null;
  const withKvm = offers.filter(({ accelerators }) => accelerators.includes("kvm"));
  const accelerator = 2 * withKvm.length >= offers.length ? "kvm" : "qemu";
  const freeMiB = Math.min(...hosts.map(({ figures }) => figures?.memoryFreeMiB ?? Infinity));
  const fittingMiB = Math.max(1, Math.floor((freeMiB * limits.freeShare) / limits.leastMiB)) * limits.leastMiB;
  return { accelerator, machine: best[0], memoryMiB: wantedMiB ?? Math.min(limits.memoryMiB[accelerator], fittingMiB) };
}

/** Chooses one VM for each disk folder. Then adds one VM for each host, because hosts can have different processors. */
export function sampleOf(vms: readonly PlacedVm[]): readonly PlacedVm[] {
  const foldersOf = ({ vm }: PlacedVm): string =>
    vm.disks.map(({ backing }) => (backing.kind === "file" ? folderOf(backing.path) : backing.kind)).join();
  const firstOf = (keyOf: (vm: PlacedVm) => string): readonly PlacedVm[] =>
    [...Map.groupBy(vms, keyOf).values()].flatMap((same) => same.slice(0, 1));
  const kinds = [...firstOf(foldersOf), ...firstOf(({ vm, host }) => `${host} ${vm.guestCpu?.mode}`)];
  return [...new Set(kinds)].slice(0, limits.checkedVms);
}
