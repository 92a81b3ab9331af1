/**
 * Connects with the system's ssh, so that its keys, agents, jump hosts and known hosts apply. On the host,
 * virt-ssh-helper connects to the daemon's socket. netcat replaces it if it is missing (libvirt before 6.8) or if the
 * URI names a socket, as in libvirt's client (src/rpc/virnetclient.c).
 */
import { spawn } from "node:child_process";
import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { Duplex } from "node:stream";
import { LibvirtError, reasonOf } from "../errors.ts";
import { MAX_SSH_ERROR_CHARACTERS } from "../limits.ts";
import { socketNames } from "./unix.ts";
import type { LibvirtUri } from "./uri.ts";

export interface SshOptions {
  /** Replaces `ssh`. The URI parameter `command` has priority. */
  readonly command?: string;
  readonly args?: readonly string[];
}

export function dialSsh(uri: LibvirtUri, options: SshOptions, isReadOnly: boolean): Duplex {
  const command = uri.command ?? options.command ?? "ssh";
  const child = spawn(command, [...(options.args ?? []), ...sshArguments(uri, isReadOnly)], {
    stdio: ["pipe", "pipe", "pipe"],
    // Ctrl-C reaches the whole process group, but a migration needs its connections to cancel or to finish.
    detached: true,
  });
  endWithThisProcess(child);
  return new SshStream(child, uri.host);
}

/**
 * An ssh that waits for a silent host does not notice the end of its input, and a signal can kill this process without
 * running any handler. A shell therefore waits until its pipe from this process closes, and then ends ssh.
 */
function endWithThisProcess(child: ChildProcessWithoutNullStreams): void {
  if (child.pid === undefined) return;
  const watcher = spawn("/bin/sh", ["-c", `read -r line; kill ${child.pid}`], {
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
  });
  // The connection also works without the shell.
  watcher.on("error", () => {});
  child.once("exit", () => watcher.kill("SIGKILL"));
}

/** Login options from the URI. With BatchMode, ssh fails instead of asking for a password. */
export const sshLoginOptions = (uri: LibvirtUri): readonly string[] => [
  "-T",
  "-e",
  "none",
  "-o",
  "BatchMode=yes",
  ...(uri.isVerified ? [] : ["-o", "StrictHostKeyChecking=no"]),
  ...(uri.port === undefined ? [] : ["-p", String(uri.port)]),
  ...(uri.user === undefined ? [] : ["-l", uri.user]),
  ...(uri.keyFile === undefined ? [] : ["-i", uri.keyFile]),
];

export const sshArguments = (uri: LibvirtUri, isReadOnly: boolean): readonly string[] => [
  ...sshLoginOptions(uri),
  "--",
  uri.host,
  `sh -c ${quoted(remoteScript(uri, isReadOnly))}`,
];

function remoteScript(uri: LibvirtUri, isReadOnly: boolean): string {
  const helper = `virt-ssh-helper ${isReadOnly ? "-r " : ""}${quoted(uri.name)}`;
  if (uri.proxy === "native") return `exec ${helper}`;
  const netcat = netcatScript(uri, isReadOnly);
  if (uri.proxy === "netcat" || uri.socket !== undefined) return netcat;
  return `if command -v virt-ssh-helper >/dev/null 2>&1; then exec ${helper}; fi; ${netcat}`;
}

/** Some versions of netcat exit at the end of their input only with -q, which other versions do not support. */
function netcatScript(uri: LibvirtUri, isReadOnly: boolean): string {
  const netcat = quoted(uri.netcat ?? "nc");
  return `${socketScript(uri, isReadOnly)}; if ${netcat} -q 2>&1 | grep -q "requires an argument"; then exec ${netcat} -q0 -U "$s"; else exec ${netcat} -U "$s"; fi`;
}

/**
 * Sets `s` to the first existing socket, or to the last candidate, which then appears in the error. The folder of a
 * user's own daemon depends on the environment on the host (g_get_user_runtime_dir).
 */
function socketScript(uri: LibvirtUri, isReadOnly: boolean): string {
  if (uri.socket !== undefined) return `s=${quoted(uri.socket)}`;
  const userFolder = `d=\${XDG_RUNTIME_DIR:-/run/user/$(id -u)}; if [ ! -d "$d" ]; then d=$HOME/.cache; fi; d=$d/libvirt`;
  const folder = uri.path === "/session" ? userFolder : "d=/run/libvirt";
  const paths = socketNames(uri, isReadOnly).map((name) => `"$d"/${quoted(name)}`);
  return `${folder}; for s in ${paths.join(" ")}; do if [ -S "$s" ]; then break; fi; done`;
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}

class SshStream extends Duplex {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #host: string;
  #errorOutput = "";

  constructor(child: ChildProcessWithoutNullStreams, host: string) {
    super({ allowHalfOpen: false });
    this.#child = child;
    this.#host = host;
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.#errorOutput = (this.#errorOutput + text).slice(-MAX_SSH_ERROR_CHARACTERS);
    });
    child.stdout.on("data", (chunk: Buffer) => {
      if (!this.push(chunk)) child.stdout.pause();
    });
    child.on("error", (error) => this.destroy(this.#failure(`ssh cannot be started: ${reasonOf(error)}`)));
    // "close" follows after all output was read.
    child.on("close", (status) => {
      if (status === 0 && this.#errorOutput === "") this.push(null);
      else this.destroy(this.#failure(`ssh ended with status ${status ?? "none"}: ${this.#errorOutput.trim()}`));
    });
    // Errors before the caller adds a listener are available in `errored`.
    this.on("error", () => {});
    // Ignore pipe errors: the exit of ssh provides a better reason.
    child.stdin.on("error", () => {});
    child.stdout.on("error", () => {});
    child.stderr.on("error", () => {});
  }

  override _read(): void {
    this.#child.stdout.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    // Ignore write errors: the "close" event of ssh provides the reason.
    this.#child.stdin.write(chunk, () => done());
  }

  override _final(done: (error?: Error | null) => void): void {
    this.#child.stdin.end(() => done());
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#child.kill();
    done(error);
  }

  #failure(what: string): LibvirtError {
    const isRefusal = /permission denied|host key verification failed|authentication fail/i.test(this.#errorOutput);
    return new LibvirtError(
      isRefusal ? "libvirt.auth" : "libvirt.transport",
      `No ssh connection to ${this.#host}: ${what}.`,
      {
        hint: `Try: ssh -o BatchMode=yes ${quoted(this.#host)} virt-ssh-helper qemu:///system`,
      },
    );
  }
}
