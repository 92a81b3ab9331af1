/** Monitors whether a VM answers during its move, through a client session or pings from several hosts. */
import type { CheckResult, ClientFigures } from "@trunkline/model";
import type { Reception } from "./reach.ts";

export interface Listener {
  readonly wasHeard: boolean;
  readonly timeoutMs: number;
  watchClosely(): void;
  /** Answers after this call come from the target. */
  guestResumed(): void;
  isAnswered(timeoutMs: number): Promise<boolean>;
  /** Never rejects. */
  end(): Promise<ListenerResult>;
}

export interface ListenerResult {
  readonly heard: readonly Reception[];
  readonly client?: ClientFigures;
  readonly evidence: readonly CheckResult[];
}
