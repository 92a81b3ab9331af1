/**
 * Compresses one migration outside QEMU, which sees ordinary TCP connections for memory and disks:
 *
 *   QEMU ─loopback─▶ sender ══ migration network ══▶ receiver ─loopback─▶ QEMU
 *
 * The receiver listens on the port that libvirt has reserved for the target's QEMU, so firewalls need no change. Unlike
 * Unix sockets, loopback needs neither root nor a change of QEMU's AppArmor profile. If one end stops, the other is
 * ended, and both QEMUs see a broken connection.
 */
import { randomBytes } from "node:crypto";
import { relayChunkBytes } from "@trunkline/migration";
import type { TrunklineError } from "@trunkline/model";
import type { TransferBounds, TransferOptions, TransferProgress } from "@trunkline/ports";
import { HostProgram } from "../host-programs/host-program.ts";
import type { ProgramHost } from "../host-programs/host-program.ts";
import { systemClock } from "../system/system-clock.ts";

interface LanePorts {
  readonly memory?: number;
  readonly disks?: number;
}

export interface RelayAnswer {
  readonly ports: LanePorts;
  /** Bytes on the wire. */
  readonly sentBytes: Readonly<Record<keyof LanePorts, number>>;
}

type RelayOptions = Pick<TransferOptions, "vmName" | "maxRateBps" | "linkBps" | "disks">;

/** Longest delay of a failed migration for the search of its cause. */
const answerMs = 1_000;
/** An end can hang before its watchdog runs. After this time, the migration continues without the relay. */
const connectMs = 20_000;

export class Relay {
  /** Set if an end has stopped by itself. */
  failure: TrunklineError | undefined;
  readonly #sender: HostProgram<RelayAnswer>;
  readonly #receiver: HostProgram<RelayAnswer>;
  readonly #options: RelayOptions;
  #maxRateBps: number | undefined;
  #isEnding = false;
  #closing: Promise<unknown> | undefined;
  #sent: RelayAnswer["sentBytes"] = { memory: 0, disks: 0 };

  /** Starts both ends, so that they are ready when the target's QEMU is. */
  constructor(source: ProgramHost, target: ProgramHost, options: RelayOptions) {
    this.#options = options;
    this.#maxRateBps = options.maxRateBps;
    this.#sender = new HostProgram(source, { name: "relay", label: ["send", options.vmName] });
    this.#receiver = new HostProgram(target, { name: "relay", label: ["receive", options.vmName] });
    void Promise.race([this.#sender.ended, this.#receiver.ended]).then((failure) => {
      if (this.isOpen) this.failure = failure;
      void this.close();
    });
  }

  get isOpen(): boolean {
    return this.#closing === undefined;
  }

  get sentBytes(): number {
    return this.#sent.memory + this.#sent.disks;
  }

  /**
   * Proves that the sender reaches the receiver at `address`.
   * @param qemuPorts where the target's QEMU listens on loopback.
   * @returns where the sender listens on loopback.
   */
  async connect(address: string, qemuPorts: LanePorts, signal: AbortSignal): Promise<LanePorts> {
    const bounded = AbortSignal.any([signal, systemClock.deadline(connectMs)]);
    const settings = { secret: randomBytes(32).toString("hex"), chunkBytes: relayChunkBytes(this.#wireBps) };
    const place = { address, port: qemuPorts.memory };
    const send = { ...place, connections: { memory: 1, disks: this.#options.disks?.targets.length } };
    await this.#receiver.ask({ settings, receive: { ...place, qemuPorts } }, bounded);
    return (await this.#sender.ask({ settings: { ...settings, ...this.#rates }, send }, bounded)).ports;
  }

  /**
   * The sender keeps the rate limit, because only it knows the compressed size. For the end of the copy, QEMU takes over
   * the limit of the memory, and lifts it while the guest is paused.
   */
  async tune(
    { maxRateBps, isEnding = false }: TransferBounds,
    limitQemu: (bps: number) => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    if (maxRateBps === undefined && !isEnding) return;
    this.#maxRateBps = maxRateBps ?? this.#maxRateBps;
    if ((isEnding || this.#isEnding) && this.#wireBps !== Infinity) await limitQemu(this.#wireBps);
    this.#isEnding ||= isEnding;
    await this.#sender.ask({ settings: this.#rates }, signal);
  }

  /** Replaces the bytes that QEMU has counted with those on the wire. */
  async onWire(progress: TransferProgress, signal: AbortSignal): Promise<TransferProgress> {
    await this.#count(signal);
    return { ...progress, memorySentBytes: this.#sent.memory, diskSentBytes: progress.disks && this.#sent.disks };
  }

  /** Returns `failure` after asking both ends, because QEMU may notice a failure before ssh reports it. */
  async confirmedFailure(): Promise<TrunklineError | undefined> {
    const signal = systemClock.deadline(answerMs);
    if (this.isOpen) await Promise.allSettled([this.#sender.ask({}, signal), this.#receiver.ask({}, signal)]);
    return this.failure;
  }

  /** Never rejects. */
  async close(): Promise<void> {
    if (this.isOpen) this.#count(new AbortController().signal).catch(() => undefined);
    await (this.#closing ??= Promise.all([this.#sender.close(), this.#receiver.close()]));
  }

  async #count(signal: AbortSignal): Promise<void> {
    this.#sent = (await this.#sender.ask({}, signal)).sentBytes;
  }

  get #wireBps(): number {
    return Math.min(this.#maxRateBps ?? Infinity, this.#options.linkBps ?? Infinity);
  }

  get #rates(): object {
    const bps = this.#maxRateBps ?? null;
    return { memoryBps: this.#isEnding ? null : bps, disksBps: bps };
  }
}
