import type { HostAnswers, MoveCall, MoveEffect, MoveEvent } from "@trunkline/migration";
import { TrunklineError, assert, messageOf } from "@trunkline/model";
import type { CheckResult, MigrationEndpoint, MoveFailure, MoveRequest } from "@trunkline/model";
import type { Hypervisor, Journal, Transfer, TransferOptions, World } from "@trunkline/ports";
import { rateBoundOf } from "../move-history.ts";
import type { VerificationResult, Verification } from "../verify/verification.ts";
import { tryRead } from "../../concurrency/try-read.ts";
import { copyUefiVariables } from "../../definitions/vm-files.ts";
import type { MoveObserver } from "../../state/move-observer.ts";
import { makeVolumes } from "./make-volumes.ts";
import { takeOffSnapshots } from "../carried-descriptions.ts";
import { TargetDefinition, moveStoppedVm, removeDefinition } from "../stopped-vm.ts";
import { carryDefinition } from "../stored-definition.ts";
import type { DefinitionBefore } from "../stored-definition.ts";
import { awaitForwarding } from "./port-wait.ts";
import { pauseLimitOf } from "./switch-over.ts";
import { withRunTraces } from "./run-traces.ts";
import { sharedLimits, unlessAborted } from "@trunkline/ports";

const limits = {
  /** Interval between attempts to abort a copy while the source refuses or does not answer. */
  abortAgainMs: 5_000,
  /** Longest time that a paused guest waits for the last checks. The guard allows 3 s. */
  verdictMs: 2_000,
} as const;

export interface EffectOptions {
  readonly world: World;
  readonly journal: Journal;
  readonly request: MoveRequest;
  readonly verification: Promise<Verification> | undefined;
  /** The VM's definition before the move; absent if another process started the move. */
  readonly before?: DefinitionBefore;
  readonly observer?: MoveObserver;
  /** Work that runs beside Begin and Prepare. Default: the start of the verification. A rejection ends the move. */
  readonly beforeCopy?: Promise<unknown>;
  /** Checks that the copy outlasts, so that only the switch-over waits for them. A rejection ends the move. */
  readonly verdict?: Promise<unknown> | undefined;
}

export class EffectRunner {
  readonly #verdict: EffectOptions["verdict"];
  readonly #beforeCopy: EffectOptions["beforeCopy"];
  readonly #observer: MoveObserver | undefined;
  readonly #world: World;
  readonly #journal: Journal;
  readonly #request: MoveRequest;
  readonly #verification: Promise<Verification> | undefined;
  readonly #source: Hypervisor;
  readonly #target: Hypervisor;
  readonly #before: DefinitionBefore | undefined;
  readonly #onTarget = new TargetDefinition();
  #transfer: Transfer | undefined;
  #hasPerformEnded = false;
  #verifying: Promise<VerificationResult | undefined> | undefined;
  /** Aborts after the state machine has received a cancellation. */
  readonly cancelled = new AbortController();
  /** True while the guest must stay on the source, because the copy has begun before the end of the checks. */
  awaitsVerdict = false;
  verified: VerificationResult | undefined;
  readonly volumes = new Map<string, "made" | "refused">();
  definition: readonly CheckResult[] = [];

  constructor({ world, journal, request, verification, before, observer, beforeCopy, verdict }: EffectOptions) {
    this.#observer = observer;
    this.#verdict = verdict;
    this.#beforeCopy = beforeCopy ?? verification;
    this.#world = world;
    this.#journal = journal;
    this.#request = request;
    this.#verification = verification;
    this.#before = before;
    this.#source = world.hypervisor(request.source);
    this.#target = world.hypervisor(request.target);
  }

