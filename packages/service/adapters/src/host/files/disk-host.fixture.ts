/** Fake hosts with storage. They answer the shell commands that compare disks, or refuse them. */
import type { HostFiles } from "@trunkline/ports";
import type { HostShell, ShellResult } from "../../shell/host-shell.ts";
import { shellFiles } from "./shell-files.ts";

export interface DiskHost {
  readonly bootId: string;
  /** Mounted file system and files of each folder. */
  readonly mounts: Readonly<Record<string, { readonly device: string; readonly line: string; readonly store: Store }>>;
  /** Returns the result of a command that the host does not execute, or undefined if the host executes the command. */
  readonly refuses?: (command: readonly string[]) => ShellResult | undefined;
}

/** A folder of files, shared by the hosts that mount it. */
export type Store = Map<
  string,
  { readonly inode: number; readonly content: string; readonly snapshots?: readonly string[] }
>;

export const mounted = (
  type: string,
  source: string,
  store: Store,
  device = "0:52",
  options = "rw",
): DiskHost["mounts"][string] => ({
  device,
  line: `36 29 ${device} / FOLDER rw,relatime shared:1 - ${type} ${source} ${options}`,
  store,
});

export function shellOf(host: DiskHost): HostShell {
  return {
    run: async (command) => await Promise.resolve(host.refuses?.(command) ?? answer(host, withoutPrefix(command))),
  };
}

export const filesOf = (host: DiskHost): HostFiles => shellFiles(shellOf(host));

const withoutPrefix = (command: readonly string[]): readonly string[] =>
  command[0] === "env" ? command.slice(2) : command;
const succeeded = (stdout: string): ShellResult => ({ status: 0, stdout, stderr: "" });
const failed = (stderr: string): ShellResult => ({ status: 1, stdout: "", stderr });

function answer(host: DiskHost, command: readonly string[]): ShellResult {
  const last = command.at(-1) ?? "";
  const at = last.lastIndexOf("/");
  const mount = host.mounts[last] ?? host.mounts[last.slice(0, at)];
  const file: ReturnType<Store["get"]> =
    host.mounts[last] === undefined ? mount?.store.get(last.slice(at + 1)) : { inode: 2, content: "" };
  const none = failed(`${command[0] ?? ""}: '${last}': No such file or directory`);
  switch (command[0]) {
    case "cat":
      return succeeded(`${Buffer.from(host.bootId).toString("hex").padEnd(36, "0")}\n`);
    case "stat": {
      if (command[3]?.endsWith("%n") === true) return statOfMany(host, command.slice(4));
      if (mount === undefined || file === undefined) return none;
      const [major = 0, minor = 0] = mount.device.split(":").map(Number);
      return succeeded(`${major * 256 + minor}:${file.inode}:${file.content.length}:81b0:0:0\n`);
    }
    case "grep": {
      const [folder, found] = Object.entries(host.mounts).find(([, { device }]) => device === command[2]) ?? [];
      return found === undefined ? failed("") : succeeded(`${found.line.replace("FOLDER", folder ?? "")}\n`);
    }
    case "test":
      return file !== undefined && command[1] === "-e" ? succeeded("") : failed("");
    case "mktemp": {
      const folder = command[2] ?? "";
      const name = last.replace("XXXXXXXXXX", "aB3dE6gH9j");
      host.mounts[folder]?.store.set(name, { inode: 99, content: "" });
      return host.mounts[folder] === undefined ? none : succeeded(`${folder}/${name}\n`);
    }
    case "rm":
      mount?.store.delete(last.slice(at + 1));
      return succeeded("");
    case "timeout":
      return file === undefined
        ? none
        : succeeded(`${Buffer.from(file.content).toString("hex").padEnd(64, "0").slice(0, 64)}  ${last}\n`);
    case "qemu-img":
      return file === undefined
        ? failed(`qemu-img: Could not open '${last}': No such file or directory`)
        : succeeded(JSON.stringify([{ filename: last, snapshots: file.snapshots?.map((name) => ({ name })) }]));
    case "qemu-io":
    case "sleep":
      return succeeded("");
    default:
      return { status: 127, stdout: "", stderr: `${command[0] ?? ""}: not found` };
  }
}

function statOfMany(host: DiskHost, paths: readonly string[]): ShellResult {
  const answers = paths.map((path) => ({ path, ...answer(host, ["stat", path]) }));
  return {
    status: Math.max(...answers.map(({ status }) => status)),
    stdout: answers.map(({ path, stdout }) => stdout.replace("\n", ` ${path}\n`)).join(""),
    stderr: answers.map(({ stderr }) => stderr).join("\n"),
  };
}
