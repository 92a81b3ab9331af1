import { describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { BatchPlan, CheckResult, Snapshot } from "@trunkline/model";
import { star, vmNumber } from "../admission/cluster.fixture.ts";
import type { Arrival } from "../evacuation/arrival.ts";
import { host, predicted, snapshot } from "../evacuation/snapshot.fixture.ts";
import type { MoveVerdict } from "../placement/place-vms.ts";
import { batchQuestions, planBatch } from "./plan.ts";
import type { BatchInput } from "./plan.ts";

const refusal: CheckResult = {
  rule: "disk-reachable",
  severity: "block",
  subject: "vm1/vda",
  message: "the disk cannot be opened",
  fix: "share it",
};

/**
 * `vm1=h2`, `vm2`, `vm3=h1 after vm1 vm2`. Each move takes as many seconds as its VM has GiB, unless it sends `bytes`.
 */
function input(
  cluster: Snapshot,
  specs: readonly string[],
  {
    refused = [],
    arrivals = [],
    bytes = 0,
  }: { readonly refused?: readonly string[]; readonly arrivals?: readonly Arrival[]; readonly bytes?: number } = {},
): BatchInput {
  return {
    specs: specs.map((line) => {
      const [path = "", after = ""] = line.split(" after ");
      const [name = "", target] = path.split("=");
      const vm = cluster.vms.find((candidate) => candidate.name === name);
      if (vm === undefined) throw new Error(`the test has no ${name}`);
      const before = after.split(" ").filter((word) => word !== "");
      const ids = before.map((word) => vmNumber(Number(word.replaceAll(/\D/g, ""))));
      return { vm, after: ids, ...(target === undefined ? {} : { target: hostName(target) }) };
    }),
    snapshot: cluster,
    arrivals,
    verdictOf: (id, target) => {
      const about = cluster.vms.find((candidate) => candidate.id === id);
      const checks = refused.includes(`${about?.name} ${target}`) ? [refusal] : [];
      return { checks, predicted: predicted((about?.memoryMiB ?? 0) / 1.024, bytes) };
    },
  };
}

function text({ waves, steps, blocked, stays, predictedMs }: BatchPlan): readonly string[] {
  return [
    ...blocked.map(({ name, why }) => `blocked ${name}: ${why}`),
    ...waves.map((wave, index) => {
      const moves = wave.map((number) => {
        const step = steps.find((one) => one.step === number);
        const waits = [...(step?.after ?? []), ...(step?.roomAfter ?? [])].toSorted((left, right) => left - right);
        return `${number} ${step?.name} ${step?.source}>${step?.target}${waits.length === 0 ? "" : ` after ${waits.join(" ")}`}`;
      });
      return `wave ${index + 1}: ${moves.join(", ")}`;
    }),
    ...stays.map(({ name, why }) => `stays ${name}: ${why}`),
    `${predictedMs} ms`,
  ];
}

describe("plan of a batch", () => {
  it("runs all moves at once that have room, within the budgets of hosts", () => {
    const cluster = snapshot(
      [host("h1", 8192), host("h2", 8192), host("h3", 8192)],
      ["vm1 h1 1024", "vm2 h1 2048", "vm3 h1 1024", "vm4 h2 1024"],
    );
    expect(text(planBatch(input(cluster, ["vm1=h2", "vm2=h2", "vm3=h3", "vm4=h3"])))).toEqual([
      "wave 1: 0 vm2 h1>h2, 1 vm1 h1>h2, 2 vm4 h2>h3",
      "wave 2: 3 vm3 h1>h3",
      // vm3 starts as soon as the first of two VMs has left h1.
      "2000 ms",
    ]);
  });

  it("chooses a target for VMs without one, and respects the requested targets", () => {
    const cluster = snapshot([host("h1", 4096), host("h2", 4096), host("h3", 4096)], ["vm1 h1 2048", "vm2 h1 1024"]);
    const plan = planBatch(input(cluster, ["vm1=h2", "vm2"]));
    expect(text(plan)).toEqual(["wave 1: 0 vm1 h1>h2, 1 vm2 h1>h3", "2000 ms"]);
    expect(plan.steps.map(({ reason }) => reason)).toEqual([
      "requested",
      "most free capacity of 2 hosts: 3072 MiB left, memory 25 % taken, CPU 13 % afterwards",
    ]);
  });

  it("waits for room that another VM of the batch makes", () => {
    const cluster = snapshot([host("h1", 4096), host("h2", 2048), host("h3", 8192)], ["vm1 h1 2048", "vm2 h2 2048"]);
    expect(text(planBatch(input(cluster, ["vm1=h2", "vm2=h3"])))).toEqual([
      "wave 1: 0 vm2 h2>h3",
      "wave 2: 1 vm1 h1>h2 after 0",
      "4000 ms",
    ]);
  });

  it("finds the only order in which all VMs fit, even if the largest VM cannot be first", () => {
    // h2 has 4 GiB for vm2 or vm3. vm1 can leave h2 only after vm3 has left h3.
    const cluster = snapshot(
      [host("h1", 8192), host("h2", 10_240), host("h3", 6144)],
      ["vm1 h2 6144", "vm2 h1 4096", "vm3 h3 4096"],
    );
    expect(text(planBatch(input(cluster, ["vm1=h3", "vm2=h2", "vm3=h2"])))).toEqual([
      "wave 1: 0 vm3 h3>h2",
      "wave 2: 1 vm1 h2>h3 after 0",
      "wave 3: 2 vm2 h1>h2 after 1",
      "14000 ms",
    ]);
  });

  it("lets VMs swap hosts through a third host, with no more detours than necessary", () => {
    const cluster = snapshot(
      [host("h1", 2048), host("h2", 2048), host("h3", 2048)],
      ["vm1 h1 2048", "vm2 h2 1024", "vm3 h2 1024"],
    );
    const plan = planBatch(input(cluster, ["vm1=h2", "vm2=h1", "vm3=h1"]));
    expect(text(plan)).toEqual([
      "wave 1: 0 vm1 h1>h3",
      "wave 2: 1 vm2 h2>h1 after 0, 2 vm3 h2>h1 after 0",
      "wave 3: 3 vm1 h3>h2 after 0 1 2",
      "5000 ms",
    ]);
    expect(plan.steps[0]?.reason).toBe("temporary, until h2 has room");
  });

  it("refuses a swap without enough room, and names the VMs that wait for each other", () => {
    const cluster = snapshot([host("h1", 2048), host("h2", 2048)], ["vm1 h1 2048", "vm2 h2 1536"]);
    expect(text(planBatch(input(cluster, ["vm1=h2", "vm2=h1"])))).toEqual([
      "blocked vm1: vm1 needs 2048 MiB on h2, which has 512 MiB left until vm2 has left for h1, " +
        "which also waits for memory; no other host has room for a detour",
      "blocked vm2: vm2 needs 1536 MiB on h1, which has 0 MiB left until vm1 has left for h2, " +
        "which also waits for memory; no other host has room for a detour",
      "0 ms",
    ]);
  });

  it("takes no detour through a host whose checks refuse the VM", () => {
    const cluster = snapshot([host("h1", 2048), host("h2", 2048), host("h3", 2048)], ["vm1 h1 2048", "vm2 h2 2048"]);
    const specs = ["vm1=h2", "vm2=h1"];
    expect(text(planBatch(input(cluster, specs, { refused: ["vm1 h3"] })))[0]).toBe("wave 1: 0 vm2 h2>h3");
    expect(planBatch(input(cluster, specs, { refused: ["vm1 h3", "vm2 h3"] })).waves).toEqual([]);
  });

  it("respects dependencies, and blocks VMs that depend on a blocked one", () => {
    const cluster = snapshot([host("h1", 8192), host("h2", 8192)], ["vm1 h1 1024", "vm2 h1 1024", "vm3 h2 1024"]);
    const specs = ["vm1=h2 after vm3", "vm2=h2 after vm1", "vm3=h1"];
    expect(text(planBatch(input(cluster, specs)))).toEqual([
      "wave 1: 0 vm3 h2>h1",
      "wave 2: 1 vm1 h1>h2 after 0",
      "wave 3: 2 vm2 h1>h2 after 1",
      "3000 ms",
    ]);
    expect(text(planBatch(input(cluster, specs, { refused: ["vm1 h2"] })))).toEqual([
      "blocked vm1: the disk cannot be opened",
      "blocked vm2: it depends on vm1, which cannot be migrated",
      "wave 1: 0 vm3 h2>h1",
      "1000 ms",
    ]);
  });

  it("blocks VMs that do not run, are already moving, are on a silent host, or have a closed target", () => {
    const cluster = snapshot(
      [
        host("h1", 8192),
        host("h2", 8192, { maintenance: "in" }),
        host("h3", 8192, { reach: "unreachable" }),
        host("h4", 1024),
      ],
      ["vm1 h1 1024 shutoff", "vm2 h1 1024", "vm3 h3 1024", "vm4 h1 1024", "vm5 h1 2048", "vm6 h1 1024"],
    );
    const arrivals = [{ vm: vmNumber(2), target: hostName("h4"), memoryMiB: 1024 }];
    const plan = planBatch(input(cluster, ["vm1=h4", "vm2=h4", "vm3=h1", "vm4=h2", "vm5=h4", "vm6=h1"], { arrivals }));
    expect(text(plan)).toEqual([
      "blocked vm1: it is not running (shutoff), so it cannot be migrated live",
      "blocked vm2: its migration to h4 is already requested",
      "blocked vm3: h3 does not answer, so no VM can be migrated away from it",
      "blocked vm4: h2 is in maintenance and accepts no VMs: requested by an operator",
      "blocked vm5: vm5 needs 2048 MiB on h4, which has 0 MiB left after all planned arrivals",
      "stays vm6: it already runs on h1",
      "0 ms",
    ]);
  });

  it("blocks moves that no budget allows, and plans the others", () => {
    const cluster = snapshot(
      [host("h1", 8192), host("h2", 8192), host("h3", 8192)],
      ["vm1 h1 1024", "vm2 h1 1024"],
      star(["h1", "h2", "h3"], { hosts: { h2: { in: 0 } } }),
    );
    expect(text(planBatch(input(cluster, ["vm1=h2", "vm2=h3"])))).toEqual([
      "blocked vm1: h2 receives no migrations: its limit is 0",
      "wave 1: 0 vm2 h1>h3",
      "1000 ms",
    ]);
  });

  it("divides the bandwidth of a link among its moves, and gives a move what the others do not use", () => {
    const mib = 1024 * 1024;
    const links = { h1: { moves: 2, rateBps: 80 * mib } };
    const cluster = snapshot(
      [host("h1", 8192), host("h2", 8192), host("h3", 8192)],
      ["vm1 h1 1024", "vm2 h1 1024"],
      star(["h1", "h2", "h3"], { links }),
    );
    const one = input(cluster, ["vm1=h2", "vm2=h3"]);
    // 40 MiB over 10 MiB/s: vm1 has sent its 10 MiB after two seconds. Alone, each move takes a millisecond.
    const sizes = new Map([
      [vmNumber(1), 10 * mib],
      [vmNumber(2), 30 * mib],
    ]);
    const plan = planBatch({
      ...one,
      verdictOf: (vm) => ({ checks: [], predicted: predicted(1, sizes.get(vm) ?? 0) }),
    });
    expect(plan.steps.map(({ name, startMs, predicted: { totalMs } }) => `${name} ${startMs} ${totalMs}`)).toEqual([
      "vm1 0 2000",
      "vm2 0 4000",
    ]);
    expect(plan.predictedMs).toBe(4000);
    expect(plan.steps[0]?.predicted.basis).toContain("its share of the links");
  });

  it("divides the migration interface of the source among its moves", () => {
    const hosts = ["h1", "h2", "h3"];
    const inventory = star(hosts);
    const migration = { address: "10.0.0.1", rateBps: 8_000_000 };
    const cluster = snapshot(
      hosts.map((name) => host(name, 8192)),
      ["vm1 h1 1024", "vm2 h1 1024"],
      { ...inventory, hosts: inventory.hosts.map((each) => ({ ...each, migration })) },
    );
    // Each move alone would use the whole interface for a second.
    const verdictOf = () => ({ checks: [], predicted: predicted(1000, 1_000_000) });
    expect(planBatch({ ...input(cluster, ["vm1=h2", "vm2=h3"]), verdictOf }).predictedMs).toBe(2000);
  });

  it("ignores a failed memory check, because there may be room when the move starts", () => {
    const cluster = snapshot([host("h1", 4096), host("h2", 2048), host("h3", 8192)], ["vm1 h1 2048", "vm2 h2 2048"]);
    const one = input(cluster, ["vm1=h2", "vm2=h3"]);
    const full: CheckResult = { rule: "memory-fits", severity: "block", subject: "h2", message: "h2 is full" };
    const plan = planBatch({ ...one, verdictOf: () => ({ checks: [full], predicted: predicted(1000) }) });
    expect(plan.blocked).toEqual([]);
    expect(plan.waves).toHaveLength(2);
  });
});

describe("questions of a batch", () => {
  it("continue until the plan needs no further answers, including those for detours", () => {
    const cluster = snapshot([host("h1", 2048), host("h2", 2048), host("h3", 2048)], ["vm1 h1 2048", "vm2 h2 2048"]);
    const truth = input(cluster, ["vm1=h2", "vm2=h1"]);
    const answers = new Map<string, MoveVerdict | undefined>();
    const known: BatchInput = { ...truth, verdictOf: (vm, target) => answers.get(`${vm} ${target}`) };
    expect(planBatch(known).blocked[0]?.why).toBe("it has not been checked yet whether h2 can take vm1");
    const asked: string[] = [];
    for (let questions = batchQuestions(known); questions.length > 0; questions = batchQuestions(known))
      for (const { vm, target } of questions) {
        asked.push(`${vm.name} ${target}`);
        answers.set(`${vm.id} ${target}`, truth.verdictOf(vm.id, target));
      }
    expect(asked).toEqual(["vm1 h2", "vm2 h1", "vm1 h3"]);
    expect(planBatch(known)).toEqual(planBatch(truth));
  });
});
