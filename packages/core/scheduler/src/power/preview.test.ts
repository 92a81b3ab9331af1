import { hostName } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { previewStandby } from "./preview.ts";
import type { StandbyQuestion } from "./preview.ts";

const question = (change: Partial<StandbyQuestion> = {}): StandbyQuestion => ({
  host: hostName("h1"),
  action: "standby",
  phase: "awake",
  lastExit: null,
  vms: [{ name: "vm1" }, { name: "vm2" }],
  controls: [
    { method: "wake-on-lan", can: ["wake"] },
    { method: "suspend", can: ["shut-down"] },
  ],
  against: null,
  services: { kind: "nothing" },
  ...change,
});

describe("preview of putting a host to sleep", () => {
  it("lists the effects in order, with the power controls that turn the host off and wake it", () => {
    const { effects, refusal } = previewStandby(question());
    expect(refusal).toBeNull();
    expect(effects.join("\n")).toMatch(
      /^2 VMs migrate \(vm1, vm2\).*\n.*\n.*shut down by suspend.*\n.*host wake h1.*never/,
    );
    const tried = { outcome: "succeeded", at: "", tookMs: 95_000, method: "ipmi", why: null } as const;
    const test = previewStandby(question({ action: "test-wake", vms: [], lastExit: tried })).effects;
    expect(test[0]).toBe("No VM runs on h1.");
    expect(test.at(-1)).toBe("As soon as it is off, it is woken by wake-on-lan. The last time, waking took 95 s.");
  });

  it("lets a person force the sleep only if nothing but the services of the host prevents it", () => {
    const services = { kind: "serves", what: ["Ceph (ceph-osd)"] } as const;
    expect(previewStandby(question({ services }))).toMatchObject({
      refusal: expect.stringContaining("Ceph (ceph-osd)"),
      canForce: true,
    });
    for (const change of [{ against: "the others are full" }, { controls: [] }, { phase: "asleep" }] as const)
      expect(previewStandby(question({ services, ...change }))).toMatchObject({
        effects: [],
        refusal: expect.not.stringContaining("Ceph"),
        canForce: false,
      });
  });
});
