import { hostName } from "@trunkline/model";
import type { HostFigures, HostObservation, VmObservation } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { host, predicted, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { planBalance } from "./plan.fixture.ts";
import type { BalanceInput } from "./plan.ts";
import { slowDisksOf } from "./slow-disks.ts";

const passes = { checks: [], predicted: predicted(1_000) };

function hostWith(name: string, change: Partial<HostFigures> = {}): HostObservation {
  const usual = host(name, 65_536, { cpuUsedRatio: 0 });
  return { ...usual, figures: usual.figures && { ...usual.figures, ...change } };
}

const planOf = (hosts: readonly HostObservation[], vms: readonly VmObservation[], more: Partial<BalanceInput> = {}) =>
  planBalance({
    snapshot: snapshot(hosts, vms),
    arrivals: [],
    resting: new Map(),
    threshold: 3,
    verdicts: { of: () => passes, all: () => [] },
    ...more,
  });

const crowded = ["vm1 h1 40000", "vm2 h1 2048"].map((line, index) => ({
  ...vm(line),
  vcpus: index === 0 ? 12 : 16,
  cpuUsedRatio: 1,
}));
/** Only vm1 may move. */
const resting = new Map(crowded.slice(1).map(({ id }) => [id, "it rests"]));
const targetsOf = (hosts: readonly HostObservation[], more: Partial<BalanceInput> = {}): readonly string[] =>
  planOf(hosts, crowded, { resting, ...more }).moves.map(({ target }) => target);

describe("a VM of an overloaded host", () => {
  const [h1, h2, h3] = [hostWith("h1"), hostWith("h2"), hostWith("h3")];

  it("goes to the first of equal hosts", () => {
    expect(targetsOf([h1, h2, h3])).toEqual(["h2"]);
  });

  it("prefers a faster host, and needs less of it", () => {
    const { moves, hosts } = planOf([h1, h2, hostWith("h3", { cpuSpeed: 2 })], crowded, { resting });
    expect(moves.map(({ target }) => target)).toEqual(["h3"]);
    expect(hosts[0]?.before.cpuRatio).toBeCloseTo(28 / 16);
    expect(hosts[2]?.after.cpuRatio).toBeCloseTo(6 / 16);
  });

  it("prefers whole cores to as many hyper-threads", () => {
    expect(targetsOf([h1, hostWith("h2", { threadsPerCore: 2 }), h3])).toEqual(["h3"]);
  });

  it("prefers a host on which it fits into one NUMA node, and otherwise names the cost", () => {
    const split = hostWith("h2", { numaNodes: 2 });
    expect(targetsOf([h1, split, h3])).toEqual(["h3"]);
    expect(planOf([h1, split], crowded, { resting }).moves[0]?.cost).toBeGreaterThan(15);
  });

  it("avoids a host with slow disks, unless disks are slow everywhere", () => {
    const waits = (...ms: readonly number[]) => {
      const slow = slowDisksOf(new Map(ms.map((each, index) => [hostName(`h${index + 1}`), each])));
      return [h1, h2, h3].map((one) => ({ ...one, slowDisks: slow.get(one.name) }));
    };
    expect(targetsOf(waits(2, 80, 3))).toEqual(["h3"]);
    expect(targetsOf(waits(70, 80, 60))).toEqual(["h2"]);
    expect(planOf(waits(2, 80, 3), crowded).hosts.map(({ slowDisks }) => slowDisks)).toEqual([
      undefined,
      "disk requests take 80 ms here, and 3.0 ms on a typical host",
      undefined,
    ]);
  });
});

describe("a host that has assigned more memory than it has", () => {
  const vms = [1, 2, 3].map((number) => ({ ...vm(`vm${number} h1 32768`), memoryInUseMiB: 8_192 }));
  const planWith = (memoryFreeMiB: number) => planOf([hostWith("h1", { memoryFreeMiB }), hostWith("h2")], vms);

  it("keeps its VMs while they use little of it", () => {
    const { moves, hosts } = planWith(40_960);
    expect(moves).toEqual([]);
    expect(hosts[0]?.before).toMatchObject({ memoryRatio: 1.5, memoryDemandRatio: 0.65625, score: 100 });
  });

  it("is relieved if its free memory runs out, because the VMs may be swapped out", () => {
    // The host itself uses the other 61 %.
    expect(planWith(1_000).moves[0]?.reason).toMatch(
      /memory demand on h1 is 211 %; afterwards it is \d+ % on h1 and \d+ % on h2/,
    );
  });
});

describe("VMs with large bursts", () => {
  const vms = ["vm1 h1", "vm2 h1", "vm3 h2", "vm4 h2"].map((line) => ({
    ...vm(`${line} 1024`),
    vcpus: 12,
    cpuUsedRatio: line.endsWith("h1") ? 0.55 : 0.45,
  }));
  const hosts = [hostWith("h1"), hostWith("h2"), hostWith("h3")];
  const bursts = { ofVms: new Map(vms.slice(0, 2).map(({ id }) => [id, 0.45])), peakThreads: 24 };

  it("are separated before their host is overloaded, although steady ones stay", () => {
    const [steady, bursty] = [planOf(hosts, vms), planOf(hosts, vms, { bursts })];
    expect(steady.moves).toEqual([]);
    expect(bursty.moves).toMatchObject([
      { source: "h1", target: "h3", reason: expect.stringContaining("its VMs have large bursts") as string },
    ]);
    expect(bursty.score.before).toBe(steady.score.before);
  });

  it("get no reserve in a full cluster", () => {
    const full = vms.map((one) => ({ ...one, cpuUsedRatio: one.host === "h1" ? 0.75 : 0.55 }));
    const gainsOf = (more: Partial<BalanceInput>): readonly unknown[] =>
      planOf(hosts.slice(0, 2), full, { threshold: 5, ...more }).moves.map(({ name, gain }) => [name, gain]);
    expect(gainsOf({})).not.toEqual([]);
    expect(gainsOf({ bursts })).toEqual(gainsOf({}));
  });

  it("do not get their reserve by overloading another host", () => {
    const full = [...vms.slice(0, 2), { ...vm("vm3 h2 1024"), vcpus: 16, cpuUsedRatio: 1 }];
    const small = { ...vm("vm4 h1 1024"), vcpus: 2, cpuUsedRatio: 1 };
    expect(planOf(hosts.slice(0, 2), [...full, small], { bursts, threshold: 5 }).moves).toEqual([]);
  });
});
