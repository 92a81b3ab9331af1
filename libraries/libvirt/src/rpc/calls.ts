/**
 * The pending calls of a connection, by serial.
 *
 * Invariants:
 * - A serial is open (a caller waits), abandoned (the caller gave up, a reply may still arrive) or unused.
 * - An abandoned call does not count as pending. Its serial stays reserved until the reply arrives, so that late
 *   replies can be distinguished from invalid ones.
 */
import type { LibvirtError } from "../errors.ts";
import { MAX_ABANDONED_CALLS, MAX_CALLS_IN_FLIGHT, MAX_SERIAL } from "../limits.ts";
import type { PacketHeader } from "./packet.ts";
import type { XdrReader } from "../xdr/reader.ts";

export interface OpenCall {
  readonly program: number;
  readonly procedure: number;
  readonly settle: (header: PacketHeader, payload: XdrReader) => void;
  readonly fail: (error: LibvirtError) => void;
}

export type Answered =
  | { readonly kind: "open"; readonly call: OpenCall }
  | { readonly kind: "late" }
  | { readonly kind: "unknown" };

export class CallTable {
  readonly #open = new Map<number, OpenCall>();
  readonly #abandoned = new Set<number>();
  #lastSerial = 0;

  get isFull(): boolean {
    return this.#open.size >= MAX_CALLS_IN_FLIGHT;
  }

  get hasTooManyAbandoned(): boolean {
    return this.#abandoned.size > MAX_ABANDONED_CALLS;
  }

  add(call: OpenCall): number {
    do {
      this.#lastSerial = this.#lastSerial === MAX_SERIAL ? 1 : this.#lastSerial + 1;
    } while (this.#open.has(this.#lastSerial) || this.#abandoned.has(this.#lastSerial));
    this.#open.set(this.#lastSerial, call);
    return this.#lastSerial;
  }

  abandon(serial: number): void {
    if (this.#open.delete(serial)) this.#abandoned.add(serial);
  }

  answer(serial: number): Answered {
    const call = this.#open.get(serial);
    if (call !== undefined) {
      this.#open.delete(serial);
      return { kind: "open", call };
    }
    return { kind: this.#abandoned.delete(serial) ? "late" : "unknown" };
  }

  failAll(error: LibvirtError): void {
    const calls = [...this.#open.values()];
    this.#open.clear();
    this.#abandoned.clear();
    for (const call of calls) call.fail(error);
  }
}
