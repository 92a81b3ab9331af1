/**
 * Checks which hosts can start VMs of a failed host and have their disks. Caches the answers, because the restart queue
 * asks often.
 */
import { messageOf } from "@trunkline/model";
import type { HostName, VmId, VmObservation } from "@trunkline/model";
import { placementRule, reservationRule } from "@trunkline/scheduler";
import { Slots } from "@trunkline/ports";
import { findDefinitionBackup } from "../definitions/find-definition-backup.ts";
import { whyNotOnTarget } from "../definitions/start-from-backup.ts";
import type { StartFromBackupOptions } from "../definitions/start-from-backup.ts";
import { whyNotStart } from "../moves/planned-verdict.ts";
import type { Verdicts } from "../moves/planned-verdict.ts";

const limits = {
  /** Maximum age of a cached answer. */
  diskPlaceMs: 20_000,
  diskPlacesAtOnce: 16,
} as const;

interface Answer {
  readonly atMs: number;
  /** Reason against a start on this host. Null if the host can start the VM, undefined during the first check. */
  readonly why: string | null | undefined;
}

export interface DiskPlacesOptions extends StartFromBackupOptions {
  readonly startVerdicts: () => Verdicts;
  readonly vmOf: (vm: VmId) => VmObservation | undefined;
}

/** Checks that are skipped here, because the restart queue does them for all VMs together. */
const checkedByQueue = ["memory-fits", "identity-collision", placementRule, reservationRule];

export class DiskPlaces {
  readonly #options: DiskPlacesOptions;
  #verdicts: { readonly atMs: number; readonly of: Verdicts } | undefined;
  readonly #answers = new Map<VmId, Map<HostName, Answer>>();
  readonly #slots = new Slots(limits.diskPlacesAtOnce);

  constructor(options: DiskPlacesOptions) {
    this.#options = options;
  }

  /** Returns the last answer, or undefined during the first check. Starts a new check if necessary. */
  ask(vm: VmId, host: HostName, signal: AbortSignal): string | null | undefined {
    const { clock } = this.#options.world;
    const hosts = this.#answers.get(vm) ?? new Map<HostName, Answer>();
    this.#answers.set(vm, hosts);
    const known = hosts.get(host);
    const ageMs = clock.nowMs() - (known?.atMs ?? 0);
    if (known === undefined || ageMs > limits.diskPlaceMs) {
      hosts.set(host, { atMs: clock.nowMs(), why: known?.why });
      void this.#observe(vm, host, signal).then((why) => hosts.set(host, { atMs: clock.nowMs(), why }));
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

  #currentVerdicts(): Verdicts {
    const { world, startVerdicts } = this.#options;
    const nowMs = world.clock.nowMs();
    if (this.#verdicts === undefined || nowMs - this.#verdicts.atMs >= limits.diskPlaceMs)
      this.#verdicts = { atMs: nowMs, of: startVerdicts() };
    return this.#verdicts.of;
  }

  async #observe(vm: VmId, host: HostName, signal: AbortSignal): Promise<string | null> {
    const { world, store } = this.#options;
    try {
      const release = await this.#slots.take(() => world.clock.nowMs(), signal);
      try {
        const kept = await findDefinitionBackup(store, vm);
        if (kept === undefined) return "the controller has no copy of the VM's definition";
        const lacksDisks = await whyNotOnTarget(this.#options, kept, host, signal);
        const seen = this.#options.vmOf(vm);
        if (lacksDisks !== null || seen === undefined) return lacksDisks;
        return await whyNotStart(this.#currentVerdicts(), seen, host, signal, checkedByQueue);
      } finally {
        release();
      }
    } catch (error) {
      return `could not check whether ${host} has the VM's disks: ${messageOf(error)}`;
    }
  }
}
