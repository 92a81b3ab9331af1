import { setImmediate } from "node:timers/promises";
import type { MoveState } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { runStateMachine } from "./run-state-machine.ts";
import type { MoveRun } from "./run-state-machine.ts";
import type { TargetWatch } from "./target-storage.ts";
import { isRunning, scriptedWorld } from "../scripted-world.fixture.ts";
import type { Script, ScriptedWorld } from "../scripted-world.fixture.ts";

const silent = { phase: () => undefined, progress: () => undefined, remark: () => undefined };

async function run(scripted: ScriptedWorld, cancel = new AbortController().signal): Promise<MoveRun> {
  const { world, journal, request } = scripted;
  return await runStateMachine({
    world,
    journal,
    request,
    verification: undefined,
    handover: undefined,
    observer: silent,
    cancel,
  });
}

/** The state of a migration whose source did not answer any attempt. */
const unsettled: MoveState = {
  phase: "reconciling",
  cause: { kind: "restart", phase: "copying" },
  step: "unsettled",
  attempt: 60,
  watched: 0,
  mayRunOnTarget: false,
  ranOnTarget: false,
  transferIsOurs: false,
  why: "the source does not answer",
  alarm: null,
};

const runningCopies = (scripted: ScriptedWorld): number => Object.values(scripted.copies()).filter(isRunning).length;

