import { describe, expect, it } from "vitest";
import { emptyFabric } from "@trunkline/fabric";
import type { Fabric, Link } from "@trunkline/fabric";
import { hostName, moveId, vmId } from "@trunkline/model";
import type { LinkTraffic } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import type { LinkUser } from "../judged-move.ts";
import { RateLimiter } from "./rate-limiter.ts";
import { moveLimits } from "../limits.ts";

const MiBps = 8 * 1024 * 1024;
const capacityBps = 100 * MiBps;
const uuid = (number: number): string => `00000000-0000-4000-8000-${String(number).padStart(12, "0")}`;
const path: LinkTraffic = { link: "h1/up0--sw1/p-h1", from: "h1", to: "sw1", predictedBytes: 0, measuredBytes: null };
const user = (number: number, askedBps?: number): LinkUser => ({
  id: moveId(uuid(number)),
  vm: vmId(uuid(number)),
  source: hostName("h1"),
  links: [path],
  askedBps,
});
const fabricOf = (link: Partial<Link>): Fabric => ({
  ...emptyFabric,
  links: [{ a: { device: "h1", port: "up0" }, b: { device: "sw1", port: "p-h1" }, ...link }],
});

const serverOn = (device: string, name: string) =>
  ({ name, kind: "server", device, nics: [{ segment: "web", addresses: [] }] }) as const;
const vlans = { kind: "access", tag: 10 } as const;
/** Adds a described flow that uses half of the link. */
const withBackup = (fabric: Fabric): Fabric => ({
  ...fabric,
  segments: [{ name: "web", vlan: 10, subnets: [] }],
  devices: [
    { name: "h1", kind: "host", ports: [{ name: "up0", vlans }] },
    { name: "sw1", kind: "switch", ports: [{ name: "p-h1", vlans }] },
  ],
  endpoints: [serverOn("h1", "backup"), serverOn("sw1", "store")],
  flows: [{ name: "nightly", from: "backup", to: "store", rateBps: 50 * MiBps }],
});

const timeAt = (ms: number): string => new Date(ms).toISOString();

/** A world in which only the test advances the time. Its switch counts the traffic that the link can carry. */
class Stage {
  readonly changes: string[] = [];
  nowMs = 0;
  othersBps = 0;
  isCounted = true;
  /** Rate by which each migration exceeds its limit. */
  excessBps = 0;
  /** Time by which the next answer of QEMU comes after the counters. */
  qemuDelayMs = 0;
  #lateMs = 0;
  #carriedBytes = 0;
  readonly rates = new Map<string, number>();
  #wake: () => void = () => undefined;
  readonly limiter: RateLimiter;

