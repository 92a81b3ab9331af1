/**
 * Random days and nights of a cluster in which load balancing, standby and failover are automatic: maintenance, failures,
 * lost VLANs, backups, virsh and killed controllers. The same story runs on simulated hosts and on libvirt. Its observer
 * looks at the VMs' processes and the hosts' power, and asks the controller only for its verdict.
 *
 * - `twice`: a VM stays on two hosts for longer than a migration takes.
 * - `down`, `not-evacuated`: a VM does not run, or stays on a host in maintenance, although another host could take it.
 * - `broken-promise`: the failover verdict was good, but a VM of the host that then failed did not restart.
 * - `cut-off`: a VM is on a host without its VLAN.
 * - `backup`: a VM moves during its backup.
 * - `flapping`: while nothing changes, a VM returns to a host, or a host's power changes three times.
 */
import type { SeededRandom } from "@trunkline/simulator";

export interface LifeSite {
  readonly hosts: readonly string[];
  readonly hostMemoryMiB: number;
  readonly vms: readonly { readonly name: string; readonly memoryMiB: number }[];
  /** Members of the must rules. */
  readonly apart: readonly string[];
  readonly together: readonly string[];
  /** Lets about five seconds pass. */
  tick(): Promise<void>;
  /** Returns the hosts with a process of the VM. */
  hostsOf(vm: string): Promise<readonly string[]>;
  isOn(host: string): boolean;
  setPower(host: string, isOn: boolean): Promise<void>;
  setBusy(isBusy: boolean): Promise<void>;
  setVlan(host: string, isPresent: boolean): Promise<void>;
  setBackup(vm: string, host: string, isRunning: boolean): Promise<void>;
  useVirsh(vm: string, host: string): Promise<void>;
  setMaintenance(host: string, isWanted: boolean): Promise<void>;
  restartController(): Promise<void>;
  isProtected(): Promise<boolean>;
}

export interface LifeLog {
  event(kind: string, detail: string): void;
  violate(law: string, message: string): void;
}

const ticks = { period: 16, backup: 8, recovery: 180, migration: 24, notice: 3 } as const;

export class ClusterLife {
  readonly #site: LifeSite;
  readonly #random: SeededRandom;
  readonly #log: LifeLog;
  readonly #places = new Map<string, readonly string[]>();
  readonly #ticksTwice = new Map<string, number>();
  #withoutVlan: string | undefined;

  constructor(site: LifeSite, random: SeededRandom, log: LifeLog) {
    this.#site = site;
    this.#random = random;
    this.#log = log;
  }

