/** Runs the commands of an administrator whose machine logs in to two hosts by ssh. Each migration swaps source and target. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Lab } from "@trunkline/lab";
import { TrunklineError } from "@trunkline/model";
import { runCommand } from "../command.ts";
import { topologyOf } from "../transfer/topology.ts";

const limits = {
  commandMs: 600_000,
  /** Time in which a new controller measures the load of the guests and tests the hosts. */
  controllerStartMs: 12_000,
  /** Time in which guests and controller finish the work that follows a migration. */
  restMs: 1_000,
} as const;

export function sshTopology(): object {
  const { hosts, clients, links, ...rest } = topologyOf(1, 768, undefined);
  const interfaces = [{ segment: "management", address: "192.168.10.9" }];
  const cable = (port: string, access: string): object => ({
    a: { device: "client", port, access },
    b: { device: "sw", port: `client-${port}`, access },
  });
  return {
    ...rest,
    hosts: hosts.map((host) => ({ ...host, ssh: true })),
    clients: clients.map((client) => ({ ...client, ssh: true, interfaces })),
    links: [...links.slice(0, -1), cable("eno1", "management"), cable("eno3", "vms")],
  };
}

export class Administrator {
  readonly #lab: Lab;
  readonly #signal: AbortSignal;
  #vms: readonly string[] = ["vm1"];
  #source = 1;

  constructor(lab: Lab, signal: AbortSignal) {
    this.#lab = lab;
    this.#signal = signal;
  }

  async addHosts(): Promise<void> {
    await this.#run("trunkline host add kvm1 kvm2");
  }

  async withController<T>(work: () => Promise<T>): Promise<T> {
    await this.#run("trunkline serve --port 0 --detach");
    try {
      await sleep(limits.controllerStartMs, undefined, { signal: this.#signal });
      return await work();
    } finally {
      await this.#run("trunkline serve --stop");
    }
  }

  /** Replaces the current VMs with VMs of 64 MiB without an operating system. */
  async useSmallVms(count: number): Promise<void> {
    const before = this.#vms;
    this.#vms = Array.from({ length: count }, (_, at) => `small${at + 1}`);
    const removals = before
      .filter((vm) => !this.#vms.includes(vm))
      .map((vm) => `virsh destroy ${vm}; virsh undefine ${vm}`);
    const creations = this.#vms.filter((vm) => !before.includes(vm)).map(creationOf);
    await this.#run(`ssh kvm${this.#source} sh -e <<'END'\n${[...removals, ...creations].join("\n")}\nEND`);
  }

  /** These three methods return the duration of the whole command in milliseconds. */
  async byVirsh(atOnce: number): Promise<number> {
    const target = `--desturi qemu+ssh://kvm${this.#target}/system --migrateuri tcp://10.0.20.1${this.#target}`;
    const virsh = `virsh -c qemu+ssh://kvm${this.#source}/system migrate --live --persistent --undefinesource ${target} --domain`;
    return await this.#moveAll(`echo ${this.#vms.join(" ")} | xargs -n1 -P${atOnce} ${virsh}`);
  }

  async migrate(): Promise<number> {
    return await this.#moveAll(`trunkline migrate ${this.#vms.join(" ")} --to kvm${this.#target}`);
  }

  async evacuate(): Promise<number> {
    const host = `kvm${this.#source}`;
    const wallMs = await this.#moveAll(`trunkline host maintenance enter ${host}`);
    await this.#run(`trunkline host maintenance exit ${host}`);
    return wallMs;
  }

  get #target(): number {
    return 3 - this.#source;
  }

  async #moveAll(command: string): Promise<number> {
    const wallMs = Number(await this.#run(`began=$(date +%s%3N); ${command} >&2; echo $(($(date +%s%3N) - began))`));
    const running = (await this.#run(`ssh -n kvm${this.#target} virsh list --state-running --name`)).split("\n");
    if (this.#vms.some((vm) => !running.includes(vm)))
      throw new TrunklineError("lab.failed", `not all VMs run on kvm${this.#target} after: ${command}`);
    this.#source = this.#target;
    await sleep(limits.restMs, undefined, { signal: this.#signal });
    return wallMs;
  }

  async #run(script: string): Promise<string> {
    const command = [...this.#lab.machineCommand("client"), "sh", "-ec", `exec </dev/null; ${script}`];
    return (await runCommand(command, this.#signal, limits.commandMs)).stdout;
  }
}

const creationOf = (vm: string): string => `qemu-img create -q -f qcow2 /srv/vms/${vm}.qcow2 16M
virsh define /dev/stdin <<XML
<domain type='qemu'><name>${vm}</name><memory unit='MiB'>64</memory><os><type arch='x86_64' machine='pc'>hvm</type></os>
<devices><emulator>/usr/bin/qemu-system-x86_64</emulator><controller type='usb' model='none'/>
<disk type='file'><driver name='qemu' type='qcow2'/><source file='/srv/vms/${vm}.qcow2'/><target dev='vda' bus='virtio'/></disk>
<interface type='bridge'><source bridge='br-vm'/><model type='virtio'/><rom enabled='no'/></interface></devices></domain>
XML
virsh start ${vm}`;
