import { describe, expect, it } from "vitest";
import { hostName, vmId, calendar } from "@trunkline/model";
import type { HostHealth, UpdateOptions, UpdateRun, UpdatedHost } from "@trunkline/model";
import { at } from "../evacuation/snapshot.fixture.ts";
import { healthProblems, healthRemarks } from "./compare.ts";
import { updateDurationMs } from "./duration.ts";
import { continuedHost, isRebootingForUpdate, nextHostUpdateStep, waitingHost } from "./host-steps.ts";
import type { HostUpdateStep, UpdateStatus } from "./host-steps.ts";
import { continuedRun, nextRunStep, stoppedRun, withHost } from "./run-steps.ts";

const moment = (second: number) => ({ at: at(second), timeline: calendar });
const [h1, h2] = [hostName("h1"), hostName("h2")];
const options: UpdateOptions = { return: "home", reboot: "needed" };
const settings = { installMs: 3_600_000, bootMs: 900_000, checkMs: 300_000 };
const id = vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef");
const health: HostHealth = {
  bootId: "b1",
  hostUuid: "u1",
  qemu: "7.2.15",
  libvirt: "9.0.0",
  memoryMiB: 8_192,
  cpuThreads: 8,
  pools: ["vms"],
  networks: ["default"],
  links: [{ name: "br0", mtu: 9_000, isUp: true }],
  vlans: [10, 20],
  hasKvm: true,
  addresses: ["10.0.20.11/24"],
  speedsMbps: { eno1: 10_000 },
  reboot: [],
};
const waiting = {
  updates: [{ name: "qemu", from: "1", to: "2" }],
  removes: [],
  reboot: [],
  onOldQemu: [],
  problems: [],
};
const empty: UpdateStatus = {
  timeline: calendar,
  at: at(0),
  preparation: null,
  standby: "awake",
  toShutDown: [],
  isHeld: true,
  evacuation: "done",
  running: [],
  autostarts: [],
  bootId: "b1",
  installation: { kind: "unknown" },
  reboot: ["kernel 1 runs, 2 is installed"],
  health,
  hook: { kind: "passed" },
  power: null,
  hasOrdered: false,
  batch: null,
};
const passed = { kind: "passed" } as const;
const inPhase = (phase: UpdatedHost["phase"], change: Partial<UpdatedHost> = {}): UpdatedHost => ({
  ...waitingHost(h1, at(0)),
  phase,
  before: health,
  packages: waiting.updates,
  ...change,
});
const step = (host: UpdatedHost, change: Partial<UpdateStatus> = {}, wanted = options): HostUpdateStep =>
  nextHostUpdateStep(host, { ...empty, ...change }, { options: wanted }, settings);

