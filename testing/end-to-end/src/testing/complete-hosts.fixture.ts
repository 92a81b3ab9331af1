/** A lab of complete hosts, and the real command on its administrator's machine. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labUp, openCompleteLab } from "@trunkline/lab";
import type { CompleteLab } from "@trunkline/lab";
import type { CheckResult } from "@trunkline/model";
import { RunningCommand } from "./command.fixture.ts";
import type { Ended } from "./command.fixture.ts";

/** For a first image, a boot or a kernel update. Emulated hosts are slow, and far slower on a busy machine. */
export const completeHostsMs = 3_600_000;

const settings = {
  observe: { questionMs: 60_000 },
  balance: { automation: "manual" },
  updates: { bootMs: completeHostsMs, checkMs: 300_000 },
};

export interface DryRun {
  readonly outcome: string;
  readonly checks: readonly CheckResult[];
}

/** Runs commands with one state folder. */
export class Administrator {
  readonly #lab: CompleteLab;
  readonly #folder: string;

  constructor(lab: CompleteLab, folder: string) {
    this.#lab = lab;
    this.#folder = folder;
  }

  async tries(...words: readonly string[]): Promise<Ended> {
    const line = ["--state", join(this.#folder, "state"), ...words];
    return await new RunningCommand(line, {}, this.#lab.machineCommand("adm"), completeHostsMs).ended;
  }

  /** @throws if the command fails. */
  async runs(...words: readonly string[]): Promise<Ended> {
    const ended = await this.tries(...words);
    if (ended.exitCode !== 0) throw new Error(`trunkline ${words.join(" ")} failed:\n${ended.stdout}${ended.stderr}`);
    return ended;
  }

  /** Adds the hosts with the login of a user with sudo. */
  async addHosts(): Promise<void> {
    await this.runs("host", "add", ...this.#lab.topology.hosts.map((host) => `admin@${host}`));
  }

  async addSwitch(): Promise<void> {
    await this.runs("switch", "add", "sw", "--ssh-user", "root");
  }

  async startController(more: object = {}): Promise<void> {
    const file = join(this.#folder, "config.json");
    writeFileSync(file, JSON.stringify({ ...settings, ...more }));
    const words = ["serve", "--detach", "--port", "0", "--config", file];
    // With slow hosts the command may stop waiting, while the controller goes on starting.
    if ((await this.tries(...words)).exitCode !== 0) await this.runs(...words);
  }

  /** Tries again if an emulated host is too slow for the command's first question, which has a fixed timeout. */
  async dryRun(vm: string, target: string, attempts = 5): Promise<DryRun> {
    const { json, stdout, stderr } = await this.tries("migrate", vm, "--to", target, "--dry-run", "--json");
    if (typeof json === "object" && json !== null && "checks" in json) return json as DryRun;
    if (attempts > 1 && stdout.includes("not answering")) return await this.dryRun(vm, target, attempts - 1);
    throw new Error(`the dry run has no result:\n${stdout}${stderr}`);
  }
}

export class CompleteHosts {
  readonly #folder = mkdtempSync(join(tmpdir(), "tl-complete-"));
  /** A lab that already runs saves the boot, and stays after the test. */
  readonly #keptLab = process.env["TRUNKLINE_COMPLETE_LAB"];
  readonly #name = this.#keptLab ?? `complete${process.pid}`;
  readonly #administrators: Administrator[] = [];

  get lab(): CompleteLab {
    const lab = openCompleteLab(this.#name);
    if (lab === undefined) throw new Error(`there is no lab ${this.#name} with complete hosts`);
    return lab;
  }

  async up(topology: `complete-${string}`): Promise<void> {
    await labUp({ name: this.#name, topology });
  }

  async down(): Promise<void> {
    if (this.#keptLab === undefined) await labDown({ name: this.#name });
    else for (const administrator of this.#administrators) await administrator.tries("serve", "--stop");
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** For tests that change VMs or pools. In a shared lab, the next `up` then creates the VMs of the topology again. */
  async removeVmsAndPools(): Promise<void> {
    if (this.#keptLab === undefined) return;
    const remove = `for vm in $(virsh list --name); do virsh destroy $vm; done
for vm in $(virsh list --all --name); do virsh undefine $vm; done
for pool in $(virsh pool-list --transient --name); do virsh pool-destroy $pool; done`;
    await Promise.all(this.lab.topology.hosts.map(async (host) => await this.lab.on(host, remove)));
  }

  newAdministrator(): Administrator {
    const administrator = new Administrator(this.lab, mkdtempSync(join(this.#folder, "admin-")));
    this.#administrators.push(administrator);
    return administrator;
  }

  /**
   * Pings from the gateway, which first forgets the address.
   * @param isExpected only chooses how long to wait. A slow answer must not count as none, but silence must stay cheap.
   */
  async answers(address: string, isExpected = true): Promise<boolean> {
    const ping = `ping -q -c 1 -i 0.5 -w 4 ${address} >/dev/null`;
    const script = `ip neighbour flush to ${address}
for try in $(seq ${isExpected ? 120 : 1}); do if ${ping}; then echo answer; break; fi; done`;
    return (await this.lab.on("sw", script)) === "answer";
  }
}

export const linesOf = (checks: readonly CheckResult[]): string =>
  checks.map(({ severity, rule, message, fix }) => `${severity} ${rule}: ${message} (${fix ?? "no fix"})`).join("\n");
