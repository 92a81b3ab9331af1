/**
 * A host, or the machine that runs Trunkline, from which VMs are monitored over the network.
 *
 * Duties: never reject, but report no answers if requests are not possible. Send only a few packets per second, and
 * only to the given addresses. Stop if the caller has ended.
 */
import type { HostName } from "@trunkline/model";

export interface VantagePoint {
  /** Host from which the requests are sent. Null for the machine that runs Trunkline. */
  readonly host: HostName | null;
  neighbours(macs: readonly string[], signal: AbortSignal): Promise<readonly Neighbour[]>;
  /** Starts sending requests to an address. Counts only answers from this MAC address. */
  ask(address: string, mac: string): AddressWatch;
}

export interface Neighbour {
  readonly mac: string;
  readonly address: string;
}

export interface AddressWatch {
  figures(): AddressFigures;
  /** Resolves with true when an answer arrives after this call, or with false after the timeout. */
  nextAnswer(timeoutMs: number): Promise<boolean>;
  stop(): Promise<void>;
}

export interface AddressFigures {
  readonly answers: number;
  /** Longest time without an answer since the first answer, including a gap that has not ended. */
  readonly silenceMs: number;
  readonly lastAnswerAt: string | null;
}
