/** Runs the backup of VM definitions, and answers requests for it. */
import { TrunklineError, messageOf } from "@trunkline/model";
import type {
  HostName,
  KeptDefinition,
  KeptDefinitionEntry,
  Snapshot,
  VmId,
  VmObservation,
  VmDisk,
} from "@trunkline/model";
import type { HypervisorEvent, Store, World, ServiceLog } from "@trunkline/ports";
import type { Failover } from "../failover/failover.ts";
import { DefinitionBackup } from "../definitions/definition-backup.ts";
import type { PendingChanges } from "../definitions/definition-backup.ts";
import { statesLeftOut } from "../definitions/judge-state.ts";
import { withNewPasswords } from "../definitions/new-passwords.ts";
import type { SecondDefinitions } from "../definitions/second-definitions.ts";

export interface VmDefinitionsOptions {
  readonly world: World;
  readonly store: Pick<Store, "definitions" | "journal">;
  readonly log: ServiceLog;
  readonly snapshot: () => Snapshot;
  readonly failover: Pick<Failover, "automation" | "mayBeLostWith">;
  readonly second: SecondDefinitions;
}

export class VmDefinitions {
  readonly #options: VmDefinitionsOptions;
  readonly #definitions: DefinitionBackup;
  #keepsDefinitions = false;

  constructor(options: VmDefinitionsOptions) {
    this.#options = options;
    const { world, store, failover, second } = options;
    const pending: PendingChanges = {
      autostart: async () =>
        (await store.journal.unfinished()).flatMap(({ request }) => (request.autostart === true ? [request.vm] : [])),
      carried: async () => await store.journal.carried(),
    };
    const lostWith = (vm: VmId): HostName | undefined => failover.mayBeLostWith(vm);
    this.#definitions = new DefinitionBackup(world, store.definitions, lostWith, second, pending);
  }

  get imagesChanged(): DefinitionBackup["imagesChanged"] {
    return this.#definitions.imagesChanged;
  }

  keepDefinitions(signal: AbortSignal): void {
    const { snapshot, log, failover } = this.#options;
    this.#keepsDefinitions = true;
    void this.#definitions.watch(snapshot, (why) => log.warn(why), signal);
    const onError = (error: unknown): void => log.warn(`could not look for changes of VMs: ${messageOf(error)}`);
    const isWanted = (): boolean => failover.automation !== "off";
    void this.#definitions.watchImages(snapshot, isWanted, onError, signal);
    void this.#definitions.watchStates(snapshot, isWanted, onError, signal);
  }

  heard(host: HostName, event: HypervisorEvent): void {
    if (!this.#keepsDefinitions) return;
    const { log } = this.#options;
    this.#definitions.heard(host, event).catch((error: unknown) => log.warn(messageOf(error), { host }));
  }

  /** Prevents starts on other hosts until the definition of the VM is read again. */
  async disksChange(host: HostName, vm: VmId, why: string): Promise<void> {
    await this.#definitions.heard(host, { kind: "disks-changed", vm, why });
  }

  /** Stores the definition of a running VM, so that another host can start it if its host fails now. */
  async readDefinition(host: HostName, vm: VmId, signal: AbortSignal): Promise<void> {
    const { hosts, vms } = this.#options.snapshot();
    const copy = vms.find((one) => one.id === vm && one.host === host);
    if (copy !== undefined && !copy.isLastSeen && copy.power !== "shutoff")
      await this.#definitions.readNow(copy, hosts, signal);
  }

  async catchUp(vm: VmId, signal: AbortSignal): Promise<void> {
    await this.#definitions.catchUp(vm, this.#options.snapshot(), signal);
  }

  hasUnreadChange(vm: VmObservation): boolean {
    return this.#definitions.hasUnreadChange(vm);
  }

  mayHaveMissed(vm: VmId, takesOver: boolean): boolean {
    return this.#definitions.mayHaveMissed(vm, takesOver);
  }

  hostCameBack(): void {
    this.#definitions.hostCameBack();
  }

  async definitions(): Promise<readonly KeptDefinitionEntry[]> {
    return await this.#options.store.definitions.list();
  }

  disksOf(vm: VmId): readonly VmDisk[] {
    return this.#definitions.disksOf(vm);
  }

  async definition(vm: VmId): Promise<KeptDefinition> {
    const kept = await this.#options.store.definitions.find(vm);
    if (kept !== undefined) {
      // The record has further fields, of which the TPM state is secret.
      const { name, host: home, readAt, isAutostarted, uefiVariables } = kept;
      const lacks = [...kept.lacks, ...statesLeftOut(kept)];
      const definition = { vm, name, host: home, readAt, isAutostarted, uefiVariables, lacks };
      const replaced = (await this.#options.store.definitions.replaced(vm)).map(({ host, at, xml }) => ({
        host,
        at,
        xml,
      }));
      const xml = withNewPasswords(kept.xml, this.#options.world.random);
      return { ...definition, xml, ...(replaced.length === 0 ? {} : { replaced }) };
    }
    throw new TrunklineError("vm.unknown", `there is no stored copy of the definition of VM ${vm}`);
  }
}
