import { describe, expect, it } from "vitest";
import type { Finding } from "@trunkline/fabric";
import { hostName, moveId, noFindings, vmId, calendar } from "@trunkline/model";
import type {
  Evacuation,
  HostObservation,
  HostStandby,
  MoveReport,
  Snapshot,
  StoragePool,
  VmObservation,
  VmRestart,
} from "@trunkline/model";
import type { JournalDiskMove } from "@trunkline/ports";
import { neverSlept } from "@trunkline/scheduler";
import { findAlarms } from "./find-alarms.ts";
import type { AlarmSources } from "./find-alarms.ts";

const vm = vmId("11111111-1111-4111-8111-111111111111");
const running = { id: vm, name: "app1", host: hostName("kvm2"), power: "running" } as VmObservation;
const up = (name: string): HostObservation =>
  ({ name: hostName(name), reach: { kind: "up" }, maintenance: "no" }) as HostObservation;
const snapshot = { hosts: [up("kvm1"), up("kvm2")], vms: [running] } as unknown as Snapshot;
const none: AlarmSources = {
  timeline: calendar,
  snapshot,
  moves: [],
  diskMoves: [],
  evacuations: [],
  standbys: [],
  updates: undefined,
  restarts: [],
  powerProblems: [],
  secondDefinitions: [],
  rules: [],
  storage: { pools: [], stopped: [] },
  findings: [],
  gaps: [],
  loads: new Map(),
  thresholds: { hostCpuRatio: 0.95, hostMemoryRatio: 0.95, storageRatio: 0.85 },
};

const moved = (report: Partial<MoveReport>, at = "2026-01-02T00:00:00Z") => ({
  vm,
  at,
  report: {
    moveId: moveId("m1"),
    vm: "app1",
    source: hostName("kvm1"),
    target: hostName("kvm2"),
    outcome: "completed",
    failure: null,
    ...report,
  } as MoveReport,
});

const alarmTexts = (sources: Partial<AlarmSources>): readonly string[] =>
  findAlarms({ ...none, ...sources }).map(({ severity, kind, title }) => `${severity} ${kind}: ${title}`);

