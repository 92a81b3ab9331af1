/** Byte stream of a VM console: the RFB protocol of the screen (RFC 6143), or the text of the serial port. */
export interface VmConsoleLine {
  /**
   * Starts listening, once. Also delivers bytes that arrived earlier.
   * @param onEnd Called once when either side ends the connection. `why` is a message for users.
   */
  listen(onBytes: (bytes: Uint8Array) => void, onEnd: (why: string) => void): void;
  send(bytes: Uint8Array): Promise<void>;
  close(): void;
}
