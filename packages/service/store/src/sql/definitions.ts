/** Stores VM definitions compressed, because UEFI variables are half a MiB of mostly zeros. */
import { gunzipSync, gzipSync } from "node:zlib";
import type { Seals } from "@trunkline/config";
import type {
  DiskChange,
  FolderProof,
  HostName,
  KeptDefinitionEntry,
  BackedUpVm,
  LastSeenVm,
  ReplacedDefinition,
  VmId,
} from "@trunkline/model";
import type { Definitions } from "@trunkline/ports";
import { run } from "./access.ts";
import type { Access } from "./access.ts";
import { JsonTable } from "./json-table.ts";
import { replaceAll } from "./replace.ts";
import { hasSealedParts, openXml, sealXml } from "./sealed-xml.ts";
import { sqlOf } from "./tables.ts";
import { sqlLimits } from "./limits.ts";

const lockedDisk =
  "the login of a network disk cannot be decrypted, because secrets.key in the state folder has changed";

const lockedTpm = "its copy cannot be decrypted, because secrets.key in the state folder is missing or has changed";

export class SqlDefinitions implements Definitions {
  readonly #access: Access;
  readonly #diskChanges: JsonTable<DiskChange>;
  readonly #folderProofs: JsonTable<FolderProof>;
  readonly #seals: Seals;

  constructor(access: Access, seals: Seals) {
    this.#seals = seals;
    this.#access = access;
    this.#diskChanges = new JsonTable(access, "disk_change", "vm", "change");
    this.#folderProofs = new JsonTable(access, "folder_proof", "id", "proof");
  }

  async list(): Promise<readonly KeptDefinitionEntry[]> {
    const rows = await this.#access.all(
      sqlOf.selectFrom("definition").select(["vm", "name", "host", "read_at"]).orderBy("name").orderBy("vm"),
    );
    return rows.map(({ vm, name, host, read_at: readAt }) => ({
      vm: vm as VmId,
      name,
      host: host as HostName,
      readAt,
    }));
  }

  async find(vm: VmId): Promise<BackedUpVm | undefined> {
    const [row] = await this.#access.all(sqlOf.selectFrom("definition").select("packed").where("vm", "=", vm));
    if (row === undefined) return undefined;
    const stored = JSON.parse(gunzipSync(Buffer.from(row.packed, "base64")).toString("utf8")) as BackedUpVm;
    const xml = openXml(stored.xml, vm, this.#seals);
    return { ...this.#withOpenTpm(stored), xml, ...(hasSealedParts(xml) && { lacks: [...stored.lacks, lockedDisk] }) };
  }

  async put(definitions: readonly BackedUpVm[]): Promise<void> {
    const rows = definitions.map((definition) => ({
      vm: definition.vm,
      name: definition.name,
      host: definition.host,
      read_at: definition.readAt,
      packed: gzipSync(JSON.stringify(this.#sealed(definition))).toString("base64"),
    }));
    await this.#access.write(() => run(...replaceAll("definition", ["vm"], rows)));
  }

  #sealed(definition: BackedUpVm): BackedUpVm {
    const { vm, xml, lacks, tpmState } = definition;
    return {
      ...definition,
      xml: sealXml(xml, vm, this.#seals),
      lacks: lacks.filter((lack) => lack !== lockedDisk),
      tpmState: tpmState === undefined ? undefined : this.#seals.seal(tpmState, tpmOwner(vm)),
    };
  }

  #withOpenTpm(stored: BackedUpVm): BackedUpVm {
    if (stored.tpmState === undefined) return stored;
    const tpmState = this.#seals.open(stored.tpmState, tpmOwner(stored.vm));
    const stateFiles = (stored.stateFiles ?? []).map((file) =>
      file.kind === "tpm" && tpmState === undefined ? { ...file, whyNoCopy: lockedTpm } : file,
    );
    return { ...stored, tpmState, stateFiles };
  }

  async remove(vms: readonly VmId[]): Promise<void> {
    for (const some of inPieces(vms))
      await this.#access.write(() => run(sqlOf.deleteFrom("definition").where("vm", "in", some)));
  }

  async replaced(vm: VmId): Promise<readonly ReplacedDefinition[]> {
    const rows = await this.#access.all(
      sqlOf.selectFrom("replaced_definition").select("definition").where("vm", "=", vm),
    );
    const definitions = rows
      .map(({ definition }) => JSON.parse(definition) as ReplacedDefinition)
      .map((stored) => ({ ...stored, xml: openXml(stored.xml, vm, this.#seals) }));
    return definitions.toSorted((one, other) => (one.at < other.at ? 1 : -1));
  }

  async putReplaced(definition: ReplacedDefinition): Promise<void> {
    const { vm, host } = definition;
    const sealed = { ...definition, xml: sealXml(definition.xml, vm, this.#seals) };
    const row = { id: JSON.stringify([vm, host]), vm, definition: JSON.stringify(sealed) };
    await this.#access.write(() => run(...replaceAll("replaced_definition", ["id"], [row])));
  }

  diskChanges = async (): Promise<readonly DiskChange[]> => await this.#diskChanges.all();
  putDiskChange = async (change: DiskChange): Promise<void> => await this.#diskChanges.put(change.vm, change);
  removeDiskChange = async (vm: VmId): Promise<void> => await this.#diskChanges.remove(vm);

  folderProofs = async (): Promise<readonly FolderProof[]> => await this.#folderProofs.all();
  putFolderProof = async (proof: FolderProof): Promise<void> => await this.#folderProofs.put(idOf(proof), proof);
  removeFolderProof = async (proof: FolderProof): Promise<void> => await this.#folderProofs.remove(idOf(proof));

  async lastSeen(): Promise<readonly LastSeenVm[]> {
    const rows = await this.#access.all(sqlOf.selectFrom("last_seen").select("seen").orderBy("vm"));
    return rows.map(({ seen }) => JSON.parse(seen) as LastSeenVm);
  }

  async putLastSeen(vms: readonly LastSeenVm[]): Promise<void> {
    for (const some of inPieces(vms)) {
      const rows = some.map((vm) => ({ vm: vm.id, seen: JSON.stringify(vm) }));
      await this.#access.write(() => run(...replaceAll("last_seen", ["vm"], rows)));
    }
  }

  async removeLastSeen(vms: readonly VmId[]): Promise<void> {
    for (const some of inPieces(vms))
      await this.#access.write(() => run(sqlOf.deleteFrom("last_seen").where("vm", "in", some)));
  }
}

const tpmOwner = (vm: VmId): readonly string[] => [vm, "tpm"];

const idOf = ({ folder, hosts: [first] }: FolderProof): string => JSON.stringify([folder, first.host]);

/** Splits writes into several transactions, so that a large cluster does not block other writes. */
function* inPieces<Item>(items: readonly Item[]): Generator<readonly Item[], void> {
  for (let from = 0; from < items.length; from += sqlLimits.rowsAtOnce)
    yield items.slice(from, from + sqlLimits.rowsAtOnce);
}
