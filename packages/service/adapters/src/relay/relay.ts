/**
 * Encrypts and compresses one migration outside QEMU, which sees ordinary connections for memory and disks:
 *
 *   QEMU ──▶ sender ══ TLS on the migration network ══▶ receiver ──▶ QEMU
 *
 * The receiver listens on one of libvirt's migration ports, so firewalls need no change. The keys travel over the
 * standard input of both ends, and reach no file, argument, log or store.
 */
import { randomUUID } from "node:crypto";
import { isIP } from "node:net";
import { TrunklineError } from "@trunkline/model";
import { defaultMigrationPorts } from "@trunkline/ports";
import type { TransferBounds, TransferOptions, TransferProgress } from "@trunkline/ports";
import { HostProgram } from "../host-programs/host-program.ts";
import type { ProgramHost } from "../host-programs/host-program.ts";
import type { GuardedStream } from "../switch-over/switch-over-guard.ts";
import { systemClock } from "../system/system-clock.ts";
import { oneTimeKeys } from "./one-time-keys.ts";
import {
  atSockets,
  canUseSockets,
  filesToRead,
  loopback,
  onLoopback,
  pidFileOf,
  socketPattern,
} from "./qemu-places.ts";
import type { HostFiles, Places } from "./qemu-places.ts";

interface Counters {
  /** Bytes on the wire. */
  readonly sentBytes: Readonly<Record<keyof Places, number>>;
  /** Highest rate of the memory while the link was its bottleneck. 0: this has not happened. */
  readonly linkBps: number;
}

/** Each request gets a part of these fields. */
export interface RelayAnswer extends Counters, HostFiles {
  readonly ports: Places;
  /** Where the receiver listens. */
  readonly address: string;
  readonly port: number;
  /** What the sender has agreed on with the receiver. null: clear text. */
  readonly protocol: string | null;
}

/** A connection has failed. */
export interface RelayEvent {
  /** Empty if a QEMU has broken it. */
  readonly broke: string;
  /** The source's QEMU notices nothing, and waits for the cancellation. */
  readonly isHeld: boolean;
}

type RelayOptions = Omit<TransferOptions, "vm" | "isPersistent">;
type End = HostProgram<RelayAnswer, RelayEvent>;

const limits = {
  /** Longest delay of a failed migration for the search of its cause. */
  answerMs: 1_000,
  /** An end can hang before its watchdog runs. */
  startMs: 20_000,
  /** A third of the records that one key of AES-GCM may protect (RFC 8446, 5.5). */
  recordsPerKey: 2 ** 23,
} as const;

/** A rate limit for QEMU that is none. It replaces a limit that is stored with the VM. */
export const unreachedBps = 1e13;

export class Relay {
  /** The first failure of an end or of the network. */
  failure: TrunklineError | undefined;
  /** Resolves if the migration must be cancelled, although the source's QEMU may not have noticed a failure. */
  readonly broken: Promise<void>;
  readonly #sender: End;
  readonly #receiver: End;
  readonly #options: RelayOptions;
  readonly #keys: ReturnType<typeof oneTimeKeys> | undefined;
  readonly #title = ["python3", "trunkline-relay", "carry", randomUUID()];
  readonly #subject: string;
  #maxRateBps: number | undefined;
  #isEnding: boolean;
  #outlives: boolean;
  #hasForgottenLink = false;
  #closing: Promise<unknown> | undefined;
  #counters: Counters = { sentBytes: { memory: 0, disks: 0 }, linkBps: 0 };
  #receiving: Pick<RelayAnswer, "address" | "port" | "ports"> | undefined;
  #sending: Places | undefined;

