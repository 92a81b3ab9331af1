/**
 * Holds one connection to a host, opens it on demand and reopens it after a failure. Concurrent callers share one
 * connection attempt. The attempt is cancelled when its last caller aborts.
 */
import type { Connection } from "@trunkline/libvirt";
import { unlessAborted, sharedLimits } from "@trunkline/ports";
import type { OpenLibvirt } from "./open-libvirt.ts";

export class ConnectionHolder {
  readonly #openLibvirt: OpenLibvirt;
  #connection: Connection | undefined;
  #opening: Opening | undefined;
  #isClosed = false;

  constructor(openLibvirt: OpenLibvirt) {
    this.#openLibvirt = openLibvirt;
  }

  get standing(): Connection | undefined {
    return this.#connection?.isOpen === true ? this.#connection : undefined;
  }

  async get(signal: AbortSignal): Promise<Connection> {
    if (this.standing !== undefined) return this.standing;
    if (this.#isClosed) throw new Error("Trunkline has closed its connection");
    const opening = (this.#opening ??= this.#startOpening());
    opening.waiting += 1;
    try {
      return await unlessAborted(opening.promise, signal);
    } finally {
      opening.waiting -= 1;
      if (opening.waiting === 0) this.#forget(opening);
    }
  }

  giveUp(connection: Connection): void {
    if (this.#connection === connection) this.#connection = undefined;
    // Closing can take seconds if the daemon does not respond, so do not wait.
    void connection.close();
  }

  /** Later calls fail, because a new connection would keep the process from exiting. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const connection = this.#connection;
    this.#connection = undefined;
    if (this.#opening !== undefined) this.#forget(this.#opening);
    await connection?.close();
  }

  #startOpening(): Opening {
    const cancel = new AbortController();
    return { promise: this.#open(cancel.signal), cancel, waiting: 0 };
  }

  #forget(opening: Opening): void {
    if (this.#opening === opening) this.#opening = undefined;
    opening.cancel.abort();
  }

  async #open(signal: AbortSignal): Promise<Connection> {
    const connection = await this.#openLibvirt(signal, sharedLimits.questionMs);
    if (!signal.aborted) this.#connection = connection;
    else await connection.close();
    return connection;
  }
}

interface Opening {
  readonly promise: Promise<Connection>;
  readonly cancel: AbortController;
  waiting: number;
}
