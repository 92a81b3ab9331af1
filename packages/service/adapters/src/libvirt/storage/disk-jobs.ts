import { setTimeout as sleep } from "node:timers/promises";
import {
  attribute,
  blockCopyFlags,
  blockCopyParam,
  blockJobAbortFlags,
  blockJobRateFlags,
  blockJobType,
  buildXml,
  callCounted,
  domByUuid,
  element,
  find,
  findAll,
  mapElements,
  numberParam,
  parseDomain,
  parseXml,
  set,
  typedParam,
  withAttribute,
  xmlFlags,
} from "@trunkline/libvirt";
import type { Connection, DiskSource, DomainDisk, ProcedureResult, XmlElement } from "@trunkline/libvirt";
import { TrunklineError } from "@trunkline/model";
import type { NetworkBacking, VmId } from "@trunkline/model";
import type { DiskCopyOrder, DiskFlushes, DiskImageRef, DiskPlaces, StoredDiskChange } from "@trunkline/ports";
import { powerOf } from "../domain-state.ts";
import { sliceOfSize } from "../renamed-xml.ts";
import { resolveSource } from "./images-in-use.ts";
import { askMonitor } from "../monitor.ts";
import type { Ask } from "../monitor.ts";

export async function startDiskCopy(connection: Connection, order: DiskCopyOrder, signal: AbortSignal): Promise<void> {
  const { vm, target, rateBps, synchronousWrites = false } = order;
  const flags =
    blockCopyFlags.reuseExternal |
    blockCopyFlags.transientJob |
    (synchronousWrites ? blockCopyFlags.synchronousWrites : 0);
  const params = rateBps === undefined ? [] : [typedParam.ullong(blockCopyParam.bandwidth, bytesPerS(rateBps))];
  const args = { dom: domByUuid(vm), path: target, targetXml: targetXml(order), params, flags };
  await connection.call("domainBlockCopy", args, { signal });
}

/**
 * The new image as a <disk>. QEMU cannot mirror a raw disk to a larger device, except into a slice of the disk's size.
 */
export const targetXml = (order: NewImage): string => buildXml(targetDisk(order));

type NewImage = Pick<DiskCopyOrder, "to" | "capacityBytes">;

function targetDisk({ to, capacityBytes }: NewImage, settings: readonly XmlElement[] = []): XmlElement {
  const slices = to.kind === "block" && to.format === "raw" ? [sliceOfSize(capacityBytes)] : [];
  return element("disk", { type: to.kind, device: "disk" }, [
    element("driver", { name: "qemu", type: to.format }),
    to.ceph === undefined
      ? element("source", { [to.kind === "file" ? "file" : "dev"]: to.path }, [...slices, ...settings])
      : cephSource(to.ceph),
  ]);
}

function cephSource({ name, hosts, cephClient: { user, secretUuid, secretUsage } = {} }: NetworkBacking): XmlElement {
  const secret = element("secret", {
    type: "ceph",
    ...(secretUuid === undefined ? { usage: secretUsage ?? "" } : { uuid: secretUuid }),
  });
  return element("source", { protocol: "rbd", name }, [
    ...hosts.map(({ name: host, port }) => element("host", { name: host, ...(port === undefined ? {} : { port }) })),
    ...(user === undefined ? [] : [element("auth", { username: user }, [secret])]),
  ]);
}

/**
 * Reads the stored definition before the running one, because libvirt updates it after the switch. So the result never
 * has a new stored image with an old live one. Reads again if the VM or the job ended in the meantime.
 * If libvirt died while the job ended, it lists the mirror without a job until the VM stops (qemuBlockJobRefreshJobs).
 */
