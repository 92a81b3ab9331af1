/**
 * One transfer as libvirt and QEMU see it on both hosts, and what they do if a process dies or a link fails. The
 * behaviour must match the rows of docs/contributors/state-machine.md.
 *
 * Stages: `begun` (the source has a job), `prepared` (an empty copy waits on the target), `sending` (the guest runs),
 * `last-pass` (the guest is stopped), `sent` (the target's copy is complete, and the source's copy stays stopped until
 * Confirm), `over`. `post-copy` can replace the last pass: the guest runs on the target and its pages follow.
 */
import type { TransferBounds, TransferProgress, TransferOptions } from "@trunkline/ports";
import type { Client, Copy, Host, HostedTransfer } from "../host/host.ts";
import { pace } from "../limits.ts";
import type { Link } from "../network/layer-two.ts";
import { Sender } from "./sender.ts";
import type { SenderOptions } from "./sender.ts";
import type { Stream } from "../network/wire.ts";
import { unlimitedBps } from "./pre-copy.ts";
import { renamed } from "../host/vm.ts";
import type { DiskRefs, Vm } from "../host/vm.ts";

/**
 * Post-copy: the guest runs on the target before its memory is complete, and the missing pages follow. Its newest
 * memory is spread over two hosts, so the guest is lost if either of them fails (docs/contributors/state-machine.md, rows 22 to 29).
 * In peer-to-peer mode the guest runs at once, otherwise after Finish.
 */
class PostCopy {
  readonly #source: Copy;
  readonly #target: Copy;
  readonly #path: readonly number[];
  readonly #arrived: () => void;
  #leftBytes: number;
  #stream: Stream | undefined;
  #hasDeviceState = false;
  #mayRun: boolean;

