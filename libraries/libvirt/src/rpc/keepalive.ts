/**
 * Decides when to send pings and when the peer counts as dead. Any received data counts as a sign of life, as in
 * libvirt's client (src/rpc/virkeepalive.c).
 */
export type KeepaliveStep = "rest" | "ping" | "dead";

export interface KeepaliveOptions {
  readonly intervalMs: number;
  readonly count: number;
}

export class SilenceCounter {
  readonly #count: number;
  #pings = 0;
  #hasReceived = true;

  constructor(count: number) {
    this.#count = count;
  }

  heard(): void {
    this.#hasReceived = true;
  }

  tick(): KeepaliveStep {
    if (this.#hasReceived) {
      this.#hasReceived = false;
      this.#pings = 0;
      return "rest";
    }
    if (this.#pings >= this.#count) return "dead";
    this.#pings++;
    return "ping";
  }
}
