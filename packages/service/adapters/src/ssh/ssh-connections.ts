import type { InventoryHost } from "@trunkline/model";
import { SshConnection } from "./ssh-connection.ts";
import { sshDestinationOf } from "./ssh-destination.ts";

export class SshConnections {
  readonly #connections = new Map<string, SshConnection | undefined>();
  readonly #program: string | undefined;
  #isClosed = false;

  constructor(program?: string) {
    this.#program = program;
  }

  of({ name, uri }: Pick<InventoryHost, "name" | "uri">): SshConnection | undefined {
    if (this.#connections.has(uri)) return this.#connections.get(uri);
    const destination = sshDestinationOf(uri);
    const connection = destination === undefined ? undefined : new SshConnection(name, destination, this.#program);
    this.#connections.set(uri, connection);
    if (this.#isClosed) void connection?.close();
    return connection;
  }

  async close(uri: string): Promise<void> {
    const connection = this.#connections.get(uri);
    this.#connections.delete(uri);
    await connection?.close();
  }

  /** Work that is still running may ask for a connection afterwards, and gets a closed one. */
  async closeAll(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#connections.keys()].map(async (uri) => await this.close(uri)));
  }
}
