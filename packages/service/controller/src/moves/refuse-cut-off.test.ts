import { VirtualClock } from "@trunkline/simulator";
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { MoveReport, Snapshot } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";
import { JumpingClock } from "../facts/network/vlan-network.fixture.ts";
import { Knowledge } from "../knowledge/knowledge.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { CutOffVms } from "./cut-off-vms.ts";
import type { CorrectedJournal } from "./cut-off-vms.ts";
import { refuseCutOff } from "./refuse-cut-off.ts";

const target = hostName("kvm2");
const never = new AbortController().signal;

/** Target, whether the VM was reachable there (undefined: refused), and age in minutes. */
type Past = readonly [string, boolean | null | undefined, number];

/** @param past newest first. */
function cluster(...past: readonly Past[]) {
  const clock = new JumpingClock();
  const guest = { answersTo: [] as string[], runsOnTarget: true, pings: 0 };
  const unreached = [{ nic: "52:54:00:00:00:01", test: "ping", addresses: ["192.0.2.1"] }];
  let moves = past.map(([to, reached, minutes], id) => ({
    request: { id: String(id), vm: "1", vmName: "app1", source: "kvm1", target: to },
    report: { reached, unreached, evidence: [{ rule: "reached", severity: "warn", message: "it is silent" }] },
    changedAt: new Date(-minutes * 60_000).toISOString(),
  })) as unknown as readonly JournalMove[];
  const journal: CorrectedJournal = {
    readOnly: false,
    pageMoves: async ({ after, limit }) => moves.slice(Number(after ?? -1) + 1).slice(0, limit),
    addReport: async (id, report) => {
      moves = moves.map((move) => (move.request.id === id ? { ...move, report } : move));
    },
  };
  const ping = (host: string) => {
    guest.pings += 1;
    return { nextAnswer: async () => guest.answersTo.includes(host), stop: async () => undefined };
  };
  const world = {
    clock,
    vantagePoints: () => ["kvm1", "kvm2"].map((host) => ({ host, ask: () => ping(host) })),
    hypervisor: () => ({
      domainState: async () => (guest.runsOnTarget ? { kind: "present", power: "running" } : { kind: "absent" }),
      describeVm: async () => ({ name: "app1" }),
    }),
    knowledge: new Knowledge(new VirtualClock()),
  } as unknown as InformedWorld;
  const refusal = async (): Promise<unknown> =>
    await refuseCutOff(world, journal, target, never).catch((error: unknown) => error);
  return { clock, world, journal, guest, refusal, report: (): MoveReport | null | undefined => moves[0]?.report };
}

const cutOff: Past = ["kvm2", false, 5];
const ban = { code: "host.cuts-off", details: { vm: "app1" } };

it.each<[string, readonly Past[]]>([
  ["on which the last migrated VM is unreachable", [cutOff]],
  [
    "on which a migrated VM is unreachable, even if the result of a later one is unknown",
    [["kvm2", null, 1], ["kvm1", true, 3], cutOff],
  ],
  ["however often it has been refused", [...Array.from({ length: 100 }, (): Past => ["kvm2", undefined, 1]), cutOff]],
])("automation sends no VM to a host %s", async (_where, moves) => {
  expect(await cluster(...moves).refusal()).toMatchObject(ban);
});

it.each<[string, readonly Past[]]>([
  ["on which the last migrated VM is reachable", [["kvm2", true, 1], cutOff]],
  ["without known results", [["kvm2", null, 1]]],
  ["on which a VM was unreachable an hour ago", [["kvm2", false, 60]]],
  ["if a migrated VM is unreachable on another host", [["kvm1", false, 1]]],
])("automation sends VMs to a host %s", async (_where, moves) => {
  expect(await cluster(...moves).refusal()).toBeUndefined();
});

it("the ban ends when the VM answers another host from the target", async () => {
  const { guest, refusal, report } = cluster(cutOff);
  guest.answersTo = ["kvm2"];
  expect(await refusal()).toMatchObject(ban);
  Object.assign(guest, { answersTo: ["kvm1"], runsOnTarget: false });
  expect(await refusal()).toMatchObject(ban);
  guest.runsOnTarget = true;
  expect(await refusal()).toBeUndefined();
  expect(report()).toMatchObject({ reached: true, evidence: [{ message: expect.stringContaining("it is silent") }] });
});

it("a controller asks a VM that is cut off with growing pauses, until it answers", async () => {
  const { clock, world, journal, guest, report } = cluster(cutOff);
  const snapshot = () => ({ vms: [{ id: "1", host: target }] }) as unknown as Snapshot;
  await new CutOffVms({
    world,
    store: {
      journal: {
        ...journal,
        summaries: async () => await journal.pageMoves({ limit: 1 }),
        findMove: async () => (await journal.pageMoves({ limit: 1 }))[0],
      },
    },
    snapshot,
    log: { warn: () => undefined },
    moveBack: async () => undefined,
  }).start(never);
  await clock.finish(clock.sleep(3_600_000, never).then(() => guest.answersTo.push("kvm1")));
  expect(report()?.reached).toBe(true);
  expect(guest.pings).toBeLessThan(80);
});
