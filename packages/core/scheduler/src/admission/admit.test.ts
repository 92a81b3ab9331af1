import { describe, expect, it } from "vitest";
import { admit } from "./admit.ts";
import type { AdmissionInput } from "./admit.ts";
import { paused, runningMove, star, unpaused, waitingMove } from "./cluster.fixture.ts";

const inventory = star(["h1", "h2", "h3", "h4"]);
const mib = 8 * 1024 * 1024;

function verdict(input: Partial<AdmissionInput>): {
  starts: readonly string[];
  reasons: Record<string, readonly string[]>;
} {
  const { start, waiting } = admit({ waiting: [], inFlight: [], network: inventory, automation: unpaused, ...input });
  return {
    starts: start.map((move) => move.id),
    reasons: Object.fromEntries(
      waiting.map(({ id, waitsFor }) => [id, waitsFor.map((reason) => `${reason.kind}: ${reason.message}`)]),
    ),
  };
}

describe("admission", () => {
  it("starts two moves to and from a host without a budget, and gives reasons for the others", () => {
    const waiting = [1, 2, 3].map((number) => waitingMove(`m${number}`, `vm${number} h1 h2`));
    expect(verdict({ waiting })).toEqual({
      starts: ["m1", "m2"],
      reasons: {
        m3: [
          "host-out: h1 is at its limit of 2 outgoing migrations (vm1, vm2)",
          "host-in: h2 is at its limit of 2 incoming migrations (vm1, vm2)",
        ],
      },
    });
  });

  it("counts running moves, including unsettled ones", () => {
    const inFlight = [runningMove("m1", "vm1 h1 h2"), { ...runningMove("m2", "vm4 h3 h2"), isUnsettled: true }];
    expect(verdict({ inFlight, waiting: [waitingMove("m3", "vm3 h4 h2")] }).reasons).toEqual({
      m3: ["host-in: h2 is at its limit of 2 incoming migrations (vm1, vm4)"],
    });
  });

  it("starts higher priorities first, then earlier requests", () => {
    const waiting = [
      waitingMove("m1", "vm1 h1 h2"),
      waitingMove("m2", "vm2 h1 h3"),
      waitingMove("m3", "vm3 h1 h4", { priority: 5 }),
    ];
    expect(verdict({ waiting }).starts).toEqual(["m3", "m1"]);
  });

  it("starts a later move first if it needs none of the budgets that an earlier one waits for", () => {
    const inFlight = [runningMove("m1", "vm1 h1 h2"), runningMove("m2", "vm2 h1 h2")];
    const waiting = [waitingMove("m3", "vm3 h1 h2"), waitingMove("m4", "vm4 h3 h4")];
    expect(verdict({ inFlight, waiting }).starts).toEqual(["m4"]);
  });

  it("reserves one slot of each budget for the first waiting move, and names that move", () => {
    const inFlight = [runningMove("m1", "vm1 h3 h2"), runningMove("m2", "vm2 h3 h2"), runningMove("m3", "vm3 h1 h4")];
    const waiting = [waitingMove("m4", "vm4 h1 h2"), waitingMove("m5", "vm5 h1 h4")];
    expect(verdict({ inFlight, waiting })).toEqual({
      starts: [],
      reasons: {
        m4: ["host-in: h2 is at its limit of 2 incoming migrations (vm1, vm2)"],
        m5: [
          "turn: the next slot for migrations from h1 is reserved for the migration of vm4 from h1 to h2, which is ahead in the queue",
        ],
      },
    });
  });

  it("reserves nothing for a move whose slots are all held by unsettled moves", () => {
    const lost = ["vm1 h3 h2", "vm2 h3 h2"].map((path, index) => ({
      ...runningMove(`m${index}`, path),
      isUnsettled: true,
    }));
    const waiting = [waitingMove("m4", "vm4 h1 h2"), waitingMove("m5", "vm5 h1 h4"), waitingMove("m6", "vm6 h1 h4")];
    expect(verdict({ inFlight: lost, waiting }).starts).toEqual(["m5", "m6"]);
  });

  it("runs one move of a VM at a time, in the order of requests, whatever the priority", () => {
    const waiting = [waitingMove("m1", "vm1 h1 h2"), waitingMove("m2", "vm1 h2 h3", { priority: 9 })];
    expect(verdict({ waiting })).toEqual({
      starts: ["m1"],
      reasons: { m2: ["vm: vm1 is already migrating from h1 to h2"] },
    });
    const full = [runningMove("m8", "vm8 h4 h2"), runningMove("m9", "vm9 h4 h2")];
    expect(verdict({ waiting, inFlight: full }).reasons["m2"]).toEqual([
      "vm: an earlier migration of vm1 from h1 to h2 comes first",
    ]);
  });

  it("orders requests of the same millisecond by their sequence number", () => {
    const at = { askedAt: "2026-11-22T10:00:00.000Z" };
    const waiting = [
      { ...waitingMove("m1", "vm1 h2 h3", at), sequence: 2 },
      { ...waitingMove("m2", "vm1 h1 h2", at), sequence: 1 },
    ];
    expect(verdict({ waiting }).starts).toEqual(["m2"]);
  });

  it("holds back automatic moves while automation is paused, and lets them delay no others", () => {
    const waiting = [waitingMove("m1", "vm1 h1 h2", { origin: "drs", priority: 50 }), waitingMove("m2", "vm1 h1 h3")];
    const { starts, reasons } = verdict({ waiting, automation: paused });
    expect(starts).toEqual(["m2"]);
    expect(reasons["m1"]?.[0]).toBe("paused: automation is paused by ada: audit");
  });

  it("respects the budgets of the inventory", () => {
    const narrow = star(["h1", "h2", "h3"], { hosts: { h1: { out: 1 }, h3: { in: 0 } } });
    const waiting = [waitingMove("m1", "vm1 h1 h2"), waitingMove("m2", "vm2 h1 h2"), waitingMove("m3", "vm3 h2 h3")];
    expect(verdict({ network: narrow, waiting })).toEqual({
      starts: ["m1"],
      reasons: {
        m2: ["host-out: h1 is at its limit of 1 outgoing migration (vm1)"],
        m3: ["host-in: h3 receives no migrations: its limit is 0"],
      },
    });
  });
});

