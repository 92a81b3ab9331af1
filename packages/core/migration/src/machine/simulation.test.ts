/**
 * Runs the state machine on two simulated hosts. Calls fail, answers get lost, and daemons, QEMU processes and the
 * client die at any moment. After each step, the test counts the running copies of the VM.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { MoveDriver, MoveFailure } from "@trunkline/model";
import { Draws, Hosts } from "./hosts.fixture.ts";
import { initialState, isAtRest, isCancellable, isOver, step } from "./machine.ts";
import type { MoveCall, MoveEffect, MoveEvent, MoveState } from "./state.ts";

/** More steps than any correct run needs. */
const stepsMax = 2_000;

/** Each fault has a probability of one in this number, until the list of choices ends. */
const oneIn = {
  randomFault: 9,
  crash: 10,
  lostAnswer: 7,
  failedCall: 9,
  lateEvent: 3,
  postCopy: 5,
  brokenChannel: 12,
} as const;

class Run {
  readonly log: string[] = [];
  readonly faults: string[] = [];
  readonly hosts: Hosts;
  state: MoveState;
  /** The machine received proof that the VM ran on the target, and must not forget it. */
  knowsItRanOnTarget = false;
  truthWhenJudged = { source: "running", target: "none" };
  private readonly draws: Draws;
  private readonly driver: MoveDriver;
  private effects: MoveEffect[] = [];
  private finishWasSent = false;
  private isPermitted = false;
  private clientNumber = 1;

  constructor(driver: MoveDriver, draws: Draws) {
    this.driver = driver;
    this.draws = draws;
    this.hosts = new Hosts(draws.next(2) === 1);
    this.state = initialState(driver);
  }

  toRest(): void {
    this.feed({ kind: "start" });
    for (let count = 0; !isAtRest(this.state); count += 1) {
      if (count > stepsMax) this.fail("the move never comes to rest");
      this.randomFault();
      const effect = this.effects.shift();
      if (effect === undefined) this.fail("there is no effect, and the move is not at rest");
      else this.carryOut(effect);
      this.deliver();
    }
  }

  /** Both hosts recover, and the command is started again. */
  toEndAfterHealing(): void {
    while (this.hosts.source.downTicks + this.hosts.target.downTicks > 0) this.tick();
    for (let round = 0; round < 3 && !isOver(this.state); round += 1) {
      this.crash();
      for (let count = 0; !isAtRest(this.state); count += 1) {
        if (count > stepsMax) this.fail("the move never comes to rest after a restart");
        const effect = this.effects.shift();
        if (effect === undefined) this.fail("there is no effect after a restart");
        else this.carryOut(effect);
      }
    }
    if (!isOver(this.state)) this.fail("both hosts work, and the move is still not settled");
  }

  /** Compares the final state with the real state of the hosts at the last query. */
  checkTruth(): void {
    const { source, target } = this.truthWhenJudged;
    const { state } = this;
    if (state.phase === "completed" && !(target === "running" && source === "none"))
      this.fail("the move was not completed");
    if (state.phase === "cancelled" && target === "running") this.fail("the move was not cancelled");
    if (state.phase !== "failed") return;
    if (state.runsOn === "source" && !(source === "running" && target !== "running"))
      this.fail("the VM does not run on the source");
    const isLost = this.hosts.isLost(this.hosts.target);
    if (state.runsOn === "nowhere" && (source === "running" || (target === "running" && !isLost)))
      this.fail("the VM runs on a host");
    if (state.runsOn === "target" || state.runsOn === "unknown") this.fail("no failure ends like this");
  }

