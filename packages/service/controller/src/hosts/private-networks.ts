/** Finds the running VMs that share a network which ends at their host. A rule keeps each such group together. */
import { lacksUplink, unknown, known } from "@trunkline/migration";
import { grouped, holdsMemory } from "@trunkline/model";
import type { HostName, Rule, Snapshot, VmObservation } from "@trunkline/model";
import type { HostLink } from "@trunkline/ports";
import { privateNetworkRule } from "@trunkline/scheduler";
import { tryRead } from "../concurrency/try-read.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { bridgesOf } from "../network/host-bridges.ts";

const limits = {
  readMs: 5_000,
  /** A younger reading is not repeated, because an evacuation asks before each step. */
  freshMs: 10_000,
} as const;

export class PrivateNetworks {
  readonly #world: InformedWorld;
  #rules: readonly Rule[] = [];
  #hosts = new Map<HostName, readonly Rule[]>();

  constructor(world: InformedWorld) {
    this.#world = world;
  }

  /** The same array until a group changes. */
  get rules(): readonly Rule[] {
    return this.#rules;
  }

  /** Reads the devices of the hosts with several VMs again. Never rejects. */
  async read(snapshot: Snapshot): Promise<void> {
    const { knowledge, clock } = this.#world;
    const isOld = (host: HostName): boolean =>
      !(Date.parse(clock.timestamp()) - Date.parse(knowledge.readings.get(host)?.readAt ?? "") < limits.freshMs);
    const vms = grouped(snapshot.vms.filter(holdsMemory), ({ host }) => host);
    await Promise.all(
      snapshot.hosts.map(async ({ name, reach }) => {
        const isDue = reach.kind === "up" && (vms.get(name)?.length ?? 0) > 1 && isOld(name);
        const links = isDue ? this.#world.network(name)?.links(clock.deadline(limits.readMs)) : undefined;
        if (links !== undefined) knowledge.recordLinks(name, await tryRead(links));
      }),
    );
    this.update(snapshot);
  }

  /** Uses the last readings. VMs that have already left a host in maintenance stay in its groups, so that the others follow. */
  update({ hosts, vms }: Snapshot): void {
    const ofHost = grouped(vms.filter(holdsMemory), ({ host }) => host);
    this.#hosts = new Map(
      hosts.map(({ name, maintenance }) => {
        const own = ofHost.get(name) ?? [];
        const before = maintenance === "no" ? [] : (this.#hosts.get(name) ?? []);
        const kept = before.filter((rule) => rule.vms.some(({ id }) => own.some((vm) => vm.id === id)));
        const found = rulesOf(name, this.#world.knowledge.readings.get(name)?.links ?? [], own);
        return [name, [...kept, ...found.filter((rule) => !kept.some((other) => other.name === rule.name))]];
      }),
    );
    const rules = [...this.#hosts.values()].flat();
    if (JSON.stringify(rules) !== JSON.stringify(this.#rules)) this.#rules = rules;
  }
}

/** libvirt gives a tap device the address of its NIC, except for the first byte. */
function rulesOf(host: HostName, links: readonly HostLink[], vms: readonly VmObservation[]): readonly Rule[] {
  if (vms.length < 2) return [];
  const taps = grouped(
    links.filter(({ kind }) => kind === "tun"),
    ({ master }) => master,
  );
  const { bridges } = bridgesOf(host, unknown("only Linux bridges are read"), known(links), []);
  return bridges.filter(lacksUplink).flatMap(({ name }) => {
    const addresses = new Set(taps.get(name)?.map(({ mac }) => mac?.slice(2)));
    const members = vms.filter(({ macs }) => macs.some((mac) => addresses.has(mac.slice(2))));
    return members.length < 2 ? [] : [privateNetworkRule(host, name, members)];
  });
}
