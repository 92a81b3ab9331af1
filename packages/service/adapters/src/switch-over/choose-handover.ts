import type { FrameHandover, HandoverFigures } from "@trunkline/ports";
import type { TapHandover } from "./tap-handover.ts";

/** Uses the taps, and the flows of Open vSwitch only if a host cannot run the program for them. A text is a reason. */
export function chooseHandover(taps: TapHandover | string, flows: FrameHandover | string): FrameHandover | string {
  if (typeof flows === "string") return taps;
  return typeof taps === "string" ? flows : new TapsOrFlows(taps, flows);
}

class TapsOrFlows implements FrameHandover {
  readonly #taps: TapHandover;
  readonly #flows: FrameHandover;
  readonly #choosing: Promise<unknown>;
  #chosen: FrameHandover;

  constructor(taps: TapHandover, flows: FrameHandover) {
    this.#taps = this.#chosen = taps;
    this.#flows = flows;
    this.#choosing = taps.lack().then((lack) => (this.#chosen = lack === undefined ? taps : flows));
  }

  get needsHold(): boolean {
    return this.#chosen.needsHold;
  }

  async lack(): Promise<undefined> {
    await this.#choosing;
  }

  async prepare(signal: AbortSignal): Promise<void> {
    await this.#choosing;
    await this.#chosen.prepare(signal);
  }

  expectPause(): void {
    this.#chosen.expectPause();
  }

  async sendToBoth(signal: AbortSignal): Promise<void> {
    await this.#chosen.sendToBoth(signal);
  }

  sendToTarget(): void {
    this.#chosen.sendToTarget();
  }

  sendToSource(): void {
    this.#chosen.sendToSource();
  }

  async remove(): Promise<HandoverFigures | string> {
    const [taps, flows] = await Promise.all([this.#taps.remove(), this.#flows.remove()]);
    return this.#chosen === this.#taps ? taps : flows;
  }
}