describe("an update of a host", () => {
  it("leaves a host alone that has nothing to update, and refuses updates that remove libvirt", () => {
    const prepare = (updates: Partial<typeof waiting> & { readonly removes?: string[] }) =>
      step(inPhase("preparing"), { preparation: { updates: { ...waiting, ...updates }, health, hook: passed } }).host;
    expect(prepare({ updates: [] })).toMatchObject({ phase: "done", after: null });
    expect(prepare({})).toMatchObject({ phase: "emptying", before: health });
    expect(prepare({ removes: ["libvirt-daemon-system"] as never })).toMatchObject({ phase: "failed" });
  });

  it("waits for the commands of the administrator before it empties a host, and before it takes a host back", () => {
    for (const [kind, phase] of [
      ["later", "preparing"],
      ["refused", "failed"],
    ] as const) {
      const hook = { kind, why: "ceph heals" };
      const preparation = { updates: waiting, health, hook };
      expect(step(inPhase("preparing"), { preparation, at: at(9_999) }).host).toMatchObject({
        phase,
        why: "ceph heals",
      });
      const { host, action } = step(inPhase("returning", { after: health }), { hook });
      expect([action, host.phase]).toEqual([null, kind === "later" ? "returning" : "failed"]);
    }
    expect(step(inPhase("returning")).action).toBe("open");
  });

  it.each(["emptying", "installing", "rebooting"] as const)(
    "never installs or reboots a host in phase %s that is not proven empty",
    (phase) => {
      const uncertainties: readonly Partial<UpdateStatus>[] = [
        { running: null },
        { running: ["vm1"] },
        { isHeld: false },
        { evacuation: "running" },
        { evacuation: "stuck" },
        { evacuation: "none" },
        { bootId: null },
      ];
      for (const uncertainty of uncertainties) {
        const { action } = step(inPhase(phase), uncertainty);
        expect(action === "install" || action === "reboot").toBe(false);
      }
      expect(step(inPhase("installing")).action).toBe("install");
      expect(step(inPhase("rebooting")).action).toBe("reboot");
    },
  );

  it("waits for an operator if a VM cannot leave, or was started on the empty host", () => {
    expect(step(inPhase("emptying"), { evacuation: "stuck", stuckWhy: "gpu1: a device" }).pause).toBe("gpu1: a device");
    expect(step(inPhase("emptying"), { running: ["vm9"] }).pause).toContain("vm9 was started there");
    expect(step(inPhase("rebooting"), { running: ["vm9"] }).host.phase).toBe("emptying");
  });

  it("notes autostarted VMs before it turns their autostart off", () => {
    const first = step(inPhase("emptying"), { autostarts: [id] });
    expect(first).toMatchObject({ action: "stop-autostart", host: { phase: "emptying", autostarts: [id] } });
    expect(step(first.host).host.phase).toBe("installing");
    expect(step(inPhase("returning", { autostarts: [id] })).action).toBe("start-autostart");
  });

  it("fails if the host restarts during the installation, and never installs a second time", () => {
    const { host } = step(inPhase("installing"), { bootId: "b2", running: null });
    expect(host).toMatchObject({ phase: "failed", failedIn: "installing" });
    const again = continuedHost(host, moment(9));
    expect(step(again, { bootId: "b2" })).toMatchObject({ action: null, host: { phase: "rebooting" } });
    const failed = step(inPhase("installing"), { installation: { kind: "failed", why: "no space" } }).host;
    expect(failed).toMatchObject({ phase: "failed", why: "no space" });
  });

  it("believes in a reboot only if the boot ID has changed, and repeats an order that had no effect", () => {
    const ordered = step(inPhase("rebooting")).host;
    expect(isRebootingForUpdate(ordered)).toBe(true);
    expect(step(ordered, { hasOrdered: true, at: at(60) })).toMatchObject({
      action: null,
      host: { phase: "rebooting" },
    });
    expect(step(ordered, { hasOrdered: true, at: at(130) }).action).toBe("reboot");
    expect(step(ordered, { at: at(5) }).action).toBe("reboot");
    expect(step(ordered, { bootId: "b2", at: at(90) }).host.phase).toBe("checking");
    expect(step(ordered, { hasOrdered: true, at: at(900) }).host.phase).toBe("failed");
    expect(step(ordered, { running: null, bootId: null, at: at(900) }).host.phase).toBe("failed");
  });

  it("keeps a host closed that may still reboot, also after an operator continues", () => {
    const late = step(step(inPhase("rebooting")).host, { hasOrdered: true, at: at(900) }).host;
    const again = continuedHost(late, moment(1_000));
    expect(step(again, { reboot: [], at: at(1_001) })).toMatchObject({
      action: "reboot",
      host: { phase: "rebooting" },
    });
  });

  it("skips the reboot without a reason, or if an operator forbids it", () => {
    expect(step(inPhase("rebooting"), { reboot: [] }).host.phase).toBe("checking");
    expect(step(inPhase("rebooting"), {}, { ...options, reboot: "never" }).host.phase).toBe("checking");
    expect(step(inPhase("rebooting"), { reboot: [] }, { ...options, reboot: "always" }).action).toBe("reboot");
  });

  it("takes a host back only after it was as before for a minute", () => {
    const checking = inPhase("checking");
    const less = { ...health, memoryMiB: 4_096 };
    expect(step(checking, { health: less }).host).toMatchObject({ phase: "checking", healthySince: null });
    expect(step(checking, { health: less, at: at(300) }).host).toMatchObject({ phase: "failed", failedIn: "checking" });
    const good = step(checking, { at: at(10) }).host;
    expect(step(good, { at: at(69) }).host.phase).toBe("checking");
    expect(step(good, { at: at(70) }).host).toMatchObject({ phase: "returning", after: health });
    expect(step(good, { health: null, at: at(40) }).host).toEqual(good);
    expect(step(good, { health: null, running: null, at: at(40) }).host.healthySince).toBeNull();
  });
});