describe("admission of disk moves", () => {
  const disk = (id: string, vm: string, ...pools: readonly string[]) => {
    const waiting = waitingMove(id, `${vm} h1 h1`);
    return { ...waiting, request: { ...waiting.request, pools } };
  };

  it("starts one copy for each storage pool and two for each host, beside migrations", () => {
    const inFlight = [runningMove("m8", "vm8 h1 h2"), runningMove("m9", "vm9 h1 h2")];
    const waiting = [
      disk("m1", "vm1", "images", "fast"),
      disk("m2", "vm2", "san", "nas"),
      disk("m3", "vm3", "images", "slow"),
    ];
    expect(verdict({ waiting, inFlight })).toEqual({
      starts: ["m1", "m2"],
      reasons: {
        m3: [
          "turn: h1 already copies as many disks as allowed (vm1, vm2)",
          "turn: the storage pool images on h1 already copies as many disks as allowed (vm1)",
        ],
      },
    });
  });

  it("runs either a migration or a disk move of a VM", () => {
    expect(verdict({ waiting: [disk("m1", "vm1", "images"), waitingMove("m2", "vm1 h1 h2")] })).toEqual({
      starts: ["m1"],
      reasons: { m2: ["vm: a disk of vm1 is being moved"] },
    });
    const waiting = [disk("m2", "vm1", "images")];
    expect(verdict({ inFlight: [runningMove("m1", "vm1 h1 h2")], waiting }).reasons).toEqual({
      m2: ["vm: vm1 is already migrating from h1 to h2"],
    });
  });
});

describe("admission over links", () => {
  it("gives each move its fixed share of the narrowest link, or its own limit if that is lower", () => {
    const links = { h1: { rateBps: 100 * mib, moves: 4 }, h2: { rateBps: 30 * mib, moves: 2 } };
    const waiting = [waitingMove("m1", "vm1 h1 h2"), waitingMove("m2", "vm2 h1 h3", { maxRateBps: 7 * mib })];
    const { start } = admit({
      waiting,
      inFlight: [],
      network: star(["h1", "h2", "h3"], { links }),
      automation: unpaused,
    });
    expect(start).toEqual([
      { id: "m1", rateBps: 15 * mib },
      { id: "m2", rateBps: 7 * mib },
    ]);
  });

  it("divides the rate of a link without a limit of moves by two, in whole steps of libvirt", () => {
    const links = { h1: { rateBps: 1e9 } };
    const waiting = [1, 2].map((number) => waitingMove(`m${number}`, `vm${number} h1 h2`));
    const { start } = admit({ waiting, inFlight: [], network: star(["h1", "h2"], { links }), automation: unpaused });
    expect(start.map((move) => move.rateBps)).toEqual([59 * mib, 59 * mib]);
  });

  it("starts no second move over a link with a budget while a move without a rate limit uses it", () => {
    const budgeted = star(["h1", "h2", "h3"], { links: { h2: { rateBps: 1e9, moves: 4 } } });
    const inFlight = [runningMove("m1", "vm1 h1 h2")];
    expect(verdict({ network: budgeted, inFlight, waiting: [waitingMove("m2", "vm2 h3 h2")] }).reasons["m2"]).toEqual([
      "link: the migrations that h2/up0--sw1/p-h2 carries already use 1000 of 1000 Mbit/s (vm1)",
    ]);
  });

  it("uses only the budgets of hosts if the links are unknown, and remarks this", () => {
    const budgeted = star(["h1", "h2", "h3"], { links: { h2: { moves: 1 } } });
    const cut = { ...budgeted, links: budgeted.links.filter((link) => link.a.device !== "h3") };
    const { start } = admit({
      waiting: [waitingMove("m1", "vm1 h1 h3")],
      inFlight: [],
      network: cut,
      automation: unpaused,
    });
    expect(start).toEqual([
      {
        id: "m1",
        remark: "only the limits of h1 and h3 apply, not those of links: no described path connects h1 and h3",
      },
    ]);
  });
});