export async function diskPlaces(
  connection: Connection,
  vm: VmId,
  target: string,
  signal: AbortSignal,
): Promise<DiskPlaces | undefined> {
  const dom = domByUuid(vm);
  let mirrorsWithoutJob = 0;
  for (let attempt = 0; attempt < readings; attempt += 1) {
    const { persistent } = await connection.call("domainIsPersistent", { dom }, { signal });
    const stored = await connection.call("domainGetXmlDesc", { dom, flags: xmlFlags.inactive }, { signal });
    const current = await connection.call("domainGetXmlDesc", { dom, flags: 0 }, { signal });
    const { state } = await connection.call("domainGetState", { dom, flags: 0 }, { signal });
    const power = powerOf(state);
    const document = parseXml(current.xml);
    const isActive = attribute(document, "id") !== undefined;
    const live = diskIn(parseDomain(document).disks, target);
    const kept = persistent === 1 ? diskIn(parseDomain(stored.xml).disks, target) : undefined;
    if (live === undefined && kept === undefined) return undefined;
    const job = isActive && live?.mirror?.job === "copy" ? await copyOf(connection, vm, target, signal) : undefined;
    if (isActive !== (power !== "shutoff")) continue;
    if (job === undefined && live?.mirror?.job === "copy") {
      mirrorsWithoutJob += 1;
      if (mirrorsWithoutJob > 1) await sleep(jobEndMs, undefined, { signal });
      if (mirrorsWithoutJob < readings) continue;
    }
    const imageOf = async (source: DiskSource, format = "raw"): Promise<DiskImageRef> =>
      await imageRef(connection, source, format, signal);
    return {
      power,
      ...sliceOf(findDisk(document, target)),
      live: isActive && live !== undefined ? await imageOf(live.source, live.format) : undefined,
      stored: kept && (await imageOf(kept.source, kept.format)),
      ...(mirrorsWithoutJob === readings ? { hasStaleCopy: true } : {}),
      ...(job === undefined || live?.mirror === undefined
        ? {}
        : {
            copy: {
              to: await imageOf(live.mirror.source, live.mirror.format),
              copiedBytes: Number(job.current),
              totalBytes: Number(job.end),
              isReady: live.mirror.isReady,
            },
          }),
    };
  }
  throw new TrunklineError("host.failed", `the state of disk ${target} changed during each of ${readings} readings`);
}

const findDisk = (domain: XmlElement, target: string): XmlElement | undefined =>
  findAll(domain, "devices", "disk").find((disk) => hasTarget(disk, target));

const hasTarget = (device: XmlElement, target: string): boolean =>
  device.name === "disk" && attribute(find(device, "target"), "dev") === target;

function sliceOf(disk: XmlElement | undefined): Pick<DiskPlaces, "slice"> {
  const slice = find(disk, "source", "slices", "slice");
  if (slice === undefined) return {};
  return { slice: { offsetBytes: Number(attribute(slice, "offset")), bytes: Number(attribute(slice, "size")) } };
}

const readings = 5;
/** Time for libvirt to process the end of a job. */
const jobEndMs = 250;

const diskIn = (disks: readonly DomainDisk[], target: string): DomainDisk | undefined =>
  disks.find((disk) => disk.target === target);

async function imageRef(
  connection: Connection,
  source: DiskSource,
  format: string,
  signal: AbortSignal,
): Promise<DiskImageRef> {
  const backing = await resolveSource(connection, source, signal);
  if (source.kind === "volume" && backing.kind === "file" && /^\/dev\/(?!shm\/)/.test(backing.path))
    return { kind: "block", path: backing.path, format };
  if (backing.kind === "file" || backing.kind === "block") return { kind: backing.kind, path: backing.path, format };
  if (backing.kind === "network" && backing.protocol === "rbd")
    return { kind: "network", path: `rbd:${backing.name}`, format, ceph: backing };
  const what = backing.kind === "network" ? `the protocol ${backing.protocol}` : `a source of the kind ${backing.kind}`;
  throw new TrunklineError("host.failed", `disks with ${what} cannot be moved`, {
    hint: "Only files, block devices and RBD images can be moved. The storage pool of a volume must be active.",
  });
}