it("a host is worse than before if it lacks a part, or still runs the old kernel", () => {
  const after = (change: Partial<HostHealth>): number =>
    healthProblems(health, { ...health, ...change }, options).length;
  expect(after({ bootId: "b2", qemu: "7.2.22", memoryMiB: 8_190, pools: ["vms", "more"] })).toBe(0);
  const losses: readonly Partial<HostHealth>[] = [
    { hostUuid: "u2" },
    { memoryMiB: 4_096 },
    { cpuThreads: 4 },
    { pools: [] },
    { networks: [] },
    { links: [] },
    { links: [{ name: "br0", mtu: 1_500 }] },
    { links: [{ name: "br0", mtu: 9_000, isUp: false }] },
    { vlans: [10] },
    { hasKvm: false },
    { addresses: [] },
    { speedsMbps: { eno1: 1_000 } },
    { reboot: ["kernel 1 runs, 2 is installed"] },
  ];
  for (const loss of losses) expect(after(loss)).toBe(1);
  const pinned = { ...health, reboot: ["kernel 1 runs, 2 is installed"] };
  expect(healthProblems(pinned, { ...health, reboot: ["kernel 1 runs, 3 is installed"] }, options)).toEqual([]);
  expect(healthRemarks(pinned, pinned)).toEqual(["it still needs a reboot: kernel 1 runs, 2 is installed"]);
});

it.each([
  ["is nearer to the controller's", -2_881, 0, -1_411, 0, 0],
  ["was read by a slow command", 0, 50, 1_700, 900, 0],
  ["has jumped", 0, 50, -7_200_000, 900, 1],
  ["is further away", 800, 10, 2_000, 10, 1],
])("a clock that %s", (_, beforeMs, beforeErrorMs, afterMs, afterErrorMs, problems) => {
  const before = { ...health, clockOffsetMs: beforeMs, clockErrorMs: beforeErrorMs };
  const after = { ...health, clockOffsetMs: afterMs, clockErrorMs: afterErrorMs };
  expect(healthProblems(before, after, options)).toHaveLength(problems);
});

it.each([
  [
    "emptying",
    ["linux-image-6.1.0-41-amd64", "linux-headers-6.12.43+deb13-common", "proxmox-kernel-6.8.12-4-pve-signed"],
  ],
  ["preparing", ["old-tool", "libvirt0-legacy", "sudo-ldap-doc"]],
  [
    "failed",
    [
      "ifenslave",
      "ifupdown",
      "bridge-utils",
      "nfs-common",
      "open-iscsi",
      "multipath-tools",
      "sudo",
      "grub-pc",
      "linux-image-cloud-amd64",
      "proxmox-kernel-6.8",
    ],
  ],
])("a host is in phase %s if the updates remove one of %j", (phase, names) => {
  for (const name of names) {
    const preparation = { updates: { ...waiting, removes: [name] }, health, hook: passed };
    const { host, pause } = step(inPhase("preparing"), { preparation });
    expect([name, host.phase, pause !== undefined]).toEqual([name, phase, phase === "preparing"]);
    expect(step(inPhase("preparing"), { preparation }, { ...options, allowRemoval: [name] }).host.phase).toBe(
      "emptying",
    );
  }
});

it("a host whose packages are half installed or unknown neither reboots nor takes VMs", () => {
  const damaged = { problems: ["packages are half installed"], inhibitors: [] };
  for (const obstacles of [damaged, null]) {
    const status = { obstacles, installation: { kind: "succeeded" }, at: at(99) } as const;
    for (const phase of ["installing", "rebooting", "checking"] as const) {
      const { host, action } = step(inPhase(phase, { healthySince: at(0) }), status);
      expect([action, host.phase]).toEqual([null, obstacles === null || phase === "checking" ? phase : "failed"]);
    }
  }
});

