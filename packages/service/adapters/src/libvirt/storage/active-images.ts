/**
 * Reads the images of running VMs from their XML. libvirt's block statistics would be one call, but they make QEMU ask
 * the storage for sizes, which freezes the whole guest while the storage stalls.
 */
import {
  attribute,
  domainState,
  find,
  findAll,
  numberParam,
  parseOnlyDisks,
  readDisks,
  statsFlags,
  statsGroups,
} from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import type { VmDisk, VmId } from "@trunkline/model";
import { diskOf } from "./describe-disks.ts";
import { backgroundTurn } from "../background-turn.ts";
import { eachOf } from "../each-of.ts";
import { xmlOf } from "./images-in-use.ts";
import { mayBeArriving } from "../vm-descriptions.ts";

export async function activeImages(
  connection: Connection,
  signal: AbortSignal,
  only?: ReadonlySet<VmId>,
): Promise<ReadonlyMap<VmId, readonly string[]>> {
  const spec = { doms: [], stats: statsGroups.state, flags: statsFlags.noWait };
  const { records } = await connection.call("connectGetAllDomainStats", spec, { signal });
  const active = records.filter(({ dom, params }) => {
    if (only?.has(vmId(dom.uuid)) === false) return false;
    const [state, reason] = [numberParam(params, "state.state"), numberParam(params, "state.reason")];
    return state !== domainState.shutoff && !mayBeArriving({ state, reason });
  });
  const found = await eachOf(active, async ({ dom }) => {
    // One busy VM must not hide the images of the others.
    const xml = await xmlOf(connection, dom.uuid, 0, signal).catch(() => undefined);
    signal.throwIfAborted();
    return xml === undefined ? [] : [[vmId(dom.uuid), imagesIn(xml)] as const];
  });
  return new Map(found);
}

export async function openDisks(
  connection: Connection,
  vms: readonly VmId[],
  signal: AbortSignal,
): Promise<ReadonlyMap<VmId, readonly VmDisk[]>> {
  const found = await eachOf(vms, async (vm) => {
    const xml = await xmlOf(connection, vm, 0, signal).catch(() => undefined);
    signal.throwIfAborted();
    await backgroundTurn();
    const document = xml === undefined ? undefined : parseOnlyDisks(xml);
    // Only the XML of an active VM has an ID.
    if (document === undefined || attribute(document, "id") === undefined) return [];
    return [[vm, readDisks(find(document, "devices")).map(diskOf)] as const];
  });
  return new Map(found);
}

function imagesIn(xml: string): readonly string[] {
  return findAll(find(parseOnlyDisks(xml), "devices"), "disk").map((disk) => {
    const source = find(disk, "source");
    return ["file", "dev", "name", "volume"].map((name) => attribute(source, name) ?? "").join("");
  });
}
