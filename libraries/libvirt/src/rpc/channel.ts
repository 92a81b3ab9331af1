/**
 * Sends calls and receives replies and messages over one byte stream, without knowledge of their content.
 *
 * Invariants:
 * - Every call ends with its result or with a LibvirtError.
 * - The connection ends once, and `closed` resolves with the reason. After that nothing is sent or processed.
 * - Received data never causes an exception in a stream event.
 * - All buffers and counters for the peer have limits (limits.ts).
 *
 * Keepalive (src/rpc/virkeepaliveprotocol.x): pings of the peer are always answered. After `startKeepalive`, the
 * channel also sends pings and closes the connection if the peer stays silent.
 */
import type { Duplex } from "node:stream";
import { LibvirtError, reasonOf } from "../errors.ts";
import { CLOSE_TIMEOUT_MS, MAX_UNSENT_BYTES } from "../limits.ts";
import type { Procedure } from "../protocol/procedure.ts";
import { keepaliveProcedure, packetStatus, packetType, program } from "../protocol/programs.ts";
import type { Codec } from "../xdr/codec.ts";
import type { XdrReader } from "../xdr/reader.ts";
import { XdrWriter } from "../xdr/writer.ts";
import { ByteStream } from "./byte-stream.ts";
import { CallTable } from "./calls.ts";
import { SilenceCounter } from "./keepalive.ts";
import type { KeepaliveOptions } from "./keepalive.ts";
import { readPacket, writePacket } from "./packet.ts";
import type { Packet, PacketHeader } from "./packet.ts";
import { readRemoteError } from "./remote-error.ts";
import { PacketSplitter } from "./splitter.ts";

export interface ChannelOptions {
  readonly peer: string;
  /** Receives messages that are not replies, such as events. A LibvirtError closes the connection. */
  readonly onMessage: (header: PacketHeader, payload: XdrReader) => void;
}

export interface ChannelCallOptions {
  readonly timeoutMs: number | null;
  readonly signal?: AbortSignal | undefined;
  readonly onSerial?: (serial: number) => void;
}

type ProcedureWithReader<A, R> = Omit<Procedure<A, R>, "result"> & { readonly result: Pick<Codec<R>, "decode"> };

const NO_PAYLOAD = new Uint8Array(0);

export class RpcChannel {
  /** Resolves with the reason when the connection ends. Never rejects. */
  readonly closed: Promise<LibvirtError>;
  readonly #stream: Duplex;
  readonly #peer: string;
  readonly #onMessage: ChannelOptions["onMessage"];
  readonly #splitter = new PacketSplitter();
  readonly #calls = new CallTable();
  readonly #arguments = new XdrWriter();
  /** Streams by serial. undefined marks an ended stream, whose late packets are ignored. */
  readonly #streams = new Map<number, ByteStream | undefined>();
  #silence: SilenceCounter | undefined;
  #keepaliveTimer: NodeJS.Timeout | undefined;
  #resolveClosed: (reason: LibvirtError) => void = () => {};
  #endReason: LibvirtError | undefined;
  #isCombiningWrites = false;

