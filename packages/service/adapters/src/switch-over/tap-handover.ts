/**
 * Implements `FrameHandover` by handover.py on both hosts. It needs no port and works with every kind of bridge:
 *
 *   source's tap ─▶ handover.py ─ssh─▶ this process ─ssh─▶ handover.py ─▶ target's tap
 */
import { messageOf, TrunklineError } from "@trunkline/model";
import type { FrameHandover, HandoverFigures } from "@trunkline/ports";
import { HostProgram } from "../host-programs/host-program.ts";
import type { ProgramHost } from "../host-programs/host-program.ts";
import { systemClock } from "../system/system-clock.ts";

const limits = {
  /** More would delay the switch-over, whose calls use the same ssh connections. The rest follows when the guest runs. */
  pausedBytes: 65_536,
  startMs: 20_000,
  countMs: 2_000,
} as const;

export interface TapHost extends ProgramHost {
  /** Returns the tap device of each MAC address that has one. */
  readonly taps: (signal: AbortSignal) => Promise<ReadonlyMap<string, string>>;
}

interface Counts {
  readonly given?: number;
  readonly missed?: number;
}

interface Frames {
  /** The number of the NIC, and the frame in Base64. */
  readonly frames: readonly (readonly [number, string])[];
  /** The source has so many frames that the target needs longer queues. */
  readonly isBusy: boolean;
}

export class TapHandover implements FrameHandover {
  readonly needsHold = false;
  readonly #hosts: readonly [TapHost, TapHost];
  readonly #taker: HostProgram<Counts, Frames>;
  readonly #giver: HostProgram<Counts>;
  readonly #starting: Promise<readonly [ReadonlyMap<string, string>, ...unknown[]]>;
  readonly #removed = new AbortController();
  #preparing: Promise<void> | undefined;
  #lack: string | undefined;
  #isReady = false;
  #allowedBytes = 0;
  #problem: string | undefined;

  /** Starts both ends, so that they are ready when the target's QEMU is. */
  constructor(source: TapHost, target: TapHost, vmName: string) {
    this.#hosts = [source, target];
    const program = { name: "hand-over", label: [vmName], root: "required" } as const;
    this.#giver = new HostProgram(target, program);
    this.#taker = new HostProgram(source, { ...program, onEvent: (frames) => this.#giver.tell(frames) });
    const signal = AbortSignal.any([this.#removed.signal, systemClock.deadline(limits.startMs)]);
    this.#starting = Promise.all([tapsOn(source, signal), this.#taker.ask({}, signal), this.#giver.ask({}, signal)]);
    this.#starting.catch((error: unknown) => {
      if (!this.#removed.signal.aborted) this.#lack = messageOf(error);
    });
  }

  async lack(): Promise<string | undefined> {
    await this.#starting.catch(() => undefined);
    return this.#lack;
  }

  async prepare(signal: AbortSignal): Promise<void> {
    this.#preparing ??= this.#prepare(AbortSignal.any([signal, this.#removed.signal])).catch((error: unknown) => {
      this.#problem = messageOf(error);
    });
    await this.#preparing;
  }

  async #prepare(signal: AbortSignal): Promise<void> {
    const [[from], to] = await Promise.all([this.#starting, tapsOn(this.#hosts[1], signal)]);
    const pairs = [...from].flatMap(([mac, tap]) => (to.has(mac) ? [[tap, to.get(mac)] as const] : []));
    this.#giver.tell({ give: pairs.map(([, tap]) => tap) });
    this.#taker.tell({ take: pairs.map(([tap]) => tap) });
    this.#isReady = true;
    if (this.#allowedBytes > 0) this.#allow(this.#allowedBytes);
  }

  expectPause(): void {
    if (this.#isReady) this.#taker.tell({ near: true });
  }

  async sendToBoth(): Promise<void> {
    this.#allow(Math.max(this.#allowedBytes, limits.pausedBytes));
    await Promise.resolve();
  }

  sendToTarget(): void {
    this.#allow(Number.MAX_SAFE_INTEGER);
  }

  sendToSource(): void {
    this.#allowedBytes = 0;
    void this.#taker.close();
  }

  async remove(): Promise<HandoverFigures | string> {
    const engaged = this.#isReady && this.#allowedBytes > 0;
    const counted = engaged ? await this.#count().catch((error: unknown) => ({ problem: messageOf(error) })) : {};
    const problem = this.#problem;
    this.#removed.abort();
    for (const program of [this.#taker, this.#giver]) void program.close();
    return this.#lack ?? { engaged, frames: undefined, problem, ...counted };
  }

  async #count(): Promise<Partial<HandoverFigures>> {
    const signal = systemClock.deadline(limits.countMs);
    const { missed: skipped = 0 } = await this.#taker.ask({}, signal);
    const { missed: refused = 0, given } = await this.#giver.ask({}, signal);
    const lost = skipped + refused;
    return { frames: given, ...(lost > 0 && { problem: `${lost} more arrived than can be handed over` }) };
  }

  #allow(allowedBytes: number): void {
    this.#allowedBytes = allowedBytes;
    if (!this.#isReady) return;
    this.#taker.tell({ allowedBytes });
    // Makes room in the target's queues if broadcasts have filled them.
    this.#giver.tell({ frames: [] });
  }
}

async function tapsOn(host: TapHost, signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
  const taps = await host.taps(signal);
  if (taps.size === 0) throw new TrunklineError("host.failed", `no NIC of the VM has a tap device on ${host.name}`);
  return taps;
}
