/**
 * A connection to an OVSDB server with the methods of RFC 7047 section 4.1.
 *
 * Monitors and locks end with the connection, with the same OvsdbError as pending calls. There is no automatic
 * reconnect, because previously read data may be outdated. The caller must decide how to continue.
 */
import { OvsdbError } from "../errors.ts";
import { isJsonArray, isJsonObject, memberOf } from "../json/value.ts";
import type { JsonValue } from "../json/value.ts";
import { MAX_LOCKS, MAX_MONITORS, PROBE_INTERVAL_MS } from "../limits.ts";
import { dial } from "../rpc/dial.ts";
import type { DialOptions } from "../rpc/dial.ts";
import { RpcConnection } from "../rpc/connection.ts";
import type { CallOptions } from "../rpc/connection.ts";
import { LockState } from "./lock.ts";
import type { OvsdbLock } from "./lock.ts";
import { readUpdates, UpdateQueue } from "./monitor.ts";
import type { Monitor, MonitorRequest, TableUpdates } from "./monitor.ts";
import type { Operation } from "./operations.ts";
import { readResults } from "./results.ts";
import type { OperationResult } from "./results.ts";
import { readSchema } from "./schema.ts";
import type { DatabaseSchema } from "./schema.ts";

export interface OvsdbOptions extends DialOptions {
  readonly callTimeoutMs?: number;
  readonly maxMessageBytes?: number;
  /** Interval of echo requests on a silent connection. 0 disables them. */
  readonly probeIntervalMs?: number;
}

/**
 * Connects to `unix:/path`, `tcp:host:port` or `ssl:host:port`. `signal` only aborts connecting.
 * @throws `ovsdb.address`, `ovsdb.transport`, `ovsdb.timeout` or `ovsdb.aborted`
 */
export async function connectOvsdb(address: string, options: OvsdbOptions = {}): Promise<OvsdbConnection> {
  const socket = await dial(address, options);
  return new OvsdbConnection((onNotification) => {
    return new RpcConnection(socket, address, {
      onNotification,
      probeIntervalMs: options.probeIntervalMs ?? PROBE_INTERVAL_MS,
      callTimeoutMs: options.callTimeoutMs,
      maxMessageBytes: options.maxMessageBytes,
    });
  });
}

type OpenRpc = (onNotification: (method: string, params: readonly JsonValue[]) => void) => RpcConnection;

export class OvsdbConnection {
  readonly #rpc: RpcConnection;
  readonly #monitors = new Map<string, UpdateQueue>();
  readonly #locks = new Map<string, LockState>();
  #nextMonitor = 1;

  constructor(openRpc: OpenRpc) {
    this.#rpc = openRpc((method, params) => this.#notice(method, params));
    void this.#endWithConnection();
  }

  /** Resolves with the reason when the connection has ended. Never rejects. */
  get closed(): Promise<OvsdbError> {
    return this.#rpc.closed;
  }

  get address(): string {
    return this.#rpc.address;
  }

  async listDatabases(options: CallOptions = {}): Promise<readonly string[]> {
    const reply = await this.#rpc.call("list_dbs", [], options);
    if (!isJsonArray(reply) || !reply.every((name) => typeof name === "string")) {
      throw new OvsdbError("ovsdb.protocol", "The server sent an invalid list of databases.");
    }
    return reply;
  }

