import {
  TrunklineError,
  commandLine,
  countText,
  hasOwnNames,
  hostName,
  namesOfHost,
  withMigrationSettings,
} from "@trunkline/model";
import type {
  HostMigrationSettings,
  HostName,
  HostObservation,
  HostProfile,
  InventoryHost,
  NameChanges,
  RememberedNames,
  Snapshot,
} from "@trunkline/model";
import type { HostIdentity, Store, ServiceLog } from "@trunkline/ports";
import { isSameDaemon, parseHost } from "@trunkline/config";
import { readHostProfile } from "../discovery/host-profile.ts";
import type { Collector } from "./collector.ts";
import { knownHost } from "./first-survey.ts";
import { isSameHost } from "./same-host.ts";
import { noShell, sharedLimits } from "@trunkline/ports";
import type { NewHost } from "../plane/control-plane.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { changedNames, verifyNames } from "./change-names.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { untilSilent } from "../knowledge/silent-hosts.ts";

export interface HostControllerOptions {
  readonly world: InformedWorld;
  readonly store: Store;
  readonly moves: { readonly unfinished: UnfinishedMoves };
  readonly collector: Collector;
  readonly log: ServiceLog;
}

export class HostController {
  readonly #options: HostControllerOptions;

  #lastCall: Promise<unknown> = Promise.resolve();
  readonly #identities = new Map<HostName, HostIdentity>();
  /** Pairs of hosts that have the same UUID but are different machines. */
  readonly #different = new Set<string>();

  constructor(options: HostControllerOptions) {
    this.#options = options;
  }

