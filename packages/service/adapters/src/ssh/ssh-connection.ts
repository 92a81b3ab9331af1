/**
 * One ssh connection to a host, shared by shells, libvirt sessions and forwarded sockets (ControlMaster in
 * ssh_config(5)).
 * - Callers share one connection attempt. An aborted caller does not cancel it for the others.
 * - The user's ssh configuration applies, except its own connection sharing.
 * - If sharing is not allowed, each use opens a separate ssh connection.
 * - After `close`, no use opens a connection, because its ssh process would keep the program running.
 * - After a failure, the next caller reconnects. Forwarded sockets keep their local paths.
 */
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { messageOf } from "@trunkline/model";
import { unlessAborted, sharedLimits } from "@trunkline/ports";
import { CommandQueue } from "./command-queue.ts";
import { retryDropped } from "./retry-dropped.ts";
import { RemoteShell } from "./remote-shell.ts";
import { sshFailure } from "./ssh-failure.ts";
import type { SshDestination } from "./ssh-destination.ts";
import { adapterLimits } from "../limits.ts";
import { sshLimits } from "./limits.ts";

export class SshConnection {
  readonly commands: CommandQueue;
  readonly #name: string;
  readonly #destination: SshDestination;
  readonly #program: string;
  readonly #forwards = new Map<string, string>();
  readonly #shells: RemoteShell[] = [];
  /** A host that hangs never ends them. */
  readonly #retired = new Set<RemoteShell>();
  readonly #abortController = new AbortController();
  #folder: string | undefined;
  #logins = 0;
  /** The first login, and its control socket if the connection can be shared. */
  #login: { readonly shell: RemoteShell; readonly socket: string | undefined } | undefined;
  #opening: Promise<void> | undefined;

  constructor(name: string, destination: SshDestination, program = "ssh") {
    this.commands = new CommandQueue(name, this);
    this.#name = name;
    this.#destination = destination;
    this.#program = program;
  }

  async open(signal: AbortSignal): Promise<void> {
    if (this.#login?.shell.isOpen === true) return;
    this.#opening ??= this.#open().finally(() => {
      this.#opening = undefined;
    });
    // Prevents an unhandled rejection if all callers have aborted.
    this.#opening.catch(() => undefined);
    await unlessAborted(this.#opening, signal);
  }

  get isShared(): boolean {
    return this.#login?.socket !== undefined;
  }

  get options(): readonly string[] {
    const socket = this.#login?.socket;
    // "no" prevents a user's `ControlMaster auto` from opening a second permanent connection after a failure.
    return socket === undefined ? [] : ["-S", ofPath(socket), "-o", "ControlMaster=no"];
  }

