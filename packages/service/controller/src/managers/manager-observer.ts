/**
 * Keeps the reading of one manager up to date.
 *
 * 1. Runs one reading at a time, each with a timeout.
 * 2. Keeps the last reading while the manager is silent or has no quorum.
 * 3. Stores the names of the hosts and the addresses of the other nodes, so that a later process knows them at once.
 */
import { hintOf, managerProductNames, messageOf } from "@trunkline/model";
import type { HostName, ManagerReading } from "@trunkline/model";
import type {
  AddedManager,
  Clock,
  ManagedCluster,
  Manager,
  ManagerSilence,
  Managers,
  ServiceLog,
} from "@trunkline/ports";
import { haPartners } from "@trunkline/migration";
import { withoutTakenNames } from "./taken-names.ts";
import type { TakenNames } from "./taken-names.ts";
import { ClusterLogins } from "./cluster-logins.ts";

export const managerLimits = {
  /** Time between two readings. Proxmox VE refreshes its values every ten seconds. */
  intervalMs: 10_000,
  readingMs: 45_000,
} as const;

export interface ManagerObserverOptions extends Managers {
  readonly clock: Clock;
  readonly log: ServiceLog;
  readonly taken: () => TakenNames;
  /** Replaces changes that were not applied. */
  readonly applied: (reading: ManagerReading) => ManagerReading;
  /** Called after each reading or failure. Must not throw. */
  readonly onChange: () => void;
}

export class ManagerObserver implements ManagedCluster {
  added: AddedManager;
  reading: ManagerReading | undefined;
  silence: ManagerSilence | undefined;
  readonly logins: ClusterLogins | undefined;
  readonly #options: ManagerObserverOptions;
  readonly #abortController = new AbortController();
  readonly #fresh: string[] = [];
  #manager: Manager | undefined;
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;

  constructor(added: AddedManager, options: ManagerObserverOptions) {
    this.added = added;
    this.#options = options;
    const [{ sshUser: user }, { clock, log, connector }] = [added, options];
    const open = connector.openNode?.bind(connector);
    this.logins =
      user === undefined || open === undefined
        ? undefined
        : new ClusterLogins({ user, open, clock, log, reading: () => this.reading });
  }

  manager(): Manager {
    const { connector, registry } = this.#options;
    return (this.#manager ??= connector.open(this.added.access, registry.login(this.added.name)));
  }

  async refresh(vm?: string): Promise<void> {
    const known = this.reading?.vms.find(({ key }) => key === vm);
    const partners = this.reading && known && haPartners(this.reading, known);
    if (vm !== undefined) this.#fresh.push(vm, ...(partners ?? []).map(({ key }) => key));
    if (this.#running === undefined) return await this.poll();
    this.#next ??= this.#running.then(async () => {
      this.#next = undefined;
      await this.poll();
    });
    await this.#next;
  }

  /** Like `refresh`, but a running reading is enough. */
  async poll(): Promise<void> {
    this.#running ??= this.#read().finally(() => {
      this.#running = undefined;
    });
    await this.#running;
  }

  async close(): Promise<void> {
    this.#abortController.abort();
    await Promise.all([this.#running, this.#next, this.logins?.close()]);
    await this.#manager?.close();
  }

  async #read(): Promise<void> {
    const { clock, onChange } = this.#options;
    const since = clock.timestamp();
    const deadline = clock.deadline(managerLimits.readingMs);
    if (this.#abortController.signal.aborted) return;
    try {
      const reading = await this.manager().read(
        AbortSignal.any([deadline, this.#abortController.signal]),
        this.#fresh.splice(0),
      );
      if (this.#abortController.signal.aborted) return;
      this.#take(withoutTakenNames(reading, this.added.name, this.#options.taken()), since);
    } catch (error) {
      if (this.#abortController.signal.aborted) return;
      const why = deadline.aborted
        ? `no complete answer within ${managerLimits.readingMs / 1_000} s`
        : messageOf(error);
      this.#silent({ since, why, hint: hintOf(error) });
    }
    onChange();
  }

  #take(reading: ManagerReading, since: string): void {
    if (reading.hasQuorum) {
      if (this.silence !== undefined) this.#options.log.info(`the manager ${this.added.name} answers again`);
      this.silence = undefined;
    } else {
      const why = `the node of ${managerProductNames[reading.product]} that answers has no quorum`;
      this.#silent({ since, why, hint: "Check the cluster on a node with: pvecm status" });
      if (this.reading !== undefined) return;
    }
    this.reading = this.#options.applied(reading);
    this.logins?.prune();
    this.#remember(
      reading.hosts.map(({ name }) => name),
      reading.peers,
    );
  }

  #silent(silence: ManagerSilence): void {
    if (this.silence === undefined)
      this.#options.log.warn(`the data of the manager ${this.added.name} is not current: ${silence.why}`);
    this.silence = { ...silence, since: this.silence?.since ?? silence.since };
  }

  #remember(hosts: readonly HostName[], peers: ManagerReading["peers"]): void {
    const { registry, log } = this.#options;
    const { name, access, addedAt } = this.added;
    const added = { ...this.added, hosts, access: peers.length === 0 ? access : { ...access, peers } };
    if (JSON.stringify(added) === JSON.stringify(this.added)) return;
    this.added = added;
    try {
      // Another process may have removed or replaced the manager.
      if (registry.list().some((one) => one.name === name && one.addedAt === addedAt))
        registry.put(added, registry.login(name));
    } catch (error) {
      log.warn(`could not store the hosts of the manager ${name}: ${messageOf(error)}`);
    }
  }
}
