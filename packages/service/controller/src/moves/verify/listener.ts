/** Monitors whether a VM answers during its move, through a client session and pings from several hosts. */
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

/** A session proves only its own address, so the other networks that answered pings before must answer again. */
export const withPings = (session: Listener, pings: Listener): Listener => ({
  wasHeard: true,
  timeoutMs: session.timeoutMs,
  watchClosely: () => session.watchClosely(),
  guestResumed: () => {
    session.guestResumed();
    pings.guestResumed();
  },
  isAnswered: async (timeoutMs) => {
    const answers = await Promise.all([session.isAnswered(timeoutMs), !pings.wasHeard || pings.isAnswered(timeoutMs)]);
    return answers.every(Boolean);
  },
  end: async () => {
    const [result, { heard }] = await Promise.all([session.end(), pings.end()]);
    // The session measures the outage more exactly.
    const answered = heard.filter(({ answeredBefore }) => answeredBefore).map((one) => ({ ...one, silenceMs: null }));
    return { ...result, heard: [...result.heard, ...answered] };
  },
});
