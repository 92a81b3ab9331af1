/**
 * A byte stream after a call, for example of a console or a volume (libvirt, src/rpc/virnetclientstream.c).
 *
 * Stream packets have the program, procedure and serial of their call. An empty packet ends one direction. libvirt has
 * no flow control per stream, so received data is buffered with a limit. If the application reads too slowly, the
 * stream ends with `libvirt.overload`. The holes of a sparse stream are read as zeros, under the same limit.
 */
import { Duplex } from "node:stream";
import { LibvirtError } from "../errors.ts";
import { MAX_STREAM_CHUNK_BYTES, MAX_UNREAD_STREAM_BYTES } from "../limits.ts";
import { packetStatus, packetType } from "../protocol/programs.ts";
import type { XdrReader } from "../xdr/reader.ts";
import type { PacketHeader } from "./packet.ts";
import { readRemoteError } from "./remote-error.ts";

export type SendToStream = (status: number, bytes: Uint8Array, sent: (error?: Error | null) => void) => void;

const nothing = new Uint8Array(0);

export class ByteStream extends Duplex {
  readonly #name: string;
  readonly #sendPacket: SendToStream;
  #hasPeerEnded = false;

  constructor(name: string, sendPacket: SendToStream) {
    super({ allowHalfOpen: true });
    this.#name = name;
    this.#sendPacket = sendPacket;
  }

  takePacket({ type, status }: PacketHeader, payload: XdrReader): void {
    if (this.destroyed) return;
    if (type === packetType.streamHole) return this.#takeHole(payload.hyperNumber());
    switch (status) {
      case packetStatus.continue: {
        const bytes = payload.rest();
        if (bytes.length === 0) this.#endOfData();
        else if (this.#accepts(bytes.length)) this.push(bytes);
        return;
      }
      case packetStatus.ok:
        this.#endOfData();
        return;
      case packetStatus.error:
        this.#hasPeerEnded = true;
        this.destroy(readRemoteError(payload, `${this.#name} was ended`));
        return;
      default:
        throw new LibvirtError("libvirt.protocol", `The peer sent a packet with status ${status} to ${this.#name}.`);
    }
  }

  override _read(): void {
    // Nothing to do: libvirt sends stream packets without a request.
  }

  override _write(chunk: Buffer, _encoding: string, done: (error?: Error | null) => void): void {
    const [part, rest] = [chunk.subarray(0, MAX_STREAM_CHUNK_BYTES), chunk.subarray(MAX_STREAM_CHUNK_BYTES)];
    this.#sendPacket(packetStatus.continue, part, (error) => {
      if (rest.length === 0 || error instanceof Error) done(error);
      else this._write(rest, "buffer", done);
    });
  }

  override _final(done: (error?: Error | null) => void): void {
    this.#sendPacket(packetStatus.ok, nothing, done);
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    // The packet that aborts a stream has no payload (virNetClientStreamSendPacket).
    if (!this.writableFinished && !this.#hasPeerEnded) this.#sendPacket(packetStatus.error, nothing, () => undefined);
    done(error);
  }

  #takeHole(lengthBytes: number): void {
    if (lengthBytes < 0) throw new LibvirtError("libvirt.protocol", `The peer sent a negative hole to ${this.#name}.`);
    if (lengthBytes > 0 && this.#accepts(lengthBytes)) this.push(Buffer.alloc(lengthBytes));
  }

  #accepts(lengthBytes: number): boolean {
    if (this.readableLength + lengthBytes <= MAX_UNREAD_STREAM_BYTES) return !this.#hasPeerEnded;
    this.destroy(new LibvirtError("libvirt.overload", `Data from ${this.#name} was not read fast enough.`));
    return false;
  }

  #endOfData(): void {
    if (this.#hasPeerEnded) return;
    this.#hasPeerEnded = true;
    this.push(null);
  }
}
