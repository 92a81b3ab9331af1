import { describe, expect, it } from "vitest";
import { hostName, moveId } from "@trunkline/model";
import type { BlockedVm, Evacuation, HostName, Snapshot } from "@trunkline/model";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { at, host, snapshot, vm } from "./snapshot.fixture.ts";
import { KnownVerdicts } from "./known-verdicts.ts";
import { beginEvacuation, evacuationStepQuestions, nextEvacuationSteps, resumedEvacuation } from "./steps.ts";
import type { MoveEnd } from "./arrival.ts";
import type { EvacuationDiskMove, EvacuationMove, EvacuationStep, OtherWork } from "./steps.ts";
import { planEvacuation } from "./plan.ts";
import type { VerdictOf } from "../placement/place-vms.ts";

const begun = beginEvacuation(hostName("h1"), "ada", at(0));
const hosts = [host("h1", 8192, { maintenance: "entering" }), host("h2", 8192), host("h3", 8192)];

/** `move("m1 vm1 h2")` is running. */
function move(line: string, end: MoveEnd | null = null): EvacuationMove {
  const [id = "", name = "", target = ""] = line.split(" ");
  return {
    id: moveId(id),
    vm: vmNumber(Number(name.replaceAll(/\D/g, ""))),
    target: hostName(target),
    memoryMiB: 1024,
    end,
  };
}
const ended = (outcome: MoveEnd["outcome"], second = 10, why: string | null = null): MoveEnd => ({
  outcome,
  at: at(second),
  why,
});

const wanted = ({ request }: EvacuationStep): readonly string[] =>
  request.map(({ name, target }) => `${name} to ${target}`);
const stateText = ({ evacuation }: EvacuationStep): readonly string[] => [
  evacuation.state,
  ...evacuation.vms.map(
    ({ name, state, target, attempts, why }) =>
      `${name} ${state}${target === null ? "" : ` ${target}`}, ${attempts}${why === null ? "" : `: ${why}`}`,
  ),
];

/** Returns the evacuation after it has seen these moves running. */
function moving(cluster: Snapshot, ...lines: readonly string[]): Evacuation {
  return nextEvacuationSteps(
    begun,
    cluster,
    lines.map((line) => move(line)),
  ).evacuation;
}

const predicted = { totalMs: 0, downtimeMs: 0, bytes: 0, rounds: 0, converges: true, basis: "a test" } as const;
const oneVm = snapshot(hosts, ["vm1 h1 1024"]);
const movedAway = snapshot(hosts, ["vm1 h2 1024"]);

