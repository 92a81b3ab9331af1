import { performance } from "node:perf_hooks";
import type { AddressFigures, AddressWatch } from "@trunkline/ports";
import type { LineListener } from "../shell/host-shell.ts";
import { asRoot, lacksPermission } from "../shell/privileges.ts";
import type { FollowCommand } from "./follow-command.ts";

const limits = {
  /**
   * Maximum duration of a `ping` process, and the minimum duration for a restart. A process that ends earlier cannot
   * reach the network.
   */
  pingS: 3_600,
  pingRestartMs: 10_000,
} as const;

export class PingProcess implements AddressWatch {
  readonly #isOurs: () => Promise<boolean>;
  readonly #stopped = new AbortController();
  readonly #ended: Promise<void>;
  #isProven: boolean | undefined;
  #answers = 0;
  #longestMs = 0;
  #lastMs: number | undefined;
  #lastAt: string | null = null;
  readonly #waiting = new Set<() => void>();

  constructor(follow: FollowCommand, address: string, isOurs: () => Promise<boolean>) {
    this.#isOurs = isOurs;
    this.#ended = this.#run(follow, address);
  }

  figures(): AddressFigures {
    if (this.#isProven !== true) return { answers: 0, silenceMs: 0, lastAnswerAt: null };
    return { answers: this.#answers, silenceMs: Math.round(this.#silenceMs()), lastAnswerAt: this.#lastAt };
  }

  async nextAnswer(timeoutMs: number): Promise<boolean> {
    let timer: NodeJS.Timeout | undefined;
    let wake: () => void = () => undefined;
    const late = new Promise<boolean>((resolve) => {
      timer = setTimeout(() => resolve(false), timeoutMs);
    });
    const answered = new Promise<boolean>((resolve) => {
      wake = () => resolve(true);
      this.#waiting.add(wake);
    });
    const isAnswered = await Promise.race([answered, late]);
    clearTimeout(timer);
    this.#waiting.delete(wake);
    return isAnswered;
  }

  async stop(): Promise<void> {
    this.#longestMs = this.#silenceMs();
    this.#stopped.abort();
    await this.#ended;
  }

  /**
   * -O prints a line for each packet, so `ping` ends by SIGPIPE when its reader is gone, even on a remote host. -w
   * limits the duration in any case.
   */
  async #run(follow: FollowCommand, address: string): Promise<void> {
    const { signal } = this.#stopped;
    const pace = ["-i", String(intervalMs / 1_000), "-w", String(limits.pingS)];
    const ping = ["env", "LC_ALL=C", "ping", "-n", "-O", ...pace, address];
    const seen = { isDenied: false };
    const onLine: LineListener = (stream, line) => {
      if (stream === "stderr") seen.isDenied ||= lacksPermission(line);
      else if (/^\d+ bytes from .*icmp_seq=/.test(line)) this.#onReply();
    };
    while (!signal.aborted) {
      const [startedMs, isAsRoot] = [performance.now(), seen.isDenied];
      await follow(isAsRoot ? asRoot(ping) : ping, onLine, signal).catch(() => undefined);
      // Restarts `ping` with sudo, after its normal end or a lost connection, but not if it failed immediately.
      if (isAsRoot === seen.isDenied && performance.now() - startedMs <= limits.pingRestartMs) return;
    }
  }

  #onReply(): void {
    if (this.#stopped.signal.aborted) return;
    if (this.#isProven === undefined) {
      this.#isProven = false;
      void this.#isOurs().then((isOurs) => {
        this.#isProven = isOurs;
      });
    }
    this.#longestMs = this.#silenceMs();
    this.#lastMs = performance.now();
    this.#lastAt = new Date().toISOString();
    this.#answers += 1;
    if (this.#isProven) for (const wake of this.#waiting) wake();
  }

  #silenceMs(): number {
    if (this.#lastMs === undefined || this.#stopped.signal.aborted) return this.#longestMs;
    return Math.max(this.#longestMs, performance.now() - this.#lastMs - intervalMs);
  }
}

/** Users other than root need an interval of at least 200 ms (ping(8), -i). */
const intervalMs = 250;
