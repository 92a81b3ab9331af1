import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Gateway, GatewayMember } from "../fabric.ts";
import { electActive } from "./priority.ts";
import type { Elected } from "./priority.ts";

const group = (kind: "hsrp" | "vrrp"): Gateway => ({
  name: "gw",
  segment: "web",
  kind,
  address: "10.1.10.1",
  members: [],
});

/** Parses a member such as `r1 110 .2 preempts incumbent`. The order after the name does not matter. */
function member(text: string): GatewayMember {
  const [device = "", ...words] = text.split(" ");
  const priority = words.find((word) => /^\d+$/.test(word));
  const last = words.find((word) => word.startsWith("."));
  return {
    device,
    ...(priority === undefined ? {} : { priority: Number(priority) }),
    ...(last === undefined ? {} : { address: `10.1.10${last}` }),
    ...(words.includes("preempts") ? { preempts: true } : {}),
    ...(words.includes("waits") ? { preempts: false } : {}),
    ...(words.includes("incumbent") ? { isIncumbent: true } : {}),
  };
}

function elect(kind: "hsrp" | "vrrp", texts: readonly string[]): Elected | undefined {
  const members = texts.map(member);
  const incumbents = members.filter(({ isIncumbent }) => isIncumbent === true).map(({ device }) => device);
  return electActive(group(kind), members, new Set(incumbents));
}

describe("active router of a group", () => {
  it.each([
    ["vrrp", ["r1 110 .2", "r2 100 .3"], "r1", "the higher priority"],
    ["vrrp", ["r1 .2", "r2 .10", "r3 .9"], "r2", "with equal priorities, the numerically higher address"],
    ["hsrp", ["r1 .2 preempts", "r2 .10 preempts"], "r2", "the higher address, also for HSRP"],
    ["vrrp", ["r1 90", "r2"], "r2", "the default priority is 100"],
    ["hsrp", ["r1 90 incumbent", "r2 .3"], "r1", "HSRP does not preempt by default"],
    ["hsrp", ["r1 90 incumbent", "r2 .3 preempts"], "r2", "HSRP with preemption"],
    ["vrrp", ["r1 90 incumbent", "r2 .3"], "r2", "VRRP preempts by default"],
    ["vrrp", ["r1 90 incumbent", "r2 .3 waits"], "r1", "VRRP without preemption"],
    ["vrrp", ["r1 .2 incumbent", "r2 .3"], "r1", "a VRRP backup with equal priority does not take over"],
    ["hsrp", ["r1 .2 incumbent", "r2 .3 preempts"], "r2", "an HSRP router with the higher address takes over"],
    ["vrrp", ["r1 200 incumbent", "r2 255 waits"], "r2", "the owner always preempts"],
    ["vrrp", ["r1 200 incumbent", "r2 100 .1 waits"], "r2", "the owner is the router with the virtual address"],
    ["hsrp", ["r1 200 incumbent", "r2 255 .1"], "r1", "HSRP has no owner"],
    [
      "hsrp",
      ["r1 100 .2 incumbent", "r2 120 .3 incumbent"],
      "r2",
      "of two active routers, the one with the higher priority",
    ],
    [
      "hsrp",
      ["r1 90 incumbent", "r2 120", "r3 110 preempts"],
      "r3",
      "the highest priority among the routers that preempt",
    ],
  ] as readonly (readonly ["hsrp" | "vrrp", readonly string[], string, string])[])(
    "%s of %j is %s: %s",
    (kind, members, active) => {
      expect(elect(kind, members)?.active).toBe(active);
    },
  );

  it("does not exist without members", () => {
    expect(elect("vrrp", [])).toBeUndefined();
  });

  it("has the second-best member as standby", () => {
    expect(elect("vrrp", ["r1 100", "r2 120", "r3 110"])).toEqual({ active: "r2", standby: "r3" });
    expect(elect("vrrp", ["r1"])).toEqual({ active: "r1" });
  });

  it("depends on an assumption if the current active router would stay and is unknown", () => {
    expect(elect("hsrp", ["r1 110 .2", "r2 100 .3"])?.assumes).toBe(
      "r1 does not preempt r2, and it is unknown which of them is active now",
    );
    expect(elect("vrrp", ["r1 .2", "r2 .3"])?.assumes).toContain("it is unknown which of them is active now");
    expect(elect("vrrp", ["r1 110 .2", "r2 100 .3"])?.assumes).toBeUndefined();
    expect(elect("hsrp", ["r1 110 .2", "r2 100 .3 incumbent"])?.assumes).toBeUndefined();
  });

  it("depends on an assumption if priorities are equal and addresses are unknown", () => {
    expect(elect("hsrp", ["r1 preempts", "r2 preempts"])?.assumes).toBe(
      "r1 and r2 both have priority 100, and their addresses, which decide in this case, are unknown",
    );
  });

  it("does not depend on the order of the members", async () => {
    const word = fc.constantFrom("90", "100", "110", ".2", ".3", "preempts", "waits", "incumbent");
    const members = fc
      .array(fc.uniqueArray(word, { maxLength: 4 }), { minLength: 1, maxLength: 5 })
      .map((lists) => lists.map((words, at) => [`r${at}`, ...words].join(" ")));
    await fc.assert(
      fc.property(fc.constantFrom("hsrp" as const, "vrrp" as const), members, (kind, texts) => {
        expect(elect(kind, texts.toReversed())).toEqual(elect(kind, texts));
      }),
      // A member without an address between two members with addresses is a difficult case.
      { numRuns: 1000, examples: [["hsrp", ["r0 .2", "r1", "r2 90", "r3 .3"]]] },
    );
  });

  it("has the highest priority in VRRP, regardless of the previous active router", async () => {
    const members = fc.array(fc.tuple(fc.integer({ min: 1, max: 254 }), fc.boolean()), { minLength: 1, maxLength: 6 });
    await fc.assert(
      fc.property(members, (list) => {
        const texts = list.map(([priority, isIncumbent], at) => `r${at} ${priority}${isIncumbent ? " incumbent" : ""}`);
        const active = elect("vrrp", texts)?.active;
        const highest = Math.max(...list.map(([priority]) => priority));
        expect(list[Number(active?.slice(1))]?.[0]).toBe(highest);
      }),
    );
  });
});