  constructor(stream: Duplex, options: ChannelOptions) {
    this.#stream = stream;
    this.#peer = options.peer;
    this.#onMessage = options.onMessage;
    this.closed = new Promise((resolve) => {
      this.#resolveClosed = resolve;
    });
    stream.on("error", (error: Error) => this.#end(this.#broken(error)));
    stream.on("end", () => this.#end(this.#failure("libvirt.closed", "was closed by the peer")));
    stream.on("close", () => this.#end(this.#failure("libvirt.closed", "was closed")));
    stream.on("data", (chunk: Buffer) => this.#receive(chunk));
    // The stream may have ended before the listeners were added.
    if (stream.errored) this.#end(this.#broken(stream.errored));
    else if (stream.destroyed) this.#end(this.#failure("libvirt.closed", "was closed by the peer"));
  }

  get isOpen(): boolean {
    return this.#endReason === undefined;
  }

  async call<A, R>(
    name: string,
    procedure: ProcedureWithReader<A, R>,
    args: A,
    options: ChannelCallOptions,
  ): Promise<R> {
    const { signal, timeoutMs } = options;
    if (this.#endReason !== undefined) throw this.#endReason;
    if (signal?.aborted === true)
      throw this.#failure(
        "libvirt.aborted",
        `was not used for ${name}, because the call was cancelled before it was sent`,
      );
    if (this.#calls.isFull)
      throw this.#failure("libvirt.overload", `has too many pending calls, so ${name} was not sent`);
    const writer = this.#arguments;
    writer.clear();
    procedure.args.encode(writer, args);
    return new Promise((resolve, reject) => {
      const stopWaiting = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", onAbort);
      };
      const fail = (error: LibvirtError): void => {
        stopWaiting();
        reject(error);
      };
      const abandon = (error: LibvirtError): void => {
        this.#calls.abandon(serial);
        fail(error);
        if (this.#calls.hasTooManyAbandoned)
          this.#end(this.#failure("libvirt.timeout", "was closed, because too many answers are missing"));
      };
      const onAbort = (): void =>
        abandon(this.#failure("libvirt.aborted", `was waiting for ${name} when the call was cancelled`));
      const timer =
        timeoutMs === null
          ? undefined
          : setTimeout(() => {
              abandon(this.#failure("libvirt.timeout", `received no answer to ${name} within ${timeoutMs} ms`));
            }, timeoutMs);
      signal?.addEventListener("abort", onAbort, { once: true });
      const serial = this.#calls.add({
        program: procedure.program,
        procedure: procedure.number,
        fail,
        settle: (header, payload) => {
          const outcome = readReply(header, payload, procedure, `${this.#peer} refused ${name}`);
          if (outcome instanceof LibvirtError) return fail(outcome);
          stopWaiting();
          resolve(outcome.value);
        },
      });
      const header = {
        program: procedure.program,
        procedure: procedure.number,
        type: packetType.call,
        serial,
        status: 0,
      };
      options.onSerial?.(serial);
      this.#send(header, writer.finish());
    });
  }

  async openStream<A>(
    name: string,
    procedure: Procedure<A, unknown>,
    args: A,
    options: ChannelCallOptions,
  ): Promise<ByteStream> {
    let serial = 0;
    const stream = new ByteStream(`the stream of ${name}`, (status, bytes, sent) => {
      const { program: number, number: called } = procedure;
      const header = { program: number, procedure: called, type: packetType.stream, serial, status };
      if (this.#endReason !== undefined) sent(this.#endReason);
      else this.#stream.write(writePacket(header, bytes), sent);
    });
    // Ignore errors before the caller has the stream and adds its own listener.
    const onEarlyError = (): void => undefined;
    stream.on("error", onEarlyError);
    stream.once("close", () => this.#streams.set(serial, undefined));
    const onSerial = (given: number): void => {
      serial = given;
      // The first data may arrive in the same packet as the reply.
      this.#streams.set(serial, stream);
    };
    try {
      await this.call(name, procedure, args, { ...options, onSerial });
    } catch (error) {
      stream.destroy();
      throw error;
    }
    return stream;
  }

  startKeepalive({ intervalMs, count }: KeepaliveOptions): void {
    if (this.#endReason !== undefined) return;
    const silence = new SilenceCounter(count);
    this.#silence = silence;
    clearInterval(this.#keepaliveTimer);
    this.#keepaliveTimer = setInterval(() => {
      const step = silence.tick();
      if (step === "ping") this.#sendKeepalive(keepaliveProcedure.ping);
      if (step === "dead") {
        this.#end(
          this.#failure(
            "libvirt.timeout",
            `was closed, because the peer did not answer ${count} pings at intervals of ${intervalMs} ms`,
          ),
        );
      }
    }, intervalMs);
    this.#keepaliveTimer.unref();
  }

  abandon(reason: LibvirtError): void {
    this.#end(reason);
  }

  /** Closes the connection and waits until the stream is closed. Pending calls fail with `libvirt.closed`. */
  async close(): Promise<void> {
    const stream = this.#stream;
    const gone = new Promise<void>((resolve) => {
      if (stream.destroyed) resolve();
      else stream.once("close", () => resolve());
    });
    if (this.#endReason === undefined) {
      this.#finish(this.#failure("libvirt.closed", "was closed by this side"));
      stream.end();
      // Remaining data must be read, or the stream's end would not be detected.
      stream.resume();
      const timer = setTimeout(() => stream.destroy(), CLOSE_TIMEOUT_MS);
      void gone.then(() => clearTimeout(timer));
    }
    await gone;
  }

  #receive(chunk: Buffer): void {
    if (this.#endReason !== undefined) return;
    this.#silence?.heard();
    try {
      for (const bytes of this.#splitter.push(chunk)) {
        this.#dispatch(readPacket(bytes));
        if (!this.isOpen) return;
      }
    } catch (error) {
      this.#end(
        error instanceof LibvirtError
          ? new LibvirtError(error.code, `The connection to ${this.#peer} was closed. ${error.message}`, {
              hint: error.hint,
              cause: error,
            })
          : this.#failure(
              "libvirt.protocol",
              `was closed, because a packet could not be processed: ${reasonOf(error)}`,
              error,
            ),
      );
    }
  }

  #dispatch({ header, payload }: Packet): void {
    if (header.program === program.keepalive) {
      if (header.type !== packetType.message) throw unexpected(header);
      payload.end();
      if (header.procedure === keepaliveProcedure.ping) this.#sendKeepalive(keepaliveProcedure.pong);
      return;
    }
    if (header.program !== program.remote && header.program !== program.qemu) throw unexpected(header);
    if (header.type === packetType.message) return this.#onMessage(header, payload);
    if (header.type === packetType.stream || header.type === packetType.streamHole) {
      if (!this.#streams.has(header.serial)) throw unexpected(header);
      this.#streams.get(header.serial)?.takePacket(header, payload);
      return;
    }
    if (header.type !== packetType.reply) throw unexpected(header);
    const answered = this.#calls.answer(header.serial);
    if (answered.kind === "unknown") {
      throw new LibvirtError("libvirt.protocol", `The peer answered the unknown call ${header.serial}.`);
    }
    if (answered.kind === "late") return;
    try {
      if (header.program !== answered.call.program || header.procedure !== answered.call.procedure)
        throw unexpected(header);
      answered.call.settle(header, payload);
    } catch (error) {
      // Reject the call here. It is no longer in the table of pending calls, which fail when the connection closes.
      answered.call.fail(this.#failure("libvirt.protocol", `received an invalid answer: ${reasonOf(error)}`, error));
      throw error;
    }
  }

  #sendKeepalive(procedure: number): void {
    this.#send({ program: program.keepalive, procedure, type: packetType.message, serial: 0, status: 0 }, NO_PAYLOAD);
  }

  #send(header: PacketHeader, payload: Uint8Array): void {
    if (this.#endReason !== undefined) return;
    this.#combineWrites();
    this.#stream.write(writePacket(header, payload));
    if (this.#stream.writableLength > MAX_UNSENT_BYTES) {
      this.#end(
        this.#failure("libvirt.transport", `was closed, because the peer did not read ${MAX_UNSENT_BYTES} bytes`),
      );
    }
  }

  /** Combines calls of the same tick into one write, to save system calls. */
  #combineWrites(): void {
    if (this.#isCombiningWrites) return;
    this.#isCombiningWrites = true;
    this.#stream.cork();
    process.nextTick(() => {
      this.#isCombiningWrites = false;
      this.#stream.uncork();
    });
  }

  #end(reason: LibvirtError): void {
    if (this.#endReason !== undefined) return;
    this.#finish(reason);
    this.#stream.destroy();
  }

  #finish(reason: LibvirtError): void {
    this.#endReason = reason;
    clearInterval(this.#keepaliveTimer);
    this.#calls.failAll(reason);
    for (const stream of this.#streams.values()) stream?.destroy(reason);
    this.#resolveClosed(reason);
  }

  #broken(error: Error): LibvirtError {
    // ssh and TLS transports report more precise errors themselves.
    return error instanceof LibvirtError
      ? error
      : this.#failure("libvirt.transport", `broke: ${reasonOf(error)}`, error);
  }

  #failure(code: LibvirtError["code"], what: string, cause?: unknown): LibvirtError {
    return new LibvirtError(code, `The connection to ${this.#peer} ${what}.`, cause === undefined ? {} : { cause });
  }
}

function readReply<A, R>(
  header: PacketHeader,
  payload: XdrReader,
  procedure: ProcedureWithReader<A, R>,
  refusal: string,
): LibvirtError | { readonly value: R } {
  if (header.status === packetStatus.error) return readRemoteError(payload, refusal);
  if (header.status !== packetStatus.ok) throw unexpected(header);
  const value = procedure.result.decode(payload);
  payload.end();
  return { value };
}

function unexpected({ program: number, procedure, type, status }: PacketHeader): LibvirtError {
  return new LibvirtError(
    "libvirt.protocol",
    `The peer sent an unexpected packet: program 0x${number.toString(16)}, procedure ${procedure}, type ${type}, status ${status}.`,
  );
}