  /** Command prefix for the host. The command must be quoted for a shell. */
  get prefix(): readonly string[] {
    return [this.#program, ...this.options, ...this.#destination.options, "--", this.#destination.host];
  }

  /** Returns a command that connects its input and output to a TCP port reachable from the host (`-W` in ssh(1)). */
  leadingTo(address: string, port: number): readonly string[] {
    const place = address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
    return [this.#program, ...this.options, ...this.#destination.options, "-W", place, "--", this.#destination.host];
  }

  get shells(): readonly RemoteShell[] {
    return this.#shells.filter((shell) => shell.isOpen);
  }

  /** @param onStart is called before any command can take the shell. */
  async openShell(onStart?: (shell: RemoteShell) => void): Promise<RemoteShell> {
    return await this.#logIn(
      () => {
        const [program = "", ...words] = this.prefix;
        const shell = new RemoteShell(program, words);
        onStart?.(shell);
        this.#keep(shell);
        return shell;
      },
      async ({ ready }) => await ready,
    );
  }

  async forward(remote: string, signal: AbortSignal): Promise<string | undefined> {
    await this.open(signal);
    if (!this.isShared) return undefined;
    const known = [...this.#forwards].find(([, there]) => there === remote)?.[0];
    if (known !== undefined) return known;
    const local = join(this.#ownFolder(), `s${this.#forwards.size + 1}`);
    this.#forwards.set(local, remote);
    await this.#forward(local, remote);
    return local;
  }

  /** Lets the next caller open a new connection. The old one closes after its last use. */
  giveUp(): void {
    this.#login = undefined;
    for (const shell of this.#shells.splice(0)) {
      shell.retire();
      this.#retired.add(shell);
      void shell.ended.then(() => this.#retired.delete(shell));
    }
  }

  async close(): Promise<void> {
    this.#abortController.abort(new Error("the connection is closed"));
    await this.#opening?.catch(() => undefined);
    this.#login = undefined;
    const shells = [...this.#shells.splice(0), ...this.#retired];
    for (const shell of shells) shell.end();
    await Promise.all(shells.map(async ({ ended }) => await ended));
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true });
    this.#folder = undefined;
  }

  async #open(): Promise<void> {
    if (this.#abortController.signal.aborted)
      throw sshFailure(this.#name, this.#destination, messageOf(this.#abortController.signal.reason));
    this.#logins += 1;
    const socket = join(this.#ownFolder(), `c${this.#logins}`);
    const sharing = ["-M", "-S", ofPath(socket), "-o", "ControlPersist=no", ...alone];
    const { options, host } = this.#destination;
    const shell = await this.#logIn(
      () => new RemoteShell(this.#program, [...sharing, ...timeoutOptions, ...options, "--", host]),
      async (started) => await readyOr(started, () => existsSync(socket)),
    );
    this.#keep(shell);
    this.#login = { shell, socket: existsSync(socket) ? socket : undefined };
    if (this.isShared) for (const [local, remote] of this.#forwards) await this.#forward(local, remote);
  }

  #keep(shell: RemoteShell): void {
    this.#shells.push(shell);
    void shell.ended.then(() => {
      if (this.#shells.includes(shell)) this.#shells.splice(this.#shells.indexOf(shell), 1);
    });
  }

  async #logIn(start: () => RemoteShell, isReady: (shell: RemoteShell) => Promise<void>): Promise<RemoteShell> {
    let shell: RemoteShell | undefined;
    const attempt = async (): Promise<RemoteShell> => {
      this.#abortController.signal.throwIfAborted();
      const started = (shell = start());
      let isLate = false;
      const timer = setTimeout(() => {
        isLate = true;
        started.end();
      }, adapterLimits.sshLoginMs);
      try {
        await isReady(started);
        return started;
      } catch (error) {
        throw isLate ? new Error(`the login timed out after ${adapterLimits.sshLoginMs / 1000} s`) : error;
      } finally {
        clearTimeout(timer);
      }
    };
    try {
      return await retryDropped(attempt, this.#abortController.signal);
    } catch (error) {
      throw sshFailure(this.#name, this.#destination, messageOf(error), shell?.status);
    }
  }

  async #forward(local: string, remote: string): Promise<void> {
    rmSync(local, { force: true });
    const socket = ofPath(this.#login?.socket ?? "none");
    // Ignores the user's configuration, which could contain other forwards.
    const words = [
      "-F",
      "/dev/null",
      "-S",
      socket,
      "-O",
      "forward",
      "-L",
      `${local}:${remote}`,
      this.#destination.host,
    ];
    await new Promise<void>((resolve, reject) => {
      execFile(this.#program, words, { timeout: sharedLimits.shellMs }, (error, _stdout, stderr) => {
        if (error === null) resolve();
        else reject(sshFailure(this.#name, this.#destination, stderr || error.message));
      });
    });
  }

  /**
   * Creates a private folder (mkdtemp(3)). Socket paths are limited to 107 bytes, and ssh needs 17 of them while it
   * creates the socket (mux.c).
   */
  #ownFolder(): string {
    this.#folder ??= mkdtempSync(join(tmpdir().length < 60 ? tmpdir() : "/tmp", "trunkline-"));
    return this.#folder;
  }
}

/** Also resolves when the control socket exists, because the shell can be slow or not allowed. */
async function readyOr(shell: RemoteShell, isIn: () => boolean): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  try {
    await new Promise<void>((resolve, reject) => {
      timer = setInterval(() => {
        if (isIn()) resolve();
      }, sshLimits.sshPollMs);
      shell.ready.then(resolve, reject);
    });
  } finally {
    clearInterval(timer);
  }
}

/** Detects a dead connection as fast as libvirt, which sends five keepalives at intervals of 5 s (virkeepalive.c). */
const timeoutOptions = [
  "-o",
  `ConnectTimeout=${adapterLimits.sshConnectS}`,
  "-o",
  "ServerAliveInterval=5",
  "-o",
  "ServerAliveCountMax=5",
];

/** Disables the user's port forwards, because a port can be used only once. */
const alone = ["-o", "ClearAllForwardings=yes"];

/** ssh expands percent signs in paths (ssh_config(5), TOKENS). */
const ofPath = (path: string): string => path.replaceAll("%", "%%");