  async add(wanted: NewHost, by: string, signal: AbortSignal): Promise<HostObservation> {
    const { name: given, ...rest } = wanted;
    const provisional = parseHost({ ...rest, name: given ?? nameless });
    this.#refuseKnown(given, provisional.uri);
    const identity = await this.#identify(provisional, signal);
    const name = given ?? hostName(identity.hostname.split(".")[0] ?? identity.hostname);
    await this.inTurn(async () => await this.#takeIn(parseHost({ ...rest, name }), identity, by, signal));
    await this.#options.collector.refreshHosts([name], signal);
    return this.observationOf(name);
  }

  /** Hosts are added and changed one at a time, so that each change sees the result of the one before. */
  async inTurn(change: () => Promise<void>): Promise<void> {
    const turn = this.#lastCall.then(change);
    this.#lastCall = turn.catch(() => undefined);
    await turn;
  }

  /** @throws host.unknown; host.declared with this hint. */
  added(name: HostName, hint: string): InventoryHost {
    const { world } = this.#options;
    world.hypervisor(name);
    const known = world.inventory.hosts.find((host) => host.name === name);
    if (known !== undefined && !world.declared.has(name)) return known;
    throw new TrunklineError("host.declared", `${name} is defined in the inventory file`, { hint });
  }

  /** The host must have the address, because it may be fenced if other hosts get no answer there. */
  async setMigrationAddress(name: HostName, address: string, signal: AbortSignal): Promise<void> {
    const { world, store } = this.#options;
    const changed = (): InventoryHost => {
      const known = this.added(name, "Set migration.address in that file, and restart the controller.");
      return parseHost({ ...known, migration: { ...known.migration, address } });
    };
    const wanted = changed().migration?.address ?? address;
    const network = await world.network(name)?.configuration(signal);
    if (network === undefined)
      throw new TrunklineError("host.failed", `the addresses of ${name} are unknown: ${noShell}`);
    const own = network.devices.flatMap((device) =>
      device.name === "lo" ? [] : device.addresses.map((one) => one.address),
    );
    if (!own.includes(wanted))
      throw new TrunklineError("host.invalid", `${name} does not have the address ${wanted}`, {
        hint: `Use one of its addresses: ${own.join(", ")}`,
      });
    await this.inTurn(async () => {
      const host = changed();
      await store.intents.putHost(host);
      await world.attach(host);
    });
  }

  async setMigrationSettings(name: HostName, changes: HostMigrationSettings): Promise<void> {
    const { world, store } = this.#options;
    await this.inTurn(async () => {
      const known = this.added(
        name,
        "Change the host in that file, and restart the controller: trunkline help inventory",
      );
      const host = parseHost(withMigrationSettings(known, changes));
      await store.intents.putHost(host);
      await world.attach(host);
    });
  }

  names(host: HostName): RememberedNames {
    const { world } = this.#options;
    world.hypervisor(host);
    return { host, isDeclared: world.declared.has(host), ...namesOfHost(world.inventory, host) };
  }

  async setNames(name: HostName, changes: NameChanges, signal: AbortSignal): Promise<void> {
    const { world, store } = this.#options;
    const hint = "Set `names` of the host in that file, and restart the controller: trunkline help other-names";
    this.added(name, hint);
    const verified = await verifyNames(world, name, changes, signal);
    await this.inTurn(async () => {
      const { names: before = {}, ...known } = this.added(name, hint);
      const names = changedNames(name, before, verified);
      const host = parseHost(hasOwnNames(names) ? { ...known, names } : known);
      await store.intents.putHost(host);
      await world.attach(host);
    });
  }

  async refresh(signal: AbortSignal): Promise<Snapshot> {
    const { collector } = this.#options;
    await collector.refresh(signal);
    await this.leaveOutDuplicates(signal);
    return collector.current();
  }

  /**
   * Detaches hosts that are listed twice, because their memory and VMs would count twice. Keeps the first entry of the
   * inventory; added hosts come last.
   */
  async leaveOutDuplicates(signal: AbortSignal): Promise<void> {
    const { world, moves, log } = this.#options;
    const byUuid = new Map<string, HostObservation[]>();
    for (const host of this.#options.collector.current().hosts) {
      if (host.figures === null || host.reach.kind !== "up") continue;
      const sameUuid = byUuid.get(host.figures.hostUuid) ?? [];
      byUuid.set(host.figures.hostUuid, [...sameUuid, host]);
      for (const first of sameUuid) {
        const pair = [first.uri, host.uri].join(" ");
        const isInMove = moves.unfinished.all().some(({ source, target }) => [source, target].includes(host.name));
        if (isInMove || this.#different.has(pair)) continue;
        if (!isSameHost(await this.#identityOf(first.name, signal), await this.#identityOf(host.name, signal))) {
          this.#different.add(pair);
          continue;
        }
        const remedy = world.declared.has(host.name)
          ? "Remove one of the two entries from the inventory"
          : `Remove it with: ${commandLine`trunkline host remove ${host.name}`}`;
        log.warn(`${host.name} is ignored, because it is the same host as ${first.name}. ${remedy}`);
        await world.detach(host.name);
        break;
      }
    }
  }

  async #takeIn(host: InventoryHost, identity: HostIdentity, by: string, signal: AbortSignal): Promise<void> {
    const { world, store } = this.#options;
    // Another request may have added the host in the meantime.
    this.#refuseKnown(host.name, host.uri);
    await this.#refuseDuplicate(host, identity, signal);
    this.#identities.set(host.name, identity);
    await store.intents.putHost(host);
    await world.attach(host);
    await store.events.append({ kind: "host", host: host.name, change: "added", by });
  }

  /** @throws host.unknown, host.declared, host.busy. */
  async refuseRemoval(name: HostName): Promise<void> {
    const { world, store, moves } = this.#options;
    const added = await store.intents.hosts();
    const isAdded = added.some((host) => host.name === name);
    // A duplicate host is stored but not attached.
    if (!isAdded) world.hypervisor(name);
    if (!isAdded || world.declared.has(name))
      throw new TrunklineError("host.declared", `${name} is defined in the inventory file. Remove it there`);
    const involved = moves.unfinished.all().filter((request) => request.source === name || request.target === name);
    if (involved.length > 0)
      throw new TrunklineError(
        "host.busy",
        `${countText(involved.length, "migration")} from or to ${name} must end first`,
        {
          details: { moves: involved.map((request) => request.id) },
        },
      );
    const disks = (await store.disks.unfinishedMoves()).filter(({ request }) => request.host === name);
    if (disks.length > 0)
      throw new TrunklineError("host.busy", `${countText(disks.length, "disk move")} on ${name} must end first`, {
        details: { moves: disks.map(({ request }) => request.id) },
      });
    const restarts = await store.intents.restarts();
    const waiting = restarts.filter(
      ({ phase, from, target }) => phase !== "running" && (from === name || target === name),
    );
    if (waiting.length > 0)
      throw new TrunklineError(
        "host.busy",
        `waiting for a restart on another host: ${waiting.map((vm) => vm.name).join(", ")}`,
        {
          hint: "Show the reason with: trunkline failover status. Cancel a restart that is not needed with: trunkline failover cancel VM",
        },
      );
  }

  async remove(name: HostName, by: string): Promise<void> {
    const { world, store } = this.#options;
    await this.refuseRemoval(name);
    await store.intents.removeHost(name);
    await world.detach(name);
    this.#identities.delete(name);
    await store.events.append({ kind: "host", host: name, change: "removed", by });
  }

  async profile(name: HostName, signal: AbortSignal): Promise<HostProfile> {
    const { world } = this.#options;
    world.hypervisor(name);
    return await readHostProfile(untilSilent(world), name, signal);
  }

  observationOf(name: HostName): HostObservation {
    const observed = this.#options.collector.current().hosts.find((host) => host.name === name);
    if (observed === undefined) throw new TrunklineError("host.unknown", `there is no host ${name}`);
    return observed;
  }

  async #identify(host: InventoryHost, signal: AbortSignal): Promise<HostIdentity> {
    const { world } = this.#options;
    const bounded = AbortSignal.any([signal, world.clock.deadline(sharedLimits.identifyMs)]);
    const name = host.name === nameless ? hostName(host.uri) : host.name;
    return await world.identify({ ...host, name }, bounded);
  }

  /** If the host does not answer, returns its last observed identity. */
  async #identityOf(name: HostName, signal: AbortSignal): Promise<HostIdentity> {
    const host = this.#options.world.inventory.hosts.find((known) => known.name === name);
    const { hostname = name, hostUuid = "" } = this.observationOf(name).figures ?? {};
    if (host === undefined) return { hostname, hostUuid };
    return await this.#identify(host, signal).catch(() => ({ hostname, hostUuid }));
  }

