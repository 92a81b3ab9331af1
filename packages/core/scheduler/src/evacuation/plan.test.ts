import { describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { CheckResult, EvacuationPlan, Snapshot } from "@trunkline/model";
import { star, vmNumber } from "../admission/cluster.fixture.ts";
import { candidatesFor } from "../placement/rooms.ts";
import { evacuationQuestions, planEvacuation } from "./plan.ts";
import type { MoveVerdict } from "../placement/place-vms.ts";
import type { EvacuationInput } from "./plan.ts";
import { host, predicted, snapshot, vm } from "./snapshot.fixture.ts";

const h1 = hostName("h1");
const refusal: CheckResult = {
  rule: "disk-reachable",
  severity: "block",
  subject: "vm1/vda",
  message: "the disk cannot be opened",
  fix: "share it",
};

/** Each move takes as many seconds as its VM has GiB. `refused` lists moves such as `vm1 h2`. */
function input(
  cluster: Snapshot,
  refused: readonly string[] = [],
  arrivals: EvacuationInput["arrivals"] = [],
): EvacuationInput {
  return {
    host: h1,
    snapshot: cluster,
    arrivals,
    verdictOf: (id, target) => {
      const about = cluster.vms.find((candidate) => candidate.id === id);
      const checks = refused.includes(`${about?.name} ${target}`) ? [refusal] : [];
      return { checks, predicted: predicted((about?.memoryMiB ?? 0) / 1.024) };
    },
  };
}

function text({ waves, blocked, stays, predictedMs }: EvacuationPlan): readonly string[] {
  return [
    ...blocked.map(({ name, why }) => `blocked ${name}: ${why}`),
    ...waves.map(
      (wave, index) => `wave ${index + 1}: ${wave.map(({ name, target }) => `${name} to ${target}`).join(", ")}`,
    ),
    ...stays.map(({ name, why }) => `stays ${name}: ${why}`),
    `${predictedMs} ms`,
  ];
}

describe("plan of an evacuation", () => {
  it("spreads the VMs over hosts with room, the largest first, two at a time", () => {
    const cluster = snapshot(
      [host("h1", 8192), host("h2", 8192), host("h3", 8192)],
      ["vm1 h1 1024", "vm2 h1 4096", "vm3 h1 2048", "vm4 h2 512", "vm5 h1 1024 shutoff"],
    );
    expect(text(planEvacuation(input(cluster)))).toEqual([
      "wave 1: vm2 to h3, vm3 to h2",
      "wave 2: vm1 to h2",
      "stays vm5: it is not running (shutoff), so its definition stays on h1",
      // vm1 starts as soon as the shorter of the first two moves has ended.
      "4000 ms",
    ]);
  });

  it("gives a reason for each target", () => {
    const cluster = snapshot([host("h1", 8192), host("h2", 8192), host("h3", 4096)], ["vm1 h1 2048"]);
    expect(planEvacuation(input(cluster)).waves[0]?.[0]?.reason).toBe(
      "most free capacity of 2 hosts: 6144 MiB left, memory 25 % taken, CPU 13 % afterwards",
    );
  });

  it("places a VM that fits on one host only before larger VMs that would use the room of this host", () => {
    const cluster = snapshot([host("h1", 8192), host("h2", 4096), host("h3", 4096)], ["vm1 h1 3072", "vm2 h1 2048"]);
    expect(text(planEvacuation(input(cluster, ["vm2 h3"])))).toEqual(["wave 1: vm1 to h3, vm2 to h2", "3000 ms"]);
  });

  it("packs the VMs if spreading leaves one without a host", () => {
    const cluster = snapshot(
      [host("h1", 8192), host("h2", 4096), host("h3", 3072)],
      ["vm1 h1 2048", "vm2 h1 2048", "vm3 h1 3072"].map((line) => vm(line)),
    );
    expect(text(planEvacuation(input(cluster)))).toEqual([
      "wave 1: vm3 to h3, vm1 to h2",
      "wave 2: vm2 to h2",
      "4000 ms",
    ]);
  });

  it("lists VMs that cannot move first, with the reason of each host", () => {
    const cluster = snapshot(
      [
        host("h1", 8192),
        host("h2", 8192),
        host("h3", 8192, { reach: "unreachable" }),
        host("h4", 8192, { maintenance: "entering" }),
        host("h5", 512),
      ],
      ["vm1 h1 1024", "vm2 h1 1024"],
    );
    const plan = planEvacuation(input(cluster, ["vm1 h2"]));
    expect(text(plan)).toEqual([
      "blocked vm1: no host can take vm1: on h2, the disk cannot be opened; " +
        `libvirt on h3 has not answered since ${cluster.takenAt}: connection refused; ` +
        "h4 is in maintenance and accepts no VMs: requested by an operator; " +
        "h5 has 512 MiB left for VMs after all planned arrivals, but vm1 needs 1024 MiB",
      "wave 1: vm2 to h2",
      "1000 ms",
    ]);
    expect(plan.blocked[0]?.candidates[0]?.checks).toEqual([refusal]);
    expect(plan.blocked[0]?.candidates.flatMap(({ checks }) => checks).every((check) => check.fix)).toBe(true);
  });

  it("cannot move VMs away from the only host", () => {
    expect(text(planEvacuation(input(snapshot([host("h1", 8192)], ["vm1 h1 1024"]))))).toEqual([
      "blocked vm1: no other host could take vm1",
      "0 ms",
    ]);
  });

  it("plans no moves away from a silent host", () => {
    const cluster = snapshot([host("h1", 8192, { reach: "unreachable" }), host("h2", 8192)], ["vm1 h1 1024"]);
    expect(text(planEvacuation(input(cluster)))).toEqual([
      "blocked vm1: h1 does not answer, so no VM can be migrated away from it",
      "0 ms",
    ]);
  });

  it("counts an arriving VM once, even if it is already visible on its target", () => {
    const cluster = snapshot(
      [host("h1", 8192), host("h2", 4096), host("h3", 4096)],
      ["vm1 h1 2048", "vm8 h2 2048 paused"],
    );
    const arrivals = [
      { vm: vmNumber(8), target: hostName("h2"), memoryMiB: 2048 },
      { vm: vmNumber(9), target: hostName("h3"), memoryMiB: 3000 },
    ];
    expect(text(planEvacuation(input(cluster, [], arrivals)))).toEqual(["wave 1: vm1 to h2", "2000 ms"]);
  });

  it("leaves VMs alone that are already migrating", () => {
    const cluster = snapshot([host("h1", 8192), host("h2", 8192)], ["vm1 h1 2048"]);
    const arrivals = [{ vm: vmNumber(1), target: hostName("h2"), memoryMiB: 2048 }];
    expect(text(planEvacuation(input(cluster, [], arrivals)))).toEqual([
      "stays vm1: its migration to h2 is already requested",
      "0 ms",
    ]);
  });

  it("respects the budgets of links, and stretches durations to the available bandwidth", () => {
    const links = { h1: { moves: 1, rateBps: 80 * 1024 * 1024 } };
    const cluster = snapshot(
      [host("h1", 8192), host("h2", 8192)],
      ["vm1 h1 1024", "vm2 h1 1024"],
      star(["h1", "h2"], { links }),
    );
    const plan = planEvacuation({
      ...input(cluster),
      verdictOf: () => ({ checks: [], predicted: predicted(1, 10 * 1024 * 1024) }),
    });
    expect(text(plan)).toEqual(["wave 1: vm1 to h2", "wave 2: vm2 to h2", "2000 ms"]);
  });
});

describe("questions of an evacuation", () => {
  const cluster = snapshot(
    [host("h1", 8192), host("h2", 8192), host("h3", 8192), host("h4", 8192)],
    ["vm1 h1 1024", "vm2 h1 2048", "vm3 h1 1024", "vm7 h4 4096"],
  );

  function askAll(truth: EvacuationInput): { readonly asked: readonly string[]; readonly plan: EvacuationPlan } {
    const answers = new Map<string, MoveVerdict | undefined>();
    const known = { ...truth, verdictOf: (id: string, target: string) => answers.get(`${id} ${target}`) };
    const asked: string[] = [];
    for (let questions = evacuationQuestions(known); questions.length > 0; questions = evacuationQuestions(known))
      for (const { vm: about, target } of questions) {
        asked.push(`${about.name} ${target}`);
        answers.set(`${about.id} ${target}`, truth.verdictOf(about.id, target));
      }
    return { asked, plan: planEvacuation(known) };
  }

  it("are one for each VM if the best hosts pass", () => {
    const { asked, plan } = askAll(input(cluster));
    expect(asked).toHaveLength(3);
    expect(plan.blocked).toEqual([]);
  });

  it("continue with the next host if one refuses, and end when all have refused", () => {
    const { asked, plan } = askAll(input(cluster, ["vm1 h2", "vm1 h3", "vm1 h4"]));
    expect(asked.filter((question) => question.startsWith("vm1 "))).toHaveLength(3);
    expect(plan.blocked.map(({ name }) => name)).toEqual(["vm1"]);
  });

  it("keep a VM blocked until they are answered", () => {
    const plan = planEvacuation({ ...input(cluster), verdictOf: () => undefined });
    expect(plan.waves).toEqual([]);
    expect(plan.blocked[0]?.why).toBe("it has not been checked yet whether h3 can take vm1");
  });
});

describe("candidates", () => {
  it("are ranked by their scarcest resource, and an unknown load counts as a full one", () => {
    const unknown = host("h3", 8192, { cpuUsedRatio: null });
    const busy = host("h2", 8192, { cpuUsedRatio: 0.9 });
    const idleVms = Array.from({ length: 4 }, (_, index) => ({
      ...vm(`vm${index + 2} h3 256`),
      vcpus: 2,
      cpuUsedRatio: null,
    }));
    const cluster = snapshot([host("h1", 8192), busy, unknown], ["vm1 h1 1024", ...idleVms]);
    const { fit } = candidatesFor(vm("vm1 h1 1024"), cluster, []);
    expect(fit.map((candidate) => [candidate.host, candidate.cpuRatio])).toEqual([
      ["h3", 8.5 / 16],
      ["h2", 14.9 / 16],
    ]);
  });

  it("need memory that the host itself reports as free", () => {
    const cluster = snapshot([host("h1", 8192), host("h2", 8192, { memoryFreeMiB: 1000 })], ["vm1 h1 1024"]);
    expect(candidatesFor(vm("vm1 h1 1024"), cluster, []).fit).toEqual([]);
  });
});