describe("alarms", () => {
  it("reports the newest disk move of a disk if it failed, or if a person must choose an image", () => {
    const request = { id: moveId("d1"), vm, vmName: "app1", disk: "vda", to: "fast", host: hostName("kvm2") };
    const now = (state: unknown) => ({ request, state, changedAt: "2026-01-02T00:00:00Z" }) as JournalDiskMove;
    const failed = now({ phase: "failed", failure: { code: "move.failed", message: "no room" } });
    expect(alarmTexts({ diskMoves: [failed] })).toEqual([
      "warning move-failed: the move of the disk vda of app1 to fast failed",
    ]);
    expect(alarmTexts({ diskMoves: [now({ phase: "completed" }), failed] })).toEqual([]);
    const unsettled = now({ phase: "unsettled", why: "the VM is off" });
    expect(alarmTexts({ diskMoves: [unsettled] })).toEqual([
      "critical move-failed: it is unknown which image of its disk vda app1 must use",
    ]);
  });

  it("do not exist if there is no problem", () => {
    expect(alarmTexts({ moves: [moved({ reached: true })] })).toEqual([]);
  });

  it("name a VM that was not restarted after its host failed", () => {
    const known = {
      vm,
      name: "app1",
      from: hostName("kvm1"),
      since: "2026-01-02T00:00:00Z",
      tries: [],
      why: "no room",
    };
    const restarts = (["held", "running"] as const).map((phase) => ({ ...known, phase }) as unknown as VmRestart);
    expect(alarmTexts({ restarts })).toEqual(["critical vm-not-restarted: app1 has not restarted since kvm1 failed"]);
  });

  it("name a second definition of a VM, which is critical if its host would start the VM at boot", () => {
    const second = {
      vm,
      name: "app1",
      host: hostName("kvm3"),
      place: hostName("kvm2"),
      otherDisks: ["/srv/old.qcow2"],
    };
    const definitions = [true, false].map((isAutostarted) => ({ ...second, isAutostarted, since: "" }));
    expect(alarmTexts({ secondDefinitions: definitions })).toEqual([
      "critical vm-defined-twice: app1 belongs to kvm2, but kvm3 also has a definition of the VM",
      "warning vm-defined-twice: app1 belongs to kvm2, but kvm3 also has a definition of the VM",
    ]);
    const [alarm] = findAlarms({ ...none, secondDefinitions: definitions });
    expect(alarm?.why).toBe(
      "these disks may differ from the disks of app1 on kvm2: /srv/old.qcow2; " +
        "kvm3 would start app1 at boot, so that the VM would run twice. Prevent this on kvm3: virsh autostart --disable app1",
    );
  });

  it("name a host whose network has not returned after its wake-up", () => {
    const checking = { ...neverSlept(hostName("kvm1"), "2026-01-02T00:00:00Z"), phase: "checking" } as const;
    expect(alarmTexts({ standbys: [checking] })).toEqual([]);
    expect(alarmTexts({ standbys: [{ ...checking, why: "VLAN 10 is missing" }] })).toEqual([
      "warning host-not-waking: kvm1 accepts no VMs, because its network check fails after its wake-up",
    ]);
  });

  it("name a host whose power control is not reliable enough for failover", () => {
    const powerProblems = [{ host: hostName("kvm1"), why: "its controller belongs to another machine" }];
    expect(alarmTexts({ powerProblems })).toEqual(["warning power-control: the power control of kvm1 needs attention"]);
  });

  it("omit power controls while failover is off, because their last reading is outdated", () => {
    const powerProblems = [{ host: hostName("kvm1"), why: "it does not answer" }];
    expect(alarmTexts({ powerProblems, failover: { automation: "off" } })).toEqual([]);
  });

  it("name a VM that has waited five minutes for its restart", () => {
    const since = "2026-01-02T00:00:00Z";
    const known = { vm, name: "app1", from: hostName("kvm1"), why: "no memory", since, tries: [] };
    const restarts = [{ ...known, phase: "lost" } as unknown as VmRestart];
    const textsAt = (takenAt: string) => alarmTexts({ restarts, snapshot: { ...snapshot, takenAt } });
    expect(textsAt("2026-01-02T00:04:59Z")).toEqual([]);
    expect(textsAt("2026-01-02T00:05:00Z")).toEqual([
      "critical vm-not-restarted: app1 has not restarted since kvm1 failed",
    ]);
  });

  it("name a VM that is unreachable since its migration, while it runs on the same host", () => {
    const cutOff = [moved({ reached: false })];
    expect(alarmTexts({ moves: cutOff })).toEqual(["critical vm-cut-off: app1 is unreachable in the network"]);
    const back = { ...snapshot, vms: [{ ...running, host: hostName("kvm1") }] };
    expect(alarmTexts({ moves: cutOff, snapshot: back })).toEqual([]);
    const refused = moved({ outcome: "refused", reached: undefined });
    expect(alarmTexts({ moves: [refused, ...cutOff] })).toEqual(alarmTexts({ moves: cutOff }));
    // The newest migration is the first in the list.
    expect(alarmTexts({ moves: [moved({ reached: true }), ...cutOff] })).toEqual([]);
  });

  it("name a failed migration only if it is the last one of its VM", () => {
    const failed = moved({
      outcome: "failed",
      failure: { code: "move.failed", message: "no" },
    });
    expect(alarmTexts({ moves: [failed] })).toEqual(["warning move-failed: the migration of app1 to kvm2 failed"]);
    expect(alarmTexts({ moves: [moved({}), failed] })).toEqual([]);
  });

  it("name a host that was overloaded in all samples of the last minutes, but not if one sample is low or missing", () => {
    const sample = (cpuRatio: number | null) => ({
      at: "2026-01-01T00:00:00Z",
      cpuRatio,
      memoryRatio: 0.5,
      rxBps: null,
      txBps: null,
    });
    const loads = (values: readonly (number | null)[]) => ({
      loads: new Map([[hostName("kvm1"), values.map(sample)]]),
    });
    const busy = Array.from({ length: 20 }, () => 0.99);
    expect(alarmTexts(loads(busy))).toEqual(["warning host-cpu: kvm1 uses more than 95 % of its CPU"]);
    expect(alarmTexts(loads([...busy.slice(1), 0]))).toEqual([]);
    expect(alarmTexts(loads([...busy.slice(1), null]))).toEqual([]);
    expect(alarmTexts(loads(busy.slice(1)))).toEqual([]);
  });

  it("name a VM that is paused because its storage is full, with the way back", () => {
    const stopped = [{ vm, vmName: "app1", host: hostName("kvm2"), target: "vda", reason: "no-space" } as const];
    const [alarm] = findAlarms({ ...none, storage: { pools: [], stopped } });
    expect(alarm).toMatchObject({ kind: "storage-full", severity: "critical" });
    expect(alarm?.why).toContain("virsh resume app1");
  });

  it("name a storage pool that is nearly full, or will be within a week, once for each file system", () => {
    const full = (id: string, freeBytes: number, fullAt: string | null, sharesSpaceWith: readonly string[] = []) =>
      ({ id, capacityBytes: 100, freeBytes, fullAt, sharesSpaceWith }) as unknown as StoragePool;
    const pools = [
      full("kvm1/images", 15, null, ["kvm1/isos"]),
      full("kvm1/isos", 15, null, ["kvm1/images"]),
      full("kvm1/fast", 16, null),
      full("kvm1/slow", 60, "2026-01-07T00:00:00Z"),
      full("kvm1/huge", 60, "2026-01-09T00:00:00Z"),
    ];
    const seen = { ...snapshot, takenAt: "2026-01-01T00:00:00Z" };
    expect(alarmTexts({ snapshot: seen, storage: { pools, stopped: [] } })).toEqual([
      "warning storage-filling: the storage pool kvm1/images is 85 % full",
      "warning storage-filling: the storage pool kvm1/slow is 40 % full",
    ]);
  });

  it("list a silent host with VMs as critical, before a silent host without VMs", () => {
    const silence = { kind: "unreachable", since: "2026-01-01T00:00:00Z", why: "no route" } as const;
    const hosts = [
      { ...up("kvm1"), reach: silence },
      { ...up("kvm2"), reach: silence },
    ];
    expect(alarmTexts({ snapshot: { ...snapshot, hosts } })).toEqual([
      "critical host-silent: kvm2 does not answer; 1 VM ran on the host at its last answer",
      "warning host-silent: kvm1 does not answer",
    ]);
    const asleep = { ...neverSlept(hostName("kvm1"), silence.since), phase: "asleep" } as const;
    expect(alarmTexts({ snapshot: { ...snapshot, hosts }, standbys: [asleep] })).toHaveLength(1);
  });

  it("include all kinds of problems, sorted by severity", () => {
    const finding = (severity: Finding["severity"], certainty: Finding["certainty"], message: string) =>
      ({ rule: "vlan-missing", subjects: [message], severity, certainty, message }) as unknown as Finding;
    const evacuation = {
      host: hostName("kvm1"),
      state: "stuck",
      vms: [{ name: "app1", state: "stuck", why: "it uses a GPU of kvm1" }],
    } as unknown as Evacuation;
    const standby = { host: hostName("kvm3"), phase: "lost", why: null, since: "" } as unknown as HostStandby;
    const silence = { kind: "unreachable", since: "2026-01-01T00:00:00Z", why: "no route" } as const;
    const everything = alarmTexts({
      findings: [
        finding("block", "yes", "VLAN 40 is missing on leaf1/7"),
        finding("block", "unknown", "nobody could look at leaf2"),
        finding("warn", "yes", "one cable only"),
      ],
      evacuations: [evacuation, { ...evacuation, state: "running" }],
      standbys: [standby],
      moves: [moved({ outcome: "failed", failure: { code: "move.failed", message: "no" } })],
      snapshot: { ...snapshot, hosts: [up("kvm1"), { ...up("kvm2"), reach: silence }] },
    });
    expect(everything).toEqual([
      "critical host-silent: kvm2 does not answer; 1 VM ran on the host at its last answer",
      "critical network-fault: VLAN 40 is missing on leaf1/7",
      "warning move-failed: the migration of app1 to kvm2 failed",
      "warning host-not-waking: kvm3 does not answer after its wake-up",
      "warning evacuation-stuck: 1 VM cannot leave kvm1 for its maintenance",
    ]);
  });

  it("name systems that could not be checked", () => {
    expect(alarmTexts({ gaps: [{ subject: "switch leaf1", why: "timed out" }] })).toEqual([
      "warning not-known: could not check switch leaf1",
    ]);
  });
});