  private carryOut(effect: MoveEffect): void {
    this.log.push(`> ${effect.kind}`);
    switch (effect.kind) {
      case "begin":
        return this.call("begin", "begun", () => this.hosts.begin());
      case "prepare":
        return this.call("prepare", "prepared", () => this.hosts.prepare());
      case "perform":
        return this.perform();
      case "permit":
        return this.call("permit", "permitted", () => this.permit());
      case "start-post-copy":
        if (!this.isPermitted) this.fail("post-copy was started without the permit");
        if (this.hosts.startPostCopy(this.draws.next(20))) return;
        return this.feed(failed("start-post-copy"));
      case "recover-post-copy":
        return this.settle(() => this.hosts.recoverPostCopy());
      case "finish":
        if (!this.isPermitted) this.fail("Finish was sent without the permit");
        this.finishWasSent = true;
        if (this.hosts.isInPostCopy) return this.finishPostCopy();
        return this.call("finish", "finished", () => this.hosts.finish());
      case "confirm":
        if (!this.knowsItRanOnTarget) this.fail("Confirm was requested before Finish succeeded");
        return this.call("confirm", "confirmed", () => this.hosts.confirm());
      case "perform-peer-to-peer":
        return this.performPeerToPeer();
      case "abort":
        return this.hosts.abort();
      case "drop-target":
        if (this.hosts.isInPostCopy || this.finishWasSent) this.fail("a target that may run the VM was given up");
        return this.hosts.finishCancelled();
      case "unwind":
        if (this.hosts.isInPostCopy) this.fail("a post-copy that had begun was cancelled");
        if (this.draws.next(oneIn.failedCall) !== 1) this.hosts.finishCancelled();
        this.tick();
        if (this.draws.next(oneIn.failedCall) !== 1) this.onSource(() => this.hosts.confirmCancelled());
        return this.feed({ kind: "unwound" });
      case "resume-source":
        return this.settle(() => this.onSource(() => this.hosts.confirmCancelled() || this.hosts.resume()));
      case "release-source":
        if (this.truthWhenJudged.target !== "running")
          this.fail("the source was released although the target did not run");
        return this.settle(() => this.hosts.confirm() || this.hosts.destroy("source"));
      case "discard-target":
        if (this.truthWhenJudged.source !== "running")
          this.fail("the target's copy was destroyed and the source did not run");
        return this.settle(() => this.hosts.destroy("target"));
      case "ask-both":
      case "verify": {
        this.tick();
        this.truthWhenJudged = { source: this.hosts.source.vm, target: this.hosts.target.vm };
        const source = this.hosts.domainState("source");
        const target = this.hosts.domainState("target");
        this.deliverAll();
        return this.feed({
          kind: effect.kind === "verify" ? "verified" : "sighted",
          source,
          target,
          traces: { isPersistent: true },
        });
      }
    }
  }

  /** The guard may have resumed the guest already. */
  private permit(): boolean {
    if (this.isPermitted || this.draws.next(oneIn.failedCall) !== 1) return (this.isPermitted = true);
    this.onSource(() => this.hosts.confirmCancelled());
    return false;
  }

  /** A call may fail, succeed without an answer, or be interrupted by a crash of the client. */
  private call(
    call: MoveCall,
    answer: "begun" | "prepared" | "permitted" | "finished" | "confirmed",
    act: () => boolean,
  ): void {
    if (this.draws.next(oneIn.failedCall) === 1) return this.feed(failed(call));
    const isDone = act();
    this.count();
    if (this.draws.next(oneIn.crash) === 1) return this.crash();
    const clientBefore = this.clientNumber;
    this.randomFault();
    // The client that made the call has ended.
    if (this.clientNumber !== clientBefore) return;
    const isLost = this.draws.next(oneIn.lostAnswer) === 1;
    this.feed(isDone && !isLost ? { kind: answer } : failed(call));
    // The answer may arrive after the timeout.
    if (isDone && isLost && this.draws.next(2) === 1) this.feed({ kind: answer });
  }

  private perform(): void {
    for (let ticks = this.draws.next(4); ticks > 0; ticks -= 1) {
      this.randomFault();
      if (this.effects.some((effect) => effect.kind === "abort")) {
        this.effects = this.effects.filter((effect) => effect.kind !== "abort");
        return this.feed(failed("perform"));
      }
      if (this.state.phase !== "copying") return;
      if (this.draws.next(oneIn.postCopy) === 1) this.feed({ kind: "post-copy-requested" });
      for (const kind of ["permit", "start-post-copy", "drop-target"])
        if (this.effects[0]?.kind === kind) this.carryOut(this.effects.shift() as MoveEffect);
      if (!["copying", "switching"].includes(this.state.phase)) return;
      if (this.hosts.isInPostCopy) this.log.push("(post-copy)");
    }
    if (this.draws.next(oneIn.failedCall) === 1) return this.feed(failed("perform"));
    const isDone = this.hosts.isInPostCopy || this.hosts.perform();
    this.deliver();
    if (this.draws.next(oneIn.failedCall) === 1) this.feed({ kind: "target-given-up" });
    if (this.draws.next(oneIn.crash) === 1) return this.crash();
    this.randomFault();
    if (this.state.phase !== "copying" && this.state.phase !== "switching") return;
    this.feed(isDone && this.draws.next(oneIn.lostAnswer) !== 1 ? { kind: "performed" } : failed("perform"));
  }