  constructor(hostWithOpenVswitch = "h1") {
    const world = {
      clock: {
        nowMs: () => this.nowMs + this.#lateMs,
        timestamp: () => timeAt(this.nowMs),
        deadline: () => new AbortController().signal,
        sleep: async () =>
          await new Promise<void>((resolve) => {
            this.#wake = resolve;
          }),
      },
      hypervisor: () => ({
        tune: async (vm: string, { maxRateBps = 0 }) => {
          this.rates.set(vm, maxRateBps);
          this.changes.push(`${Number(vm.slice(-2))} to ${Math.round(maxRateBps / MiBps)}`);
          await Promise.resolve();
        },
        progress: async (vm: string) => {
          const sent = this.#sent.get(vm);
          if (this.qemuDelayMs > 0) await settled();
          [this.#lateMs, this.qemuDelayMs] = [this.qemuDelayMs, 0];
          return await Promise.resolve(sent === undefined ? undefined : { memorySentBytes: sent });
        },
      }),
      virtualSwitches: () => [
        {
          name: hostWithOpenVswitch,
          counters: async () => {
            const counted = { port: "up0", receivedBytes: 0, receivedFrames: 0, sentFrames: 0 };
            return await Promise.resolve(this.isCounted ? [{ ...counted, sentBytes: this.#carriedBytes }] : []);
          },
        },
      ],
    } as unknown as World;
    this.limiter = new RateLimiter(world);
  }

  begin(move: LinkUser, fabric: Fabric, bps = this.limiter.offerBps(move, fabric)): void {
    if (bps !== undefined) this.rates.set(move.vm, bps);
    this.limiter.begin(move, bps, fabric);
  }

  async roomBps(move: LinkUser, fabric: Fabric): Promise<number | undefined> {
    const [bps] = await Promise.all([
      this.limiter.roomBps(move, fabric, new AbortController().signal),
      this.measure(1),
    ]);
    return bps;
  }

  /** Runs this number of measurements, while all migrations use their whole rate. */
  async measure(count: number): Promise<void> {
    for (let look = 0; look < count; look += 1) {
      await settled();
      this.nowMs += moveLimits.ratePollMs;
      const seconds = moveLimits.ratePollMs / 1000;
      let offeredBytes = 0;
      for (const [vm, bps] of this.rates) {
        const bytes = ((bps + this.excessBps) / 8) * seconds;
        this.#sent.set(vm, (this.#sent.get(vm) ?? 0) + bytes);
        offeredBytes += bytes * 1.05;
      }
      offeredBytes += (this.othersBps / 8) * seconds;
      this.#carriedBytes += Math.min(offeredBytes, (capacityBps / 8) * seconds);
      this.#wake();
    }
    await settled();
  }

  readonly #sent = new Map<string, number>();

  end(number: number): void {
    this.rates.delete(uuid(number));
    this.limiter.end(moveId(uuid(number)));
  }

  mib(number: number): number {
    return Math.round((this.rates.get(uuid(number)) ?? 0) / MiBps);
  }
}

const settled = async (): Promise<void> => {
  for (let turn = 0; turn < 20; turn += 1) await Promise.resolve();
};

describe("a disk move on the link of a migration", () => {
  it("keeps its part of the budget", async () => {
    const stage = new Stage();
    stage.begin(user(1), fabricOf({ moveBudget: { rateBps: 40 * MiBps } }));
    const { id, vm, source } = user(2);
    const diskMove = { id, vm, vmName: "db", source, target: source, links: [path], maxRateBps: 15 * MiBps };
    stage.limiter.leaveRoomFor(() => [diskMove]);
    await stage.measure(2);
    stage.limiter.leaveRoomFor(() => []);
    await stage.measure(2);
    expect(stage.changes).toEqual(["1 to 25", "1 to 40"]);
  });
});

describe("a rate limit that is changed during a migration", () => {
  it("applies from the next measurement, even on a path without a limit", async () => {
    const stage = new Stage();
    stage.begin(user(1), emptyFabric);
    stage.rates.set(user(1).vm, 50 * MiBps);
    await stage.measure(1);
    expect(stage.changes).toEqual([]);
    stage.limiter.bound(user(1), 5 * MiBps);
    await stage.measure(2);
    expect(stage.changes).toEqual(["1 to 5"]);
    stage.limiter.bound(user(1), 20 * MiBps);
    await stage.measure(1);
    expect(stage.changes).toEqual(["1 to 5", "1 to 20"]);
    stage.end(1);
  });

  it("never exceeds the budget of the links, and leaves the rest to other migrations", async () => {
    const stage = new Stage();
    const fabric = fabricOf({ moveBudget: { rateBps: 12 * MiBps } });
    stage.begin(user(1), fabric);
    stage.begin(user(2), fabric);
    await stage.measure(2);
    stage.limiter.bound(user(1), 100 * MiBps);
    await stage.measure(2);
    expect([stage.mib(1), stage.mib(2)]).toEqual([6, 6]);
    stage.limiter.bound(user(1), 2 * MiBps);
    await stage.measure(2);
    expect([stage.mib(1), stage.mib(2)]).toEqual([2, 10]);
  });
});

describe("rates of migrations on a link with a budget", () => {
  const fabric = fabricOf({ moveBudget: { rateBps: 12 * MiBps } });

  it("are the whole budget for one migration, half of it for each of two, and the whole budget for the remaining one", async () => {
    const stage = new Stage();
    stage.begin(user(1), fabric);
    expect(stage.mib(1)).toBe(12);
    await stage.measure(1);
    stage.begin(user(2), fabric);
    expect(stage.mib(2)).toBe(6);
    await stage.measure(2);
    expect([stage.mib(1), stage.mib(2)]).toEqual([6, 6]);
    stage.end(2);
    await stage.measure(2);
    expect([stage.mib(1), stage.changes]).toEqual([12, ["1 to 6", "1 to 12"]]);
    stage.limiter.close();
  });

  it("are the whole budget for a migration that was offered half of it, but starts after the other one has ended", async () => {
    const stage = new Stage();
    stage.begin(user(1), fabric);
    const offered = stage.limiter.offerBps(user(2), fabric);
    await stage.measure(1);
    stage.end(1);
    await stage.measure(1);
    stage.begin(user(2), fabric, offered);
    expect(stage.mib(2)).toBe(6);
    await stage.measure(2);
    expect(stage.mib(2)).toBe(12);
    stage.limiter.close();
  });

  it("include the budget that other migrations do not need", async () => {
    const stage = new Stage();
    stage.begin(user(1, 2 * MiBps), fabric);
    stage.begin(user(2), fabric);
    await stage.measure(2);
    expect([stage.mib(1), stage.mib(2)]).toEqual([2, 10]);
    stage.limiter.close();
  });
});

describe("a migration over several connections that exceeds its rate limit", () => {
  const far = (askedBps?: number): LinkUser => ({ ...user(1, askedBps), connections: 4 });

  it("gets a lower limit, so that it stays within the budget of its link", async () => {
    const stage = new Stage();
    stage.begin(far(), fabricOf({ moveBudget: { rateBps: 20 * MiBps } }));
    stage.excessBps = 14 * MiBps;
    await stage.measure(15);
    expect(stage.mib(1)).toBeGreaterThanOrEqual(5);
    expect(stage.mib(1)).toBeLessThanOrEqual(7);
    stage.excessBps = 0;
    await stage.measure(15);
    expect(stage.mib(1)).toBeGreaterThanOrEqual(19);
    stage.limiter.close();
  });

  it("stays within the requested rate on a path without a budget", async () => {
    const stage = new Stage();
    stage.begin(far(20 * MiBps), emptyFabric, 20 * MiBps);
    stage.excessBps = 9 * MiBps;
    await stage.measure(15);
    expect(stage.mib(1)).toBeGreaterThanOrEqual(10);
    expect(stage.mib(1)).toBeLessThanOrEqual(12);
    stage.limiter.close();
  });

  it("always keeps a part of its share", async () => {
    const stage = new Stage();
    stage.begin(far(8 * MiBps), emptyFabric, 8 * MiBps);
    stage.excessBps = 50 * MiBps;
    await stage.measure(15);
    expect(stage.mib(1)).toBe(2);
    stage.limiter.close();
  });
});

describe("rates of migrations on a link with a known capacity", () => {
  const fabric = fabricOf({ capacityBps });

  it("fall within two seconds after other traffic begins, and recover within four seconds after it ends", async () => {
    const stage = new Stage();
    stage.begin(user(1), fabric);
    expect(stage.mib(1)).toBe(92);
    await stage.measure(3);
    expect(stage.mib(1)).toBe(92);
    stage.othersBps = 60 * MiBps;
    await stage.measure(Math.floor(2000 / moveLimits.ratePollMs));
    expect(stage.mib(1)).toBeLessThanOrEqual(38);
    expect(stage.mib(1)).toBeGreaterThanOrEqual(30);
    stage.othersBps = 0;
    await stage.measure(Math.floor(4000 / moveLimits.ratePollMs));
    expect(stage.mib(1)).toBeGreaterThanOrEqual(92);
    stage.limiter.close();
  });

  it("leave bandwidth for described flows from the start if the link has no counters", async () => {
    const stage = new Stage();
    stage.isCounted = false;
    stage.begin(user(1), withBackup(fabric));
    await stage.measure(2);
    expect(stage.mib(1)).toBe(38);
    stage.limiter.close();
  });

  it("do not rise if QEMU answers later than the switch", async () => {
    const stage = new Stage();
    stage.othersBps = 70 * MiBps;
    stage.begin(user(1), fabric);
    await stage.measure(20);
    for (let look = 0; look < 30; look += 1) {
      stage.qemuDelayMs = look % 2 === 0 ? 150 : 0;
      await stage.measure(1);
      await settled();
      expect(stage.mib(1)).toBeLessThan(34);
    }
  });

  it("alternate between two steps, so that a slow link is fully used on average", async () => {
    const stage = new Stage();
    stage.begin(user(1), fabric);
    await stage.measure(3);
    let sum = 0;
    for (let look = 0; look < 20; look += 1) {
      await stage.measure(1);
      sum += stage.mib(1);
    }
    // 97 of 100 MiB/s, without headers.
    expect(sum / 20).toBeCloseTo(97 / 1.05, 1);
    stage.limiter.close();
  });

  it("are not limited if neither budget nor capacity is known", () => {
    const stage = new Stage();
    expect(stage.limiter.offerBps(user(1), fabricOf({}))).toBeUndefined();
    stage.limiter.close();
  });
});

const measuredAs = (fromABps: number, sinceMs = 0): Partial<Link> => ({
  capacityBps,
  measured: { fromABps, fromBBps: capacityBps, since: timeAt(sinceMs), measuredAt: timeAt(sinceMs + 15_000) },
});

describe("the room beside measured traffic", () => {
  it.each([30, 70, 100])("of %i MiB/s is the rate that the move then gets", async (others) => {
    const stage = new Stage();
    stage.othersBps = others * MiBps;
    const fabric = fabricOf(measuredAs(stage.othersBps));
    const promisedBps = (await stage.roomBps(user(1), fabric)) ?? NaN;
    stage.begin(user(1), fabric);
    await stage.measure(40);
    expect(Math.abs((stage.rates.get(user(1).vm) ?? NaN) - promisedBps)).toBeLessThan(3 * MiBps);
  });

  it("is not limited if only the other direction is busy", async () => {
    expect(await new Stage().roomBps(user(1), fabricOf(measuredAs(MiBps)))).toBeUndefined();
  });

  it("is the whole link if the traffic has ended since its measurement", async () => {
    expect(await new Stage().roomBps(user(1), fabricOf(measuredAs(capacityBps)))).toBeGreaterThan(0.9 * capacityBps);
  });

  it("follows the last measurement if Open vSwitch does not answer", async () => {
    const stage = new Stage();
    stage.isCounted = false;
    expect(await stage.roomBps(user(1), fabricOf(measuredAs(capacityBps)))).toBe(5 * MiBps);
  });

  it("is nearly half of a full link on which moves do not slow down", async () => {
    const roomBps = await new Stage("h2").roomBps(user(1), fabricOf(measuredAs(capacityBps)));
    expect((roomBps ?? NaN) / capacityBps).toBeCloseTo(0.45);
  });

  it("ignores a measurement that includes a migration", async () => {
    const stage = new Stage();
    const full = fabricOf(measuredAs(capacityBps));
    stage.begin(user(1), full);
    await stage.measure(3);
    expect(await stage.roomBps(user(2), full)).toBeUndefined();
    stage.limiter.end(user(1).id);
    stage.othersBps = capacityBps;
    expect(await stage.roomBps(user(2), full)).toBeUndefined();
    expect(await stage.roomBps(user(2), fabricOf(measuredAs(capacityBps, stage.nowMs + 1)))).toBe(5 * MiBps);
  });
});

describe("a link with described flows and without live counters", () => {
  it("is offered at the rate that the move then gets", async () => {
    const stage = new Stage("h2");
    stage.begin(user(1), withBackup(fabricOf({ capacityBps })));
    await stage.measure(3);
    expect([stage.mib(1), stage.changes]).toEqual([38, []]);
  });

  it.each([
    ["includes the previous move", 0, 38],
    ["began after the previous move", 60_000, 5],
  ])("is full in a measurement that %s", async (_, sinceMs, mib) => {
    const stage = new Stage("h2");
    stage.begin(user(1), withBackup(fabricOf({ capacityBps })));
    await stage.measure(3);
    stage.limiter.end(user(1).id);
    stage.begin(user(2), withBackup(fabricOf(measuredAs(capacityBps, sinceMs))));
    await stage.measure(3);
    expect(stage.mib(2)).toBe(mib);
  });
});
