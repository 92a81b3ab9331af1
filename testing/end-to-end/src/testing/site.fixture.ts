/** A site of three libvirt hosts with automatic failover. The controller runs detached on `adm`, with a small state folder. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { labDown, labUp, openLab } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import type { Alarm, FailoverStatus } from "@trunkline/model";
import { assert } from "vitest";
import { until } from "./faults.fixture.ts";
import { runOn, tryOn } from "./machines.fixture.ts";

export const hosts = ["kvm1", "kvm2", "kvm3"] as const;
export const vms = ["db", "web", "job"] as const;
export const stateFolder = "/root/state";

const settings = {
  inventory: "cluster.json",
  observe: { questionMs: 15_000 },
  balance: { automation: "manual" },
  failover: { startAfter: ["web after db"] },
};

export class Site {
  readonly lab: Lab;

  private constructor(lab: Lab) {
    this.lab = lab;
  }

  static async up(name: string): Promise<Site> {
    await labUp({ name, topology: join(import.meta.dirname, "site.yaml") });
    return new Site(openLab(name));
  }

  async install(moreSettings: object = {}, ofHosts: object = {}): Promise<void> {
    const ofController = (host: string, file: string): string =>
      readFileSync(join(this.lab.plan.folder, `${host}-bmc`, file), "utf8").trim();
    const listed = hosts.map((name, at) => ({
      name,
      uri: `qemu+ssh://root@${name}/system`,
      // Lab hosts see all processes of the machine.
      serves: "nothing",
      ...ofHosts,
      migration: { address: `10.0.20.1${at + 1}` },
      power: [
        {
          method: "ipmi",
          address: "127.0.0.1",
          cipherSuite: 3,
          account: name,
          via: ["nsenter", "-t", ofController(name, "ready"), "-n"],
        },
      ],
    }));
    await this.sh("adm", 'mkdir "$1" && mount -t tmpfs -o size=64m,mode=700 state "$1"', stateFolder);
    await this.sh(
      "adm",
      'echo "$1" >/root/cluster.json; echo "$2" >/root/settings.json',
      JSON.stringify({ hosts: listed }),
      JSON.stringify({ ...settings, ...moreSettings }),
    );
    for (const host of hosts)
      await this.sh(
        "adm",
        'echo "$1" | trunkline --state "$2" power-account set "$3" --user trunkline',
        ofController(host, "password"),
        stateFolder,
        host,
      );
    await this.startController();
    await this.trunkline("setting", "set", "failover.automation", "automatic");
  }

  async down(): Promise<void> {
    await labDown({ name: this.lab.name });
  }

  async sh(machine: string, script: string, ...words: readonly string[]): Promise<string> {
    return await runOn(this.lab, machine, "sh", "-ec", script, "sh", ...words);
  }

  async virsh(host: string, ...words: readonly string[]): Promise<string> {
    return await runOn(this.lab, "adm", "virsh", "-q", "-c", `qemu+ssh://root@${host}/system`, ...words);
  }

  /** Returns the JSON of a command, whatever its exit code is. */
  async trunkline<Answer>(...words: readonly string[]): Promise<Answer> {
    const { stdout, stderr } = await tryOn(this.lab, "adm", "trunkline", "--state", stateFolder, "--json", ...words);
    if (stdout.trim() === "") throw new Error(`trunkline ${words.join(" ")} failed: ${stderr}`);
    return JSON.parse(stdout) as Answer;
  }

  async startController(): Promise<void> {
    const answer = await this.trunkline("serve", "--config", "/root/settings.json", "--detach");
    assert.propertyVal(answer, "started", true);
  }

  async killController(): Promise<void> {
    // Each line of the log names the process.
    const pid = /"pid":(\d+)(?![^]*"pid":)/.exec(await this.sh("adm", 'tail "$1"/*.log', stateFolder))?.[1];
    process.kill(Number(pid), "SIGKILL");
  }

  async alarms(): Promise<readonly Alarm[]> {
    return (await this.trunkline<{ alarms: Alarm[] }>("alarm", "list")).alarms;
  }

  async untilStatus(condition: (status: FailoverStatus) => boolean): Promise<void> {
    let status: FailoverStatus | undefined;
    await until(
      async () => condition((status = await this.trunkline<FailoverStatus>("failover", "status"))),
      () => JSON.stringify(status),
    );
  }

  /** Turns all hosts on, ends the quarantine that follows frequent failures, and waits for a good verdict. */
  async repair(): Promise<void> {
    await this.powerOn(hosts);
    await this.untilStatus((status) => status.hosts.length === 0);
    for (const host of hosts) await this.trunkline("host", "quarantine", "exit", host);
    await this.untilStatus(({ verdict }) => verdict?.state === "good");
  }

  /** Adds or removes the VM network at the host's switch port, also while the host is off. */
  async setVmNetwork(host: string, isPresent: boolean): Promise<void> {
    const bridge = isPresent ? ["master", "vlan30"] : ["nomaster"];
    await promisify(execFile)("ip", ["-n", `tl-${this.lab.name}-sw`, "link", "set", `${host}-vm`, ...bridge]);
  }

  /** The links go down first, so that the dying hosts send no last events. */
  async cutPower(names: readonly string[]): Promise<void> {
    for (const host of names) {
      await this.lab.linkDown(host, "eno1");
      this.lab.switchPower(host, "cut");
    }
    await until(async () => names.every((host) => this.lab.hostPower(host) === "off"));
  }

  async powerOn(names: readonly string[]): Promise<void> {
    const off = names.filter((host) => this.lab.hostPower(host) === "off");
    for (const host of off) this.lab.switchPower(host, "on");
    for (const host of off)
      await until(
        async () =>
          await this.virsh(host, "list").then(
            () => true,
            () => false,
          ),
      );
  }

  /** Returns the hosts with a QEMU process of the VM. */
  async copiesOf(vm: string): Promise<readonly string[]> {
    return (await Promise.all(hosts.map(async (host) => (await this.lab.qemuPids(host, vm)).map(() => host)))).flat();
  }

  async hostOf(vm: string): Promise<string> {
    const copies = await this.copiesOf(vm);
    assert.lengthOf(copies, 1, `QEMU processes of ${vm}`);
    return copies[0] ?? "";
  }

  async imageOf(vm: string): Promise<string> {
    return /vda\s+(\S+)/.exec(await this.virsh(await this.hostOf(vm), "domblklist", vm))?.[1] ?? "";
  }

  /** Returns the number and the guest's uptime of each record in an image. A record that is written again differs. */
  async recordsIn(image: string): Promise<readonly string[]> {
    // Any other host may be entering or leaving standby, and then has not mounted the storage.
    const [reader = hosts.find((host) => this.lab.hostPower(host) === "on") ?? ""] = await this.copiesOf("db");
    const script =
      'qemu-img dd -U -f qcow2 -O raw bs=1M count=4 if="$1" of=/tmp/records; od -An -tx8 -w512 /tmp/records | cut -c1-51';
    return (await this.sh(reader, script, image)).match(/[\da-f]{16} (?!0{16})[\da-f]{16} [\da-f]{16}/g) ?? [];
  }

  /** Expects that the VM has one process, has kept these records, and adds new ones. */
  async expectContinued(vm: string, records: readonly string[]): Promise<void> {
    await until(async () => (await this.lab.guestStatus(vm)) !== undefined).catch(async (cause: unknown) => {
      throw new Error(`${vm} does not answer: ${JSON.stringify(await this.trunkline("failover", "status"))}`, {
        cause,
      });
    });
    const image = await this.imageOf(vm);
    const now = await this.recordsIn(image);
    assert.isNotEmpty(records);
    assert.deepEqual<readonly unknown[]>(now.slice(0, records.length), records);
    await until(async () => (await this.recordsIn(image)).length > now.length);
  }

  /** Expects that the VMs continue after the fault. */
  async survive(names: readonly string[], fault: () => Promise<void>): Promise<void> {
    const records = new Map<string, readonly string[]>();
    for (const vm of names) records.set(vm, await this.recordsIn(await this.imageOf(vm)));
    await fault();
    for (const [vm, before] of records) await this.expectContinued(vm, before);
  }
}