  /** Finish returns after the last page, or when the channel breaks. */
  private finishPostCopy(): void {
    if (!this.hosts.finishPostCopy()) return this.feed(failed("finish"));
    this.deliver();
    const clientBefore = this.clientNumber;
    for (let count = 0; !this.hosts.isFetched; count += 1) {
      if (count > stepsMax) this.fail("post-copy never ends");
      this.randomFault();
      if (this.clientNumber !== clientBefore) return;
      if (this.draws.next(oneIn.brokenChannel) === 1) this.hosts.breakChannel();
      const { target } = this.hosts;
      if (target.downTicks > 0 || target.vm === "none" || target.reason === "postcopy-failed")
        return this.feed(failed("finish"));
    }
    this.feed(this.draws.next(oneIn.lostAnswer) === 1 ? failed("finish") : { kind: "finished" });
  }

  private performPeerToPeer(): void {
    if (!this.hosts.startPeerToPeer(this.draws.next(12))) return this.feed(failed("perform"));
    for (let count = 0; this.hosts.peer !== "done" && this.hosts.peer !== "failed"; count += 1) {
      if (count > stepsMax) this.fail("libvirt's own driver never ends");
      this.randomFault();
      if (this.state.phase === "reconciling") return;
      if (this.effects.shift()?.kind === "abort") this.hosts.abort();
      this.deliver();
      if (this.hosts.source.downTicks > 0) return this.feed(failed("perform"));
    }
    const isDone = this.hosts.peer === "done" && this.draws.next(oneIn.lostAnswer) !== 1;
    this.feed(isDone ? { kind: "performed" } : failed("perform"));
  }

  private settle(act: () => boolean): void {
    if (this.draws.next(oneIn.failedCall) === 1) return this.feed({ kind: "settled", problem: "it did not answer" });
    const isDone = act();
    this.count();
    if (this.draws.next(oneIn.crash) === 1) return this.crash();
    this.feed({ kind: "settled", problem: isDone ? null : "it was refused" });
  }

  /** The source must not resume after the VM ran on the target: its memory would be older than the disk. */
  private onSource(act: () => boolean): boolean {
    const wasPaused = this.hosts.source.vm === "paused";
    const isDone = act();
    if (wasPaused && this.hosts.source.vm === "running" && this.knowsItRanOnTarget)
      this.fail("the source was resumed although the VM had run on the target");
    return isDone;
  }

  private randomFault(): void {
    this.tick();
    if (this.draws.next(oneIn.randomFault) !== 1) return;
    const which = this.draws.next(8);
    const ticks = 1 + this.draws.next(90);
    const name =
      ["cancel", "cancel", "source daemon", "target daemon", "target daemon", "source QEMU", "target QEMU", "crash"][
        which
      ] ?? "";
    this.faults.push(name);
    this.log.push(`! ${name}`);
    if (name === "cancel") this.feed({ kind: "cancel-requested" });
    if (name === "source daemon") this.hosts.killDaemon("source", ticks, ticks % 2 === 0);
    if (name === "target daemon") this.hosts.killDaemon("target", ticks, false);
    if (name === "source QEMU") this.hosts.killVm("source");
    if (name === "target QEMU") this.hosts.killVm("target");
    if (name === "crash") this.crash();
    this.count();
  }

  private tick(): void {
    this.hosts.tick();
    this.count();
  }

  /** Events arrive late, or are lost if their daemon dies. */
  private deliver(): void {
    if (this.draws.next(oneIn.lateEvent) !== 1) this.deliverAll();
  }

  /** Duty 4 of the runner: events that a host sent before its answer are passed on first. */
  private deliverAll(): void {
    for (const kind of this.hosts.unreadEvents.splice(0)) {
      const host = kind === "source-suspended" ? this.hosts.source : this.hosts.target;
      if (host.downTicks === 0) this.feed({ kind });
    }
  }

