import { describe, expect, it } from "vitest";
import { chooseTransfer } from "./choose-transfer.ts";
import type { TransferChoice, TransferSpec } from "./choose-transfer.ts";
import type { MoveMode, MoveOptions } from "@trunkline/model";
import { facts as factsOf, host } from "../checks/facts.fixture.ts";
import { known } from "../checks/known.ts";
import { chooseTransport } from "./choose-transport.ts";
import type { PredictionInput } from "./predict.ts";

const MiB = 1024 * 1024;
const single = { kind: "plain", connections: 1, reason: "as requested" } as const;

/**
 * A guest of 256 MiB that dirties this much per second, spread over all of its memory, on a link of 100 Mbit/s (12
 * MB/s).
 */
const chosen = (
  mode: MoveMode,
  dirtyMiBps: number,
  spec: Omit<TransferSpec, "mode" | "transport"> & Pick<MoveOptions, "connections"> = {},
  path: Partial<Pick<PredictionInput, "windowBps" | "rateBps" | "roundTripMs" | "dirtied">> = {},
): TransferChoice => {
  const input = {
    memoryInUseBytes: 200 * MiB,
    memoryMiB: 256,
    dirtied: [
      { overMs: 1_000, bytes: dirtyMiBps * MiB },
      { overMs: 5_000, bytes: Math.min(5 * dirtyMiBps, 256) * MiB },
    ],
    history: [],
    rateBps: 100e6,
    maxDowntimeMs: 300,
    ...path,
  };
  const mayPostCopy = mode === "postcopy" || spec.allowPostCopy === true || spec.postCopyPolicy === "allowed";
  const sourceHost = known(host({ hypervisorVersion: { major: 11, minor: 0, patch: 0 } }));
  const facts = factsOf({ sourceHost, stream: { mayPostCopy, isEncrypted: false, isSingleConnection: true } });
  const options = { ...spec, transport: "plain" } as const;
  const transport = chooseTransport({ options, facts, input, policy: "off", idle: [] });
  return chooseTransfer({ mode, ...spec, transport }, "vm1", input);
};

