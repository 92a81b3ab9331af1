/**
 * Failover by leases with real components: sanlock, wdmd, systemd and a watchdog device, on two hosts that are QEMU
 * guests. The hosts have no power control, and no person confirms anything. The tests build on each other and use
 * sanlock's default timers, so they take over half an hour. They print the duration of each failover.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { FailoverStatus } from "@trunkline/model";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { RunningCommand } from "./testing/command.fixture.ts";
import { Stopwatch } from "./testing/failing-hosts.fixture.ts";
import { GuestHosts, guestHosts, guestVms, leasePath } from "./testing/guest-hosts.fixture.ts";
import type { GuestHost } from "./testing/guest-hosts.fixture.ts";
import { startService } from "./testing/service.fixture.ts";
import type { RunningService } from "./testing/service.fixture.ts";

const isRoot = process.getuid?.() === 0;
const caseMs = 1_800_000;
const patienceMs = 600_000;
const settings = { failover: { automation: "automatic" }, balance: { automation: "manual" } };

describe.skipIf(!isRoot)("hosts with sanlock and a watchdog", { timeout: caseMs }, () => {
  let hosts: GuestHosts;
  let service: RunningService;
  let filesBefore: readonly string[];
  /** The host that runs the VMs after the first failover, and the empty one. */
  let [busy, empty]: readonly [GuestHost, GuestHost] = ["h1", "h2"];

  beforeAll(async () => {
    hosts = await GuestHosts.create();
    await hosts.up();
    for (const host of guestHosts) await eventually(async () => await hosts.on(host, "virsh capabilities"));
    for (const vm of guestVms) await hosts.startVm(vm, busy);
    const file = (name: string): string => join(hosts.folder, name);
    writeFileSync(file("inventory.json"), JSON.stringify(hosts.inventory()));
    writeFileSync(file("config.json"), JSON.stringify(settings));
    const args = ["--inventory", file("inventory.json"), "--config", file("config.json")];
    // Like the hosts, the controller gets its own session, to release their leases in time on a busy machine.
    const through = ["setsid", "setpriv", "--pdeathsig", "KILL", "env", `PATH=${hosts.folder}:${process.env["PATH"]}`];
    service = await startService({ state: file("state"), args, through });
  }, caseMs);

  afterEach(({ task }) => {
    if (task.result?.state === "fail") process.stdout.write(service.log);
  });

  afterAll(async () => {
    await hosts.down();
    await service.killed();
  });

  const status = async (): Promise<FailoverStatus> => await service.client.call("failover.status", {}, service.asked());
  const onEach = async (script: string): Promise<readonly string[]> =>
    await Promise.all(guestHosts.map(async (host) => await hosts.on(host, script)));
  const starts = (): readonly number[] => guestVms.map((vm) => hosts.startsOf(vm));
  const processes = async (): Promise<readonly string[]> =>
    await onEach(
      "cat /proc/sys/kernel/random/boot_id /run/libvirt/qemu/*.pid; systemctl show -p InvocationID libvirtd",
    );

  async function trunkline(...words: readonly string[]): Promise<string> {
    const command = new RunningCommand(["--state", join(hosts.folder, "state"), ...words], {}, [], caseMs);
    const { exitCode, stdout, stderr } = await command.ended;
    if (exitCode !== 0) throw new Error(`trunkline ${words.join(" ")} failed:\n${stderr}`);
    return stdout;
  }

  /** Waits until no host is failing, both have their lease, and the VMs run on `busy` alone and could restart. */
  async function allProtected(): Promise<void> {
    await eventually(async () => {
      const { hosts: failing, protection = [] } = await status();
      expect([failing, protection.map(({ by, leaseProblem }) => leaseProblem ?? by)]).toEqual([[], ["lease", "lease"]]);
    });
    // Hosts that fail often are put in quarantine.
    for (const host of guestHosts)
      await service.client.call(
        "quarantine.change",
        { ...service.host(host), body: { reason: null } },
        service.asked(),
      );
    await eventually(async () => {
      const { restarts, lost } = await service.client.call("failover.show", service.host(busy), service.asked());
      expect([lost, restarts.map(({ held }) => held)]).toEqual([[], [null, null]]);
    });
    expect((await hosts.on(busy, "virsh list --name")).split("\n").toSorted()).toEqual(guestVms);
    expect(await hosts.on(empty, "virsh list --all --name")).toBe("");
  }

  /** Expects that each VM boots once more after the fault, on the other host, and only after the expected resets. */
  async function expectFailover(what: string, resets: number, fault: (host: GuestHost, isOn: boolean) => unknown) {
    const [before, earlierResets, events] = [starts(), hosts.resets.length, service.events.length];
    const after = before.map((count) => count + 1);
    const since = new Stopwatch();
    await fault(busy, true);
    try {
      await eventually(() => expect(starts()).not.toEqual(before));
      expect(hosts.resets.slice(earlierResets).map(({ host }) => host)).toEqual(
        Array.from({ length: resets }, () => busy),
      );
      await eventually(() => expect(starts()).toEqual(after));
      since.say(`from ${what} until both VMs have booted on the other host`);
    } finally {
      await fault(busy, false);
    }
    [busy, empty] = [empty, busy];
    await allProtected();
    expect(starts()).toEqual(after);
    return service.events.slice(events).flatMap((event) => (event.kind === "host-failure" ? [event.phase] : []));
  }

  const lives = async (): Promise<unknown> => [starts(), hosts.resets.length, await processes()];

  async function loseAllStorage(outageMs: number): Promise<void> {
    for (const host of guestHosts) hosts.setStorage(host, false);
    await sleep(outageMs);
    const during = await status();
    for (const host of guestHosts) hosts.setStorage(host, true);
    const since = new Stopwatch();
    // A watchdog that was missed in the outage fires within its 60 s.
    await Promise.all([
      sleep(90_000),
      allProtected().then(() => since.say("from the return of the storage until both hosts are protected")),
    ]);
    await allProtected();
    expect(during.protection?.map(({ leaseProblem }) => leaseProblem !== undefined)).toEqual([true, true]);
  }

  test("ha prepare installs and configures sanlock, and restarts neither VMs nor libvirt", async () => {
    await eventually(() => expect(starts()).toEqual([1, 1]));
    filesBefore = await onEach(filesOfEtc);
    const before = await processes();
    await trunkline("ha", "prepare", ...guestHosts, "--path", leasePath, "--dry-run");
    expect(await onEach(filesOfEtc)).toEqual(filesBefore);
    expect(await trunkline("ha", "prepare", ...guestHosts, "--path", leasePath, "--yes")).toContain("which h1 can see");
    await allProtected();
    expect([starts(), await processes()]).toEqual([[1, 1], before]);
  });

  test("VMs restart once on the other host after a power cut", async () => {
    const phases = await expectFailover("the power cut", 0, async (host, isOn) => {
      if (isOn) await hosts.cutPower(host);
      else hosts.turnOn(host);
    });
    expect(phases).toContain("fenced");
  });

  test("a host without storage is reset before its VMs start on the other host", async () => {
    const phases = await expectFailover("the loss of the storage", 1, (host, isOn) => hosts.setStorage(host, !isOn));
    expect(phases).not.toContain("fencing");
  });

  test("a host without network is reset through the storage before its VMs start on the other host", async () => {
    const phases = await expectFailover("the loss of the network", 1, async (host, isOn) => {
      await hosts.setNetwork(host, !isOn);
    });
    expect(phases).toEqual(expect.arrayContaining(["fencing", "fenced"]));
  });

  test("an outage of all storage for 60 s has no effect", async () => {
    const before = await lives();
    await loseAllStorage(60_000);
    expect(await lives()).toEqual(before);
  });

  test("an outage of all storage for 10 minutes resets no host", async () => {
    const before = await lives();
    await loseAllStorage(600_000);
    expect(await lives()).toEqual(before);
  });

  test("ha prepare --try-watchdog resets an empty host", async () => {
    const resets = hosts.resets.length;
    await trunkline("host", "maintenance", "enter", empty);
    expect(await trunkline("ha", "prepare", empty, "--try-watchdog", "--yes")).toContain(`its watchdog reset ${empty}`);
    expect(hosts.resets.slice(resets).map(({ host }) => host)).toEqual([empty]);
    await eventually(async () => {
      const { hosts: failing, protection = [] } = await status();
      expect([failing, protection.find(({ host }) => host === empty)?.by]).toEqual([[], "lease"]);
    });
    expect(await trunkline("ha", "status")).not.toContain(`--try-watchdog ${empty}`);
  });

  test("ha prepare --undo restores every file, and restarts nothing", async () => {
    const before = await lives();
    await trunkline("ha", "prepare", ...guestHosts, "--undo", "--yes");
    expect(await onEach(filesOfEtc)).toEqual(filesBefore);
    expect(await onEach("dpkg --verify sanlock sanlk-reset; sanlock client gets")).toEqual(["", ""]);
    expect((await status()).protection?.map(({ by }) => by)).toEqual(["person", "person"]);
    await sleep(90_000);
    expect(await lives()).toEqual(before);
  });
});

/** Leaves out the definitions of VMs, and what the installation of packages changes: the packages stay installed. */
const filesOfEtc = String.raw`cd /etc; find . -path ./libvirt/qemu -prune -o \( -type f -exec md5sum {} + \) -o -printf '%p %l\n' |
  grep -vE '\./(default|init.d|rc..d|systemd/system/multi-user.target.wants)/([SK]01)?(sanlock|sanlk-resetd|wdmd)|\./(passwd|shadow|group|gshadow)-?$|ld.so.cache' | sort`;

/** Repeats the step until it succeeds. */
async function eventually(step: () => unknown): Promise<void> {
  const untilMs = performance.now() + patienceMs;
  for (;;) {
    try {
      await step();
      return;
    } catch (error) {
      if (performance.now() > untilMs) throw error;
    }
    await sleep(1_000);
  }
}