  async #refuseDuplicate({ uri }: InventoryHost, identity: HostIdentity, signal: AbortSignal): Promise<void> {
    const { world, collector } = this.#options;
    const observed = new Map(collector.current().hosts.map(({ name, figures }) => [name, figures?.hostUuid]));
    for (const host of world.inventory.hosts) {
      const added = this.#identities.get(host.name);
      if ((added?.hostUuid ?? observed.get(host.name)) !== identity.hostUuid) continue;
      if (!isSameHost(added ?? (await this.#identityOf(host.name, signal)), identity)) continue;
      throw new TrunklineError(
        "host.exists",
        `${uri} is the existing host ${host.name}: both have the UUID ${identity.hostUuid}`,
        {
          details: { host: host.name, uri: host.uri, hostUuid: identity.hostUuid },
        },
      );
    }
  }

  #refuseKnown(name: HostName | undefined, uri: string): void {
    const known = knownHost(this.#options.world.inventory.hosts, { name, uri });
    if (known === undefined) return;
    const what = isSameDaemon(known.uri, uri)
      ? `${uri} is the existing host ${known.name}`
      : `a host named ${known.name} already exists, at ${known.uri}`;
    throw new TrunklineError("host.exists", what, { details: { host: known.name, uri: known.uri } });
  }
}

const nameless = "nameless";
