/**
 * Message header and splitting of the byte stream. In this package, section numbers refer to the OpenFlow Switch
 * Specification 1.3.5.
 */
import { OpenFlowError } from "../errors.ts";

export const OPENFLOW_13 = 4;

export const messageType = {
  hello: 0,
  error: 1,
  echoRequest: 2,
  echoReply: 3,
  experimenter: 4,
  packetIn: 10,
  flowRemoved: 11,
  portStatus: 12,
  packetOut: 13,
  flowMod: 14,
  multipartRequest: 18,
  multipartReply: 19,
  barrierRequest: 20,
  barrierReply: 21,
} as const;

export interface MessageHeader {
  readonly version: number;
  readonly type: number;
  readonly transactionId: number;
}

export interface Message extends MessageHeader {
  readonly body: Buffer;
}

const headerBytes = 8;
const maxMessageBytes = 0xffff;

export function encodeMessage(type: number, transactionId: number, body: Uint8Array): Buffer {
  const length = headerBytes + body.length;
  if (length > maxMessageBytes)
    throw new OpenFlowError("openflow.refused", `A message of ${length} bytes is too long.`);
  const message = Buffer.alloc(length);
  message.writeUInt8(OPENFLOW_13, 0);
  message.writeUInt8(type, 1);
  message.writeUInt16BE(length, 2);
  message.writeUInt32BE(transactionId, 4);
  message.set(body, headerBytes);
  return message;
}

/**
 * Splits chunks of any size into messages, and buffers at most one incomplete message. `check` receives each header
 * before the body is complete, so that another protocol is detected early.
 */
export class MessageSplitter {
  readonly #check: (header: MessageHeader) => void;
  #chunks: Buffer[] = [];
  #heldBytes = 0;
  #neededBytes = headerBytes;

  constructor(check: (header: MessageHeader) => void) {
    this.#check = check;
  }

  *push(chunk: Buffer): Generator<Message, void> {
    this.#chunks.push(chunk);
    this.#heldBytes += chunk.length;
    if (this.#heldBytes < this.#neededBytes) return;
    let rest = Buffer.concat(this.#chunks, this.#heldBytes);
    while (rest.length >= headerBytes) {
      const length = rest.readUInt16BE(2);
      const header = { version: rest.readUInt8(0), type: rest.readUInt8(1), transactionId: rest.readUInt32BE(4) };
      if (length < headerBytes)
        throw new OpenFlowError("openflow.protocol", `The switch sent a message with the invalid length ${length}.`);
      this.#check(header);
      if (rest.length < length) {
        this.#hold(rest, length);
        return;
      }
      const body = rest.subarray(headerBytes, length);
      rest = rest.subarray(length);
      yield { ...header, body };
    }
    this.#hold(rest, headerBytes);
  }

  #hold(rest: Buffer, neededBytes: number): void {
    this.#chunks = rest.length === 0 ? [] : [rest];
    this.#heldBytes = rest.length;
    this.#neededBytes = neededBytes;
  }
}
