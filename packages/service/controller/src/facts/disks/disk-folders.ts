/**
 * Tests which disk folders are shared by several hosts, if their mounts do not show it. The results are stored because the test cannot be repeated after a
 * host has failed.
 */
import { namesOfHost, translatedPath } from "@trunkline/model";
import type { FolderOnHost, FolderProof, HostName, ImageObservation, BackedUpVm } from "@trunkline/model";
import type { Definitions, HostFiles, World } from "@trunkline/ports";
import { isSameMount } from "./backed-up-disks.ts";
import { folderOf } from "./identify-files.ts";
import { findMarker } from "./disk-marker.ts";
import { compare } from "./disk-place.ts";
import { factLimits } from "../limits.ts";

const limits = {
  /** Maximum number of folders per round, because each test writes a file. */
  folderProofsAtOnce: 4,
  folderKnownMs: 600_000,
} as const;

interface FolderEnd {
  readonly host: HostName;
  readonly files: HostFiles;
  /** The host's own name for the folder. Absent: that of the first host. */
  readonly folder?: string | undefined;
}

export class SharedFolders {
  readonly #world: Pick<World, "files" | "clock" | "inventory">;
  readonly #store: Definitions;
  readonly #folders = new Map<string, { readonly host: HostName; readonly folder: string }>();
  readonly #tried = new Map<string, { readonly atMs: number; readonly hosts: ReadonlySet<HostName> }>();

  readonly #observed = new Map<string, { readonly atMs: number; readonly observation: ImageObservation | undefined }>();

  #testedNames = "";

  constructor(world: Pick<World, "files" | "clock" | "inventory">, store: Definitions) {
    this.#world = world;
    this.#store = store;
  }

  note({ host, disks = [], stateFiles = [] }: BackedUpVm): void {
    for (const { path, folder } of [...disks.flatMap(({ images }) => images), ...stateFiles]) {
      if (path === undefined || folder?.place.kind !== "file" || folder.place.mount?.share !== undefined) continue;
      this.#folders.set(keyOf(host, folderOf(path)), { host, folder: folderOf(path) });
    }
  }

  readonly #observe: Observe = async (end, folder, signal) => {
    const nowMs = this.#world.clock.nowMs();
    const key = keyOf(end.host, folder);
    const before = this.#observed.get(key);
    if (before !== undefined && nowMs - before.atMs < limits.folderKnownMs) return before.observation;
    const observation = await observeNow(end, folder, signal);
    this.#observed.set(key, { atMs: nowMs, observation });
    return observation;
  };

  #nameOn(other: HostName, host: HostName, folder: string): string | undefined {
    const { inventory } = this.#world;
    return other === host
      ? undefined
      : translatedPath(folder, namesOfHost(inventory, host), namesOfHost(inventory, other));
  }

  async round(up: ReadonlySet<HostName>, signal: AbortSignal): Promise<void> {
    const nowMs = this.#world.clock.nowMs();
    const names = JSON.stringify(this.#world.inventory.hosts.map((host) => host.names?.storage).filter(Boolean));
    if (names !== this.#testedNames) this.#tried.clear();
    this.#testedNames = names;
    const due = [...this.#folders].filter(([key, { host }]) => {
      const tried = this.#tried.get(key);
      const isNew = tried === undefined || [...up].some((name) => !tried.hosts.has(name));
      return up.has(host) && (isNew || nowMs - tried.atMs > factLimits.folderProofMs);
    });
    if (due.length === 0) return;
    const proofs = await this.#store.folderProofs();
    for (const [key, { host, folder }] of due.slice(0, limits.folderProofsAtOnce)) {
      if (signal.aborted) return;
      const ends = [host, ...[...up].filter((name) => name !== host)].flatMap((name): readonly FolderEnd[] => {
        const files = this.#world.files(name);
        return files === undefined ? [] : [{ host: name, files, folder: this.#nameOn(name, host, folder) }];
      });
      const proof = await proveFolder(ends, folder, this.#world.clock.timestamp(), signal, this.#observe);
      const before = proofs.find((one) => one.folder === folder && one.hosts[0].host === host);
      // The result for an unreachable host stays valid while the folder is unchanged.
      const found = proof === undefined ? undefined : withSilent(proof, before, up);
      if (found !== undefined) await this.#store.putFolderProof(found);
      // Rounds may overlap. The second one repeats the test, so that its caller can rely on the result.
      this.#tried.set(key, { atMs: nowMs, hosts: up });
    }
  }
}

type Observe = (end: FolderEnd, folder: string, signal: AbortSignal) => Promise<ImageObservation | undefined>;

const observeNow: Observe = async ({ files }, folder, signal) => (await files.identify([folder], signal))[0];

/**
 * @param ends the first host writes the test file.
 * @returns undefined if no other host has the folder, or if the mounts already give the answer. Never rejects because of a host.
 */
export async function proveFolder(
  ends: readonly FolderEnd[],
  folder: string,
  provenAt: string,
  signal: AbortSignal,
  observe = observeNow,
): Promise<FolderProof | undefined> {
  const observed = await Promise.all(
    ends.map(async (end) => {
      const observation = await observe(end, end.folder ?? folder, signal);
      return observation === undefined ? [] : [{ ...end, observation }];
    }),
  );
  const [writer, ...others] = observed.flat();
  if (writer === undefined || writer.host !== ends[0]?.host) return undefined;
  const readers = others.filter(({ observation }) => compare(writer.observation, observation) === undefined);
  if (readers.length === 0) return undefined;
  try {
    const search = await findMarker(
      [writer.files, folder],
      readers.map((reader) => [reader.files, reader.folder ?? folder]),
      signal,
    );
    const found = readers.filter((_, at) => search?.readers[at]?.isFound === true);
    if (search === undefined || found.length === 0) return undefined;
    const inodes = search.readers.filter(({ isFound }) => isFound === true).map(({ inode }) => inode);
    return {
      folder,
      hosts: [onHost(writer), ...found.map(onHost)],
      provenAt,
      hasEqualInodes: inodes.every((inode) => inode === search.inode),
    };
  } catch (error) {
    if (signal.aborted) throw error;
    return undefined;
  }
}

const onHost = ({ host, folder, observation }: FolderOnHost): FolderOnHost => ({ host, folder, observation });

function withSilent(proof: FolderProof, before: FolderProof | undefined, up: ReadonlySet<HostName>): FolderProof {
  const [writer] = proof.hosts;
  if (before === undefined || !isSameMount(before.hosts[0].observation, writer.observation)) return proof;
  return { ...proof, hosts: [...proof.hosts, ...before.hosts.filter(({ host }) => !up.has(host))] };
}

const keyOf = (host: HostName, folder: string): string => JSON.stringify([host, folder]);
