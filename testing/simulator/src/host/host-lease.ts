/** A host's lease of sanlock: renewed while the host runs and reaches the storage of the leases. */
import { pace } from "../limits.ts";
import type { Timers } from "../clock/timers.ts";
import type { LeaseSpec } from "./spec.ts";

export type LeaseState = "LIVE" | "FAIL" | "DEAD";

export function leaseStateAfter(ageMs: number): LeaseState {
  if (ageMs < pace.leaseFailsMs) return "LIVE";
  return ageMs < pace.leaseDeadMs ? "FAIL" : "DEAD";
}

export class HostLease {
  readonly #timers: Timers;
  readonly #isOn: () => boolean;
  readonly #spec: LeaseSpec;
  #generation = 1;
  #fromMs = 0;
  /** End of the renewals. Infinity: they continue. */
  #untilMs = Infinity;
  #isJoined = true;
  #isCutOff = false;
  #isReleased = false;
  /** The host has booted, and takes its lease when the controller asks it to, or when a VM runs. */
  #isWaiting = false;

  constructor(spec: LeaseSpec, timers: Timers, isOn: () => boolean) {
    this.#timers = timers;
    this.#isOn = isOn;
    this.#spec = spec;
  }

  get generation(): number {
    return this.#generation;
  }

  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  get isCutOff(): boolean {
    return this.#isCutOff;
  }

  /** True if the host has been off since it last renewed this lease. */
  get hasEnded(): boolean {
    return !this.#isJoined;
  }

  get reported(): { readonly hasWatchdog: boolean; readonly isUsed: boolean; readonly watchdog: string } {
    const { hasWatchdog = true, isUsed = true, lies = false, slowWatchdog } = this.#spec;
    const watchdog = lies || slowWatchdog === undefined ? "i6300ESB timer" : slowWatchdog;
    return { hasWatchdog: hasWatchdog || lies, isUsed: (isUsed || lies) && !this.#isReleased, watchdog };
  }

  get renewedMs(): number {
    const endMs = Math.min(this.#nowMs, this.#untilMs);
    return this.#fromMs + Math.floor(Math.max(0, endMs - this.#fromMs) / pace.leaseRenewMs) * pace.leaseRenewMs;
  }

  get state(): LeaseState {
    return leaseStateAfter(this.#nowMs - this.renewedMs);
  }

  /** sanlock drops a released lease that it cannot renew. */
  get isHeld(): boolean {
    return this.#isJoined && !(this.#isReleased && this.state !== "LIVE");
  }

  release(): void {
    // Later, sanlock has already stopped to reset the watchdog's timer.
    if (this.state === "LIVE") this.#isReleased = true;
  }

  use(): void {
    if (this.isHeld) this.#isReleased = false;
  }

  joinAgain(): void {
    if (!this.#isCutOff && !this.isHeld) this.#join();
  }

  hostStarts(): void {
    this.#isReleased = false;
    this.#isWaiting = true;
  }

  take(): void {
    if (!this.#isWaiting) return;
    this.#isWaiting = false;
    if (!this.#isCutOff) this.#join();
  }

  /** @param reset called when the request has passed the storage and the watchdog fires. */
  requestReset(generation: number, reset: () => void): void {
    this.#timers.after(2 * pace.leaseRenewMs, () => {
      if (this.#generation !== generation || this.#untilMs !== Infinity || this.#spec.hasWatchdog === false) return;
      this.#timers.after(this.#watchdogMs, () => {
        if (this.#generation === generation && this.#isJoined) reset();
      });
    });
  }

  hostStops(): void {
    this.#untilMs = Math.min(this.#untilMs, this.#nowMs);
    this.#isJoined = false;
  }

  /** @param reset called if the storage stays away until the watchdog fires. */
  loseStorage(reset: () => void): void {
    this.#isCutOff = true;
    this.#untilMs = Math.min(this.#untilMs, this.#nowMs);
    const generation = this.#generation;
    const firesMs = this.renewedMs + pace.leaseFailsMs + this.#watchdogMs;
    this.#timers.after(Math.max(0, firesMs - this.#nowMs), () => {
      const isOurs = this.#generation === generation && !this.#isReleased;
      const isLost = isOurs && this.#isJoined && this.#untilMs !== Infinity;
      if (isLost && this.#spec.hasWatchdog !== false && this.#spec.isUsed !== false) reset();
    });
  }

  findStorage(): void {
    this.#isCutOff = false;
    if (!this.#isOn() || this.#isWaiting) return;
    if (this.#isJoined && this.state === "LIVE") this.#untilMs = Infinity;
    else if (!this.#isReleased) this.#join();
  }

  #join(): void {
    this.#generation += 1;
    this.#fromMs = this.#nowMs;
    this.#untilMs = Infinity;
    this.#isJoined = true;
    this.#isWaiting = false;
  }

  get #watchdogMs(): number {
    return pace.watchdogMs + (this.#spec.slowWatchdog === undefined ? 0 : pace.leaseDeadMs - pace.leaseFailsMs);
  }

  get #nowMs(): number {
    return this.#timers.nowMs();
  }
}