it("a reboot that was ordered late has its full time before the power is cut", () => {
  const ordered = inPhase("rebooting", { orders: [at(890)] });
  const silent = { bootId: null, running: null, power: "on" } as const;
  expect(step(ordered, { ...silent, at: at(1_000) })).toEqual({ host: ordered, action: null });
  expect(step(ordered, { ...silent, at: at(1_790) }).action).toBe("cut-power");
});

it("a host takes as long as those of the last run, plus the migrations of its VMs", () => {
  const tookMs = { waiting: 9e6, emptying: 9e6, installing: 60_000, rebooting: 120_000, checking: 60_000 };
  const last = { options, hosts: [{ ...waitingHost(h1, at(0)), phase: "done", after: health, tookMs }] } as const;
  expect(updateDurationMs(10_000, options, last)).toBe(260_000);
  expect(updateDurationMs(10_000, { return: "none" }, last)).toBe(250_000);
  expect(updateDurationMs(10_000, options, undefined)).toBe(920_000);
  const rebootOnly = { ...options, install: false };
  expect(updateDurationMs(10_000, rebootOnly, last)).toBe(200_000);
  expect(updateDurationMs(10_000, options, { ...last, options: rebootOnly })).toBe(920_000);
});

describe("a run", () => {
  const run = (change: Partial<UpdateRun> = {}): UpdateRun => ({
    id: "r1",
    requestedBy: "ann",
    requestedAt: at(0),
    options,
    state: "running",
    why: null,
    stoppedBy: null,
    continuedAfter: 0,
    hosts: [waitingHost(h1, at(0)), waitingHost(h2, at(0))],
    ...change,
  });
  const updated = (host: UpdatedHost): UpdatedHost => ({ ...host, phase: "done", after: health });
  const phases = ({ hosts }: UpdateRun): readonly string[] => hosts.map(({ phase }) => phase);

  it("begins one host at a time, and none while something holds it back", () => {
    const waits = nextRunStep(run(), moment(1), "h3 does not answer");
    expect(waits.hosts[0]).toMatchObject({ phase: "waiting", why: "h3 does not answer" });
    const begun = nextRunStep(waits, moment(2), null);
    expect(phases(begun)).toEqual(["preparing", "waiting"]);
    expect(nextRunStep(begun, moment(3), null)).toBe(begun);
  });

  it("ends with the first host that fails, and continues with it", () => {
    const failed = run({
      hosts: [inPhase("failed", { failedIn: "checking", why: "no VLAN" }), waitingHost(h2, at(0))],
    });
    const stopped = nextRunStep(failed, moment(1), null);
    expect(stopped).toMatchObject({ state: "stopped", why: "h1: no VLAN" });
    expect(phases(nextRunStep(continuedRun(stopped, moment(2)), moment(3), null))).toEqual(["checking", "waiting"]);
  });

  it("pauses after the first host, or after each", () => {
    for (const pause of ["first", "each"] as const) {
      let now = nextRunStep(run({ options: { ...options, pause } }), moment(1), null);
      expect(now.state).toBe("running");
      now = nextRunStep(withHost(now, updated(inPhase("returning"))), moment(2), null);
      expect(now.state).toBe("paused");
      expect(phases(nextRunStep(continuedRun(now, moment(3)), moment(4), null))).toEqual(["done", "preparing"]);
    }
  });

  it("returns the VMs at once if an operator stops it before the installation, and can be continued", () => {
    const emptying = withHost(run(), inPhase("emptying"));
    const stopped = stoppedRun(emptying, "ben", moment(1));
    expect(phases(stopped)).toEqual(["returning", "waiting"]);
    expect(phases(stoppedRun(withHost(run(), inPhase("installing")), "ben", moment(1)))).toEqual([
      "installing",
      "waiting",
    ]);
    const ended = nextRunStep(withHost(stopped, waitingHost(h1, at(2))), moment(3), null);
    expect(ended).toMatchObject({ state: "stopped", why: "stopped by ben" });
    expect(phases(nextRunStep(continuedRun(ended, moment(4)), moment(5), null))).toEqual(["preparing", "waiting"]);
  });
});
