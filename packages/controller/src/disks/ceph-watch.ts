/**
 * Finds VMs whose Ceph storage does not answer. libvirt reports such VMs as running, and asking their QEMU would freeze
 * them. So a separate process on each host opens one image of each Ceph pool.
 */
import { grouped } from "@trunkline/model";
import type { NetworkBacking, Snapshot, VmId } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import type { StoppedByDisk } from "../plane/storage-plane.ts";

const limits = {
  /** Interval between tests of a storage that has answered. */
  testMs: 30_000,
  /** Number of tests in a row without an answer that raise the alarm. */
  silentTests: 2,
} as const;

export type CephDisksOf = (vm: VmId) => readonly { readonly target: string; readonly image: NetworkBacking }[];

interface LastTest {
  readonly atMs: number;
  readonly silentTests: number;
}

export class CephWatch {
  readonly #world: Pick<World, "files" | "clock">;
  readonly #disksOf: CephDisksOf;
  #tests: ReadonlyMap<string, LastTest> = new Map();

  constructor(world: Pick<World, "files" | "clock">, disksOf: CephDisksOf) {
    this.#world = world;
    this.#disksOf = disksOf;
  }

  /** Tests the storage that is due, and returns the disks on silent storage. */
  async round({ vms }: Pick<Snapshot, "vms">, signal: AbortSignal): Promise<readonly StoppedByDisk[]> {
    const disks = vms
      .filter(({ power, isLastSeen }) => power === "running" && !isLastSeen)
      .flatMap(({ id: vm, name: vmName, host }) => this.#disksOf(vm).map((disk) => ({ vm, vmName, host, ...disk })));
    const storages = grouped(disks, ({ host, image: { name, hosts, cephClient } }) =>
      JSON.stringify([host, name.split("/")[0], hosts, cephClient]),
    );
    const tests = [...storages].map(async ([key, [first]]): Promise<readonly [string, LastTest]> => {
      const last = this.#tests.get(key) ?? { atMs: -Infinity, silentTests: 0 };
      const atMs = this.#world.clock.nowMs();
      if (first === undefined || (last.silentTests === 0 && atMs - last.atMs < limits.testMs)) return [key, last];
      const access = await this.#world.files(first.host)?.openCephImage(first.image, signal);
      if (access?.known !== true) return [key, { ...last, atMs }];
      return [key, { atMs, silentTests: access.value.kind === "silent" ? last.silentTests + 1 : 0 }];
    });
    this.#tests = new Map(await Promise.all(tests));
    return [...storages]
      .filter(([key]) => (this.#tests.get(key)?.silentTests ?? 0) >= limits.silentTests)
      .flatMap(([, own]) =>
        own.map(({ vm, vmName, host, target }) => ({ vm, vmName, host, target, reason: "silent" })),
      );
  }
}