  async live(periods: number): Promise<void> {
    for (let period = 0; period < periods; period += 1) {
      const isDay = this.#chance(0.3);
      this.#log.event(isDay ? "day" : "night", "");
      await this.#site.setBusy(isDay);
      await this.#steadyPeriod();
      if (this.#chance(0.3)) await this.#useVirsh();
      const hosts = this.#site.hosts.filter((host) => this.#vmsOn(host).length > 0);
      const host = hosts[this.#random.below(hosts.length)] ?? "";
      await (this.#chance(0.5) ? this.#maintain(host) : this.#fail(host));
      if (this.#withoutVlan !== undefined) await this.#site.setVlan(this.#withoutVlan, true);
      this.#withoutVlan = undefined;
      await this.#expectNone("down", "does not run after all repairs", () =>
        this.#site.vms.flatMap(({ name }) => (this.#places.get(name)?.length === 1 ? [] : [name])),
      );
    }
  }

  async #steadyPeriod(): Promise<void> {
    const histories = new Map<string, string[]>();
    const note = (subject: string, state: string): void => {
      const history = histories.get(subject) ?? [];
      if (history.at(-1) !== state) histories.set(subject, [...history, state]);
    };
    await this.#pass(ticks.period, () => {
      for (const [vm, [host, other]] of this.#places) if (host !== undefined && other === undefined) note(vm, host);
      for (const host of this.#site.hosts) note(host, this.#site.isOn(host) ? "on" : "off");
      return false;
    });
    for (const [subject, history] of histories)
      if (this.#places.has(subject) ? new Set(history).size < history.length : history.length > 3)
        this.#log.violate("flapping", `${subject}: ${history.join(", ")}`);
  }

  async #useVirsh(): Promise<void> {
    const [vm = "", [host, other] = []] = [...this.#places][this.#random.below(this.#places.size)] ?? [];
    if (host === undefined || other !== undefined) return;
    this.#log.event("virsh", vm);
    await this.#site.useVirsh(vm, host);
    await this.#pass(ticks.notice);
  }

  async #maintain(host: string): Promise<void> {
    await this.#loseVlan();
    const saved = this.#chance(0.4) ? this.#vmsOn(host).find((vm) => this.#places.get(vm)?.length === 1) : undefined;
    if (saved !== undefined) {
      this.#log.event("backup", saved);
      await this.#site.setBackup(saved, host, true);
    }
    this.#log.event("maintenance", host);
    await this.#site.setMaintenance(host, true);
    await this.#killController();
    if (saved !== undefined) {
      await this.#pass(ticks.backup);
      if (this.#vmsOn(host).includes(saved)) await this.#site.setBackup(saved, host, false);
      else this.#log.violate("backup", `${saved} left ${host} during its backup`);
    }
    await this.#expectNone("not-evacuated", `stays on ${host}`, () =>
      this.#vmsOn(host).filter((vm) => this.#hasPlace(vm, host)),
    );
    await this.#site.setMaintenance(host, false);
  }

  async #fail(host: string): Promise<void> {
    await this.#loseVlan();
    const isProtected = await this.#site.isProtected();
    this.#log.event(isProtected ? "failure after a good verdict" : "failure", host);
    await this.#site.setPower(host, false);
    await this.#killController();
    await this.#expectNone(isProtected ? "broken-promise" : "down", `did not restart after ${host} failed`, () =>
      [...this.#places].flatMap(([vm, hosts]) =>
        hosts.length === 0 && (isProtected || this.#hasPlace(vm, host)) ? [vm] : [],
      ),
    );
    await this.#site.setPower(host, true);
  }

  /** Only a host that is off loses its VLAN, so that no VM is on its way there. */
  async #loseVlan(): Promise<void> {
    const asleep = this.#site.hosts.find((host) => !this.#site.isOn(host));
    if (asleep === undefined) return;
    this.#log.event("host in standby", asleep);
    if (!this.#chance(0.3)) return;
    this.#log.event("lost VLAN", asleep);
    this.#withoutVlan = asleep;
    await this.#site.setVlan(asleep, false);
  }

  async #killController(): Promise<void> {
    if (!this.#chance(0.3)) return;
    await this.#pass(this.#random.below(ticks.backup));
    this.#log.event("killed controller", "");
    await this.#site.restartController();
  }

  /** True if a host other than `lost`, awake or not, has the VLAN and room for the VM, and the rules allow it. */
  #hasPlace(vm: string, lost: string): boolean {
    const { hosts, vms, apart, together, hostMemoryMiB } = this.#site;
    const group = together.includes(vm) ? together : [vm];
    return hosts.some((host) => {
      const present = this.#vmsOn(host).filter((other) => other !== vm);
      const neededMiB = vms.reduce(
        (sum, { name, memoryMiB }) => sum + ([...present, ...group].includes(name) ? memoryMiB : 0),
        0,
      );
      return (
        host !== lost &&
        host !== this.#withoutVlan &&
        neededMiB <= hostMemoryMiB &&
        !(
          group.some((one) => apart.includes(one)) &&
          present.some((other) => apart.includes(other) && !group.includes(other))
        ) &&
        group.every((one) => this.#places.get(one)?.every((place) => place === host || place === lost) === true)
      );
    });
  }

  async #expectNone(law: string, text: string, find: () => readonly string[]): Promise<void> {
    await this.#pass(ticks.recovery, () => find().length === 0);
    for (const vm of find()) this.#log.violate(law, `${vm} ${text}`);
  }

  async #pass(count: number, isDone: () => boolean = () => false): Promise<void> {
    for (let tick = 0; tick < count; tick += 1) {
      await this.#site.tick();
      for (const { name } of this.#site.vms) {
        const hosts = await this.#site.hostsOf(name);
        const twice = hosts.length > 1 ? (this.#ticksTwice.get(name) ?? 0) + 1 : 0;
        if (twice === ticks.migration) this.#log.violate("twice", `${name} is on ${hosts.join(" and ")}`);
        if (hosts.some((host) => host === this.#withoutVlan))
          this.#log.violate("cut-off", `${name} is on ${this.#withoutVlan}`);
        this.#ticksTwice.set(name, twice);
        this.#places.set(name, hosts);
      }
      if (isDone()) return;
    }
  }

  #vmsOn(host: string): readonly string[] {
    return [...this.#places].flatMap(([vm, hosts]) => (hosts.includes(host) ? [vm] : []));
  }

  #chance(share: number): boolean {
    return this.#random.next() < share;
  }
}