  async getSchema(database: string, options: CallOptions = {}): Promise<DatabaseSchema> {
    return readSchema(await this.#rpc.call("get_schema", [database], options));
  }

  /**
   * Runs all operations as one transaction. A rejected transaction throws `ovsdb.remote`. After `ovsdb.timeout`,
   * `ovsdb.aborted`, `ovsdb.closed` or `ovsdb.transport`, the transaction may have been committed: read the data before
   * you repeat it.
   */
  async transact(
    database: string,
    operations: readonly Operation[],
    options: CallOptions = {},
  ): Promise<readonly OperationResult[]> {
    const reply = await this.#rpc.call("transact", [database, ...operations], {
      ...options,
      onAbandoned: (id) => this.#rpc.notify("cancel", [id]),
    });
    return readResults(reply, database, operations);
  }

  async monitor(
    database: string,
    tables: Readonly<Record<string, MonitorRequest>>,
    options: CallOptions = {},
  ): Promise<Monitor> {
    if (this.#monitors.size >= MAX_MONITORS) {
      throw new OvsdbError("ovsdb.overload", `The connection to ${this.address} already has ${MAX_MONITORS} monitors.`);
    }
    const id = `monitor-${this.#nextMonitor++}`;
    const queue = new UpdateQueue();
    // The first update may arrive in the same packet as the reply, so the queue must exist before the call.
    this.#monitors.set(id, queue);
    const cancel = async (): Promise<void> => {
      if (!this.#monitors.delete(id)) return;
      queue.end();
      await this.#rpc.call("monitor_cancel", [id]);
    };
    let initial: TableUpdates;
    try {
      initial = readUpdates(
        await this.#rpc.call("monitor", [database, id, tables], {
          ...options,
          onAbandoned: () => this.#dismiss("monitor_cancel", [id]),
        }),
      );
    } catch (error) {
      this.#monitors.delete(id);
      throw error;
    }
    return { initial, cancel, [Symbol.asyncIterator]: () => queue };
  }

  /**
   * Requests a lock; with `steal`, takes it from its current holder. Returns before the lock is held: use `isHeld` or
   * `waitUntilHeld`. Each lock can be requested only once per connection until it is unlocked.
   */
  async lock(name: string, options: CallOptions & { readonly steal?: boolean } = {}): Promise<OvsdbLock> {
    if (this.#locks.has(name)) {
      throw new OvsdbError("ovsdb.refused", `The connection to ${this.address} has already requested lock ${name}.`, {
        hint: "Use the lock object of the first request, or unlock it first.",
      });
    }
    if (this.#locks.size >= MAX_LOCKS) {
      throw new OvsdbError("ovsdb.overload", `The connection to ${this.address} already has ${MAX_LOCKS} locks.`);
    }
    const state = new LockState();
    this.#locks.set(name, state);
    try {
      await this.#rpc.call(options.steal === true ? "steal" : "lock", [name], {
        ...options,
        // A "stolen" notification may follow in the same packet, so the state must be set before the `await` returns.
        onReply: (reply) => {
          if (isJsonObject(reply) && memberOf(reply, "locked") === true) state.change(true);
        },
        onAbandoned: () => this.#dismiss("unlock", [name]),
      });
    } catch (error) {
      this.#locks.delete(name);
      throw error;
    }
    return this.#lockOf(name, state);
  }

  async echo(options: CallOptions = {}): Promise<void> {
    await this.#rpc.call("echo", [], options);
  }

  async close(): Promise<void> {
    await this.#rpc.close();
  }

  #lockOf(name: string, state: LockState): OvsdbLock {
    const aborted = (): OvsdbError =>
      new OvsdbError("ovsdb.aborted", `Waiting for lock ${name} was aborted by the caller.`);
    return {
      name,
      isHeld: () => state.isHeld(),
      waitUntilHeld: async (signal) => state.wait(true, signal, aborted),
      waitUntilLost: async (signal) => state.wait(false, signal, aborted),
      unlock: async () => {
        if (this.#locks.get(name) !== state) return;
        this.#locks.delete(name);
        state.end(new OvsdbError("ovsdb.closed", `Lock ${name} was released by this client.`));
        await this.#rpc.call("unlock", [name]);
      },
    };
  }

  /**
   * Cancels a monitor or lock that the caller has abandoned. Sent as a request, because ovsdb-server ignores all
   * notifications except "cancel".
   */
  #dismiss(method: string, params: readonly JsonValue[]): void {
    this.#rpc.call(method, params).catch(() => {});
  }

  async #endWithConnection(): Promise<void> {
    const reason = await this.#rpc.closed;
    for (const queue of this.#monitors.values()) queue.end(reason);
    for (const lock of this.#locks.values()) lock.end(reason);
  }

  #notice(method: string, params: readonly JsonValue[]): void {
    const [id, body] = params;
    if (typeof id !== "string") return;
    switch (method) {
      case "update":
        this.#monitors.get(id)?.push(readUpdates(body ?? null));
        return;
      case "locked":
        this.#locks.get(id)?.change(true);
        return;
      case "stolen":
        this.#locks.get(id)?.change(false);
        return;
      default:
        return;
    }
  }
}
