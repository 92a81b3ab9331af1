/**
 * Finds the services that hosts provide to other machines. Plans use cached answers; a power-off requires a new one.
 */
import { known, unknown, whyUnknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { HostName, HostServices, Snapshot } from "@trunkline/model";
import { whatHostServes } from "@trunkline/scheduler";
import type { HostAnswers } from "@trunkline/scheduler";
import type { MachineNetwork, ServiceFacts, World } from "@trunkline/ports";
import { noShell } from "@trunkline/ports";
import { vmsWithMemory } from "../state/vms-with-memory.ts";

const limits = {
  servicesAgeMs: 600_000,
  servicesAskedAtOnce: 8,
  /** Maximum time that a plan waits for all answers. */
  servicesPlanMs: 20_000,
} as const;

interface DatedServices {
  readonly atMs: number;
  readonly harmless: readonly string[];
  readonly services: HostServices;
}

export class HostServicesReader {
  readonly #world: World;
  readonly #snapshot: () => Snapshot;
  readonly #harmless: () => readonly string[];
  readonly #known = new Map<HostName, DatedServices>();

  constructor(world: World, snapshot: () => Snapshot, harmless: () => readonly string[]) {
    this.#harmless = harmless;
    this.#world = world;
    this.#snapshot = snapshot;
  }

  of(host: HostName): HostServices {
    if (this.#isStatedToServeNothing(host)) return { kind: "nothing" };
    return (
      this.#known.get(host)?.services ?? { kind: "unknown", why: "the services of the host have not been checked yet" }
    );
  }

  /** Returns after `limits.servicesPlanMs` at the latest. */
  async refresh(hosts: readonly HostName[], signal: AbortSignal): Promise<void> {
    const { clock } = this.#world;
    const oldestMs = clock.nowMs() - limits.servicesAgeMs;
    const due = hosts.filter((host) => {
      const last = this.#known.get(host);
      return last === undefined || last.atMs < oldestMs || last.harmless.join() !== this.#harmless().join();
    });
    if (due.length === 0) return;
    const bounded = AbortSignal.any([signal, clock.deadline(limits.servicesPlanMs)]);
    const askNext = async (): Promise<void> => {
      for (let host = due.shift(); host !== undefined && !bounded.aborted; host = due.shift())
        await this.ask(host, bounded).catch(() => undefined);
    };
    await Promise.all(Array.from({ length: limits.servicesAskedAtOnce }, askNext));
    signal.throwIfAborted();
  }

  /** Rejects only if the caller aborts. */
  async ask(host: HostName, signal: AbortSignal): Promise<HostServices> {
    if (this.#isStatedToServeNothing(host)) return { kind: "nothing" };
    const harmless = this.#harmless();
    const answers = await this.#answers(host, harmless, signal);
    signal.throwIfAborted();
    const services = whatHostServes(answers);
    this.#known.set(host, { atMs: this.#world.clock.nowMs(), harmless, services });
    return services;
  }

  #isStatedToServeNothing(host: HostName): boolean {
    return this.#world.inventory.hosts.find(({ name }) => name === host)?.serves === "nothing";
  }

  async #answers(
    host: HostName,
    harmlessServices: readonly string[],
    signal: AbortSignal,
  ): Promise<Known<HostAnswers>> {
    const world = this.#world;
    // Reads the VM list first, because VMs may leave the host during the query.
    const listed = this.#snapshot().vms.filter((vm) => vm.host === host);
    try {
      const facts = (await world.processes(host)?.services(signal)) ?? unknown(noShell);
      if (!facts.known) return facts;
      const arrived = (await vmsWithMemory(world, host, signal)) ?? [];
      return known({
        ...facts.value,
        isController: isOwnMachine(facts.value, world.ownMachine),
        gatewayAddresses: await this.#gatewayAddresses(),
        vms: [...listed, ...arrived].map(({ name }) => name),
        harmlessServices,
        managedSystems: world.inventory.manageVmsOf ?? [],
      });
    } catch (error) {
      return unknown(whyUnknown(error));
    }
  }

  /** Omits gateways whose members all forward traffic, because they keep working without this host. */
  async #gatewayAddresses(): Promise<readonly string[]> {
    const document = await this.#world.fabricDocument();
    const gateways = document?.gateways ?? [];
    return gateways.flatMap(({ kind, address }) => (sharedGateways.has(kind) ? [] : [address]));
  }
}

/** Containers and lab hosts share the boot ID of their machine, but have their own network namespace. */
export const isOwnMachine = ({ bootId, networkNamespace }: ServiceFacts, own: MachineNetwork | undefined): boolean =>
  own !== undefined && bootId === own.bootId && (networkNamespace ?? own.namespace) === own.namespace;

const sharedGateways: ReadonlySet<string> = new Set(["anycast", "proxy", "mlag", "glbp"]);