describe("a running evacuation", () => {
  it("starts with the same VM as its plan, although a smaller VM is harder to place", () => {
    const cluster = snapshot(hosts, ["vm1 h1 1024", "vm2 h1 4096"]);
    const block = { rule: "vlan-trunked", severity: "block", subject: "h2", message: "no VLAN" } as const;
    const verdictOf: VerdictOf = (id, target) => ({
      checks: id === vmNumber(1) && target === "h2" ? [block] : [],
      predicted,
    });
    const { waves } = planEvacuation({ host: hostName("h1"), snapshot: cluster, arrivals: [], verdictOf });
    const { request } = nextEvacuationSteps(begun, cluster, [], verdictOf);
    expect(request.map(({ name }) => name)).toEqual(waves.flat().map(({ name }) => name));
  });

  it("starts with the longest migration, as its plan does, although that VM is smaller", () => {
    const cluster = snapshot(hosts, ["vm1 h1 1024", "vm2 h1 4096"]);
    const verdictOf: VerdictOf = (id) => ({
      checks: [],
      predicted: { ...predicted, totalMs: id === vmNumber(1) ? 30_000 : 8_000 },
    });
    const { waves } = planEvacuation({ host: hostName("h1"), snapshot: cluster, arrivals: [], verdictOf });
    const { request } = nextEvacuationSteps(begun, cluster, [], verdictOf);
    expect([request, waves.flat()].map((moves) => moves.map(({ name }) => name).join(" "))).toEqual([
      "vm1 vm2",
      "vm1 vm2",
    ]);
  });

  it("requests all moves at once, hardest and largest first, to hosts with room for all of them", () => {
    const cluster = snapshot(
      [...hosts.slice(0, 1), host("h2", 3072), host("h3", 2048)],
      ["vm1 h1 1024", "vm2 h1 2560", "vm3 h1 1024", "vm4 h1 512 shutoff", "vm5 h2 256"],
    );
    const step = nextEvacuationSteps(begun, cluster, []);
    expect(wanted(step)).toEqual(["vm2 to h2", "vm1 to h3", "vm3 to h3"]);
    expect(stateText(step)).toEqual([
      "running",
      "vm1 waiting h3, 0",
      "vm2 waiting h2, 0",
      "vm3 waiting h3, 0",
      "vm4 stays, 0: it is not running (shutoff), so its definition stays on h1",
    ]);
  });

  it("returns the same step again until the requested moves are listed", () => {
    const step = nextEvacuationSteps(begun, oneVm, []);
    expect(nextEvacuationSteps(step.evacuation, oneVm, [])).toEqual(step);
  });

  it("requests nothing while a move of the VM is running, whatever its origin", () => {
    const step = nextEvacuationSteps(begun, oneVm, [move("m7 vm1 h3")]);
    expect(wanted(step)).toEqual([]);
    expect(stateText(step)).toEqual(["running", "vm1 moving h3, 0"]);
  });

  it("reports a VM that the network does not reach on its target, so that a person can fix it", () => {
    const end = { ...ended("completed", 10, "it does not answer h3"), isCutOff: true } as const;
    const step = nextEvacuationSteps(moving(oneVm, "m1 vm1 h2"), movedAway, [move("m1 vm1 h2", end)]);
    expect(stateText(step)).toEqual(["done", "vm1 moved h2, 0: it does not answer h3"]);
    expect(step.evacuation.vms).toMatchObject([{ reached: false }]);
  });

  it.each(["refused", "failed"] as const)("counts a move once that was %s before any step saw it", (outcome) => {
    const { evacuation } = nextEvacuationSteps(begun, oneVm, []);
    const requested = { ...evacuation, vms: evacuation.vms.map((entry) => ({ ...entry, move: moveId("m1") })) };
    const moves = [move("m1 vm1 h2", ended(outcome, 10, "no"))];
    const step = nextEvacuationSteps(requested, oneVm, moves);
    expect(stateText(step)).toEqual(["running", "vm1 waiting h3, 1: no"]);
    expect(nextEvacuationSteps(step.evacuation, oneVm, moves)).toEqual(step);
  });

  it("is done when the last running VM has left", () => {
    const step = nextEvacuationSteps(moving(oneVm, "m1 vm1 h2"), movedAway, [move("m1 vm1 h2", ended("completed"))]);
    expect(stateText(step)).toEqual(["done", "vm1 moved h2, 0"]);
  });

  it("ignores observations of the VM from before the end of its move", () => {
    const step = nextEvacuationSteps(moving(oneVm, "m1 vm1 h2"), oneVm, [move("m1 vm1 h2", ended("completed"))]);
    expect(stateText(step)).toEqual(["done", "vm1 moved h2, 0"]);
  });

  it("is done at once if no VM runs on the host", () => {
    expect(stateText(nextEvacuationSteps(begun, snapshot(hosts, []), []))).toEqual(["done"]);
  });

  it("tries the next host after a refusal, and never the same one again", () => {
    const before = moving(oneVm, "m1 vm1 h2");
    const step = nextEvacuationSteps(before, oneVm, [
      move("m1 vm1 h2", ended("refused", 10, "the disk cannot be opened")),
    ]);
    expect(wanted(step)).toEqual(["vm1 to h3"]);
    expect(stateText(step)).toEqual(["running", "vm1 waiting h3, 1: the disk cannot be opened"]);
    const again = nextEvacuationSteps(step.evacuation, oneVm, [move("m2 vm1 h3")]).evacuation;
    const last = nextEvacuationSteps(again, oneVm, [move("m2 vm1 h3", ended("refused", 20, "no bridge br0"))]);
    expect(stateText(last)).toEqual([
      "stuck",
      "vm1 stuck, 2: no host can take vm1: on h2, the checks rejected the VM; on h3, the checks rejected the VM (no bridge br0)",
    ]);
  });

  it("requests no move that the checks refuse, and gives their reason if a VM cannot leave", () => {
    const two = snapshot(hosts, ["vm1 h1 1024", "vm2 h1 1024"]);
    const known = new KnownVerdicts();
    const gpu = { rule: "host-device", severity: "block", subject: "vm1", message: "it uses a GPU of h1" } as const;
    const asked: string[] = [];
    for (;;) {
      const questions = evacuationStepQuestions(begun, two, [], known.of);
      if (questions.length === 0) break;
      for (const { vm: each, target } of questions) {
        asked.push(`${each.name} to ${target}`);
        known.add(each.id, target, { checks: each.name === "vm1" ? [gpu] : [], predicted });
      }
    }
    expect(asked).toEqual(["vm1 to h2", "vm2 to h3", "vm1 to h3", "vm2 to h2"]);
    const step = nextEvacuationSteps(begun, two, [], known.of);
    expect(wanted(step)).toEqual(["vm2 to h2"]);
    const under = nextEvacuationSteps(step.evacuation, two, [move("m2 vm2 h2")], known.of).evacuation;
    const after = snapshot(hosts, ["vm1 h1 1024", "vm2 h2 1024"]);
    const last = nextEvacuationSteps(under, after, [move("m2 vm2 h2", ended("completed"))], known.of);
    expect(stateText(last)).toEqual([
      "stuck",
      "vm1 stuck, 0: no host can take vm1: it uses a GPU of h1",
      "vm2 moved h2, 0",
    ]);
  });

  it("tries a host again after a failure, but after the others, and three times in all", () => {
    let step = nextEvacuationSteps(begun, oneVm, []);
    const targets: HostName[] = [];
    for (let attempt = 1; attempt <= 5 && step.request[0] !== undefined; attempt += 1) {
      const { target } = step.request[0];
      targets.push(target);
      const line = `m${attempt} vm1 ${target}`;
      const under = nextEvacuationSteps(step.evacuation, oneVm, [move(line)]).evacuation;
      const moves = [move(line, ended("failed", attempt, "the link broke"))];
      step = nextEvacuationSteps(under, oneVm, moves);
      expect(nextEvacuationSteps(step.evacuation, oneVm, moves)).toEqual(step);
    }
    expect(targets).toEqual(["h2", "h3", "h2"]);
    expect(stateText(step)).toEqual(["stuck", "vm1 stuck, 3: tried 3 times; the last time: the link broke"]);
  });

  it("counts a move without a record as an attempt", () => {
    expect(stateText(nextEvacuationSteps(moving(oneVm, "m1 vm1 h2"), oneVm, []))[1]).toBe(
      "vm1 waiting h2, 1: its last migration has no record",
    );
  });

  it("does not wait for VMs that were moved by hand, stopped or removed", () => {
    const cluster = snapshot(hosts, ["vm1 h1 1024", "vm2 h1 1024", "vm3 h1 1024"]);
    const later = snapshot(hosts, ["vm1 h3 1024", "vm2 h1 1024 shutoff"]);
    expect(stateText(nextEvacuationSteps(nextEvacuationSteps(begun, cluster, []).evacuation, later, []))).toEqual([
      "done",
      "vm1 moved h3, 0: another request migrated it to h3",
      "vm2 stays, 0: it is not running (shutoff), so its definition stays on h1",
      "vm3 moved, 0: it is not on h1",
    ]);
  });

  it("includes VMs that start or come back during the evacuation, and counts a return as an attempt", () => {
    const cluster = snapshot(hosts, ["vm1 h1 1024", "vm2 h1 1024 shutoff", "vm4 h1 1024"]);
    const before = moving(cluster, "m1 vm1 h2", "m4 vm4 h2");
    const later = snapshot(hosts, [vm("vm1 h1 1024", at(30)), vm("vm2 h1 1024"), vm("vm3 h1 1024")]);
    const moves = [move("m1 vm1 h2", ended("completed")), move("m4 vm4 h2")];
    const first = nextEvacuationSteps(before, cluster, moves);
    const step = nextEvacuationSteps(first.evacuation, later, moves);
    expect(wanted(step).map((text) => text.split(" ")[0])).toEqual(["vm1", "vm2", "vm3"]);
    expect(stateText(step)[1]).toBe("vm1 waiting h3, 1: it came back to h1");
  });

  it("waits for a VM that is arriving", () => {
    const cluster = snapshot(hosts, ["vm1 h1 1024 paused"]);
    const step = nextEvacuationSteps(begun, cluster, [move("m1 vm1 h1")]);
    expect(stateText(step)).toEqual(["running", "vm1 waiting, 0: it is arriving"]);
    expect(wanted(step)).toEqual([]);
    expect(nextEvacuationSteps(begun, snapshot(hosts, ["vm1 h3 1024"]), [move("m1 vm1 h1")]).evacuation.state).toBe(
      "running",
    );
  });

  it("ignores moves of a VM after it has left", () => {
    const done = nextEvacuationSteps(moving(oneVm, "m1 vm1 h2"), movedAway, [
      move("m1 vm1 h2", ended("completed")),
      move("m9 vm5 h3"),
    ]);
    expect(stateText(done)[0]).toBe("done");
    const two = snapshot(hosts, ["vm1 h2 1024", "vm2 h1 1024"]);
    const before = nextEvacuationSteps(moving(oneVm, "m1 vm1 h2"), two, [move("m1 vm1 h2", ended("completed"))]);
    expect(stateText(nextEvacuationSteps(before.evacuation, two, [move("m9 vm1 h3")]))[1]).toBe("vm1 moved h2, 0");
  });

  it("lets a VM wait for room while others still move, and then reports it as stuck", () => {
    const small = [host("h1", 8192), host("h2", 1024)];
    const two = snapshot(small, ["vm1 h1 1024", "vm2 h1 1024"]);
    const before = nextEvacuationSteps(begun, two, []);
    expect(wanted(before)).toEqual(["vm1 to h2"]);
    expect(before.evacuation.vms[1]).toMatchObject({ name: "vm2", state: "waiting" });
    const after = snapshot(small, ["vm1 h2 1024", "vm2 h1 1024"]);
    const under = nextEvacuationSteps(before.evacuation, two, [move("m1 vm1 h2")]).evacuation;
    expect(stateText(nextEvacuationSteps(under, after, [move("m1 vm1 h2", ended("completed"))]))).toEqual([
      "stuck",
      "vm1 moved h2, 0",
      "vm2 stuck, 0: no host can take vm2: h2 has 0 MiB left for VMs after all planned arrivals, but vm2 needs 1024 MiB",
    ]);
  });

  it("changes nothing while its host is silent, and reports no VM as stuck before all hosts have been observed", () => {
    const silent = snapshot([host("h1", 8192, { reach: "unreachable" }), host("h2", 8192)], []);
    const before = nextEvacuationSteps(begun, oneVm, []).evacuation;
    expect(nextEvacuationSteps(before, silent, [])).toEqual({ evacuation: before, request: [], start: [], wake: [] });
    const young = snapshot([host("h1", 8192), host("h2", 8192, { reach: "not-asked-yet" })], ["vm1 h1 1024"]);
    expect(stateText(nextEvacuationSteps(begun, young, []))[0]).toBe("running");
  });

  it("moves VMs that are off if this was requested, also to hosts without free memory", () => {
    const full = [host("h1", 8192), host("h2", 1024)];
    const cluster = snapshot(full, ["vm1 h1 4096 shutoff", "vm2 h1 1024", "vm3 h1 512 shutoff", "vm3 h2 512 shutoff"]);
    const asked = beginEvacuation(hostName("h1"), "ada", at(0), { movesStopped: true });
    const step = nextEvacuationSteps(asked, cluster, []);
    expect(wanted(step)).toEqual(["vm2 to h2", "vm1 to h2"]);
    expect(stateText(step)[3]).toBe("vm3 stays, 0: h2 has a definition of it, too, and one of them is older");
    const under = nextEvacuationSteps(step.evacuation, cluster, [move("m1 vm1 h2"), move("m2 vm2 h2")]).evacuation;
    const after = snapshot(full, ["vm1 h2 4096 shutoff", "vm2 h2 1024"]);
    const ends = [move("m1 vm1 h2", ended("completed")), move("m2 vm2 h2", ended("completed"))];
    expect(stateText(nextEvacuationSteps(under, after, ends)).slice(0, 3)).toEqual([
      "done",
      "vm1 moved h2, 0",
      "vm2 moved h2, 0",
    ]);
  });

  it("is done although no host can take a VM that is off", () => {
    const asked = beginEvacuation(hostName("h1"), "ada", at(0), { movesStopped: true });
    const gone = { rule: "disk-reachable", severity: "block", subject: "vm1", message: "h2 lacks its disk" } as const;
    const step = nextEvacuationSteps(asked, snapshot(hosts.slice(0, 2), ["vm1 h1 512 shutoff"]), [], () => ({
      checks: [gone],
      predicted,
    }));
    expect(stateText(step)).toEqual(["done", "vm1 stays, 0: no host can take vm1: h2 lacks its disk"]);
    expect(nextEvacuationSteps({ ...step.evacuation, state: "running" }, oneVm, []).evacuation.state).toBe("running");
  });

  it("does nothing after it is done or stuck, until it is requested again", () => {
    const stuck: Evacuation = { ...begun, state: "stuck" };
    expect(nextEvacuationSteps(stuck, oneVm, [])).toEqual({ evacuation: stuck, request: [], start: [], wake: [] });
    expect(wanted(nextEvacuationSteps(beginEvacuation(hostName("h1"), "ada", at(50)), oneVm, []))).toEqual([
      "vm1 to h2",
    ]);
  });

  it("gives the same reasons and options as the plan", () => {
    const cluster = snapshot(hosts, ["vm1 h1 1024", "vm2 h1 1024", "vm3 h1 512 shutoff", "vm4 h1 512 suspended"]);
    const gpu = {
      rule: "host-device",
      severity: "block",
      subject: "vm1",
      message: "it uses a GPU",
      fix: "detach it",
    } as const;
    const verdictOf: VerdictOf = (vm, target) => ({
      predicted,
      checks: vm === vmNumber(2) ? [] : [gpu],
      afterShutDown: target === hostName("h3") ? [] : [gpu],
    });
    const asked = beginEvacuation(hostName("h1"), "ada", at(0), { movesStopped: true });
    const step = nextEvacuationSteps(asked, cluster, [], verdictOf);
    const under = nextEvacuationSteps(step.evacuation, cluster, [move("m1 vm2 h2")], verdictOf).evacuation;
    const after = { ...cluster, vms: cluster.vms.filter(({ id }) => id !== vmNumber(2)) };
    const { evacuation } = nextEvacuationSteps(under, after, [move("m1 vm2 h2", ended("completed"))], verdictOf);
    const plan = planEvacuation({
      host: hostName("h1"),
      snapshot: cluster,
      arrivals: [],
      verdictOf,
      movesStopped: true,
    });
    const reported = (vms: readonly Pick<BlockedVm, "name" | "why" | "options">[]) =>
      vms.map(({ name, why, options }) => ({ name, why, options }));
    const staying = evacuation.vms.filter(({ state }) => state !== "moved");
    expect(staying.map(({ name, state }) => `${name} ${state}`)).toEqual(["vm1 stuck", "vm3 stays", "vm4 stays"]);
    expect(staying.map(({ name, why, options }) => ({ name, why: why ?? "", options }))).toEqual(
      reported([...plan.blocked, ...plan.stays]),
    );
    expect(plan.blocked[0]?.options?.map(({ kind }) => kind)).toEqual(["detach", "shut-down", "leave"]);
  });

  describe("of a VM with a local disk", () => {
    const diskMoves = [{ disk: "vda", pool: "nas", bytes: 1 }];
    const verdictOf: VerdictOf = () => ({ checks: [], predicted, diskMoves });
    const diskMove = (end: EvacuationDiskMove["end"]): OtherWork => ({
      diskMoves: [{ id: moveId("d1"), vm: vmNumber(1), end }],
      failedStarts: new Map(),
    });

    it("first moves the disk, then the VM", () => {
      const step = nextEvacuationSteps(begun, oneVm, [], verdictOf);
      expect(step.request).toMatchObject([{ diskMoves }]);
      const under = nextEvacuationSteps(step.evacuation, oneVm, [], verdictOf, diskMove(null));
      expect(under.request).toEqual([]);
      expect(stateText(under)).toEqual(["running", "vm1 waiting h2, 0: its disks move to shared storage first"]);
      const last = nextEvacuationSteps(
        under.evacuation,
        oneVm,
        [],
        () => ({ checks: [], predicted }),
        diskMove({ isCompleted: true, why: "" }),
      );
      expect(last.request).toMatchObject([{ name: "vm1", diskMoves: undefined }]);
    });

    it("copies the disk with the VM after a failure", () => {
      const under = nextEvacuationSteps(begun, oneVm, [], verdictOf, diskMove(null)).evacuation;
      const failed = diskMove({ isCompleted: false, why: "nas is full" });
      const [entry] = nextEvacuationSteps(under, oneVm, [], verdictOf, failed).evacuation.vms;
      expect(entry).toMatchObject({ attempts: 1, keepsDisks: true, why: "nas is full" });
      expect(entry).not.toHaveProperty("diskMove");
    });
  });

  describe("of a VM that is shut down", () => {
    const asked = beginEvacuation(hostName("h1"), "ada", at(0), { shutDown: [vmNumber(1)] });
    const shutsDown: VerdictOf = () => ({ checks: [], predicted, shutsDown: true });
    const isOff = snapshot(hosts, ["vm1 h1 1024 shutoff"]);
    const arrived = snapshot(hosts, ["vm1 h2 1024 shutoff"]);
    const stopping = nextEvacuationSteps(asked, oneVm, [], shutsDown);

    it("moves its definition, then starts it", () => {
      expect(stopping.request).toMatchObject([{ name: "vm1", target: "h2", shutsDown: true }]);
      const again = nextEvacuationSteps(stopping.evacuation, oneVm, [], shutsDown);
      expect(again.request).toMatchObject([{ shutsDown: true }]);
      const off = nextEvacuationSteps(again.evacuation, isOff, []);
      expect(off.request).toMatchObject([{ name: "vm1", shutsDown: undefined }]);
      const under = nextEvacuationSteps(off.evacuation, isOff, [move("m1 vm1 h2")]).evacuation;
      const ends = [move("m1 vm1 h2", ended("completed"))];
      const there = nextEvacuationSteps(under, arrived, ends);
      const starting = nextEvacuationSteps(there.evacuation, arrived, ends);
      expect([starting.evacuation.state, starting.start]).toMatchObject(["running", [{ name: "vm1", target: "h2" }]]);
      const done = nextEvacuationSteps(starting.evacuation, movedAway, ends);
      expect([done.evacuation.state, done.start, done.evacuation.vms[0]?.startedAgain]).toEqual(["done", [], true]);
      const failedStarts = new Map([[vmNumber(1), "no memory"]]);
      const failed = nextEvacuationSteps(starting.evacuation, arrived, ends, undefined, {
        diskMoves: [],
        failedStarts,
      });
      expect(stateText(failed)).toEqual(["done", "vm1 moved h2, 0: it is off and cannot start: no memory"]);
    });

    it("is stuck if its guest ignores the request", () => {
      const late = nextEvacuationSteps(stopping.evacuation, { ...oneVm, takenAt: at(301) }, [], shutsDown);
      expect(late.request).toEqual([]);
      expect(stateText(late)).toEqual(["stuck", "vm1 stuck, 0: its guest did not shut down within 5 minutes"]);
    });

    it("moves a guest that shuts down after the time limit, so that it does not stay off", () => {
      const late = nextEvacuationSteps(stopping.evacuation, { ...oneVm, takenAt: at(301) }, [], shutsDown);
      const resumed = resumedEvacuation(late.evacuation, at(400)) ?? late.evacuation;
      expect(nextEvacuationSteps(resumed, { ...oneVm, takenAt: at(400) }, [], shutsDown).request).toEqual([]);
      const off = nextEvacuationSteps(resumed, { ...isOff, takenAt: at(400) }, []);
      expect(off.request).toMatchObject([{ name: "vm1", target: "h2", shutsDown: undefined }]);
    });
  });
});