  /**
   * @param mayRun runs the guest without waiting for `run`.
   * @param arrived called after the last page.
   */
  constructor(
    source: Copy,
    target: Copy,
    path: readonly number[],
    leftBytes: number,
    mayRun: boolean,
    arrived: () => void,
  ) {
    this.#source = source;
    this.#target = target;
    this.#path = path;
    this.#leftBytes = leftBytes;
    this.#arrived = arrived;
    this.#mayRun = mayRun;
    source.host.pause(source, "postcopy");
    source.host.shared.timers.after(pace.deviceStateMs, () => {
      if (!source.isAlive || !target.isAlive) return;
      source.host.shared.ledger.copied(source.vm.id, source.memory, target.memory);
      this.#hasDeviceState = true;
      if (this.#mayRun) this.#flow();
    });
  }

  run(): void {
    this.#mayRun = true;
    if (this.#hasDeviceState && this.#stream === undefined) this.#flow();
  }

  /** Stops the transfer, because the data channel or a QEMU process has failed. */
  break(): void {
    if (this.#stream !== undefined) {
      this.#leftBytes = this.#source.host.shared.wire.leftOf(this.#stream);
      this.#source.host.shared.wire.stop(this.#stream);
      this.#stream = undefined;
    }
    if (this.#source.isAlive) this.#source.reason = "postcopy-failed";
    if (!this.#target.isAlive) return;
    this.#target.reason = "postcopy-failed";
    this.#target.host.shared.ledger.pauses(this.#target.vm.id, this.#target.memory);
  }

  recover(): void {
    if (this.#stream !== undefined || !this.#source.isAlive || !this.#target.isAlive) return;
    this.#source.reason = "postcopy";
    this.#flow();
  }

  #flow(): void {
    this.#target.host.run(this.#target, "postcopy");
    this.#stream = this.#source.host.shared.wire.send(this.#path, unlimitedBps, this.#leftBytes, () => {
      this.#stream = undefined;
      this.#arrived();
    });
  }
}

/** The VM's copy on the target while it waits for memory, and the events that can end this copy. */
class WaitingCopy {
  readonly copy: Copy;
  readonly #transfer: HostedTransfer;

  constructor(copy: Copy, transfer: HostedTransfer) {
    this.copy = copy;
    this.#transfer = transfer;
  }

  get isWaiting(): boolean {
    return this.copy.isAlive && this.copy.transfer === this.#transfer && this.copy.power === "paused";
  }

  end(how: string, excuse?: string): void {
    if (this.isWaiting) this.copy.host.end(this.copy, how, { reason: "failed", excuse });
  }

  clear(): void {
    const { host, memory } = this.copy;
    host.shared.timers.after(pace.clearIncomingMs, () => {
      host.whenServing(() => {
        // This copy may be complete and newer than the source's. A host that is cut off cannot report that its copy
        // never ran, so this fault excuses the loss.
        const isUnseen = host.isCutOff && memory.counter >= 0;
        this.end("the incoming copy of a lost client was removed", isUnseen ? `${host.name} was cut off` : undefined);
      });
    });
  }

  /** An incomplete incoming QEMU exits when its data channel closes. During the switch-over, only a daemon ends it. */
  closeChannel(isSwitchingOver: boolean): void {
    const { host } = this.copy;
    host.shared.timers.after(pace.channelClosedMs, () => {
      if (isSwitchingOver && host.daemon === "down") return;
      this.end("the data channel closed before the copy was complete");
    });
  }
}

export interface MigrationOptions extends SenderOptions {
  readonly isPersistent: boolean;
  readonly renames?: TransferOptions["renames"];
  readonly pauseLimitMs?: number | undefined;
  readonly targetAddress?: string | undefined;
  readonly disks?: Pick<NonNullable<TransferOptions["disks"]>, "targets"> | undefined;
}

type Stage = "begun" | "prepared" | "sending" | "last-pass" | "post-copy" | "sent" | "over";

export class Migration implements HostedTransfer {
  readonly source: Host;
  readonly copy: Copy;
  readonly options: MigrationOptions;
  /**
   * Connection that began the transfer. libvirt cancels the transfer when it closes. undefined in peer-to-peer mode.
   */
  readonly owner: Client | undefined;
  targetOwner: Client | undefined;
  #waiting: WaitingCopy | undefined;
  stage: Stage = "begun";
  /** An operator paused the guest before the transfer, so it stays paused. */
  readonly #wasPaused: boolean;
  /** Only a source with Python runs the guard. */
  #guard: "none" | "watching" | "permitted" | "gave-up" = "none";
  #sender: Sender | undefined;
  #done: ((problem?: string) => void) | undefined;
  #postCopy: PostCopy | undefined;
  /** Callback of Finish in post-copy mode, which waits for the last page. */
  #finishing: ((problem?: string) => void) | undefined;

  constructor(copy: Copy, owner: Client | undefined, options: MigrationOptions) {
    this.copy = copy;
    this.source = copy.host;
    this.owner = owner;
    this.options = options;
    this.#wasPaused = copy.power === "paused";
    copy.job = "migration-out";
    copy.transfer = this;
    this.source.countMoves();
  }

  /** The VM and its disks with the names of the target. */
  get arriving(): readonly [Vm, DiskRefs] {
    return renamed(this.copy.vm, this.copy.vm.disks, this.options.renames);
  }

  prepare(target: Host, owner: Client | undefined): void {
    this.targetOwner = owner;
    this.#waiting = new WaitingCopy(target.receive(...this.arriving, this, this.options.disks?.targets), this);
    if (this.stage === "begun") this.stage = "prepared";
  }

  /** @param done called once, without a problem if all memory has arrived. */
  perform(done: (problem?: string) => void): void {
    const { incoming } = this;
    const { name, spec, shared } = this.source;
    const target = incoming?.host;
    const { targetAddress } = this.options;
    const isOldAddress =
      targetAddress === target?.spec.migration?.address && targetAddress !== target?.migrationAddress;
    const path = target && !isOldAddress ? shared.network.path(name, target.name, spec.migration?.vlan) : undefined;
    if (this.stage !== "prepared" || incoming === undefined || !incoming.isAlive || path === undefined) {
      this.#release();
      done("unable to connect to the target's QEMU: No route to host");
      return;
    }
    this.#done = done;
    this.stage = "sending";
    if (this.options.pauseLimitMs !== undefined && spec.hasPython === true) this.#guard = "watching";
    this.#sender = new Sender(this.copy, incoming, path, this.options, {
      isOpen: () => this.#isSending,
      lastPass: () => {
        this.stage = "last-pass";
        this.#awaitPermit();
      },
      sent: () => {
        this.stage = "sent";
        this.#awaitPermit();
        this.#answer();
      },
      broke: (why) => {
        this.#cancel(why, "unpaused");
      },
    });
  }

