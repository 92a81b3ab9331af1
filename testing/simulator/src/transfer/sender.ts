/**
 * The source's QEMU while it sends: the rounds of pre-copy, their data channel, and the progress reports. Stops the
 * guest for the last pass. `Migration` handles the end of the transfer.
 */
import type { AutoConverge, TransferFigures } from "@trunkline/model";
import type { TransferBounds, TransferOptions, TransferProgress } from "@trunkline/ports";
import type { Copy } from "../host/host.ts";
import { pace } from "../limits.ts";
import type { Link } from "../network/layer-two.ts";
import { PreCopy, unlimitedBps } from "./pre-copy.ts";
import type { Timers } from "../clock/timers.ts";

/** The network path of a transfer's data, and what happens to both QEMU processes when a link of it fails. */
interface ChannelEnds {
  isOpen(): boolean;
  suspendedMs(): number | undefined;
  timedOut(): void;
  freed(): void;
}

class DataChannel {
  readonly wires: readonly number[];
  readonly #links: readonly Link[];
  readonly #timers: Timers;
  readonly #ends: ChannelEnds;
  /** The source's QEMU does not answer, because its main loop is blocked while sending. */
  isMonitorHung = false;

  constructor(
    { wires, links }: { readonly wires: readonly number[]; readonly links: readonly Link[] },
    timers: Timers,
    ends: ChannelEnds,
  ) {
    this.wires = wires;
    this.#links = links;
    this.#timers = timers;
    this.#ends = ends;
  }

  /** Links may already be down when the transfer begins. */
  begin(): void {
    for (const link of this.#links) if (!link.isUp) this.cut(link);
  }

  cut(link: Link): void {
    if (!this.#links.includes(link) || !this.#ends.isOpen()) return;
    const suspendedMs = this.#ends.suspendedMs();
    // QEMU blocks if the link fails at the moment of the suspension (docs/contributors/state-machine.md, row 15).
    if (suspendedMs !== undefined && this.#timers.nowMs() - suspendedMs < blockedSendMs) this.isMonitorHung = true;
    this.#timers.after(pace.channelTimeoutMs, () => {
      if (link.isUp || !this.#ends.isOpen()) return;
      this.isMonitorHung = false;
      this.#ends.timedOut();
    });
  }

  back(link: Link): void {
    if (!this.#links.includes(link) || !this.isMonitorHung) return;
    this.#timers.after(pace.monitorFreedMs, () => {
      this.isMonitorHung = false;
      this.#ends.freed();
    });
  }
}

const blockedSendMs = 5;

export interface SenderOptions extends TransferBounds, Pick<TransferOptions, "transport"> {
  readonly autoConverge?: AutoConverge;
}

export interface SenderEvents {
  /** True while the transfer is in progress and not all memory has been sent. */
  isOpen(): boolean;
  lastPass(): void;
  sent(): void;
  broke(why: string): void;
}

export class Sender {
  readonly #copy: Copy;
  readonly #stream: PreCopy;
  readonly #channel: DataChannel;
  #suspendedMs: number | undefined;
  #downtimeMs: number | undefined;

  constructor(
    copy: Copy,
    incoming: Copy,
    path: { readonly wires: readonly number[]; readonly links: readonly Link[] },
    { maxRateBps, maxDowntimeMs, autoConverge, transport }: SenderOptions,
    events: SenderEvents,
  ) {
    const { host: source, vm } = copy;
    const { ledger, timers, wire } = source.shared;
    this.#copy = copy;
    const options = {
      path: path.wires,
      maxRateBps: Math.min(maxRateBps ?? unlimitedBps, unlimitedBps),
      maxDowntimeMs: maxDowntimeMs ?? pace.maxDowntimeMs,
      memoryInUseBytes: vm.memoryInUseBytes,
      compressionRatio: transport === "zstd" || transport === "relay" ? vm.compressionRatio : 1,
      dirtiedBytes: (ms: number) => dirtiedBytes(copy, ms),
      autoConverge,
    };
    this.#stream = new PreCopy(timers, wire, options, {
      round: (round) => {
        source.emit({ kind: "round", vm: vm.id, round });
      },
      lastPass: () => {
        events.lastPass();
        this.#suspendedMs = timers.nowMs();
        if (copy.power === "running") source.pause(copy, "migration");
      },
      sent: () => {
        ledger.copied(vm.id, copy.memory, incoming.memory);
        events.sent();
      },
    });
    this.#channel = new DataChannel(path, timers, {
      isOpen: () => events.isOpen(),
      suspendedMs: () => this.#suspendedMs,
      timedOut: () => {
        events.broke("the channel timed out");
      },
      freed: () => {
        if (events.isOpen() && !incoming.isAlive) events.broke("the target closed the channel");
      },
    });
    this.#channel.begin();
  }

  get isMonitorHung(): boolean {
    return this.#channel.isMonitorHung;
  }

  progress(): TransferProgress {
    return this.#stream.progress(this.#copy.vm.memoryMiB * 1024 * 1024);
  }

  figures(): TransferFigures {
    return {
      downtimeMs: this.#downtimeMs,
      bytesSent: Math.round(this.#stream.sentBytes),
      rounds: this.#stream.round,
      totalMs: Math.round(this.#stream.elapsedMs),
    };
  }

  stop(): void {
    this.#stream.stop();
  }

  tune({ maxRateBps, maxDowntimeMs }: TransferBounds): void {
    this.#stream.tune({
      ...(maxRateBps === undefined ? {} : { maxRateBps: Math.min(maxRateBps, unlimitedBps) }),
      maxDowntimeMs,
    });
  }

  /** Continues in post-copy mode. @returns the remaining bytes and the path for them. */
  leaveToPostCopy(): { readonly leftBytes: number; readonly wires: readonly number[] } {
    const leftBytes = this.#stream.remainingBytes;
    this.#stream.stop();
    this.#suspendedMs = this.#copy.host.shared.timers.nowMs();
    return { leftBytes, wires: this.#channel.wires };
  }

  guestRuns(): void {
    const now = this.#copy.host.shared.timers.nowMs();
    this.#downtimeMs = Math.round(now - (this.#suspendedMs ?? now));
  }

  linkChanged(link: Link): void {
    if (link.isUp) this.#channel.back(link);
    else this.#channel.cut(link);
  }
}

/** Bytes that the guest dirties within this time; 0 while it is stopped. */
export const dirtiedBytes = ({ power, vm }: Copy, ms: number): number =>
  power === "running" ? Math.min(vm.workingSetBytes, (vm.dirtyRateBps / 8 / 1000) * ms) : 0;
