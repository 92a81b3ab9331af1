/** Every planner adds up its claims. Each test has a healthy twin with enough for all VMs. */
import { hostName, moveId } from "@trunkline/model";
import type { HostObservation, Snapshot, VmObservation } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { planBalance } from "../balance/plan.fixture.ts";
import { planBatch } from "../batch/plan.ts";
import { planEvacuation } from "../evacuation/plan.ts";
import { host, predicted, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { beginEvacuation, nextEvacuationSteps } from "../evacuation/steps.ts";
import { planFailover } from "../failover/plan-failover.ts";
import { failoverReserve } from "../failover/reserve.ts";
import { diskClaims } from "./claims.ts";
import type { VerdictOf } from "./place-vms.ts";
import { candidatesFor } from "./rooms.ts";

const [h1, h2] = [hostName("h1"), hostName("h2")];
const gigabyteKiB = 1_048_576;
const passes = { checks: [], predicted: predicted(1_000) };
const verdictOf = () => passes;

/** A host with this many GiB in pages of 2 MiB, and in pages of 1 GiB. */
function paged(name: string, smallGiB: number, largeGiB = 0): HostObservation {
  const plain = host(name, 65_536, { cpuUsedRatio: 0 });
  const hugePages = [
    { pageKiB: 2_048, memoryMiB: smallGiB * 1_024 },
    { pageKiB: gigabyteKiB, memoryMiB: largeGiB * 1_024 },
  ];
  return { ...plain, figures: plain.figures && { ...plain.figures, hugePages } };
}

/** A busy VM with 3 GiB in the default pages. */
const huge = (name: string, on = "h1"): VmObservation => ({
  ...vm(`${name} ${on} 3072`),
  hasHugePages: true,
  vcpus: 12,
  cpuUsedRatio: 1,
});
const four = ["vm1", "vm2", "vm3", "vm4"].map((name) => huge(name));
const cluster = (otherGiB: number): Snapshot =>
  snapshot([paged("h1", 12), paged("h2", otherGiB), paged("h3", otherGiB)], four);

describe.each([
  ["one VM each", 4, 2],
  ["two VMs each", 6, 4],
])("two hosts with huge pages for %s", (_name, otherGiB, fitting) => {
  const input = { host: h1, snapshot: cluster(otherGiB), arrivals: [], verdictOf };

  it("get no more in the plan of an evacuation", () => {
    const { waves, blocked } = planEvacuation(input);
    expect(waves.flat()).toHaveLength(fitting);
    expect(blocked.map(({ candidates }) => candidates[0]?.checks[0]?.rule)).toEqual(
      four.slice(fitting).map(() => "huge-pages"),
    );
  });

  it("get no more in a running evacuation", () => {
    const evacuation = beginEvacuation(h1, "admin", input.snapshot.takenAt);
    expect(nextEvacuationSteps(evacuation, input.snapshot, [], verdictOf).request).toHaveLength(fitting);
  });

  it("get no more in a batch with requested targets", () => {
    const specs = four.map((one, at) => ({ vm: one, target: hostName(`h${2 + (at % 2)}`), after: [] }));
    const { steps, blocked } = planBatch({ ...input, specs });
    expect(steps).toHaveLength(fitting);
    expect(blocked.filter(({ why }) => why.includes("left in huge pages"))).toHaveLength(4 - fitting);
  });

  it("get no more in a failover, with or without priorities", () => {
    const ranks = new Map(four.map(({ id }, rank) => [id, rank]));
    expect(planFailover(input).restarts).toHaveLength(fitting);
    expect(planFailover({ ...input, ranks }).restarts).toHaveLength(fitting);
  });

  it("decide the failover reserve", () => {
    expect(failoverReserve(input.snapshot, 1).warning).toBe(
      fitting === 4 ? null : "if h1 fails, 2 of 4 VMs cannot restart: the other hosts have too few free huge pages",
    );
  });
});

it.each([
  [0, 0],
  [4, 1],
  [12, 2],
])("load balancing moves to a host with %i GiB of huge pages %i VMs", (otherGiB, count) => {
  const plan = planBalance({
    snapshot: snapshot([paged("h1", 12), paged("h2", otherGiB)], four),
    arrivals: [],
    resting: new Map(),
    threshold: 3,
    verdicts: { of: verdictOf, all: () => [] },
  });
  expect(plan.moves).toHaveLength(count);
});

it.each([
  [3, [[], [0]]],
  [6, [[], []]],
])("a batch to a host with %i GiB waits for the huge pages that it needs from another VM", (size, roomAfter) => {
  const [arriving, leaving] = [huge("vm1"), huge("vm2", "h2")];
  const { steps } = planBatch({
    snapshot: snapshot([paged("h1", 3), paged("h2", size), paged("h3", 3)], [arriving, leaving]),
    specs: [
      { vm: arriving, target: h2, after: [] },
      { vm: leaving, target: hostName("h3"), after: [] },
    ],
    arrivals: [],
    verdictOf,
  });
  expect(steps.map((step) => step.roomAfter)).toEqual(roomAfter);
});

describe("the huge pages of a host", () => {
  const fitting = (one: VmObservation, target: HostObservation, others: readonly VmObservation[] = []) => {
    const arrivals = others.map(({ id, memoryMiB }) => ({ vm: id, target: h2, memoryMiB }));
    return candidatesFor(one, snapshot([paged("h1", 12, 12), target], [one, ...others]), arrivals).fit.length;
  };

  it("count only in their own size", () => {
    const large = { ...huge("vm1"), hugePageKiB: gigabyteKiB };
    expect([fitting(large, paged("h2", 8, 0)), fitting(large, paged("h2", 0, 3))]).toEqual([0, 1]);
    expect([fitting(huge("vm1"), paged("h2", 0, 8)), fitting(huge("vm1"), paged("h2", 3, 0))]).toEqual([0, 1]);
  });

  it.each(["running", "shutoff"] as const)("are taken by a %s VM that is on its way", (power) => {
    const coming = [{ ...huge("vm2"), power }];
    expect([5, 6].map((size) => fitting(huge("vm1"), paged("h2", size), coming))).toEqual([0, 1]);
  });

  it("leave the failover reserve open while they are unknown", () => {
    const hosts = [paged("h1", 12), host("h2", 65_536)];
    expect(failoverReserve(snapshot(hosts, four), 1).verdict.summary).toBe("the huge pages of h2 are unknown");
    expect(failoverReserve(snapshot(hosts, ["vm1 h1 3072"]), 1).verdict.state).toBe("good");
  });
});

describe("two VMs whose disks are copied", () => {
  const hosts = ["h1", "h2", "h3"].map((name) => host(name, 65_536));
  const pair = [vm("vm1 h1 1024"), vm("vm2 h1 1024")];
  const copying =
    (hasOneName: boolean, isShared = false): VerdictOf =>
    (id, target) => {
      const room = { storage: isShared ? "nfs" : target, pool: "fast", availableBytes: 100, bytes: isShared ? 60 : 1 };
      const paths = [`/fast/${hasOneName ? "disk" : id}.qcow2`];
      return { ...passes, claims: diskClaims({ ...room, host: target, paths }) };
    };
  const blockedIn = (targets: readonly string[], judge: VerdictOf): readonly string[] => {
    const specs = pair.map((one, at) => ({ vm: one, target: hostName(targets[at] ?? ""), after: [] }));
    const { blocked } = planBatch({ specs, snapshot: snapshot(hosts, pair), arrivals: [], verdictOf: judge });
    return blocked.map(({ why }) => why);
  };

  it("do not get one path in a batch", () => {
    expect(blockedIn(["h2", "h2"], copying(true))).toEqual([
      "vm2 needs the path /fast/disk.qcow2 on h2, to which the plan copies another disk",
    ]);
    expect(blockedIn(["h2", "h2"], copying(false))).toEqual([]);
    expect(blockedIn(["h2", "h3"], copying(true))).toEqual([]);
  });

  it("share the room of a pool that their two targets share", () => {
    expect(blockedIn(["h2", "h3"], copying(false, true))).toHaveLength(1);
  });

  it.each([
    [true, 0],
    [false, 1],
  ])("of one name (%s) are requested beside each other %i times in an evacuation", (hasOneName, count) => {
    const two = snapshot(hosts.slice(0, 2), pair);
    const first = pair
      .slice(0, 1)
      .map(({ id }) => ({ id: moveId("m1"), vm: id, target: h2, memoryMiB: 1_024, end: null }));
    const evacuation = beginEvacuation(h1, "admin", two.takenAt);
    expect(nextEvacuationSteps(evacuation, two, first, copying(hasOneName)).request).toHaveLength(count);
  });
});