async function copyOf(
  connection: Connection,
  vm: VmId,
  target: string,
  signal: AbortSignal,
): Promise<ProcedureResult<"domainGetBlockJobInfo"> | undefined> {
  const args = { dom: domByUuid(vm), path: target, flags: blockJobRateFlags.bytes };
  const info = await connection.call("domainGetBlockJobInfo", args, { signal });
  return info.found === 1 && info.type === blockJobType.copy ? info : undefined;
}

export async function usesImage(connection: Connection, vm: VmId, path: string, signal: AbortSignal): Promise<boolean> {
  const ask: Ask = async (procedure, args) => await connection.call(procedure, args, { signal });
  type Devices = readonly { readonly inserted?: { readonly file: string } }[];
  const answer = await askMonitor<Devices>(ask, domByUuid(vm), "query-block");
  if (answer.return === undefined) throw new TrunklineError("host.failed", answer.error?.desc ?? "QEMU did not answer");
  // With a filter, a slice or an RBD image, the name is "json:" and the description of the image.
  const [, pool, image] = /^rbd:([^/]+)\/(?:.*\/)?(.+)$/.exec(path) ?? [];
  const parts =
    pool === undefined
      ? [JSON.stringify(path)]
      : [`"pool": ${JSON.stringify(pool)}`, `"image": ${JSON.stringify(image)}`];
  return answer.return.some(
    ({ inserted }) =>
      inserted !== undefined && (inserted.file === path || parts.every((part) => inserted.file.includes(part))),
  );
}

export async function diskFlushes(
  connection: Connection,
  vm: VmId,
  target: string,
  signal: AbortSignal,
): Promise<DiskFlushes | undefined> {
  // The statistics of all domains would also read the sizes of images, which freezes the guest while its storage stalls.
  const args = { dom: domByUuid(vm), path: target, flags: 0 };
  const { params } = await callCounted(connection, "domainBlockStatsFlags", args, { signal });
  const [count, totalNs] = [numberParam(params, "flush_operations"), numberParam(params, "flush_total_times")];
  return count === undefined || totalNs === undefined ? undefined : { count, totalMs: totalNs / 1e6 };
}

export async function limitDiskCopy(
  connection: Connection,
  vm: VmId,
  target: string,
  rateBps: number,
  signal: AbortSignal,
): Promise<void> {
  const args = { dom: domByUuid(vm), path: target, bandwidth: bytesPerS(rateBps), flags: blockJobRateFlags.bytes };
  await connection.call("domainBlockJobSetSpeed", args, { signal });
}

/** libvirt has one call to end any block job. So this checks first that the job is a copy, not a backup or commit. */
export async function cancelDiskCopy(
  connection: Connection,
  vm: VmId,
  target: string,
  signal: AbortSignal,
): Promise<void> {
  if ((await copyOf(connection, vm, target, signal)) === undefined) return;
  await connection.call("domainBlockJobAbort", { dom: domByUuid(vm), path: target, flags: 0 }, { signal });
}

export async function switchDisk(connection: Connection, vm: VmId, target: string, signal: AbortSignal): Promise<void> {
  const args = { dom: domByUuid(vm), path: target, flags: blockJobAbortFlags.pivot };
  await connection.call("domainBlockJobAbort", args, { signal });
}

export async function storeLiveDisk(
  connection: Connection,
  vm: VmId,
  target: string,
  signal: AbortSignal,
): Promise<void> {
  const read = async (flags: number): Promise<XmlElement> =>
    parseXml((await connection.call("domainGetXmlDesc", { dom: domByUuid(vm), flags }, { signal })).xml);
  const [live, stored] = await Promise.all([read(xmlFlags.secure), read(xmlFlags.secure | xmlFlags.inactive)]);
  if (attribute(live, "id") === undefined) throw new TrunklineError("host.failed", "the VM is off");
  const xml = buildXml(withDiskOf(stored, live, target));
  await connection.call("domainDefineXmlFlags", { xml, flags: 0 }, { signal });
}