describe("mode auto", () => {
  it.each([
    ["was not measured", [], "unknown"],
    ["was measured as 0 MiB/s", [{ overMs: 1_000, bytes: MiB / 2 }], "unknown"],
    ["was measured as 2 MiB/s", [{ overMs: 1_000, bytes: 2.5 * MiB }], "block"],
  ])("on a very slow link, judges a guest that %s", (_, dirtied, severity) => {
    expect(chosen("auto", 0, {}, { rateBps: 300e3, dirtied }).check.severity).toBe(severity);
  });

  it("uses plain pre-copy for a quiet guest, with a low first downtime limit", () => {
    const { plan, check } = chosen("auto", 1);
    // If the guest turns out to be busy, it is throttled, so that the copy ends.
    const autoConverge = { initial: 20, increment: 10, share: 90 };
    expect(plan).toEqual({ mode: "precopy", autoConverge, maxDowntimeMs: 300, downtimeRises: true });
    expect(chosen("precopy", 1).plan.autoConverge).toBeUndefined();
    expect(check).toEqual({
      rule: "convergence",
      severity: "pass",
      subject: "vm1",
      message: "the copy finishes without slowing down the guest",
    });
  });

  it("starts the limit with one round trip between distant hosts", () => {
    const [near, far] = [0.2, 150].map((roundTripMs) => chosen("auto", 8, {}, { rateBps: 250e6, roundTripMs }));
    expect([near, far].map((one) => one?.plan.firstDowntimeMs)).toEqual([undefined, 150]);
    expect(chosen("auto", 8, {}, { roundTripMs: 900 }).plan).toMatchObject({
      maxDowntimeMs: 300,
      firstDowntimeMs: 900,
    });
  });

  it("throttles a busy guest, with a warning", () => {
    const { plan, check, predicted } = chosen("auto", 20);
    expect(plan).toMatchObject({ mode: "auto-converge", autoConverge: { initial: 20, increment: 10 } });
    expect([check.severity, predicted.converges]).toEqual(["warn", true]);
    expect(check.message).toContain("slowed down");
  });

  it("blocks a move over a long distance that would work within one site", () => {
    // 128 KiB in each round trip of 150 ms, over as many connections as the rate allows.
    const far = chosen("auto", 2_000, {}, { rateBps: 250e6, windowBps: (131_072 * 8) / 0.15 });
    expect([far.check.severity, far.predicted.limitedBy, far.plan.connections]).toEqual(["block", "window", 4]);
    expect(chosen("auto", 2_000, {}, { rateBps: 250e6 }).check.severity).toBe("warn");
  });

  it("compresses repeated pages of a busy guest on a slow link, unless disabled", () => {
    expect(chosen("auto", 20).plan.compress).toBe(true);
    expect(chosen("auto", 1).plan.compress).toBeUndefined();
    expect(chosen("auto", 20, { compress: false }).plan.compress).toBeUndefined();
    expect(chosen("auto", 20, { connections: 2 }).plan.compress).toBeUndefined();
    expect(chosen("precopy", 1, { compress: true }).plan.compress).toBe(true);
  });

  it("blocks a copy that never ends, and lists the alternatives", () => {
    const { check } = chosen("auto", 100_000);
    expect(check.severity).toBe("block");
    expect(check.fix).toContain("--rate");
    expect(check.fix).toContain("--mode precopy");
  });

  it("does not block because of assumptions", () => {
    const unknown = chooseTransfer({ transport: single, mode: "auto" }, "vm1", {
      memoryInUseBytes: undefined,
      memoryMiB: 1_000_000,
      history: [],
      rateBps: 1e6,
      maxDowntimeMs: 1,
    });
    expect(unknown.check.severity).not.toBe("block");
  });
});

describe("post-copy", () => {
  it("is used if the copy would not end and the request allows it, with a warning about its risk", () => {
    const { plan, check, predicted } = chosen("auto", 100_000, { allowPostCopy: true });
    expect(plan).toMatchObject({ mode: "postcopy", postCopy: "after-first-round" });
    expect([check.severity, predicted.converges]).toEqual(["warn", true]);
    expect(check.message).toContain(
      "the guest changes its memory faster than it can be sent, so the copy does not finish: after one round, the guest continues on the target while the rest is sent (post-copy); from then on, the VM is lost if either host fails, and paused while the hosts cannot reach each other",
    );
  });

  it("is not used if the copy ends by itself, except at a deadline", () => {
    expect(chosen("auto", 1, { allowPostCopy: true }).plan.postCopy).toBeUndefined();
    const bounded = chosen("auto", 1, { allowPostCopy: true, deadlineMs: 60_000 });
    expect(bounded.plan).toMatchObject({ mode: "precopy", postCopy: "at-deadline" });
    expect(chosen("auto", 1, { deadlineMs: 60_000 }).plan.postCopy).toBeUndefined();
  });

  it("always uses one connection", () => {
    expect(chosen("auto", 1, { allowPostCopy: true, connections: 4 }).plan.connections).toBeUndefined();
  });

  it("follows the policy of the hosts, whatever was requested", () => {
    const forbidden = { postCopyPolicy: "never", allowPostCopy: true } as const;
    expect(chosen("auto", 100_000, forbidden).plan.postCopy).toBeUndefined();
    expect(chosen("postcopy", 1, forbidden).check.severity).toBe("block");
    expect(chosen("auto", 100_000, { postCopyPolicy: "allowed" }).plan.mode).toBe("postcopy");
  });

  it("pauses the guest for a shorter time, and sends the pages dirtied in one round again", () => {
    const { predicted } = chosen("postcopy", 20);
    expect(predicted.bytes).toBeGreaterThan(200 * MiB);
    expect(predicted.bytes).toBeLessThanOrEqual(2 * 256 * MiB);
    expect(predicted.downtimeMs).toBeLessThan(chosen("precopy", 20).predicted.downtimeMs);
  });
});

