/** Looks into folders through libvirt's storage pools, which needs neither a shell nor access to the files. */
import { randomUUID } from "node:crypto";
import { buildXml, element, find, parseXml, remoteErrorCode, textOf } from "@trunkline/libvirt";
import type { Connection, ProcedureResult } from "@trunkline/libvirt";
import { sharedLimits } from "@trunkline/ports";
import type { PoolFile, PoolFolder } from "@trunkline/ports";
import { systemClock } from "../../system/system-clock.ts";
import { remoteCodeOf } from "../errors.ts";
import { refreshPool } from "./refresh-pool.ts";

type Pool = ProcedureResult<"storagePoolLookupByTargetPath">["pool"];

const prefix = "trunkline-test-";

export class PoolFolders {
  /** The users of one folder share its pool, because libvirt allows only one pool for each folder. */
  readonly #open = new Map<string, { readonly pool: Promise<Pool>; users: number }>();
  readonly #closing = new Map<string, Promise<unknown>>();

  async use<T>(
    connection: Connection,
    folder: string,
    work: (folder: PoolFolder) => Promise<T>,
    signal: AbortSignal,
  ): Promise<T> {
    const shared = this.#open.getOrInsertComputed(folder, () => ({
      pool: Promise.resolve(this.#closing.get(folder)).then(async () => await poolOf(connection, folder)),
      users: 0,
    }));
    shared.users += 1;
    try {
      return await work(folderOf(connection, await shared.pool, signal));
    } finally {
      shared.users -= 1;
      if (shared.users === 0) {
        this.#open.delete(folder);
        const closed = shared.pool.then(async (pool) => await endOwnPool(connection, pool)).catch(() => undefined);
        this.#closing.set(folder, closed);
        await closed;
      }
    }
  }
}

/** Calls that create or remove something ignore the caller's signal, so that a cancelled check leaves nothing behind. */
const untilDone = (): { readonly signal: AbortSignal } => ({ signal: systemClock.deadline(sharedLimits.questionMs) });

/** Starts a transient pool for a folder that has none. */
async function poolOf(connection: Connection, path: string): Promise<Pool> {
  try {
    return (await connection.call("storagePoolLookupByTargetPath", { path }, untilDone())).pool;
  } catch (error) {
    if (remoteCodeOf(error) !== remoteErrorCode.noStoragePool) throw error;
  }
  const children = [element("name", {}, [prefix + randomUUID()]), element("target", {}, [element("path", {}, [path])])];
  const xml = buildXml(element("pool", { type: "dir" }, children));
  return (await connection.call("storagePoolCreateXml", { xml, flags: 0 }, untilDone())).pool;
}

/** Also ends the pool that a killed process has left. This changes no file. */
async function endOwnPool(connection: Connection, pool: Pool): Promise<void> {
  if (pool.name.startsWith(prefix)) await connection.call("storagePoolDestroy", { pool }, untilDone());
}

const folderOf = (connection: Connection, pool: Pool, signal: AbortSignal): PoolFolder => ({
  refresh: async () => await refreshPool(connection, pool, signal),
  file: async (name) => await fileOf(connection, pool, name, signal),
  withMarker: async (work) => {
    const name = prefix + randomUUID();
    const xml = buildXml(element("volume", {}, [element("name", {}, [name]), element("capacity", {}, ["0"])]));
    const { volume } = await connection.call("storageVolCreateXml", { pool, xml, flags: 0 }, untilDone());
    try {
      return await work(name);
    } finally {
      await connection.call("storageVolDelete", { volume, flags: 0 }, untilDone());
    }
  },
});

/** libvirt opens the file again for its XML, so a client of NFS asks the server for the time. */
async function fileOf(
  connection: Connection,
  pool: Pool,
  name: string,
  signal: AbortSignal,
): Promise<PoolFile | undefined> {
  try {
    const { volume } = await connection.call("storageVolLookupByName", { pool, name }, { signal });
    const { xml } = await connection.call("storageVolGetXmlDesc", { volume, flags: 0 }, { signal });
    const [seconds, fraction = ""] = textOf(find(parseXml(xml), "target", "timestamps", "mtime"))?.split(".") ?? [];
    return { modifiedNs: seconds === undefined ? undefined : BigInt(seconds + fraction.padEnd(9, "0")) };
  } catch (error) {
    if (remoteCodeOf(error) === remoteErrorCode.noStorageVolume) return undefined;
    throw error;
  }
}
