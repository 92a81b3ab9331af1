import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { judgeReach, wayBack } from "./reach.ts";
import type { Reception } from "./reach.ts";

const move = { vmName: "app 1", source: hostName("kvm1"), target: hostName("kvm2") } as const;

const observation: fc.Arbitrary<Reception> = fc.record({
  by: fc.constantFrom("kvm1", "kvm3", "client"),
  from: fc.constantFrom("source", "target", "elsewhere"),
  nic: fc.constantFrom("52:54:00:00:00:01", "52:54:00:00:00:02"),
  answeredBefore: fc.boolean(),
  answeredAfter: fc.boolean(),
  silenceMs: fc.nat(30_000),
  lastAnswerAt: fc.constantFrom(null, "2026-12-21T05:00:01.250Z", "2026-12-21T05:00:03Z"),
});

const missed = { from: "elsewhere", nic: "", answeredBefore: true, answeredAfter: false, silenceMs: 9_000 } as const;
const silentSource = { ...missed, by: "kvm1", from: "source", lastAnswerAt: null } as const;

describe("a migrated VM", () => {
  it("is reachable only if it answers from outside its host, and unreachable only if its network worked before", async () => {
    await fc.assert(
      fc.property(fc.array(observation, { maxLength: 6 }), (all) => {
        const { reached, check } = judgeReach(move, all, "nobody listened");
        const outside = all.filter(({ from }) => from !== "target");
        const answers = outside.some(({ answeredAfter }) => answeredAfter);
        const fellSilent = outside.some(({ answeredBefore, answeredAfter }) => answeredBefore && !answeredAfter);
        const wasCarried = all.some(({ from, answeredBefore }) => from !== "source" && answeredBefore);
        expect(reached !== true || answers).toBe(true);
        expect(reached !== false || (fellSilent && wasCarried)).toBe(true);
        expect(check.severity).toBe(reached === true ? "pass" : reached === false ? "warn" : "unknown");
        expect(check.fix).toBe(reached === false ? "trunkline migrate 'app 1' --to kvm1" : undefined);
      }),
      { numRuns: 500 },
    );
  });

  it("is reported as unreachable since its last answer, with the machines that reached it before", () => {
    const { check } = judgeReach(
      move,
      [
        { ...missed, by: "kvm3", lastAnswerAt: "2026-12-21T05:00:01Z" },
        { ...missed, by: "client", lastAnswerAt: "2026-12-21T05:00:03.500Z" },
        { ...missed, by: "kvm4", answeredBefore: false, lastAnswerAt: null },
        { ...missed, by: "kvm2", from: "target", answeredAfter: true, lastAnswerAt: "2026-12-21T05:00:09Z" },
      ],
      "",
    );
    expect(check.message).toBe("app 1 runs on kvm2, but is unreachable from kvm3, client since 2026-12-21T05:00:03Z");
  });

  it("is unreachable if one of its networks does not work, even if the other one does", () => {
    const fine = { ...missed, by: "kvm3", nic: "52:54:00:00:00:01", answeredAfter: true, lastAnswerAt: null };
    const { reached, check } = judgeReach(
      move,
      [fine, { ...fine, nic: "52:54:00:00:00:02", answeredAfter: false }],
      "",
    );
    expect([reached, check.message]).toEqual([false, expect.stringContaining("on its NIC 52:54:00:00:00:02")]);
  });

  it("is not reported as unreachable if only its own host reached it before", () => {
    expect(judgeReach(move, [silentSource], "").reached).toBeNull();
    const target = { ...silentSource, by: "kvm2", from: "target" } as const;
    expect(judgeReach(move, [silentSource, target], "").reached).toBe(false);
  });

  it("can be migrated back with a command that also copies its disks", () => {
    const plan = { mode: "precopy", maxDowntimeMs: 300, downtimeRises: false } as const;
    const disk = { target: "vda", path: "/d", capacityBytes: 1, allocatedBytes: 1 };
    const copied = { ...move, copyStorage: "full" } as const;
    expect(wayBack({ ...copied, plan: { ...plan, disks: [disk] } })).toContain(" --copy-storage full");
    expect(wayBack({ ...copied, plan })).not.toContain("--copy-storage");
  });
});