describe("a migration", () => {
  it("stores each state before it runs the call for this state", async () => {
    const scripted = scriptedWorld();
    const { state } = await run(scripted);
    expect(state.phase).toBe("completed");
    expect(scripted.calls).toEqual([
      "begin@preparing/begin",
      "prepare@preparing/prepare",
      "perform@copying",
      "finish@switching/finish",
      "confirm@switching/confirm",
    ]);
  });

  it.each([
    ["passes", "completed", true],
    ["blocks", "refused", false],
    ["never comes", "refused", false],
  ])("whose copy ends before a verdict that %s is %s", async (verdictIs, phase, isFinished) => {
    const scripted = scriptedWorld();
    const { world, journal, request, calls } = scripted;
    // Nothing else in this world waits for a timer.
    const verdict = setImmediate().then(async () => {
      expect(calls.at(-1)).toBe("perform@copying");
      if (verdictIs === "blocks") throw new TrunklineError("move.refused", "VLAN 40 is missing");
      if (verdictIs === "never comes") await new Promise(() => undefined);
    });
    const sleep = async (): Promise<void> => await setImmediate();
    const deadline = (ms: number): AbortSignal => AbortSignal.timeout(ms);
    const timed = Object.create(world, { clock: { value: { ...world.clock, sleep, deadline } } }) as typeof world;
    const cancel = new AbortController().signal;
    const options = { journal, request, verification: undefined, handover: undefined, observer: silent, cancel };
    const { state } = await runStateMachine({ ...options, world: timed, verdict });
    const hasFinished = calls.includes("finish@switching/finish");
    expect([state.phase, hasFinished, runningCopies(scripted)]).toEqual([phase, isFinished, 1]);
  });

  it("tells the watch of the target's networks when the copy is over", async () => {
    const { world, journal, request } = scriptedWorld();
    const answers: boolean[] = [];
    let ask = (): void => undefined;
    const network: TargetWatch = {
      isInDoubt: false,
      isLost: async () => await Promise.resolve(false),
      watch: async (_onOutage, _signal, isCopying) => {
        ask = () => void answers.push(isCopying());
        ask();
        await Promise.resolve();
      },
    };
    const observer = { ...silent, phase: (phase: string) => (phase === "switching" ? ask() : undefined) };
    const cancel = new AbortController().signal;
    const options = { world, journal, request, verification: undefined, handover: undefined, observer, cancel };
    await runStateMachine({ ...options, network });
    expect([...new Set(answers)]).toEqual([true, false]);
  });

  it("is verified once, and already while the source is cleaned up", async () => {
    const { world, journal, request, states } = scriptedWorld();
    const phases: (string | undefined)[] = [];
    const verification = Promise.resolve({
      watchClosely: () => undefined,
      guestResumed: () => undefined,
      stop: async () => undefined,
      result: async () => {
        phases.push(states.at(-1)?.phase);
        return { client: undefined, switchLearnedMs: undefined, reached: true, evidence: [] };
      },
    });
    const cancel = new AbortController().signal;
    const options = { world, journal, request, verification, handover: undefined, observer: silent, cancel };
    expect((await runStateMachine(options)).verified?.reached).toBe(true);
    expect(phases).toEqual(["switching"]);
  });

  it.each(["begin", "prepare", "perform"])(
    "leaves the VM on the source if %s fails, and reports the error of the host",
    async (call) => {
      const scripted = scriptedWorld({ failing: { [call]: "the disk is on fire" } });
      const { state } = await run(scripted);
      expect(state).toMatchObject({ phase: "failed", runsOn: "source", failure: { message: "the disk is on fire" } });
      expect(scripted.calls.some((made) => made.startsWith("confirm"))).toBe(false);
      expect(runningCopies(scripted)).toBe(1);
    },
  );

  it("does not send Confirm if the answer to Finish is lost, and asks both hosts for the state of the VM", async () => {
    const scripted = scriptedWorld({ losesFinishAnswer: true });
    const { state } = await run(scripted);
    expect(state).toMatchObject({ phase: "completed" });
    expect(scripted.calls.slice(-2)).toEqual(["finish@switching/finish", "release-source@reconciling/settle"]);
    expect(runningCopies(scripted)).toBe(1);
  });

  it("with an unknown result is checked again by the next controller process", async () => {
    const { world, journal, request, states } = scriptedWorld();
    const cancel = new AbortController().signal;
    const options = { world, journal, request, verification: undefined, handover: undefined, observer: silent, cancel };
    const { state } = await runStateMachine({ ...options, resumeFrom: unsettled });
    expect(states[0]).toMatchObject({ phase: "reconciling", step: "ask" });
    expect(state).toMatchObject({ phase: "failed", runsOn: "source" });
  });

  it("is cancelled if its deadline passes before the switch-over, with this reason", async () => {
    const scripted = scriptedWorld();
    const late = { ...scripted, request: { ...scripted.request, deadlineMs: 1 } };
    const { state, autoCancelReason } = await run(late);
    expect([state.phase, autoCancelReason]).toEqual(["cancelled", "deadline"]);
    expect(runningCopies(scripted)).toBe(1);
    expect(isRunning(scripted.copies().source)).toBe(true);
  });

  it("is cancelled if its copy does not converge", async () => {
    const scripted = scriptedWorld({ copy: "endless" });
    const { state, autoCancelReason, curve } = await run(scripted);
    expect([state.phase, autoCancelReason]).toEqual(["cancelled", "endless"]);
    expect(curve.at(-1)?.elapsedMs).toBeGreaterThan(300_000);
    expect(isRunning(scripted.copies().source)).toBe(true);
  });

  it("is cancelled without post-copy if the target accepts no more data", async () => {
    const scripted = scriptedWorld({ copy: "stalled" });
    const plan = { mode: "precopy", maxDowntimeMs: 300, downtimeRises: true, postCopy: "at-deadline" } as const;
    const { state, autoCancelReason } = await run({ ...scripted, request: { ...scripted.request, plan } });
    expect([state.phase, autoCancelReason]).toEqual(["cancelled", "stalled"]);
    expect(scripted.calls.some((call) => call.startsWith("start-post-copy"))).toBe(false);
    expect(isRunning(scripted.copies().source)).toBe(true);
  });

  it("is cancelled if a switch never answers the request to send frames to both hosts", async () => {
    const { world, journal, request: asked } = scriptedWorld({ copy: "endless" });
    const request = { ...asked, plan: { mode: "precopy", maxDowntimeMs: 20_000, downtimeRises: false } } as const;
    const clock = { ...world.clock, deadline: () => AbortSignal.abort() };
    const never = new Promise<never>(() => undefined);
    const handover = {
      needsHold: true,
      lack: async () => undefined,
      expectPause: () => undefined,
      prepare: async () => undefined,
      sendToBoth: async () => await never,
      sendToTarget: () => undefined,
      sendToSource: () => undefined,
      remove: async () => ({ engaged: false, frames: undefined, problem: undefined }),
    };
    const cancel = new AbortController().signal;
    const options = {
      world: { ...world, clock },
      journal,
      request,
      verification: undefined,
      handover,
      observer: silent,
    };
    const { state, autoCancelReason } = await runStateMachine({ ...options, cancel });
    expect([state.phase, autoCancelReason]).toEqual(["cancelled", "endless"]);
  });

  it("is cancelled on request during the copy", async () => {
    const cancel = new AbortController();
    const scripted = scriptedWorld({
      failing: { perform: "operation aborted" },
      before: (call) => {
        if (call === "perform") cancel.abort();
      },
    });
    const { state } = await run(scripted, cancel.signal);
    expect(state.phase).toBe("cancelled");
    expect(isRunning(scripted.copies().source)).toBe(true);
  });

  const full: [string, Script][] = [
    ["preparing/begin", { diskFullAt: "preparing/begin" }],
    ["preparing/prepare", { diskFullAt: "preparing/prepare" }],
    ["copying", { diskFullAt: "copying" }],
    ["switching/finish", { diskFullAt: "switching/finish" }],
  ];
  it.each(full)("is rolled back if the journal is full before %s", async (phase, script) => {
    const scripted = scriptedWorld(script);
    await expect(run(scripted)).rejects.toMatchObject({ code: "store.failed" });
    expect(scripted.calls.some((made) => made.endsWith(`@${phase}`))).toBe(false);
    expect(isRunning(scripted.copies().target)).toBe(false);
    expect(isRunning(scripted.copies().source)).toBe(true);
  });

  it("leaves the source paused if the journal is full after the target was started", async () => {
    const scripted = scriptedWorld({ diskFullAt: "switching/confirm" });
    await expect(run(scripted)).rejects.toMatchObject({ code: "store.failed" });
    expect(isRunning(scripted.copies().target)).toBe(true);
    expect(isRunning(scripted.copies().source)).toBe(false);
  });
});
