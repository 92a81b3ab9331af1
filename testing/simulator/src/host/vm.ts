import { renameOfImage, renamedNic, vmId } from "@trunkline/model";
import type { Renames, VmId, VmNic } from "@trunkline/model";
import type { DiskImageRef } from "@trunkline/ports";
import type { SeededRandom } from "../clock/seeded-random.ts";
import { cephPool, imageRefOf } from "./ceph.ts";
import { bytesOf } from "./spec.ts";
import type { DiskSpec, VmSpec } from "./spec.ts";
import { folderOf } from "./storage.ts";

/** Images by the name of the disk in the guest. */
export type DiskRefs = ReadonlyMap<string, DiskImageRef>;

export interface Vm {
  readonly id: VmId;
  readonly name: string;
  readonly memoryMiB: number;
  readonly memoryInUseBytes: number;
  readonly compressionRatio: number;
  readonly workingSetBytes: number;
  dirtyRateBps: number;
  readonly startMs: number;
  readonly exitMs: number;
  readonly vcpus: number;
  cpuDemand: number;
  trafficBps: number;
  readonly peersBps: Readonly<Record<string, number>>;
  readonly nics: readonly Required<Pick<VmNic, "mac" | "bridge" | "vlans">>[];
  readonly persistent: boolean;
  /** Names of the VM's disks by target. VMs that share a disk have the same name for it. */
  readonly diskNames: ReadonlyMap<string, string>;
  readonly sharedDisks: ReadonlySet<string>;
  /** Paths of read-only backing images by target. */
  readonly bases: ReadonlyMap<string, string>;
  readonly busyDisks: ReadonlySet<string>;
  disks: DiskRefs;
  readonly cpuModel: string;
  readonly hostDevices: readonly string[];
  readonly stateFiles: { readonly uefiVariables: string; readonly tpmState: string } | undefined;
  readonly manager: string | undefined;
  readonly address: string | undefined;
}

export function vmOf(spec: VmSpec, random: SeededRandom): Vm {
  const { memoryMiB, vcpus = 1, disks = [{ target: firstDisk }] } = spec;
  const memoryInUseBytes = bytesOf(spec.memoryInUseMiB ?? memoryMiB);
  return {
    id: vmId(random.uuid()),
    name: spec.name,
    memoryMiB,
    memoryInUseBytes,
    compressionRatio: spec.compressionRatio ?? 2.5,
    workingSetBytes: Math.min(memoryInUseBytes, bytesOf(spec.workingSetMiB ?? memoryMiB / 8)),
    dirtyRateBps: spec.dirtyRateBps ?? 0,
    startMs: spec.startMs ?? 0,
    exitMs: spec.exitMs ?? 0,
    vcpus,
    cpuDemand: Math.min(vcpus, spec.cpuDemand ?? vcpus / 10),
    trafficBps: spec.trafficBps ?? 0,
    peersBps: spec.peersBps ?? {},
    nics: (spec.nics ?? [{ vlans: [10] }]).map(({ vlans, bridge = "br0" }) => ({
      mac: macOf(random),
      bridge,
      vlans,
    })),
    persistent: spec.persistent ?? true,
    diskNames: new Map(disks.map((disk) => [disk.target, disk.sharedWith ?? nameOf(spec, disk)])),
    sharedDisks: new Set(disks.flatMap(({ target, isShareable }) => (isShareable === true ? [target] : []))),
    bases: new Map(
      disks.flatMap(({ target, base, pool = spec.pool ?? "san" }) =>
        base === undefined ? [] : [[target, `${folderOf(pool)}/${base}.qcow2`] as const],
      ),
    ),
    busyDisks: new Set(disks.flatMap(({ target, isBusy }) => (isBusy === true ? [target] : []))),
    disks: new Map(disks.map((disk) => [disk.target, refOf(spec, disk)])),
    cpuModel: spec.cpuModel ?? "qemu64",
    hostDevices: spec.hostDevices ?? [],
    stateFiles: stateFilesOf(spec),
    manager: spec.manager,
    address: spec.service?.address,
  };
}

const stateFilesOf = ({ name, statePool }: VmSpec): Vm["stateFiles"] =>
  statePool === undefined
    ? undefined
    : { uefiVariables: `${folderOf(statePool)}/${name}.vars`, tpmState: `${folderOf(statePool)}/${name}.tpm` };

export const isSlow = ({ startMs, exitMs }: Vm): boolean => startMs > 0 || exitMs > 0;

export const firstDisk = "vda";

const nameOf = ({ name }: VmSpec, { target }: DiskSpec): string => (target === firstDisk ? name : `${name}-${target}`);

function refOf(spec: VmSpec, disk: DiskSpec): DiskImageRef {
  const { format = "qcow2", pool = spec.pool ?? "san", sharedWith = nameOf(spec, disk) } = disk;
  const path = pool === cephPool ? `rbd:${pool}/${sharedWith}` : `${folderOf(pool)}/${sharedWith}.${format}`;
  return imageRefOf(path, format, disk.lacksMonitor !== true);
}

/** 52:54:00 is QEMU's prefix for guests. */
const macOf = (random: SeededRandom): string =>
  ["52", "54", "00", ...[0, 1, 2].map(() => random.below(256).toString(16).padStart(2, "0"))].join(":");

/** Returns the same guest with other bridges. Its load and its newest disks remain one state for all hosts. */
export function withBridges(vm: Vm, bridgeOf: (nic: Vm["nics"][number]) => string | undefined): Vm {
  const nics = vm.nics.map((nic) => ({ ...nic, bridge: bridgeOf(nic) ?? nic.bridge }));
  if (nics.every(({ bridge }, at) => bridge === vm.nics[at]?.bridge)) return vm;
  return new Proxy(vm, { get: (guest, field): unknown => (field === "nics" ? nics : Reflect.get(guest, field)) });
}

export function renamed(vm: Vm, disks: DiskRefs, renames: Renames | undefined): readonly [Vm, DiskRefs] {
  if (renames === undefined) return [vm, disks];
  const pathOf = ({ path }: DiskImageRef): string => renameOfImage({ kind: "file", path }, renames)?.path ?? path;
  return [
    withBridges(vm, (nic) => renamedNic(nic, renames).bridge),
    new Map([...disks].map(([target, ref]) => [target, { ...ref, path: pathOf(ref) }])),
  ];
}
