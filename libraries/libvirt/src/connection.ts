/**
 * A session with one libvirt daemon. libvirt serves at most five calls per connection at a time (`max_client_requests`)
 * and stops reading while five are running. Use separate connections for long calls, such as a migration's perform
 * phase.
 */
import type { Duplex } from "node:stream";
import { reasonOf } from "./errors.ts";
import type { LibvirtError } from "./errors.ts";
import { readEvent } from "./events/event.ts";
import type { LibvirtEvent } from "./events/event.ts";
import { CALL_TIMEOUT_MS } from "./limits.ts";
import { eventTable } from "./protocol/events.ts";
import type { EventKind } from "./protocol/events.ts";
import { procedureOf } from "./protocol/procedures.ts";
import type { ProcedureArgs, ProcedureName, ProcedureResult } from "./protocol/procedures.ts";
import { program } from "./protocol/programs.ts";
import { RpcChannel } from "./rpc/channel.ts";
import type { KeepaliveOptions } from "./rpc/keepalive.ts";
import type { XdrReader } from "./xdr/reader.ts";

export interface CallOptions {
  /** null means no timeout, for calls as long as a migration. */
  readonly timeoutMs?: number | null;
  readonly signal?: AbortSignal;
}

/**
 * Guarantees:
 * 1. `call` always ends with a result or a LibvirtError. Results may arrive in any order.
 * 2. Listeners receive the events of a call before the caller receives the result, in libvirt's order.
 * 3. Events are not repeated after a reconnect. Register them again, then read the current state.
 */
export interface Connection {
  readonly uri: string;
  call<P extends ProcedureName>(
    procedure: P,
    args: ProcedureArgs<P>,
    options?: CallOptions,
  ): Promise<ProcedureResult<P>>;
  /** Like `call`, but `read` decodes the result. An exception in `read` closes the connection. */
  callToRead<P extends ProcedureName, R>(
    procedure: P,
    args: ProcedureArgs<P>,
    read: (answer: XdrReader) => R,
    options?: CallOptions,
  ): Promise<R>;
  /**
   * Starts a call that is followed by a byte stream in both directions. `timeoutMs` applies only to the result of the
   * call.
   */
  openStream<P extends ProcedureName>(procedure: P, args: ProcedureArgs<P>, options?: CallOptions): Promise<Duplex>;
  /** @returns a function that removes the listener. Exceptions of listeners become process warnings. */
  onEvent(listener: (event: LibvirtEvent) => void): () => void;
  /** Registers events for all domains. Skips kinds that are already registered. */
  registerEvents(kinds: readonly EventKind[], options?: CallOptions): Promise<void>;
  /** Resolves with the reason when the connection ends. Never rejects. */
  readonly closed: Promise<LibvirtError>;
  readonly isOpen: boolean;
  close(): Promise<void>;
}

export class RpcConnection implements Connection {
  readonly uri: string;
  readonly #channel: RpcChannel;
  readonly #callTimeoutMs: number;
  readonly #listeners = new Set<(event: LibvirtEvent) => void>();
  readonly #registrations = new Map<EventKind, Promise<void>>();
  #hasAbortedStream = false;

  constructor(stream: Duplex, uri: string, callTimeoutMs = CALL_TIMEOUT_MS) {
    this.uri = uri;
    this.#callTimeoutMs = callTimeoutMs;
    this.#channel = new RpcChannel(stream, {
      peer: uri,
      onMessage: (header, payload) => {
        if (header.program !== program.remote) return;
        const event = readEvent(header.procedure, payload);
        if (event !== undefined) this.#notifyListeners(event);
      },
    });
  }

  get closed(): Promise<LibvirtError> {
    return this.#channel.closed;
  }

  get isOpen(): boolean {
    return this.#channel.isOpen;
  }

  call<P extends ProcedureName>(
    procedure: P,
    args: ProcedureArgs<P>,
    { timeoutMs = this.#callTimeoutMs, signal }: CallOptions = {},
  ): Promise<ProcedureResult<P>> {
    return this.#channel.call(procedure, procedureOf(procedure), args, { timeoutMs, signal });
  }

  callToRead<P extends ProcedureName, R>(
    procedure: P,
    args: ProcedureArgs<P>,
    read: (answer: XdrReader) => R,
    { timeoutMs = this.#callTimeoutMs, signal }: CallOptions = {},
  ): Promise<R> {
    const procedureWithReader = { ...procedureOf(procedure), result: { decode: read } };
    return this.#channel.call(procedure, procedureWithReader, args, { timeoutMs, signal });
  }

  async openStream<P extends ProcedureName>(
    procedure: P,
    args: ProcedureArgs<P>,
    { timeoutMs = this.#callTimeoutMs, signal }: CallOptions = {},
  ): Promise<Duplex> {
    const stream = await this.#channel.openStream(procedure, procedureOf(procedure), args, { timeoutMs, signal });
    stream.once("close", () => (this.#hasAbortedStream ||= !stream.writableFinished));
    return stream;
  }

  onEvent(listener: (event: LibvirtEvent) => void): () => void {
    // Wrap the listener, so that the same function can be added twice.
    const own = (event: LibvirtEvent): void => listener(event);
    this.#listeners.add(own);
    return () => {
      this.#listeners.delete(own);
    };
  }

  async registerEvents(kinds: readonly EventKind[], options: CallOptions = {}): Promise<void> {
    await Promise.all(kinds.map((kind) => this.#register(kind, options)));
  }

  async close(): Promise<void> {
    // libvirtd 11.3 deadlocks if it handles the abort of a stream after the end of its connection. It has handled the
    // abort before it answers a later call.
    if (this.#hasAbortedStream && this.isOpen) await this.call("connectGetLibVersion", {}).catch(() => undefined);
    await this.#channel.close();
  }

  abandon(reason: LibvirtError): void {
    this.#channel.abandon(reason);
  }

  startKeepalive(options: KeepaliveOptions): void {
    this.#channel.startKeepalive(options);
  }

  async #register(kind: EventKind, options: CallOptions): Promise<void> {
    const known = this.#registrations.get(kind);
    if (known !== undefined) return known;
    const registration = this.#callRegistration(kind, options);
    this.#registrations.set(kind, registration);
    try {
      await registration;
    } catch (error) {
      this.#registrations.delete(kind);
      throw error;
    }
  }

  async #callRegistration(kind: EventKind, options: CallOptions): Promise<void> {
    const { eventId } = eventTable[kind];
    if (eventId === undefined) await this.call("connectRegisterCloseCallback", {}, options);
    else await this.call("connectDomainEventCallbackRegisterAny", { eventId, dom: null }, options);
  }

  #notifyListeners(event: LibvirtEvent): void {
    for (const listener of this.#listeners) {
      try {
        listener(event);
      } catch (error) {
        process.emitWarning(`A listener of ${this.uri} failed on ${event.kind}: ${reasonOf(error)}`);
      }
    }
  }
}