describe("a path that is too fast for one connection", () => {
  it("gets enough connections for its rate, at most eight", () => {
    const { plan, predicted } = chosen("auto", 1, {}, { rateBps: 1e9, windowBps: 300e6 });
    expect(plan.connections).toBe(4);
    const { totalMs } = chosen("auto", 1, {}, { rateBps: 1e9 }).predicted;
    expect(predicted).toMatchObject({ limitedBy: "bound", totalMs });
    expect(chosen("auto", 1, {}, { rateBps: 1e9, windowBps: 1e6 }).plan.connections).toBe(8);
  });

  it("gets only as many connections as can keep the rate limit", () => {
    const of = (rateBps: number): number | undefined =>
      chosen("auto", 1, {}, { rateBps, windowBps: 30e6 }).plan.connections;
    expect([100e6, 130e6, 200e6].map(of)).toEqual([undefined, 2, 3]);
  });

  it("gets the requested number of connections", () => {
    expect(chosen("auto", 1, { connections: 2 }, { windowBps: 30e6 })).toMatchObject({
      plan: { connections: 2 },
      predicted: { limitedBy: "window" },
    });
    expect(chosen("auto", 1, { connections: 1 }, { windowBps: 30e6 }).plan.connections).toBeUndefined();
  });
});

describe("a deadline", () => {
  const input = {
    memoryInUseBytes: 200 * MiB,
    memoryMiB: 256,
    dirtied: [{ overMs: 1_000, bytes: 1 * MiB }],
    history: [],
    rateBps: 100e6,
    maxDowntimeMs: 300,
  };

  it("changes nothing if the copy ends in time", () => {
    expect(chooseTransfer({ transport: single, mode: "auto", deadlineMs: 60_000 }, "vm1", input).check.severity).toBe(
      "pass",
    );
  });

  it("causes a warning if the copy takes too long: the move will be cancelled", () => {
    const { plan, check } = chooseTransfer({ transport: single, mode: "auto", deadlineMs: 5_000 }, "vm1", input);
    expect([plan.mode, check.severity]).toEqual(["precopy", "warn"]);
    expect(check.message).toContain("the deadline is 5 s");
  });

  it("throttles the guest if the copy then ends in time", () => {
    const busy = {
      ...input,
      dirtied: [
        { overMs: 1_000, bytes: 11 * MiB },
        { overMs: 5_000, bytes: 55 * MiB },
        { overMs: 20_000, bytes: 200 * MiB },
      ],
    };
    const plain = chooseTransfer({ transport: single, mode: "precopy" }, "vm1", busy).predicted.totalMs;
    const throttled = chooseTransfer({ transport: single, mode: "auto-converge" }, "vm1", busy).predicted.totalMs;
    expect(throttled).toBeLessThan(plain);
    const verdict = chooseTransfer(
      { transport: single, mode: "auto", deadlineMs: (plain + throttled) / 2 },
      "vm1",
      busy,
    );
    expect(verdict.plan.mode).toBe("auto-converge");
  });
});

describe("a requested mode", () => {
  it("is used with the given downtime limit", () => {
    const { plan, check } = chosen("precopy", 1);
    expect(plan).toEqual({ mode: "precopy", maxDowntimeMs: 300, downtimeRises: false });
    expect(check.severity).toBe("pass");
  });

  it("is used although the copy will not end, with a warning and alternatives", () => {
    const { plan, check } = chosen("precopy", 20);
    expect(plan.mode).toBe("precopy");
    expect(check).toMatchObject({ severity: "warn" });
    expect(check.fix).toContain("--mode auto");
  });

  it("does not throttle a quiet guest unnecessarily", () => {
    expect(chosen("auto-converge", 1)).toMatchObject({ plan: { mode: "auto-converge" }, check: { severity: "pass" } });
  });
});