  async run(effect: MoveEffect, signal: AbortSignal): Promise<MoveEvent | undefined> {
    switch (effect.kind) {
      case "begin":
        return await this.#call("begin", { kind: "begun" }, async () => {
          await this.#createFiles(signal);
          this.#transfer = await this.#open(signal, pauseLimitOf(this.#request));
          await takeOffSnapshots(this.#source, this.#before, signal);
          await this.#transfer.begin(signal);
        });
      case "prepare":
        return await this.#call("prepare", { kind: "prepared" }, async () => {
          await this.#openedTransfer.prepare(signal);
          await Promise.all([this.#beforeCopy, this.#awaitPorts(signal)]);
        });
      case "perform":
        return await this.#call("perform", { kind: "performed" }, async () => await this.#perform(signal));
      case "perform-peer-to-peer":
        return await this.#call("perform", { kind: "performed" }, async () => {
          if (this.#isOff) this.#onTarget.noteBeginning();
          await this.#createFiles(signal);
          if (this.#isOff) {
            await takeOffSnapshots(this.#source, this.#before, signal);
            const controls = { observer: this.#observer, cancelled: this.cancelled.signal, onTarget: this.#onTarget };
            return await moveStoppedVm(this.#world, this.#request, controls, signal);
          }
          await this.#verification;
          this.#transfer = await this.#open(signal);
          await takeOffSnapshots(this.#source, this.#before, signal);
          await this.#transfer.performPeerToPeer(signal);
        });
      case "permit":
        return await this.#call("permit", { kind: "permitted" }, async () => await this.#openedTransfer.permit(signal));
      case "finish":
        return await this.#call("finish", { kind: "finished" }, async () => await this.#openedTransfer.finish(signal));
      case "confirm":
        // The guest runs on the target. libvirt needs a fifth of a second to end the source's QEMU.
        this.#verifying ??= this.#verify(signal);
        return await this.#call(
          "confirm",
          { kind: "confirmed" },
          async () => await this.#openedTransfer.confirm(signal),
        );
      case "start-post-copy":
        return await this.#try("start-post-copy", async () => await this.#openedTransfer.startPostCopy(signal));
      case "recover-post-copy":
        return await this.#settle(async () => await this.#recover(signal));
      case "abort":
        // The result of Perform shows whether the abort came in time.
        if (!this.#isOff) await this.#abort(signal);
        return undefined;
      case "drop-target":
        await Promise.all([this.#abort(signal), this.#transfer?.dropTarget()]);
        return undefined;
      case "unwind":
        await this.#transfer?.unwind(signal);
        return { kind: "unwound" };
      case "ask-both":
        await this.#world.clock.sleep(effect.afterMs, signal);
        return { kind: "sighted", ...(await this.#domainStates(signal)) };
      case "resume-source":
        return await this.#settle(async () => {
          const isDone = await this.#byTransfer(async (transfer) => await transfer.resumeSource(signal));
          // A guest that was paused before stays paused.
          if (!isDone && this.#request.guest === undefined) await this.#source.resume(this.#request.vm, signal);
        });
      case "release-source":
        return await this.#settle(async () => {
          if (this.#isOff) return await removeDefinition(this.#source, this.#request.vm, signal);
          await this.#expectIdle(this.#source, signal);
          if (await this.#byTransfer(async (transfer) => await transfer.releaseSource(signal))) return;
          await this.#expectIdle(this.#source, signal);
          await this.#source.destroy(this.#request.vm, signal);
        });
      case "discard-target":
        return await this.#settle(async () => {
          if (this.#isOff) return await this.#onTarget.remove(this.#target, this.#request.vm, signal);
          await this.#expectIdle(this.#target, signal);
          await this.#target.destroy(this.#request.vm, signal);
        });
      case "verify":
        [this.verified, this.definition] = await Promise.all([
          this.#verifying ?? this.#verify(signal),
          carryDefinition(this.#journal, this.#target, this.#request, this.#before, signal),
        ]);
        return { kind: "verified", ...(await this.#withoutOldDefinition(signal)) };
    }
  }

  get encryption(): ReturnType<Transfer["encryption"]> | undefined {
    const { plan } = this.#request;
    return plan?.diskRoute === "direct" ? { by: "qemu" } : this.#transfer?.encryption();
  }

  get transportProblem(): string | undefined {
    return this.#transfer?.transportProblem?.();
  }

  get guardProblem(): string | undefined {
    return this.#transfer?.guardProblem?.();
  }

  get relayedBytes(): number | undefined {
    return this.#transfer?.relayedBytes?.();
  }

  async close(): Promise<void> {
    await this.#transfer?.close();
  }

  get #isOff(): boolean {
    return this.#request.guest === "off";
  }

  get #openedTransfer(): Transfer {
    assert(this.#transfer !== undefined, "every phase after begin has the transfer that begin opened");
    return this.#transfer;
  }

  /** The permit follows only a Perform that has succeeded, and so never precedes the verdict. */
  async #perform(signal: AbortSignal): Promise<void> {
    if (this.#verdict === undefined) return await this.#openedTransfer.perform(signal);
    let refusal: unknown;
    this.awaitsVerdict = true;
    this.#verdict.then(
      () => (this.awaitsVerdict = false),
      async (error: unknown) => {
        refusal = error;
        await this.#abort(signal);
      },
    );
    await this.#openedTransfer.perform(signal).catch((error: unknown) => {
      throw refusal ?? error;
    });
    const inTime = this.#world.clock.deadline(limits.verdictMs);
    await unlessAborted(this.#verdict, inTime).catch((error: unknown) => {
      if (!inTime.aborted) throw error;
      throw new TrunklineError("move.refused", "the copy ended before the test of the guest's VLANs; try again");
    });
  }

  /** Perform has no timeout, so a lost abort would leave the migration without a result. */
  async #abort(signal: AbortSignal): Promise<void> {
    while (!signal.aborted && !this.#hasPerformEnded) {
      if ((await tryRead(this.#source.abort(this.#request.vm, signal))).known) return;
      await this.#world.clock.sleep(limits.abortAgainMs, signal).catch(() => undefined);
    }
  }

  async #awaitPorts(signal: AbortSignal): Promise<void> {
    try {
      await awaitForwarding(this.#world, this.#request, AbortSignal.any([signal, this.cancelled.signal]));
    } catch (error) {
      if (!this.cancelled.signal.aborted) throw error;
    }
  }

  async #createFiles(signal: AbortSignal): Promise<void> {
    const { vm, source, target, guest, accept } = this.#request;
    await makeVolumes(this.#world, this.#request, this.#observer?.replaceLeftover, this.volumes, signal);
    if (guest === "paused" && accept?.includes("vm-files") !== true)
      await copyUefiVariables(this.#world, [source, target], vm, signal);
  }

  async #open(
    signal: AbortSignal,
    path: Pick<TransferOptions, "recoversPostCopy" | "pauseLimitMs"> = {},
  ): Promise<Transfer> {
    const request = this.#request;
    const { vm, vmName, isPersistent, memoryMiB, plan } = request;
    const target = this.#world.inventory.hosts.find((host) => host.name === request.target);
    const options: TransferOptions = {
      vm,
      vmName,
      isPersistent,
      memoryMiB,
      renames: request.renames,
      autoConverge: plan?.autoConverge,
      connections: plan?.connections,
      compress: plan?.compress,
      transport: plan?.transport,
      linkBps: plan?.linkBps,
      targetAddress: plan?.targetAddress ?? target?.migration?.address,
      isBehindNat: plan?.isBehindNat,
      ports: plan?.ports,
      targetPeerUri: target?.peerUri,
      ...rateBoundOf(request),
      ...routeOf(request, target?.migration),
      ...disksOf(request),
      ...(plan?.postCopy === undefined ? {} : { mayPostCopy: true }),
      ...path,
    };
    return await this.#world.openTransfer(request.source, request.target, options, signal);
  }

  async #domainStates(signal: AbortSignal): Promise<HostAnswers> {
    const { vm, guest } = this.#request;
    const [source, target] = await Promise.all([
      this.#source.domainState(vm, signal),
      this.#target.domainState(vm, signal),
    ]);
    const answers = { source, target: this.#onTarget.addTo(target), ...(guest === undefined ? {} : { guest }) };
    return await withRunTraces(this.#world, this.#journal, this.#request, answers, signal);
  }

  /** Only Confirm removes the source's definition, so a recovered migration still has it. */
  async #withoutOldDefinition(signal: AbortSignal): Promise<HostAnswers> {
    const { vm, isPersistent } = this.#request;
    const answers = await this.#domainStates(signal);
    const { source, target } = answers;
    const isLeft = source.kind === "present" && source.power === "shutoff";
    if (!isPersistent || !isLeft || target.kind !== "present" || target.power === "shutoff") return answers;
    const stored = await tryRead(this.#target.storedDefinition(vm, signal));
    if (!stored.known || stored.value === undefined) return answers;
    await tryRead(removeDefinition(this.#source, vm, signal));
    return await this.#domainStates(signal);
  }

  /** A failed verification does not fail the move: both hosts are still asked where the VM is. */
  async #verify(signal: AbortSignal): Promise<VerificationResult | undefined> {
    try {
      return await (await this.#verification)?.result(signal);
    } catch (error) {
      const { vmName } = this.#request;
      const message = `the verification of the migration failed: ${messageOf(error)}`;
      const remark = { rule: "witness", severity: "unknown", subject: vmName, message } as const;
      return { client: undefined, switchLearnedMs: undefined, reached: null, evidence: [remark] };
    }
  }

  /**
   * Uses the connections of the transfer, which hold libvirt's migration job. If this process was suspended for a minute, libvirt has closed them and ended
   * the job.
   * @returns false if new connections are needed.
   */
  async #byTransfer(work: (transfer: Transfer) => Promise<void>): Promise<boolean> {
    if (this.#transfer === undefined) return false;
    try {
      await work(this.#transfer);
      return true;
    } catch (error) {
      if (!(error instanceof TrunklineError) || error.code !== "host.unreachable") throw error;
      await this.#transfer.close();
      this.#transfer = undefined;
      return false;
    }
  }

  /** Confirms right before a copy is destroyed that it does not run the VM. */
  async #expectIdle(hypervisor: Hypervisor, signal: AbortSignal): Promise<void> {
    const domainState = await hypervisor.domainState(this.#request.vm, signal);
    const isIdle =
      domainState.kind === "absent" ||
      (domainState.kind === "present" &&
        (domainState.power !== "running" || domainState.reason === "migration-canceled"));
    if (!isIdle)
      throw new TrunklineError(
        "host.failed",
        `the copy on ${hypervisor.host} was not removed, because it is in use again`,
      );
  }

  async #try(call: MoveCall, work: () => Promise<void>): Promise<MoveEvent | undefined> {
    try {
      await work();
      return undefined;
    } catch (error) {
      return { kind: "call-failed", call, failure: failureOf(error) };
    }
  }

  /** Resumes a broken post-copy. libvirt allows it only after the connections of the broken transfer are closed. */
  async #recover(signal: AbortSignal): Promise<void> {
    await this.#transfer?.close();
    // Pauses the post-copy in case QEMU has not detected the dead connection. Otherwise QEMU refuses this call.
    await this.#source.pausePostCopy(this.#request.vm, signal).catch(() => undefined);
    this.#transfer = await this.#open(signal, { recoversPostCopy: true });
    await this.#transfer.begin(signal);
    await this.#transfer.prepare(signal);
    await this.#transfer.perform(signal);
    await this.#transfer.finish(signal);
    await this.#transfer.confirm(signal);
  }

  async #call(call: MoveCall, done: MoveEvent, work: () => Promise<void>): Promise<MoveEvent> {
    try {
      await work();
      return done;
    } catch (error) {
      return { kind: "call-failed", call, failure: failureOf(error) };
    } finally {
      this.#hasPerformEnded ||= call === "perform";
    }
  }

  async #settle(work: () => Promise<void>): Promise<MoveEvent> {
    try {
      await work();
      return { kind: "settled", problem: null };
    } catch (error) {
      return { kind: "settled", problem: messageOf(error) };
    }
  }
}

function disksOf({ copyStorage, plan }: MoveRequest): Pick<TransferOptions, "disks"> {
  if (copyStorage === undefined || plan?.disks === undefined) return {};
  const { disks, synchronousWrites = false } = plan;
  return { disks: { copy: copyStorage, targets: disks.map(({ target }) => target), synchronousWrites } };
}

function routeOf(
  { plan, target }: MoveRequest,
  migration: MigrationEndpoint | undefined,
): Pick<TransferOptions, "tls" | "relay"> {
  const { tls = "off", isRelayed = false } = plan ?? {};
  if (isRelayed) return { relay: { encrypts: tls !== "off" } };
  if (tls === "off") return {};
  return { tls: { isRequired: tls !== "opportunistic", certificateName: migration?.certificateName ?? target } };
}

function failureOf(error: unknown): MoveFailure {
  if (error instanceof TrunklineError) return { code: error.code, message: error.message, details: error.details };
  return { code: "internal.defect", message: messageOf(error).slice(0, sharedLimits.shellOutputBytes) };
}
