import { CopyCurve, CopyTracer } from "@trunkline/migration";
import type { FrameHandover, TransferBounds, TransferProgress, World } from "@trunkline/ports";
import { describe, expect, it } from "vitest";
import { scriptedWorld } from "../scripted-world.fixture.ts";
import { steerCopy } from "./steer-copy.ts";

/** 100 MB/s, of which the guest dirties a quarter again: the rounds take 4,000, 1,000, 250 and 62.5 ms. */
function progressAt(elapsedMs: number): TransferProgress {
  let [round, beganMs, takesMs] = [1, 0, 4_000];
  while (round < 10 && elapsedMs >= beganMs + takesMs)
    [round, beganMs, takesMs] = [round + 1, beganMs + takesMs, takesMs / 4];
  return {
    elapsedMs,
    round,
    memoryTotalBytes: 400e6,
    memoryRemainingBytes: (beganMs + takesMs - elapsedMs) * 100e3,
    memorySentBytes: elapsedMs * 100e3,
    rateBps: 800e6,
    dirtyRateBps: round === 1 ? 0 : 200e6,
  };
}

/** @returns what was done, and when. */
async function steer(hasHandover: boolean, transport?: "relay", untilMs = 5_245): Promise<readonly string[]> {
  const scripted = scriptedWorld();
  const abortController = new AbortController();
  const done: string[] = [];
  let nowMs = 0;
  const note = (what: string): void => void done.push(`${nowMs} ms: ${what}`);
  const tune = async (_: unknown, { maxDowntimeMs, isEnding, forgetsLink }: TransferBounds): Promise<void> =>
    note(isEnding === true ? "rate of the link" : forgetsLink === true ? "any rate" : `limit ${maxDowntimeMs}`);
  const sleep = async (ms: number): Promise<void> => {
    nowMs += ms;
    if (nowMs > untilMs) abortController.abort();
  };
  const world: World = {
    ...scripted.world,
    clock: { ...scripted.world.clock, sleep },
    hypervisor: (host) => ({ ...scripted.world.hypervisor(host), progress: async () => progressAt(nowMs), tune }),
  };
  const handover: FrameHandover = {
    needsHold: true,
    lack: async () => undefined,
    expectPause: () => undefined,
    prepare: async () => undefined,
    sendToBoth: async () => note("frames are shared"),
    sendToTarget: () => undefined,
    sendToSource: () => undefined,
    remove: async () => ({ engaged: true, frames: undefined, problem: undefined }),
  };
  const copy = {
    world,
    request: { ...scripted.request, plan: { mode: "precopy", maxDowntimeMs: 50, downtimeRises: false, transport } },
    handover: hasHandover ? handover : undefined,
    observer: { phase: () => undefined, progress: () => undefined, remark: () => undefined },
    askForPostCopy: () => note("post-copy"),
    endCopy: note,
  } as const;
  const nearEnd = (): void => note("the end is near");
  await steerCopy(
    copy,
    { tracer: new CopyTracer(), curve: new CopyCurve(), observe: () => undefined, nearEnd },
    abortController.signal,
  );
  return done;
}

describe("a copy whose dirty memory fits into the allowed downtime after 5,267 ms", () => {
  it("shares frames 25 ms earlier, and only then allows the downtime", async () => {
    expect(await steer(true)).toEqual([
      "0 ms: limit 1",
      "5242 ms: the end is near",
      "5242 ms: frames are shared",
      "5242 ms: limit 50",
    ]);
  });

  it("is held behind a relay until QEMU has measured the rate of the link", async () => {
    expect(await steer(false, "relay")).toEqual([
      "0 ms: limit 1",
      "5000 ms: the end is near",
      "5000 ms: rate of the link",
      "5100 ms: the end is near",
      "5100 ms: limit 50",
    ]);
  });

  it("gets its full rate back if it does not end at the rate of the link", async () => {
    const rates = (await steer(false, "relay", 9_000)).filter((line) => line.includes("rate"));
    expect(rates).toEqual(["5000 ms: rate of the link", "7100 ms: any rate"]);
  });

  it("is not held without a hand-over, and warns at the last poll before its end", async () => {
    expect(await steer(false)).toEqual(["0 ms: limit 50", "5000 ms: the end is near"]);
  });
});