export async function storeCopiedDisk(
  connection: Connection,
  change: StoredDiskChange,
  signal: AbortSignal,
): Promise<void> {
  const { vm, target, fromPath } = change;
  const places = await diskPlaces(connection, vm, target, signal);
  if (places?.live !== undefined) throw new TrunklineError("host.failed", "the VM was started");
  if (places?.stored?.path !== fromPath)
    throw new TrunklineError("host.failed", `the disk ${target} of the VM is no longer ${fromPath}`);
  await storeImage(connection, change, signal);
}

export async function storeImage(connection: Connection, change: StoredDiskChange, signal: AbortSignal): Promise<void> {
  const xml = await xmlWithImage(connection, change, xmlFlags.inactive, signal);
  await connection.call("domainDefineXmlFlags", { xml, flags: 0 }, { signal });
}

/** libvirt restores a VM at its next start from the file with its name here (qemuDomainObjStart). */
const managedSaveFolder = "/var/lib/libvirt/qemu/save";
/** Time to write or read the memory of a large VM. */
const saveMs = 3_600_000;

/** A managed save takes no definition, so a start after it could continue the guest on the outdated image. */
export async function reopenDisk(connection: Connection, change: StoredDiskChange, signal: AbortSignal): Promise<void> {
  const { dom } = await connection.call("domainLookupByUuid", { uuid: change.vm }, { signal });
  const xml = await xmlWithImage(connection, change, xmlFlags.migratable, signal);
  const options = { signal, timeoutMs: saveMs };
  await connection.call(
    "domainSaveFlags",
    { dom, to: `${managedSaveFolder}/${dom.name}.save`, xml, flags: 0 },
    options,
  );
  await connection.call("domainCreate", { dom }, options);
}

async function xmlWithImage(
  connection: Connection,
  change: StoredDiskChange,
  flags: number,
  signal: AbortSignal,
): Promise<string> {
  const args = { dom: domByUuid(change.vm), flags: xmlFlags.secure | flags };
  const domain = parseXml((await connection.call("domainGetXmlDesc", args, { signal })).xml);
  const disk = findDisk(domain, change.target);
  const settings = ["encryption", "seclabel"].flatMap((name) => findAll(disk, "source", name));
  return buildXml(withImageOf(domain, targetDisk(change, settings), change.target));
}

/** Takes the image of a disk, with format, slice and encryption, from another definition of the same VM. */
export const withDiskOf = (stored: XmlElement, live: XmlElement, target: string): XmlElement =>
  withImageOf(stored, findDisk(live, target), target);

function withImageOf(stored: XmlElement, from: XmlElement | undefined, target: string): XmlElement {
  const source = find(from, "source");
  if (source === undefined) throw new TrunklineError("host.failed", `the VM has no disk ${target}`);
  const withImage = (disk: XmlElement): XmlElement => {
    const driver = find(disk, "driver") ?? element("driver", { name: "qemu" });
    const formatted = withAttribute(driver, "type", attribute(find(from, "driver"), "type"));
    const own = mapElements(disk, (child) => (["backingStore", "auth"].includes(child.name) ? undefined : child));
    const auth = find(from, "auth");
    const bare = auth === undefined ? own : set(own, auth);
    return withAttribute(
      set(set(bare, formatted), withAttribute(source, "index", undefined)),
      "type",
      attribute(from, "type"),
    );
  };
  const changed = (devices: XmlElement): XmlElement =>
    mapElements(devices, (device) => (hasTarget(device, target) ? withImage(device) : device));
  return mapElements(stored, (child) => (child.name === "devices" ? changed(child) : child));
}

/** Minimum 1, because 0 means no limit. */
const bytesPerS = (bps: number): bigint => BigInt(Math.max(1, Math.round(bps / 8)));
