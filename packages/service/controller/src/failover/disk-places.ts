/**
 * Checks which hosts can start VMs of a failed host and have their disks. Caches the answers, because the restart queue
 * asks often.
 */
import type { HostName, VmId, VmRestart } from "@trunkline/model";
import { Slots } from "@trunkline/ports";
import { RestartChecks } from "./restart-checks.ts";
import type { RestartChecksOptions } from "./restart-checks.ts";

const limits = {
  /** Maximum age of a cached answer. */
  diskPlaceMs: 20_000,
  diskPlacesAtOnce: 16,
} as const;

interface Answer {
  /** Of the knowledge about hosts and networks when the check began. */
  readonly version: number;
  readonly atMs: number;
  /** Reason against a start on this host. Null if the host can start the VM, undefined during the first check. */
  readonly why: string | null | undefined;
}

export class DiskPlaces {
  readonly #options: RestartChecksOptions;
  #checks: { readonly atMs: number; readonly version: number; readonly checks: RestartChecks } | undefined;
  readonly #answers = new Map<VmId, Map<HostName, Answer>>();
  readonly #slots = new Slots(limits.diskPlacesAtOnce);

  constructor(options: RestartChecksOptions) {
    this.#options = options;
  }

  /** Returns the last answer, or undefined during the first check. Starts a new check if necessary. */
  ask(restart: VmRestart, host: HostName, signal: AbortSignal): string | null | undefined {
    const { vm } = restart;
    const { clock, knowledge } = this.#options.world;
    const version = knowledge.readinessVersion;
    const hosts = this.#answers.get(vm) ?? new Map<HostName, Answer>();
    this.#answers.set(vm, hosts);
    const known = hosts.get(host);
    const ageMs = clock.nowMs() - (known?.atMs ?? 0);
    if (known?.version !== version || ageMs > limits.diskPlaceMs) {
      hosts.set(host, { version, atMs: clock.nowMs(), why: known?.why });
      this.#observe(restart, host, signal).then(
        (why) => hosts.set(host, { version, atMs: clock.nowMs(), why }),
        () => hosts.delete(host),
      );
    }
    return known?.why;
  }

  refusals(vm: VmId): ReadonlyMap<HostName, string> {
    const refused = [...(this.#answers.get(vm) ?? [])].flatMap(([host, { why }]): [HostName, string][] =>
      typeof why === "string" ? [[host, why]] : [],
    );
    return new Map(refused);
  }

  keep(vms: ReadonlySet<VmId>): void {
    for (const vm of this.#answers.keys()) if (!vms.has(vm)) this.#answers.delete(vm);
  }

  forget(vm: VmId): void {
    this.#answers.delete(vm);
  }

  #currentChecks(): RestartChecks {
    const { clock, knowledge } = this.#options.world;
    const [nowMs, version] = [clock.nowMs(), knowledge.readinessVersion];
    if (this.#checks?.version !== version || nowMs - this.#checks.atMs >= limits.diskPlaceMs)
      this.#checks = { atMs: nowMs, version, checks: new RestartChecks(this.#options) };
    return this.#checks.checks;
  }

  async #observe(restart: VmRestart, target: HostName, signal: AbortSignal): Promise<string | null> {
    const release = await this.#slots.take(() => this.#options.world.clock.nowMs(), signal);
    try {
      return await this.#currentChecks().whyNot({ ...restart, target }, signal);
    } finally {
      release();
    }
  }
}