  /** @returns false if the guard has cancelled the migration. */
  permit(): boolean {
    if (this.#guard === "watching") this.#guard = "permitted";
    return this.#guard !== "gave-up";
  }

  /** Each stage of the pause has the limit, and a last pass that makes progress gets it again. */
  #awaitPermit(): void {
    if (this.#guard !== "watching") return;
    const [stage, sentBytes] = [this.stage, this.progress()?.memorySentBytes];
    this.source.shared.timers.after(this.options.pauseLimitMs ?? 0, () => {
      if (this.stage !== stage) return;
      if (stage === "last-pass" && (this.progress()?.memorySentBytes ?? 0) > (sentBytes ?? 0)) this.#awaitPermit();
      else this.#endPause();
    });
  }

  /** @returns false without a guard that may still cancel. */
  #endPause(): boolean {
    if (this.#guard !== "watching" || this.source.daemon === "down") return false;
    this.#guard = "gave-up";
    this.source.whenServing(() => {
      if (this.copy.transfer === this) this.#cancel("the guard cancelled the migration", "unpaused");
    });
    return true;
  }

  /** Runs the guest on the target. @returns false if there is no complete copy. */
  finish(): boolean {
    const { incoming } = this;
    const sender = this.#sender;
    if (incoming === undefined || !incoming.isAlive) return false;
    if (this.stage !== "sent" || sender === undefined) {
      incoming.host.end(incoming, "an incomplete copy was ended by Finish", { reason: "failed" });
      return false;
    }
    const target = incoming.host;
    const { vm } = incoming;
    incoming.job = "none";
    incoming.transfer = undefined;
    for (const disk of this.options.disks?.targets ?? []) {
      const [from, to] = [this.copy.disks.get(disk)?.image, incoming.disks.get(disk)];
      if (from === undefined || to?.image === undefined) continue;
      Object.assign(to.image, { holds: from.holds, writtenMs: from.writtenMs, heldBytes: from.heldBytes });
      target.shared.disks.setNewest(to.image);
      vm.disks = new Map([...vm.disks, [disk, to.ref]]);
    }
    if (this.options.isPersistent) {
      target.define(vm);
      target.emit({ kind: "changed", vm: vm.id });
    }
    if (this.#wasPaused) incoming.reason = "user";
    else if (this.#postCopy !== undefined) target.becomes(incoming, "migrated");
    else target.run(incoming, "migrated");
    sender.guestRuns();
    target.lastTransfers.set(vm.id, sender.figures());
    return true;
  }

  /** Ends the source's copy. @returns false if it no longer belongs to this transfer. */
  confirm(): boolean {
    const sender = this.#sender;
    if (this.copy.transfer !== this || this.stage !== "sent" || sender === undefined) return false;
    const { vm } = this.copy;
    this.stage = "over";
    this.copy.transfer = undefined;
    this.source.emit({ kind: "transfer-completed", vm: vm.id, figures: sender.figures() });
    this.source.end(this.copy, "moved away", { reason: "migrated-away" });
    if (this.options.isPersistent && this.source.undefine(vm)) this.source.emit({ kind: "changed", vm: vm.id });
    return true;
  }

  /** Finish after a cancellation: ends the copy that waits on the target. */
  discardIncoming(): void {
    this.#waiting?.end("the move was cancelled");
  }

  /**
   * Runs the guest on the target while its pages follow. @param done called once, without a problem if all pages have
   * arrived.
   */
  finishPostCopy(done: (problem?: string) => void): void {
    this.#finishing = done;
    this.#postCopy?.run();
  }

  /**
   * Stops the guest on the source and runs it on the target.
   * @param awaitsFinish runs the guest only after Finish, and ends Perform now.
   */
  startPostCopy(awaitsFinish = false): void {
    const { incoming } = this;
    const sender = this.#sender;
    if (this.stage !== "sending" || incoming === undefined || sender === undefined || this.#wasPaused) return;
    const { timers } = this.source.shared;
    const { wires, leftBytes } = sender.leaveToPostCopy();
    this.stage = "post-copy";
    this.#postCopy = new PostCopy(this.copy, incoming, wires, leftBytes, !awaitsFinish, () => {
      this.stage = "sent";
      if (this.#finishing !== undefined) {
        this.finish();
        this.#endFinish();
        return;
      }
      if (this.#done !== undefined) {
        this.#answer();
        return;
      }
      // Even if the client of the migration is dead, libvirt completes the transfer on each host with a running daemon.
      this.finish();
      timers.after(pace.confirmMs, () => {
        this.source.whenServing(() => {
          this.confirm();
        });
      });
    });
    if (awaitsFinish) this.#answer();
  }

  /** Breaks the data channel. `recoverPostCopy` opens a new one. */
  breakPostCopy(): void {
    if (this.stage !== "post-copy") return;
    this.#postCopy?.break();
    this.#endFinish("post-copy migration failed: the channel is broken");
  }

  recoverPostCopy(): void {
    if (this.stage === "post-copy") this.#postCopy?.recover();
  }

  /** Confirm after a cancellation. @returns false if the source does not have the job. */
  giveUp(): boolean {
    if (this.copy.transfer !== this) return false;
    this.#cancel("the move was cancelled", "migration-canceled");
    return true;
  }

  abort(): void {
    if (this.#isSending)
      this.#cancel("operation aborted: migration out job: canceled by client", "unpaused", pace.abortMs);
  }

  /** Cancels a peer-to-peer migration on the source, even if the guest already runs on the target. */
  failOnSource(): void {
    const runsOnTarget = this.incoming?.power === "running";
    this.#cancel("the target was lost", runsOnTarget ? "migration-canceled" : "unpaused");
  }

  tune(bounds: TransferBounds): void {
    this.#sender?.tune(bounds);
  }

  progress(): TransferProgress | undefined {
    return this.isMonitorHung ? undefined : this.#sender?.progress();
  }

  get isMonitorHung(): boolean {
    return this.#sender?.isMonitorHung === true;
  }

  get incoming(): Copy | undefined {
    return this.#waiting?.copy;
  }

  /** Closes the data channel after one of the two QEMU processes has ended, so that the other process notices. */
  copyEnded(copy: Copy): void {
    if (this.stage === "post-copy") {
      this.#postCopy?.break();
      this.#answer("the other QEMU is gone in post-copy");
      this.#endFinish("the other QEMU is gone in post-copy");
      return;
    }
    if (copy === this.copy) {
      this.#sender?.stop();
      if (this.stage !== "sent" && this.stage !== "over") this.#waiting?.closeChannel(false);
      this.stage = "over";
      this.#answer("the domain is not running");
      return;
    }
    if (this.#isSending) {
      this.#sender?.stop();
      this.source.shared.timers.after(pace.channelClosedMs, () => {
        if (this.#isSending) this.#cancel("the target's QEMU closed the channel", "unpaused");
      });
    }
  }

  daemonDied(host: Host): void {
    // The answer to Perform is lost with the daemon, but the QEMU processes continue.
    if (host === this.source) this.#done = undefined;
  }

  /** A restarted daemon cancels an incomplete transfer and forgets the job. */
  daemonBack(host: Host): void {
    if (host === this.incoming?.host) this.#waiting?.end("a left copy was ended by the restarted daemon");
    if (host !== this.source) return;
    if (this.stage === "sent" && this.#postCopy !== undefined) this.confirm();
    else if (this.stage === "sent") this.#forget();
    else this.#cancel("the daemon was restarted", "unpaused");
  }

  clientLost(client: Client): void {
    if (client === this.owner && client.host === this.source && this.copy.transfer === this && !this.#endPause()) {
      if (this.stage === "sent") this.#forget();
      else this.#cancel("the client is gone", "unpaused");
    }
    if (client === this.targetOwner) {
      this.#finishing = undefined;
      this.clearIncoming();
    }
  }

  clearIncoming(): void {
    this.#waiting?.clear();
  }

  linkChanged(link: Link): void {
    this.#sender?.linkChanged(link);
  }

  /** Ends the source's job, closes the data channel, and resumes the guest if it was stopped for the transfer. */
  #cancel(why: string, reason: "unpaused" | "migration-canceled", answerAfterMs = 0): void {
    if (this.stage === "over" || this.stage === "post-copy" || this.isMonitorHung) return;
    this.#sender?.stop();
    const { stage } = this;
    this.#release();
    if (this.copy.isAlive && this.copy.power === "paused" && this.copy.reason === "migration")
      this.source.run(this.copy, reason);
    if (stage !== "sent") this.#waiting?.closeChannel(stage === "last-pass");
    if (answerAfterMs === 0) this.#answer(why);
    else
      this.source.shared.timers.after(answerAfterMs, () => {
        this.#answer(why);
      });
  }

  #release(): void {
    this.stage = "over";
    if (this.copy.transfer === this) {
      this.copy.transfer = undefined;
      this.copy.job = "none";
    }
  }

  /** The copy stays stopped for the migration, but the daemon has forgotten the reason. */
  #forget(): void {
    this.copy.job = "none";
    this.copy.transfer = undefined;
  }

  #answer(problem?: string): void {
    const done = this.#done;
    this.#done = undefined;
    if (done !== undefined)
      this.source.whenServing(() => {
        done(problem);
      });
  }

  #endFinish(problem?: string): void {
    const done = this.#finishing;
    this.#finishing = undefined;
    done?.(problem);
  }

  get #isSending(): boolean {
    return this.stage === "sending" || this.stage === "last-pass";
  }
}

export const migrationOf = (copy: Copy | undefined): Migration | undefined =>
  copy?.transfer instanceof Migration ? copy.transfer : undefined;
