/** Two hosts with KVM and equal processors: ordinary hosts if this machine has KVM, and else emulated complete hosts. */
import { spawnSync } from "node:child_process";
import type { SpawnSyncReturns } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readInventory } from "@trunkline/config";
import { labDown, labMachineCommand, labUp, openLab } from "@trunkline/lab";
import type { Inventory } from "@trunkline/model";
import { parse } from "yaml";
import { RunningCommand } from "./command.fixture.ts";
import type { Ended } from "./command.fixture.ts";
import { completeHostsMs } from "./complete-hosts.fixture.ts";
import { linuxHosts, releaseLab } from "./release-lab.fixture.ts";

const hasKvm = existsSync("/dev/kvm");

export class KvmHosts {
  readonly names = ["kvm1", "kvm2"] as const;
  readonly #lab = `cpus${process.pid}`;
  readonly #folder = mkdtempSync(join(tmpdir(), "tl-cpus-"));
  #state = "";

  async up(release: string): Promise<void> {
    const [name, folder] = [this.#lab, this.#folder];
    if (!hasKvm) {
      await labUp({ name, topology: `complete-kvm-${release}` });
      // These hosts have 2 GiB, but guests may be larger if they use no memory.
      for (const host of this.names) this.on(host, "sysctl vm.overcommit_memory=1");
      return;
    }
    const topology = join(folder, "empty.yaml");
    writeFileSync(topology, JSON.stringify({ ...(parse(readFileSync(linuxHosts, "utf8")) as object), vms: [] }));
    const { plan } = await releaseLab({ name, topology, folder, hosts: { release } });
    // If the lab emulates its guests, it changes their memory size and hides KVM. These guests need not boot.
    for (const { node } of plan.hosts) this.on(node.name, "umount /usr/bin/qemu-system-x86_64 /dev/kvm");
  }

  async down(): Promise<void> {
    await labDown({ name: this.#lab });
    rmSync(this.#folder, { recursive: true, force: true });
  }

  on(machine: string, script: string, input?: string): SpawnSyncReturns<string> {
    const [program = "", ...words] = labMachineCommand(this.#lab, machine);
    return spawnSync(program, [...words, "sh", "-ec", script], { input, encoding: "utf8" });
  }

  /** Gives the next commands an empty store. */
  async forget(): Promise<void> {
    this.#state = mkdtempSync(join(this.#folder, "state-"));
    if (!hasKvm) await this.json("host", "add", ...this.names.map((host) => `root@${host}`));
  }

  async json(...words: readonly string[]): Promise<unknown> {
    return (await this.runs(...words, "--json")).json;
  }

  async runs(...words: readonly string[]): Promise<Ended> {
    const [lab, through] = hasKvm ? [["--lab", this.#lab], []] : [[], labMachineCommand(this.#lab, "adm")];
    const line = [...words, ...lab, "--state", this.#state];
    return await new RunningCommand(line, {}, through, completeHostsMs).ended;
  }

  /** Has at least kvm1, which the process of the test reaches with it. */
  inventory(): Inventory {
    if (hasKvm) return openLab(this.#lab).inventory();
    const [socket, file] = [join(this.#folder, "libvirt"), join(this.#folder, "inventory.yaml")];
    this.on("adm", `ssh root@kvm1 true; ssh -O forward -L ${socket}:/run/libvirt/libvirt-sock root@kvm1`);
    writeFileSync(file, JSON.stringify({ hosts: [{ name: "kvm1", uri: `qemu+unix:///system?socket=${socket}` }] }));
    return readInventory(file);
  }
}
