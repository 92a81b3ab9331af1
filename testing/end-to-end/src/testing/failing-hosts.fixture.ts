/**
 * Real hosts that fail, with a controller as in a data centre: it uses libvirt and shells through the management network,
 * and power controls through separate connections.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { FailoverPlan, FailoverStatus, HostFailure, HostName, Inventory } from "@trunkline/model";
import { expect } from "vitest";
import { runningCopies, until } from "./faults.fixture.ts";
import { startService } from "./service.fixture.ts";
import type { RunningService } from "./service.fixture.ts";

const topology = fileURLToPath(new URL("./full-host.yaml", import.meta.url));
const settings = { failover: { automation: "automatic" }, balance: { automation: "manual" } };
const libvirtPort = 16_509;

export class Stopwatch {
  readonly #beganMs = performance.now();

  get seconds(): number {
    return (performance.now() - this.#beganMs) / 1_000;
  }

  say(what: string): void {
    process.stdout.write(`${this.seconds.toFixed(1)} s: ${what}\n`);
  }
}

export class FailingHosts {
  static readonly vms = ["vm1", "vm2", "vm3", "vm4"] as const;
  static readonly hosts = ["h1", "h2", "h3"] as const;
  readonly lab: Lab;
  readonly #folder: string;
  readonly #namesMigration: boolean;
  #service: RunningService | undefined;

  private constructor(lab: Lab, folder: string, namesMigration: boolean) {
    this.lab = lab;
    this.#folder = folder;
    this.#namesMigration = namesMigration;
  }

  /** @param namesMigration whether the inventory contains the migration addresses of the hosts. */
  static async up(name: string, namesMigration = true): Promise<FailingHosts> {
    await labUp({ name, topology });
    const built = new FailingHosts(openLab(name), mkdtempSync(join(tmpdir(), "tl-failing-")), namesMigration);
    await built.startController();
    return built;
  }

  async down(): Promise<void> {
    await this.#service?.stopped();
    await labDown({ name: this.lab.name });
    rmSync(this.#folder, { recursive: true, force: true });
  }

  get service(): RunningService {
    if (this.#service === undefined) throw new Error("no controller runs");
    return this.#service;
  }

  /** Starts a controller with the state folder of the previous one. */
  async startController(): Promise<void> {
    const file = (name: string): string => join(this.#folder, name);
    const { hosts, ...inventory } = byManagementNetwork(this.lab, this.#folder);
    const named = hosts.map(({ migration, ...host }) => (this.#namesMigration ? { ...host, migration } : host));
    writeFileSync(file("inventory.json"), JSON.stringify({ ...inventory, hosts: named }));
    writeFileSync(file("config.json"), JSON.stringify(settings));
    this.#service = await startService({
      state: file("state"),
      args: ["--inventory", file("inventory.json"), "--config", file("config.json")],
    });
  }

  /** Hosts with a QEMU process of this VM. */
  async copiesOf(vm: string): Promise<readonly string[]> {
    const { hosts } = FailingHosts;
    return (await Promise.all(hosts.map(async (host) => (await this.lab.qemuPids(host, vm)).map(() => host)))).flat();
  }

  async vmsOn(host: string): Promise<readonly string[]> {
    const found = await Promise.all(
      FailingHosts.vms.map(async (vm) => ((await this.copiesOf(vm)).includes(host) ? [vm] : [])),
    );
    return found.flat();
  }

  async status(): Promise<FailoverStatus> {
    return await this.service.client.call("failover.status", {}, this.service.asked());
  }

  /** Waits until the failure record of the host meets the condition. @returns the record. */
  async failureOf(host: string, condition: (failure: HostFailure) => boolean): Promise<HostFailure> {
    let latest: HostFailure | undefined;
    await until(
      async () => {
        latest = (await this.status()).hosts.find((failure) => failure.host === host);
        return latest !== undefined && condition(latest);
      },
      () => `last latest: ${JSON.stringify(latest)}`,
    );
    if (latest === undefined) throw new Error(`${host} does not fail`);
    return latest;
  }

  /** Waits until all VMs of the host can be restarted on other hosts without warnings. */
  async protectedOn(host: string): Promise<void> {
    const vms = await this.vmsOn(host);
    let plan: FailoverPlan | undefined;
    await until(
      async () => {
        plan = await this.service.client.call("failover.show", this.service.host(host), this.service.asked());
        const { restarts, lost } = plan;
        return (
          lost.length === 0 && restarts.length === vms.length && restarts.every(({ warnings }) => warnings.length === 0)
        );
      },
      () => JSON.stringify(plan),
    );
  }

  /** Migrates the VMs to the host, except for those that already run there. */
  async place(vms: readonly string[], host: string): Promise<void> {
    for (const vm of vms)
      if ((await this.copiesOf(vm))[0] !== host) await this.service.endOf(await this.service.request(vm, host));
  }

  /** As `trunkline host confirm-off` does. */
  async confirmOff(host: string, force: boolean): Promise<void> {
    const input = { ...this.service.host(host), body: { force } };
    await this.service.client.call("failover.confirm-off", input, this.service.asked());
  }

  /** Cuts the power, and waits until the host is really off. */
  async cutPower(host: string): Promise<void> {
    this.lab.switchPower(host, "cut");
    await this.isOff(host);
  }

  async isOff(host: string): Promise<void> {
    await until(async () => this.lab.hostPower(host) === "off");
  }

  /** Waits until all VMs have answered. @returns seconds until the last answer. */
  async answered(vms: readonly string[], since: Stopwatch): Promise<number> {
    const seconds = await Promise.all(
      vms.map(async (vm) => {
        await until(async () => (await this.lab.guestStatus(vm)) !== undefined).catch(async (cause: unknown) => {
          throw new Error(`${vm} does not answer: ${JSON.stringify(await this.status())}`, { cause });
        });
        return since.seconds;
      }),
    );
    since.say(`answers of ${vms.join(", ")} after ${seconds.map((one) => one.toFixed(1)).join(", ")} s`);
    return Math.max(...seconds);
  }

  /** Turns on all hosts, and waits until none is failed. Ends their quarantine, which follows frequent failures. */
  async allReturn(): Promise<void> {
    for (const host of FailingHosts.hosts) if (this.lab.hostPower(host) === "off") this.lab.switchPower(host, "on");
    let left: FailoverStatus | undefined;
    await until(
      async () => {
        left = await this.status();
        return left.hosts.length === 0;
      },
      () => JSON.stringify(left),
    );
    const { client } = this.service;
    for (const host of FailingHosts.hosts)
      await client.call(
        "quarantine.change",
        { ...this.service.host(host), body: { reason: null } },
        this.service.asked(),
      );
  }
}

/** Expects that each VM answers, runs only on one host, which is on, and has lost no data. */
export async function expectEachRunsOnce(failing: FailingHosts): Promise<void> {
  const { lab } = failing;
  for (const vm of FailingHosts.vms) {
    await until(async () => (await lab.guestStatus(vm)) !== undefined);
    const running = await runningCopies(lab, vm);
    expect([vm, running]).toEqual([vm, [expect.any(String)]]);
    expect(running.map((host) => lab.hostPower(host))).toEqual(["on"]);
    // The paused copy of a failed migration is removed a little later.
    await until(async () => (await failing.copiesOf(vm)).length === 1);
    expect(lab.readDiskRecords(vm)).toMatchObject({ firstGap: null, corrupt: 0 });
  }
}

/** Inventory that uses the management network. The lab's own inventory uses sockets, which network faults do not affect. */
export function byManagementNetwork(lab: Lab, folder: string): Inventory {
  const inventory = lab.inventory();
  const place = lab.clientCommand("controller");
  const addressOf = (name: HostName): string =>
    lab.plan.hosts.find(({ node }) => node.name === name)?.managementAddress ?? "";
  return {
    ...inventory,
    probes: inventory.probes.filter(({ name }) => name !== "controller"),
    hosts: inventory.hosts.map((host) => {
      const address = addressOf(host.name);
      const login = join(folder, `ssh-${host.name}`);
      const netcat = [...place, "busybox", "nc", address, String(libvirtPort)].join(" ");
      writeFileSync(login, `#!/bin/sh\nexec ${netcat}\n`, { mode: 0o700 });
      const ping = [...place, "ping", "-n", "-q", "-c", "1", "-W", "2", address].join(" ");
      const script = `${ping} >/dev/null || { echo "No route to host" >&2; exit 255; }; exec "$@"`;
      return {
        ...host,
        uri: `qemu+ssh://${host.name}/system?command=${login}`,
        ...(host.shell === undefined ? {} : { shell: ["sh", "-c", script, "sh", ...host.shell] }),
      };
    }),
  };
}
