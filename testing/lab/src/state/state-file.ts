/**
 * Records what a lab owns, so that `down` can remove labs after `up` was killed at any moment.
 *
 * Namespaces are recorded before they are created. All processes of a lab run in these namespaces, so unrecorded
 * processes can be found too. Files are replaced atomically. Each process has its own file, because hosts start and
 * stop processes in parallel.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { LabError } from "../lab-error.ts";
import type { ProcessIdentity } from "../process/identity.ts";

const processSchema = z.object({
  node: z.string(),
  role: z.string(),
  pid: z.int().positive(),
  startTime: z.string(),
});

const stateSchema = z.object({
  version: z.literal(1),
  name: z.string(),
  topology: z.string(),
  /** The built topology, because the topology file may change later. */
  topologyText: z.string(),
  namespaces: z.array(z.string()),
  folders: z.array(z.string()),
  /** Processes of labs from older versions. */
  processes: z.array(processSchema),
  /** Results of hardware probing. A second `up` must build the same kind of guests. */
  acceleration: z.enum(["kvm", "tcg"]).optional(),
  datapath: z.enum(["system", "netdev"]).optional(),
  hasAgents: z.boolean().optional(),
});

export type LabState = z.output<typeof stateSchema>;
export type RecordedProcess = z.output<typeof processSchema>;

/** Reads the files on every access, because several programs may change them. */
export class StateFile {
  readonly folder: string;

  private constructor(folder: string) {
    this.folder = folder;
  }

  static create(folder: string, state: Omit<LabState, "version" | "processes">): StateFile {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    write(folder, { ...state, version: 1, processes: [] });
    return new StateFile(folder);
  }

  static open(folder: string): StateFile | undefined {
    return read(folder) === undefined ? undefined : new StateFile(folder);
  }

  get state(): LabState {
    const built = this.#built();
    return { ...built, processes: [...built.processes, ...this.#recorded()] };
  }

  #built(): LabState {
    const built = read(this.folder);
    if (built !== undefined) return built;
    throw new LabError("lab.not-found", `The lab in ${this.folder} no longer exists`, {
      hint: "Another command removed it. Build it again with `trunkline lab up`.",
    });
  }

  recordProcess(node: string, role: string, identity: ProcessIdentity): void {
    this.forgetProcess(node, role);
    mkdirSync(processFolder(this.folder), { recursive: true, mode: 0o700 });
    put(processPath(this.folder, node, role), { node, role, ...identity });
  }

  forgetProcess(node: string, role: string): void {
    rmSync(processPath(this.folder, node, role), { force: true });
    const { processes } = this.#built();
    const others = processes.filter((known) => known.node !== node || known.role !== role);
    if (others.length < processes.length) this.update({ processes: others });
  }

  process(node: string, role: string): RecordedProcess | undefined {
    return this.state.processes.find((known) => known.node === node && known.role === role);
  }

  /** Only the command that builds the lab may call this: concurrent updates would overwrite each other. */
  update(change: Partial<Omit<LabState, "version" | "name">>): void {
    write(this.folder, { ...this.#built(), ...change });
  }

  #recorded(): RecordedProcess[] {
    const folder = processFolder(this.folder);
    const files = existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith(".json")) : [];
    return files.flatMap((name) => readJson(join(folder, name), processSchema) ?? []);
  }
}

const read = (folder: string): LabState | undefined => readJson(statePath(folder), stateSchema);

function readJson<Content>(path: string, schema: z.ZodType<Content>): Content | undefined {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
  const parsed = schema.safeParse(parseJson(text));
  if (parsed.success) return parsed.data;
  throw new LabError("lab.state", `The state file ${path} cannot be read: ${z.prettifyError(parsed.error)}`, {
    hint: "Another version of Trunkline may have written it. End the lab's processes (`ip netns pids tl-…`), then delete its namespaces and its folder.",
  });
}

function write(folder: string, state: LabState): void {
  put(statePath(folder), state);
}

function put(path: string, content: unknown): void {
  writeFileSync(`${path}.new`, `${JSON.stringify(content, null, 2)}\n`, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

const processFolder = (folder: string): string => join(folder, "state.d");

const processPath = (folder: string, node: string, role: string): string =>
  join(processFolder(folder), `${node}.${role}.json`);

function statePath(folder: string): string {
  return join(folder, "state.json");
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
