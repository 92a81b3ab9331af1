/** Finds the running VMs that share a network which ends at their host, or isolated ports. A rule keeps each such group together. */
import { lacksUplink, unknown, known } from "@trunkline/migration";
import { holdsMemory } from "@trunkline/model";
import type { HostName, Rule, Snapshot, VmId, VmObservation } from "@trunkline/model";
import { msSince } from "@trunkline/ports";
import type { HostLink } from "@trunkline/ports";
import { isolatedPortsOf, privateNetworkRule } from "@trunkline/scheduler";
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
  readonly #evacuatedFrom: (host: HostName) => readonly VmId[];
  #rules: readonly Rule[] = [];
  #hosts = new Map<HostName, readonly Rule[]>();

  /** @param evacuatedFrom returns the VMs of the host's evacuation, also those that have left. */
  constructor(world: InformedWorld, evacuatedFrom: (host: HostName) => readonly VmId[]) {
    this.#world = world;
    this.#evacuatedFrom = evacuatedFrom;
  }

  /** The same array until a group changes. */
  get rules(): readonly Rule[] {
    return this.#rules;
  }

  /** Reads the devices of the hosts again whose VMs may form a group. Never rejects. */
  async read(snapshot: Snapshot): Promise<void> {
    const { knowledge, clock } = this.#world;
    const isOld = (host: HostName): boolean =>
      !(msSince(clock, knowledge.readings.get(host)?.readAt ?? "") < limits.freshMs);
    const groups = [...this.#candidates(snapshot).values()].filter((vms) => vms.length > 1);
    const used = new Set(groups.flat().map(({ host }) => host));
    await Promise.all(
      snapshot.hosts.map(async ({ name, reach }) => {
        const isDue = reach.kind === "up" && used.has(name) && isOld(name);
        const links = isDue ? this.#world.network(name)?.links(clock.deadline(limits.readMs)) : undefined;
        if (links !== undefined) knowledge.recordLinks(name, await tryRead(links));
      }),
    );
    this.update(snapshot);
  }

  /** Uses the last readings. VMs that have already left a host in maintenance stay in its groups, so that the others follow. */
  update(snapshot: Snapshot): void {
    const candidates = this.#candidates(snapshot);
    const linksOf = (host: HostName): readonly HostLink[] => this.#world.knowledge.readings.get(host)?.links ?? [];
    this.#hosts = new Map(
      snapshot.hosts.map(({ name, maintenance }) => {
        const vms = candidates.get(name) ?? [];
        const isOfHost = (rule: Rule): boolean =>
          rule.vms.some(({ id }) => vms.some((vm) => vm.id === id && vm.host === name));
        // The reading of a target may be older than the arrival of a VM.
        const kept = maintenance === "no" ? [] : (this.#hosts.get(name) ?? []).filter(isOfHost);
        const found = rulesOf(name, vms, linksOf).filter(isOfHost);
        const rules = Map.groupBy([...kept, ...found], (rule) => rule.name).values();
        return [
          name,
          [...rules].flatMap((same) => same.toSorted((one, other) => other.vms.length - one.vms.length)[0] ?? []),
        ];
      }),
    );
    const rules = [...this.#hosts.values()].flat();
    if (JSON.stringify(rules) !== JSON.stringify(this.#rules)) this.#rules = rules;
  }

  /** Returns the VMs of each host, with those that have left it while others are still to follow. */
  #candidates({ hosts, vms }: Snapshot): ReadonlyMap<HostName, readonly VmObservation[]> {
    const active = vms.filter(holdsMemory);
    const ofHost = Map.groupBy(active, ({ host }) => host);
    return new Map(
      hosts.map(({ name, maintenance }) => {
        const own = ofHost.get(name) ?? [];
        if (maintenance === "no" || own.length === 0) return [name, own];
        const away = new Set(this.#evacuatedFrom(name));
        return [name, [...own, ...active.filter(({ id, host }) => host !== name && away.has(id))]];
      }),
    );
  }
}

function rulesOf(
  host: HostName,
  vms: readonly VmObservation[],
  linksOf: (host: HostName) => readonly HostLink[],
): readonly Rule[] {
  if (vms.length < 2) return [];
  const members = [...Map.groupBy(vms, (vm) => vm.host)].flatMap(([on, own]) => membersOn(on, linksOf(on), own));
  return [...Map.groupBy(members, ({ bridge }) => bridge)].flatMap(([bridge, same]) =>
    same.length < 2
      ? []
      : privateNetworkRule(
          host,
          bridge,
          same.map(({ vm }) => vm),
        ),
  );
}

/** libvirt gives a tap device the address of its NIC, except for the first byte. */
function membersOn(
  host: HostName,
  links: readonly HostLink[],
  vms: readonly VmObservation[],
): readonly { readonly bridge: string; readonly vm: VmObservation }[] {
  const taps = Map.groupBy(
    links.filter(({ kind }) => kind === "tun"),
    ({ master }) => master,
  );
  const { bridges } = bridgesOf(host, unknown("only Linux bridges are read"), known(links), []);
  return bridges.flatMap((one) => {
    const isPrivate = lacksUplink(one);
    const ports = (taps.get(one.name) ?? []).filter(({ isIsolated }) => isPrivate || isIsolated === true);
    if (ports.length === 0) return [];
    const bridge = isPrivate ? one.name : isolatedPortsOf(one.name);
    const addresses = new Set(ports.map(({ mac }) => mac?.slice(2)));
    return vms.filter(({ macs }) => macs.some((mac) => addresses.has(mac.slice(2)))).map((vm) => ({ bridge, vm }));
  });
}
