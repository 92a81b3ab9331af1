import type { ChildProcess } from "node:child_process";
import { performance } from "node:perf_hooks";
import type { AddressFigures, AddressWatch } from "@trunkline/ports";
import { asRoot, lacksPermission } from "../shell/privileges.ts";
import { linesOf, spawnWith } from "../system/spawn-with.ts";

const limits = {
  /**
   * Maximum duration of a `ping` process, and the minimum duration for a restart. A process that ends earlier cannot
   * reach the network.
   */
  pingS: 3_600,
  pingRestartMs: 10_000,
} as const;

export class PingProcess implements AddressWatch {
  readonly #prefix: readonly string[];
  readonly #address: string;
  readonly #isOurs: () => Promise<boolean>;
  #child: ChildProcess | undefined;
  #ended: Promise<void> = Promise.resolve();
  #isStopped = false;
  #isProven: boolean | undefined;
  #answers = 0;
  #longestMs = 0;
  #lastMs: number | undefined;
  #lastAt: string | null = null;
  readonly #waiting = new Set<() => void>();

  constructor(prefix: readonly string[], address: string, isOurs: () => Promise<boolean>) {
    this.#prefix = prefix;
    this.#address = address;
    this.#isOurs = isOurs;
    this.#start(false);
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
    this.#isStopped = true;
    this.#child?.kill("SIGTERM");
    // Closing the pipe ends `ping` even if only the prefix command was killed.
    this.#child?.stdout?.destroy();
    this.#child?.stderr?.destroy();
    await this.#ended;
  }

  /**
   * -O prints a line for each packet, so `ping` ends by SIGPIPE when its reader is gone, even on a remote host. -w
   * limits the duration in any case.
   */
  #start(isAsRoot: boolean): void {
    const startedMs = performance.now();
    const pace = ["-i", String(intervalMs / 1_000), "-w", String(limits.pingS)];
    const ping = ["env", "LC_ALL=C", "ping", "-n", "-O", ...pace, this.#address];
    const command = isAsRoot ? asRoot(ping) : ping;
    const child = spawnWith(this.#prefix, command, { stdio: ["ignore", "pipe", "pipe"] });
    this.#child = child;
    let isDenied = false;
    linesOf(child.stderr).on("line", (line) => {
      isDenied ||= lacksPermission(line);
    });
    child.once("close", () => {
      const isEarly = performance.now() - startedMs <= limits.pingRestartMs;
      if (this.#isStopped) return;
      if (isDenied && !isAsRoot) this.#start(true);
      // Restarts `ping` after its normal end or a lost connection, but not if it failed immediately.
      else if (!isEarly) this.#start(isAsRoot);
    });
    linesOf(child.stdout).on("line", (line) => {
      if (/^\d+ bytes from .*icmp_seq=/.test(line)) this.#onReply();
    });
    this.#ended = new Promise((resolve) => {
      child.once("error", () => resolve());
      child.once("exit", () => resolve());
    });
  }

  #onReply(): void {
    if (this.#isStopped) return;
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
    if (this.#lastMs === undefined || this.#isStopped) return this.#longestMs;
    return Math.max(this.#longestMs, performance.now() - this.#lastMs - intervalMs);
  }
}

/** Users other than root need an interval of at least 200 ms (ping(8), -i). */
const intervalMs = 250;
