/**
 * Manages the shells declared in the inventory (`shell:`), one per host, so that all callers share its connection and
 * limits. `ssh HOST` uses a permanent connection. With any other command, each call can be a separate login.
 */
import { TrunklineError } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { HostShell } from "../shell/host-shell.ts";
import { pacedShell } from "./paced-shell.ts";
import { sshCommandOf } from "./ssh-command.ts";
import { SshConnection } from "./ssh-connection.ts";
import { sshShell } from "./ssh-shell.ts";

interface DeclaredShell {
  readonly shell: HostShell;
  readonly prefix: () => readonly string[];
  readonly close: () => Promise<void>;
}

export class DeclaredShells {
  readonly #shells = new Map<HostName, DeclaredShell>();
  readonly #switches = new Map<string, HostShell>();
  #isClosed = false;

  of(host: HostName, command: readonly string[]): HostShell {
    return this.#find(host, command).shell;
  }

  /** Creates a shell for a switch, whose command line may not be a POSIX shell. */
  ofSwitch(name: string, command: readonly string[]): HostShell {
    const key = JSON.stringify([name, ...command]);
    const shell = this.#switches.get(key) ?? pacedShell(name, command);
    this.#switches.set(key, shell);
    return shell;
  }

  prefixOf(host: HostName, command: readonly string[]): readonly string[] {
    return this.#find(host, command).prefix();
  }

  async close(host: HostName): Promise<void> {
    const known = this.#shells.get(host);
    this.#shells.delete(host);
    await known?.close();
  }

  async closeAll(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#shells.keys()].map(async (host) => await this.close(host)));
  }

  /** Returns the host's cached shell. The command cannot change while the host is attached. */
  #find(host: HostName, command: readonly string[]): DeclaredShell {
    const known = this.#shells.get(host) ?? declared(host, command);
    this.#shells.set(host, known);
    if (this.#isClosed) void known.close();
    return known;
  }
}

function declared(host: HostName, command: readonly string[]): DeclaredShell {
  const plain = pacedShell(host, command);
  const ssh = sshCommandOf(command);
  if (ssh === undefined) return { shell: plain, prefix: () => command, close: async () => undefined };
  const connection = new SshConnection(host, ssh.destination, ssh.program);
  const shared = sshShell(host, connection, ssh.before);
  let allowsShell = true;
  return {
    shell: {
      run: async (words, options) => {
        if (!allowsShell) return await plain.run(words, options);
        try {
          return await shared.run(words, options);
        } catch (error) {
          if (!isShellRefused(error)) throw error;
          allowsShell = false;
          return await plain.run(words, options);
        }
      },
      follow: async (...args) => allowsShell && (await shared.follow?.(...args)) === true,
    },
    prefix: () => (connection.isShared ? [...connection.prefix, ...ssh.before] : command),
    close: async () => await connection.close(),
  };
}

/**
 * True if the server allows only specific commands. ssh then exits with the status of the refused `sh` instead of 255.
 */
function isShellRefused(error: unknown): boolean {
  const status = error instanceof TrunklineError ? error.details["status"] : undefined;
  return typeof status === "number" && status >= 0 && status < 255;
}