it("raises alarms for leases that protect nothing, for a missing reserve, and for an automatic failover that would wait", () => {
  const weak = { by: "person", withinS: null, why: null, leaseProblem: "no watchdog device is active" } as const;
  const verdict = { state: "bad", summary: "some reason" } as const;
  const failover = {
    protection: ["kvm1", "silent"].map((name) => ({ host: hostName(name), ...weak })),
    reserve: { hosts: 1, spareMiB: -1, warning: verdict.summary, verdict },
    verdict,
  };
  const idsWith = (automation: "off" | "manual" | "automatic") =>
    findAlarms({ ...none, failover: { ...failover, automation } }).map(({ id }) => id);
  expect(idsWith("automatic")).toEqual(["host-lease:kvm1", "failover-reserve:memory", "failover-unprotected:cluster"]);
  expect(idsWith("manual")).toEqual(["host-lease:kvm1", "failover-reserve:memory"]);
  expect(idsWith("off")).toEqual([]);
});

it("a restart from an earlier failure of a host hides no VM that is down now", () => {
  const since = "2026-01-02T00:00:00Z";
  const hosts = [{ ...up("kvm1"), reach: { kind: "unreachable", why: "no route", since } }, up("kvm2")];
  const restart = { vm, name: "app1", from: "kvm1", target: "kvm2", phase: "running", since, tries: [] };
  const alarmWith = (...down: readonly object[]) =>
    findAlarms({
      ...none,
      snapshot: { ...snapshot, hosts },
      restarts: [restart],
      audit: { ...noFindings, down: down.map((one) => ({ ...one, host: "kvm1", cause: "silent" })) },
    } as unknown as AlarmSources).find(({ id }) => id === "host-silent:kvm1");
  expect(alarmWith()).toMatchObject({ severity: "warning", vms: ["app1"] });
  expect(alarmWith({ vm: "other", name: "app2" })).toMatchObject({ severity: "critical", vms: ["app1", "app2"] });
  expect(alarmWith({ vm, name: "app1" })).toMatchObject({ severity: "critical", vms: ["app1"] });
});

it("the restarted VMs of a removed host are one alarm, and count as unprotected only after a minute", () => {
  const common = { from: "kvm9", target: "kvm2", phase: "running", since: "2026-01-02T00:00:00Z", tries: [] };
  const restarts = [
    { ...common, vm, name: "app1" },
    { ...common, vm: "other", name: "app2" },
  ] as unknown as readonly VmRestart[];
  const unprotected = [{ vm, name: "app1", host: hostName("kvm2"), why: "no room" }];
  const failover = { automation: "automatic", unprotected, verdict: { state: "bad", summary: "no room" } } as const;
  const at = (takenAt: string) => alarmTexts({ restarts, failover, snapshot: { ...snapshot, takenAt } });
  expect(at("2026-01-02T00:00:10Z")).toEqual([
    "warning vm-restarted: 2 VMs of the failed host kvm9 restarted on other hosts",
  ]);
  expect(at("2026-01-02T00:01:10Z")).toHaveLength(3);
});
