import type { LispAddress, LispRecord, LispRegistration, LispRequest, LispSettings } from "@trunkline/packets";
import { LISP_RETRY_MS, LISP_TRIES, LISP_TTL_MINUTES } from "../limits.ts";

export interface Outgoing {
  readonly to: string;
  readonly message: LispSettings;
}

export type Registration = Omit<LispRegistration, "notes">;

export const MACHINE_BITS = 32;

export const addressOf = (address: string): LispAddress => ({ kind: "ipv4", address });

export const textOf = (address: LispAddress): string | undefined =>
  address.kind === "ipv4" ? address.address : undefined;

/** Maps an address or subnet to tunnel routers. An empty list deletes the mapping. */
export function mapping(address: string, maskBits: number, locators: readonly string[]): LispRecord {
  return {
    ttlMinutes: locators.length === 0 ? 0 : LISP_TTL_MINUTES,
    endpoint: addressOf(address),
    maskBits,
    action: 0,
    isAuthoritative: true,
    mapVersion: 0,
    locators: locators.map((locator) => ({
      address: addressOf(locator),
      priority: 1,
      weight: 100,
      isLocal: true,
      isProbed: false,
      isReachable: true,
    })),
  };
}

export function locatorOf({ locators }: LispRecord): string | undefined {
  const usable = locators.filter(({ priority }) => priority < 255);
  const [best] = usable.toSorted((left, right) => left.priority - right.priority);
  return best === undefined ? undefined : textOf(best.address);
}

export function registration(
  message: Registration["message"],
  nonce: bigint,
  records: readonly LispRecord[],
): Registration {
  return {
    kind: "lisp",
    message,
    nonce,
    keyId: 0,
    algorithm: 0,
    records,
    wantsNotify: message === "map-register",
    isProxyReply: false,
    router: undefined,
  };
}

export function mapRequest(
  nonce: bigint,
  requester: string,
  address: string,
  parts: Partial<Pick<LispRequest, "isSolicit" | "isSolicited" | "sourceEndpoint">> = {},
): LispRequest {
  return {
    kind: "lisp",
    message: "map-request",
    nonce,
    isProbe: false,
    isSolicit: false,
    isSolicited: false,
    sourceEndpoint: { kind: "none" },
    routerAddresses: [addressOf(requester)],
    asked: [{ endpoint: addressOf(address), maskBits: MACHINE_BITS }],
    ...parts,
  };
}

interface Waiting {
  readonly outgoing: Outgoing;
  readonly left: number;
  readonly dueMs: number;
}

/** Retransmits messages until a reply with the same nonce arrives or the tries are used up. */
export class Outbox {
  readonly #waiting = new Map<bigint, Waiting>();

  send(nonce: bigint, outgoing: Outgoing, nowMs: number, tries = LISP_TRIES): Outgoing {
    this.#waiting.set(nonce, { outgoing, left: tries - 1, dueMs: nowMs + LISP_RETRY_MS });
    return outgoing;
  }

  settle(nonce: bigint): boolean {
    return this.#waiting.delete(nonce);
  }

  isWaiting(matches: (message: LispSettings) => boolean): boolean {
    return [...this.#waiting.values()].some(({ outgoing }) => matches(outgoing.message));
  }

  due(nowMs: number): readonly Outgoing[] {
    const again: Outgoing[] = [];
    for (const [nonce, { outgoing, left, dueMs }] of this.#waiting) {
      if (dueMs > nowMs) continue;
      if (left === 0) {
        this.#waiting.delete(nonce);
        continue;
      }
      this.#waiting.set(nonce, { outgoing, left: left - 1, dueMs: nowMs + LISP_RETRY_MS });
      again.push(outgoing);
    }
    return again;
  }
}
