import { systemClock } from "@trunkline/adapters";
import { VirtualClock } from "@trunkline/simulator";

const limits = {
  tickMs: 20,
  /** A busy machine runs the simulation less fast, instead of falling further behind with each tick. */
  hurriedMs: 60,
} as const;

/** Follows the real time, or runs ahead of it. */
export class DemoClock extends VirtualClock {
  /** Returns how many times as fast as the real time the clock runs at the moment. */
  speed: () => number = () => 1;

  constructor() {
    super({ epoch: systemClock.timestamp() });
  }

  /** Lets the time pass until `work` has ended. */
  async follow(work: Promise<void>): Promise<void> {
    const ended = new AbortController();
    const end = (): void => ended.abort();
    work.then(end, end);
    for (let lastMs = systemClock.nowMs(); !ended.signal.aborted;) {
      await systemClock.sleep(limits.tickMs, ended.signal).catch(() => undefined);
      const passedMs = systemClock.nowMs() - lastMs;
      lastMs += passedMs;
      await this.pass(passedMs + (this.speed() - 1) * Math.min(passedMs, limits.hurriedMs));
    }
    await work;
  }
}
