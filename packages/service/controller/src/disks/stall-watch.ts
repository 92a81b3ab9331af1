/**
 * Finds VMs whose storage does not answer. libvirt reports such VMs as running, and asking their QEMU would freeze them.
 * So a separate process on each host reads one image of each storage.
 */
import type { DiskBacking, HostName, Snapshot, VmDisk, VmId } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { storageAnswers, storageOf } from "../facts/disks/stalled-storage.ts";
import type { StoppedByDisk } from "../plane/storage-plane.ts";

const limits = {
  /** Interval between tests of a storage that has answered. */
  testMs: 30_000,
  /** Number of tests in a row without an answer that raise the alarm. */
  silentTests: 2,
  /** Leaves sessions of a host's ssh connection for other commands. */
  testsPerHost: 4,
} as const;

export type DisksOf = (vm: VmId) => readonly Pick<VmDisk, "target" | "backing">[];

interface LastTest {
  readonly atMs: number;
  readonly silentTests: number;
}

interface Storage {
  readonly key: string;
  readonly host: HostName;
  readonly backing: DiskBacking;
}

export class StallWatch {
  readonly #world: Pick<World, "files" | "clock">;
  readonly #disksOf: DisksOf;
  #tests: ReadonlyMap<string, LastTest> = new Map();

  constructor(world: Pick<World, "files" | "clock">, disksOf: DisksOf) {
    this.#world = world;
    this.#disksOf = disksOf;
  }

  /** Tests the storage that is due, and returns the disks on silent storage. */
  async round({ vms }: Pick<Snapshot, "vms">, signal: AbortSignal): Promise<readonly StoppedByDisk[]> {
    const disks = vms
      .filter(({ power, isLastSeen }) => power === "running" && !isLastSeen)
      .flatMap(({ id: vm, name: vmName, host }) =>
        this.#disksOf(vm).flatMap(({ target, backing }) => {
          const storage = storageOf(backing);
          return storage === undefined ? [] : { vm, vmName, host, target, backing, storage, key: `${host} ${storage}` };
        }),
      );
    const storages = new Map(disks.toReversed().map((disk) => [disk.key, disk]));
    const tests = new Map<string, LastTest>();
    const testers = [...Map.groupBy([...storages.values()], ({ host }) => host).values()].flatMap((own) => {
      const waiting = own.values();
      return own.slice(0, limits.testsPerHost).map(async () => {
        for (const storage of waiting) tests.set(storage.key, await this.#test(storage, signal));
      });
    });
    await Promise.all(testers);
    this.#tests = tests;
    return disks
      .filter(({ key }) => (tests.get(key)?.silentTests ?? 0) >= limits.silentTests)
      .map(({ vm, vmName, host, target, storage }) => ({ vm, vmName, host, target, storage, reason: "silent" }));
  }

  async #test({ key, host, backing }: Storage, signal: AbortSignal): Promise<LastTest> {
    const last = this.#tests.get(key) ?? { atMs: -Infinity, silentTests: 0 };
    const atMs = this.#world.clock.nowMs();
    if (last.silentTests === 0 && atMs - last.atMs < limits.testMs) return last;
    const answers = await storageAnswers(this.#world.files(host), backing, signal);
    if (!answers.known) return { ...last, atMs };
    return { atMs, silentTests: answers.value ? 0 : last.silentTests + 1 };
  }
}