  /** Starts both ends, so that they are ready when the migration has begun. */
  constructor(source: ProgramHost, target: ProgramHost, options: RelayOptions) {
    const broken = Promise.withResolvers<void>();
    this.broken = broken.promise;
    this.#options = options;
    this.#maxRateBps = options.maxRateBps;
    this.#subject = `the relay from ${source.name} to ${target.name}`;
    this.#isEnding = this.#outlives = options.recoversPostCopy === true;
    const start = (host: ProgramHost, role: string): End => {
      const onEvent = ({ broke, isHeld }: RelayEvent): void => {
        if (broke !== "") this.#fail(new TrunklineError("host.failed", `the relay on ${host.name} failed: ${broke}`));
        if (isHeld) broken.resolve();
      };
      return new HostProgram(host, { name: "relay", root: "optional", label: [role, options.vmName], onEvent });
    };
    this.#sender = start(source, "send");
    this.#receiver = start(target, "receive");
    this.#keys = options.relay?.encrypts === false ? undefined : oneTimeKeys();
    this.#keys?.catch(() => undefined);
    void Promise.race([this.#sender.ended, this.#receiver.ended]).then((failure) => {
      this.#fail(failure);
      if (this.isOpen && !this.#outlives) broken.resolve();
      void this.close();
    });
  }

  get isOpen(): boolean {
    return this.#closing === undefined;
  }

  /** Only a relay that compresses keeps the rate limit and counts the bytes, because QEMU knows neither then. */
  get compresses(): boolean {
    return this.#options.transport === "relay";
  }

  get sentBytes(): number {
    return this.#counters.sentBytes.memory + this.#counters.sentBytes.disks;
  }

  /**
   * @param address the target's address or name on the migration network.
   * @param isPeerToPeer libvirt then gives both QEMUs the same places, and the migration needs no controller.
   * @returns where the target's QEMU must listen.
   */
  async listen(address: string, isPeerToPeer: boolean, signal: AbortSignal): Promise<Places> {
    const bounded = AbortSignal.any([signal, systemClock.deadline(limits.startMs)]);
    const { isBehindNat = false, ports: { first, last } = defaultMigrationPorts } = this.#options;
    this.#outlives ||= isPeerToPeer;
    const qemuPorts = await this.#placesOn(isPeerToPeer ? [this.#receiver, this.#sender] : [this.#receiver], bounded);
    // The target may resolve its own name to loopback.
    const own = isIP(address) === 0 || isBehindNat ? null : address;
    const receive = { address: own, port: first, lastPort: last, qemuPorts };
    const tls = (await this.#keys)?.receiver;
    const { port, ports } = await this.#receiver.ask({ settings: this.#settings, tls, receive }, bounded);
    this.#receiving = { address, port, ports };
    this.#sending = isPeerToPeer ? ports : undefined;
    return ports;
  }

  /**
   * Proves that the sender reaches the receiver, and that both have the keys of this migration. Follows `listen`.
   * @returns where the source's QEMU must connect.
   */
  async connect(signal: AbortSignal): Promise<Places> {
    const bounded = AbortSignal.any([signal, systemClock.deadline(limits.startMs)]);
    const { vmName, disks, connections, mayPostCopy = false, recoversPostCopy = false } = this.#options;
    // QEMU has one more connection than it has for pages. Post-copy may have one for urgent pages.
    const memory = 1 + (connections ?? Number(mayPostCopy || recoversPostCopy));
    const qemuPorts = this.#sending ?? (await this.#placesOn([this.#sender], bounded));
    const { address, port } = this.#receiving ?? {};
    const send = { address, port, qemuPorts, connections: { memory, disks: disks?.targets.length } };
    const ofSender = { compresses: this.compresses, holds: connections !== undefined, pidFile: pidFileOf(vmName) };
    const [settings, tls] = [{ ...this.#settings, ...this.#rates, ...ofSender }, (await this.#keys)?.sender];
    const answer = await this.#sender.ask({ settings, tls, send }, bounded);
    if (this.#options.relay?.encrypts !== false && answer.protocol !== "TLSv1.3")
      throw new TrunklineError("host.failed", `${this.#subject} does not use TLS 1.3`);
    this.#receiving &&= { ...this.#receiving, address: answer.address };
    return (this.#sending = answer.ports);
  }

  /** What the guard watches, and ends if QEMU hears no abort. Follows `connect`. */
  get stream(): GuardedStream {
    const places = [this.#sending?.memory, this.#sending?.disks];
    const { address: host = loopback, port = 0 } = this.#receiving ?? {};
    const local = places.filter((place) => typeof place === "number").map((one) => ({ host: loopback, port: one }));
    const sockets = places.filter((place) => typeof place === "string").map(socketPattern);
    return { peers: [{ host, port }, ...local], sockets, processes: `^${this.#title.join(" ")}` };
  }

  /**
   * The sender keeps the rate limit, because only it knows the compressed size. For the end of the copy, QEMU takes over
   * the limit of the memory, and lifts it while the guest is paused.
   */
  async tune(
    { maxRateBps, isEnding = false, forgetsLink = false }: TransferBounds,
    limitQemu: (bps: number) => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    if (maxRateBps === undefined && !isEnding && !forgetsLink) return;
    this.#hasForgottenLink ||= forgetsLink;
    this.#maxRateBps = maxRateBps ?? this.#maxRateBps;
    if (isEnding || this.#isEnding) await limitQemu(Math.min(this.#maxRateBps ?? unreachedBps, this.#linkBps));
    this.#isEnding ||= isEnding;
    await this.#sender.ask({ settings: this.#rates }, signal);
  }

  /** From now on the VM depends on the relay, which then runs without this process, and delays no page. */
  async beginPostCopy(signal: AbortSignal): Promise<void> {
    this.#isEnding = this.#outlives = true;
    const settings = this.#settings;
    const toSender = this.#sender.ask({ settings: { ...settings, ...this.#rates } }, signal);
    await Promise.all([toSender, this.#receiver.ask({ settings }, signal)]);
  }

  /** Replaces the bytes that QEMU has counted with those on the wire. */
  async onWire(progress: TransferProgress, signal: AbortSignal): Promise<TransferProgress> {
    await this.#count(signal);
    const { memory, disks } = this.#counters.sentBytes;
    return { ...progress, memorySentBytes: memory, diskSentBytes: progress.disks && disks };
  }

  /** Returns `failure` after asking both ends, because QEMU may notice a failure before ssh reports it. */
  async confirmedFailure(): Promise<TrunklineError | undefined> {
    const signal = systemClock.deadline(limits.answerMs);
    if (this.isOpen) await Promise.allSettled([this.#sender.ask({}, signal), this.#receiver.ask({}, signal)]);
    return this.failure;
  }

  /** Never rejects. Breaks all connections, except in post-copy and between peers: these end when QEMU closes them. */
  async close(): Promise<void> {
    if (this.isOpen) this.#count(new AbortController().signal).catch(() => undefined);
    await (this.#closing ??= Promise.all([this.#sender.close(), this.#receiver.close()]));
  }

  #fail(failure: TrunklineError): void {
    if (this.isOpen) this.failure ??= failure;
  }

  async #placesOn(ends: readonly End[], signal: AbortSignal): Promise<Places> {
    const readOn = (end: End): readonly string[] =>
      filesToRead(end === this.#sender ? this.#options.vmName : undefined);
    const hosts = await Promise.all(ends.map(async (end) => await end.ask({ read: readOn(end) }, signal)));
    const hasDisks = this.#options.disks !== undefined;
    return hosts.every(canUseSockets) ? atSockets(this.#options.vmName, hasDisks) : onLoopback(hasDisks);
  }

  async #count(signal: AbortSignal): Promise<void> {
    this.#counters = await this.#sender.ask({}, signal);
  }

  get #linkBps(): number {
    return this.#hasForgottenLink ? Infinity : this.#counters.linkBps || (this.#options.linkBps ?? Infinity);
  }

  get #settings(): object {
    const { recordsPerKey } = limits;
    return { outlives: this.#outlives, title: [...this.#title, this.#options.vmName], recordsPerKey };
  }

  get #rates(): object {
    const bps = this.compresses ? (this.#maxRateBps ?? null) : null;
    return { memoryBps: this.#isEnding ? null : bps, disksBps: bps };
  }
}
