/** Duties of a hypervisor that copies disks on its host. Every clause leaves the VM running, without a copy. */
import type { HostName, VmId } from "@trunkline/model";
import type { DiskImageRef, DiskJobs, DiskPlaces, Hypervisor, PoolFolder, World } from "@trunkline/ports";
import { limits } from "./limits.ts";
import { demand, demandEqual, demandRefusal, never, unknownVm } from "./clause.ts";

export interface DiskHarness {
  readonly world: World;
  readonly host: HostName;
  readonly vm: VmId;
  readonly target: string;
  /** Folder of a storage pool. Each clause gets an empty one, or uses names that no other clause uses. */
  readonly folder: string;
}

export interface DiskClause {
  readonly duty: string;
  readonly check: (harness: DiskHarness) => Promise<void>;
}

export const diskContract: readonly DiskClause[] = [
  {
    duty: "a disk is switched to its copy, which the guest and the next start then use",
    check: async (harness) => {
      const { vm, target } = harness;
      const host = hypervisorOf(harness);
      const before = await placesOf(harness);
      demandEqual([before.live?.path, before.copy], [before.stored?.path, undefined], "the images before the copy");
      const to = await startCopy(harness, "switched.qcow2");
      await demandPlaces(harness, "the copy is ready", ({ copy }) => copy?.isReady === true);
      const ready = await placesOf(harness);
      demandEqual(
        [ready.live, ready.stored, ready.copy?.to],
        [before.live, before.stored, to],
        "the images until then",
      );
      await host.suspend(vm, never);
      demandEqual((await placesOf(harness)).power, "paused", "the state of the paused guest");
      await host.switchDisk(vm, target, never);
      const after = { power: "paused", live: to, stored: to } as const;
      demandEqual(await placesOf(harness), after, "the images after the switch");
      await host.storeLiveDisk(vm, target, never);
      demandEqual(await placesOf(harness), after, "the images after storing the same image again");
      await host.resume(vm, never);
      const paths = (await host.activeImages(never)).get(vm);
      demand(paths?.includes(to.path) === true, "the new image is active");
      const open = (await host.openDisks([vm], never)).get(vm)?.find((disk) => disk.target === target)?.backing;
      demandEqual(open !== undefined && "path" in open ? open.path : open, to.path, "the open disk");
    },
  },
  {
    duty: "a limited copy can be cancelled but not switched to, and its image stays on the host",
    check: async (harness) => {
      const { vm, target } = harness;
      const host = hypervisorOf(harness);
      const before = await placesOf(harness);
      const to = await startCopy(harness, "cancelled.qcow2", slowBps);
      const { copy } = await placesOf(harness);
      demandEqual([copy?.to, copy?.isReady], [to, false], "the running copy");
      demand((copy?.copiedBytes ?? 0) < (copy?.totalBytes ?? 0), "the copy is not complete");
      await host.limitDiskCopy(vm, target, 2 * slowBps, never);
      await demandRefusal(host.switchDisk(vm, target, never), "host.failed", "a switch to an incomplete copy");
      await host.cancelDiskCopy(vm, target, never);
      await host.cancelDiskCopy(vm, target, never);
      demandEqual(await placesOf(harness), before, "the images after the cancellation");
      demand((await host.roomFor(to.path, never))?.hasFile === true, "the new image stays");
      await host.removeVolume(to.path, never);
    },
  },
  {
    duty: "a folder lists a marker only while it exists, also with two users at once",
    check: async (harness) => {
      const look = async (folder: PoolFolder): Promise<void> => {
        const name = await folder.withMarker(async (marker) => {
          await folder.refresh();
          demand((await folder.file(marker))?.modifiedNs !== undefined, "the marker is listed with its time");
          return marker;
        });
        await folder.refresh();
        demandEqual(await folder.file(name), undefined, "the marker after the work");
      };
      await Promise.all([0, 1].map(async () => await hypervisorOf(harness).inFolder(harness.folder, look, never)));
    },
  },
  {
    duty: "a volume is not created over an existing image, and unknown VMs and disks have no images",
    check: async (harness) => {
      const host = hypervisorOf(harness);
      const volume = { path: `${harness.folder}/twice.qcow2`, format: "qcow2", capacityBytes: 2 ** 20 };
      await host.createVolume(volume, never);
      await demandRefusal(host.createVolume(volume, never), "host.failed", "creating an existing volume");
      await host.removeVolume(volume.path, never);
      demandEqual(await host.diskPlaces(unknownVm, harness.target, never), undefined, "the images of an unknown VM");
      demandEqual(await host.diskPlaces(harness.vm, "vdz", never), undefined, "the images of an unknown disk");
    },
  },
];

const slowBps = 8e6;

function hypervisorOf({ world, host }: DiskHarness): Hypervisor & DiskJobs {
  const hypervisor = world.hypervisor(host);
  demand(copiesDisks(hypervisor), "the host supports copies of disks");
  return hypervisor;
}

const copiesDisks = (hypervisor: Hypervisor): hypervisor is Hypervisor & DiskJobs =>
  hypervisor.startDiskCopy !== undefined;

async function placesOf(harness: DiskHarness): Promise<DiskPlaces> {
  const places = await hypervisorOf(harness).diskPlaces(harness.vm, harness.target, never);
  demand(places !== undefined, "the VM has the disk");
  return places;
}

async function startCopy(harness: DiskHarness, name: string, rateBps?: number): Promise<DiskImageRef> {
  const { vm, target, folder } = harness;
  const host = hypervisorOf(harness);
  const to = { kind: "file", path: `${folder}/${name}`, format: "qcow2" } as const;
  const capacityBytes = (await host.diskSizes(vm, [target], never))?.[0]?.capacityBytes ?? 0;
  await host.createVolume({ path: to.path, format: to.format, capacityBytes }, never);
  await host.startDiskCopy({ vm, target, to, capacityBytes, rateBps }, never);
  return to;
}

async function demandPlaces(
  harness: DiskHarness,
  expectation: string,
  isTrue: (places: DiskPlaces) => boolean,
): Promise<void> {
  for (let at = 0; at < limits.contractPolls; at += 1) {
    if (isTrue(await placesOf(harness))) return;
    await harness.world.clock.sleep(limits.contractPauseMs, never);
  }
  demand(false, expectation);
}