  private crash(): void {
    this.log.push("! crash");
    this.faults.push("crash");
    this.clientNumber += 1;
    this.hosts.loseClient();
    this.hosts.unreadEvents.splice(0);
    this.effects = [];
    this.feed({ kind: "restarted" });
  }

  private feed(event: MoveEvent): void {
    if (isOver(this.state)) return;
    if (event.kind === "finished") this.knowsItRanOnTarget = true;
    if (event.kind === "target-resumed" && (this.finishWasSent || this.driver === "peer-to-peer"))
      this.knowsItRanOnTarget = true;
    if ((event.kind === "sighted" || event.kind === "verified") && event.target.kind === "present")
      this.knowsItRanOnTarget ||= event.target.power === "running";
    const taken = step(this.state, event);
    this.log.push(`${JSON.stringify(event)} -> ${JSON.stringify(taken.state)}`);
    // The next step has only the journal.
    this.state = JSON.parse(JSON.stringify(taken.state));
    // The new process starts with the stored state and without pending effects.
    if (event.kind === "restarted") this.effects = [];
    this.effects.push(...taken.effects);
    if (event.kind === "cancel-requested" && isCancellable(this.state)) this.log.push("(accepted)");
  }

  private count(): void {
    const copies = this.hosts.runningCopies();
    if (copies > 1 && !this.hosts.hasSplit) this.fail(`${copies} copies run`);
    if (copies > 1 && this.driver === "client") this.fail("a split that only peer-to-peer may have");
  }

  private fail(what: string): never {
    throw new Error(`${what}\n${this.log.join("\n")}`);
  }
}

const failed = (call: MoveCall): MoveEvent => ({ kind: "call-failed", call, failure });
const failure: MoveFailure = { code: "host.unreachable", message: "client socket is closed" };

const anyDraws = fc.array(fc.nat(999), { maxLength: 400, size: "max" });

/** Counts outcomes and faults: a simulation without faults proves nothing. */
async function simulate(driver: MoveDriver, runs: number): Promise<ReadonlyMap<string, number>> {
  const outcomes = new Map<string, number>();
  const note = (what: string): void => void outcomes.set(what, (outcomes.get(what) ?? 0) + 1);
  await fc.assert(
    fc.property(anyDraws, (list) => {
      const run = new Run(driver, new Draws(list));
      run.toRest();
      const { state } = run;
      note(state.phase === "failed" ? `failed on ${state.runsOn}` : state.phase);
      for (const fault of new Set(run.faults)) note(fault);
      if (run.hosts.hasSplit) note("split");
      if (run.log.includes("(post-copy)")) note("post-copy");
      if (run.log.includes("> recover-post-copy")) note("recovered");
      if (isOver(state)) run.checkTruth();
      run.toEndAfterHealing();
      run.checkTruth();
    }),
    { numRuns: runs },
  );
  return outcomes;
}

describe("a move between two hosts with random faults", () => {
  it("client-driven: the VM never runs twice, and the move ends with the real result", async () => {
    const outcomes = await simulate("client", 10_000);
    const rarest = [
      "completed",
      "cancelled",
      "failed on source",
      "failed on nowhere",
      "reconciling",
      "crash",
      "post-copy",
      "recovered",
    ];
    expect(rarest.filter((what) => (outcomes.get(what) ?? 0) < 20)).toEqual([]);
    expect(outcomes.has("split")).toBe(false);
  });

  it("peer-to-peer: only libvirt itself runs the VM twice, and the move ends with the real result", async () => {
    const outcomes = await simulate("peer-to-peer", 10_000);
    const rarest = ["completed", "cancelled", "failed on source", "failed on nowhere", "split"];
    expect(rarest.filter((what) => (outcomes.get(what) ?? 0) < 20)).toEqual([]);
  });

  it("completes without faults", () => {
    for (const driver of ["client", "peer-to-peer"] as const) {
      const run = new Run(driver, new Draws([]));
      run.toRest();
      run.checkTruth();
      expect(run.state).toEqual({ phase: "completed", alarm: null, note: null });
    }
  });
});
