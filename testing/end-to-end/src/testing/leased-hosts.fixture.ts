/** A controller with automatic failover for two guest hosts that have no power control. No person confirms anything. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { FailoverStatus } from "@trunkline/model";
import { afterAll, afterEach, beforeAll } from "vitest";
import { RunningCommand } from "./command.fixture.ts";
import { GuestHosts, guestHosts, guestVms, leasePath } from "./guest-hosts.fixture.ts";
import type { GuestHardware, GuestHost } from "./guest-hosts.fixture.ts";
import { startService } from "./service.fixture.ts";
import type { RunningService } from "./service.fixture.ts";

export const caseMs = 1_800_000;
const timeoutMs = 900_000;
/** Emulated hosts on a busy machine answer slowly. */
const settings = {
  observe: { questionMs: 60_000 },
  failover: { automation: "automatic" },
  balance: { automation: "manual" },
};

export class LeasedHosts {
  /** The host that runs the VMs. */
  busy: GuestHost = "h1";
  empty: GuestHost = "h2";
  #hosts: GuestHosts | undefined;
  #service: RunningService | undefined;

  /** Starts hosts, VMs and controller before the tests of the current suite, and ends them afterwards. */
  constructor(hardware: GuestHardware) {
    beforeAll(async () => await this.#start(hardware), caseMs);
    afterEach(({ task }) => {
      if (task.result?.state === "fail") process.stdout.write(this.service.log);
    });
    afterAll(async () => {
      await this.#hosts?.down();
      await this.#service?.killed();
    });
  }

  get hosts(): GuestHosts {
    if (this.#hosts === undefined) throw new Error("the hosts have not started");
    return this.#hosts;
  }

  get service(): RunningService {
    if (this.#service === undefined) throw new Error("the controller has not started");
    return this.#service;
  }

  async status(): Promise<FailoverStatus> {
    return await this.service.client.call("failover.status", {}, this.service.asked());
  }

  async onEach(script: string): Promise<readonly string[]> {
    return await Promise.all(guestHosts.map(async (host) => await this.hosts.on(host, script)));
  }

  starts(): readonly number[] {
    return guestVms.map((vm) => this.hosts.startsOf(vm));
  }

  /** The result changes if a host, a VM or libvirt restarts. */
  async lives(): Promise<unknown> {
    const script =
      "cat /proc/sys/kernel/random/boot_id /run/libvirt/qemu/*.pid; systemctl show -p InvocationID libvirtd";
    return [this.starts(), this.hosts.resets.length, await this.onEach(script)];
  }

  /** @throws with the command's standard error if it fails. */
  async trunkline(...words: readonly string[]): Promise<string> {
    const command = new RunningCommand(["--state", join(this.hosts.folder, "state"), ...words], {}, [], caseMs);
    const { exitCode, stdout, stderr } = await command.ended;
    if (exitCode !== 0) throw new Error(`trunkline ${words.join(" ")} failed:\n${stderr}`);
    return stdout;
  }

  async prepare(path = leasePath): Promise<void> {
    // On a busy machine, a host may miss the time limit of a command.
    const words = ["ha", "prepare", ...guestHosts, "--path", path, "--yes"];
    await eventually(async () => assert.match(await this.trunkline(...words), /which h1 can see/));
    await this.allProtected();
  }

  /** Waits until no host is failing, both have their lease, and the VMs run on `busy` alone and could restart. */
  async allProtected(): Promise<void> {
    const { service, hosts, busy, empty } = this;
    await eventually(async () => {
      const { hosts: failing, protection = [] } = await this.status();
      assert.deepEqual(
        [failing, protection.map(({ by, leaseProblem }) => leaseProblem ?? by)],
        [[], ["lease", "lease"]],
      );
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
      assert.deepEqual([lost, restarts.map(({ held }) => held)], [[], [null, null]]);
    });
    assert.deepEqual((await hosts.on(busy, "virsh list --name")).split("\n").toSorted(), guestVms);
    assert.deepEqual(await hosts.on(empty, "virsh list --name; virsh list --all --autostart --name"), "");
  }

  /**
   * Expects that the controller takes the host for dead only after the expected resets, and that each VM then boots once
   * on the other host. Prints the times.
   * @returns the phases of the failure.
   */
  async expectFailover(what: string, resets: number, fault: (host: GuestHost, isOn: boolean) => unknown) {
    const { service, hosts, busy, empty } = this;
    const [before, earlierResets, events] = [this.starts(), hosts.resets.length, service.events.length];
    const after = before.map((count) => count + 1);
    const phases = () =>
      service.events.slice(events).flatMap((one) => (one.kind === "host-failure" ? [one.phase] : []));
    const times = [{ what, atMs: performance.now() }];
    await fault(busy, true);
    try {
      let record = hosts.leaseRecordOf(busy);
      const renewal = { what: "last renewal, or the fault if that is later", atMs: performance.now() };
      await eventually(() => {
        const now = hosts.leaseRecordOf(busy);
        if (!now.equals(record) && hosts.resets.length === earlierResets)
          [record, renewal.atMs] = [now, performance.now()];
        assert.match(phases().join(), /fenced/);
      });
      const fired = hosts.resets.slice(earlierResets);
      times.push(renewal, ...fired.map(({ atMs }) => ({ what: "the watchdog resets the host", atMs })));
      times.push({ what: "the controller takes the host for dead", atMs: performance.now() });
      assert.deepEqual(
        fired.map(({ host }) => host),
        Array.from({ length: resets }, () => busy),
      );
      await eventually(() => assert.notDeepEqual(this.starts(), before));
      times.push({ what: "the first VM has booted on the other host", atMs: performance.now() });
      await eventually(() => assert.deepEqual(this.starts(), after));
      times.push({ what: "both VMs have booted", atMs: performance.now() });
    } finally {
      const beganMs = times[0]?.atMs ?? 0;
      for (const time of times) process.stdout.write(`${((time.atMs - beganMs) / 1_000).toFixed(1)} s: ${time.what}\n`);
      await fault(busy, false);
    }
    [this.busy, this.empty] = [empty, busy];
    await this.allProtected();
    assert.deepEqual(this.starts(), after);
    return phases();
  }

  async #start(hardware: GuestHardware): Promise<void> {
    const hosts = await GuestHosts.create(hardware);
    this.#hosts = hosts;
    await hosts.up();
    for (const host of guestHosts) await eventually(async () => await hosts.on(host, "virsh capabilities"));
    for (const vm of guestVms) await hosts.startVm(vm, this.busy);
    await eventually(() => assert.deepEqual(this.starts(), [1, 1]));
    const file = (name: string): string => join(hosts.folder, name);
    writeFileSync(file("inventory.json"), JSON.stringify(hosts.inventory()));
    writeFileSync(file("config.json"), JSON.stringify(settings));
    const args = ["--inventory", file("inventory.json"), "--config", file("config.json")];
    // Like the hosts, the controller gets its own session, to release their leases in time on a busy machine.
    const through = ["setsid", "setpriv", "--pdeathsig", "KILL", "env", `PATH=${hosts.folder}:${process.env["PATH"]}`];
    this.#service = await startService({ state: file("state"), args, through });
  }
}

/** Repeats the step until it succeeds. */
export async function eventually(step: () => unknown): Promise<void> {
  const untilMs = performance.now() + timeoutMs;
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
