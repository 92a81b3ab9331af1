/** The only copy of the store's settings and states in memory. All changes go through it. */
import { refuseHeld } from "@trunkline/scheduler";
import type { HostState } from "@trunkline/scheduler";
import type {
  Automation,
  AwayVms,
  Evacuation,
  HostAddresses,
  HostBoot,
  HostDiskPauses,
  HostFailure,
  HostLease,
  HostName,
  HostStandby,
  HostVmStarters,
  HostWitnesses,
  NetworkLoss,
  PowerTrust,
  ResourcePool,
  Rule,
  VmId,
  VmRestart,
  OtherMark,
} from "@trunkline/model";
import type { Intents } from "@trunkline/ports";
import { HostRecords } from "./host-records.ts";
import type { HostParts, HostRecordsOptions } from "./host-records.ts";
import type { OperatorIntents } from "./operator-intents.ts";
import { Records } from "./records.ts";

export class CurrentIntents implements OperatorIntents {
  readonly rules: Records<string, Rule>;
  readonly pools: Records<string, ResourcePool>;
  readonly restarts: Records<VmId, VmRestart>;
  readonly hosts: HostRecords;
  readonly evacuations: HostParts<Evacuation>;
  readonly standbys: HostParts<HostStandby>;
  readonly failures: HostParts<HostFailure>;
  readonly powerTrusts: HostParts<PowerTrust>;
  readonly leases: HostParts<HostLease>;
  readonly networkLosses: HostParts<NetworkLoss>;
  readonly away: HostParts<AwayVms>;
  readonly boots: HostParts<HostBoot>;
  readonly addresses: HostParts<HostAddresses>;
  readonly witnesses: HostParts<HostWitnesses>;
  readonly diskPauses: HostParts<HostDiskPauses>;
  readonly starters: HostParts<HostVmStarters>;
  readonly otherMarks: HostParts<OtherMark>;
  readonly #store: Intents;
  #automation: Automation = { paused: false };
  #yielded: Automation | undefined;

  constructor(options: HostRecordsOptions) {
    const { store } = options;
    this.#store = store;
    this.rules = new Records({
      key: ({ name }) => name,
      load: async () => await store.rules(),
      put: async (rule) => await store.putRule(rule),
      remove: async (name) => await store.removeRule(name),
    });
    this.pools = new Records({
      key: ({ name }) => name,
      load: async () => await store.pools(),
      put: async (pool) => await store.putPool(pool),
      remove: async (name) => await store.removePool(name),
    });
    this.restarts = new Records({
      key: ({ vm }) => vm,
      load: async () => await store.restarts(),
      put: async (restart) => await store.putRestart(restart),
      remove: async (vm) => await store.removeRestart(vm),
    });
    this.hosts = new HostRecords(options, () => this.restarts.all());
    this.evacuations = this.hosts.parts("evacuation");
    this.standbys = this.hosts.parts("standby");
    this.failures = this.hosts.parts("failure");
    this.powerTrusts = this.hosts.parts("powerTrust");
    this.leases = this.hosts.parts("lease");
    this.networkLosses = this.hosts.parts("networkLoss");
    this.away = this.hosts.parts("away");
    this.boots = this.hosts.parts("boot");
    this.addresses = this.hosts.parts("addresses");
    this.witnesses = this.hosts.parts("witnesses");
    this.diskPauses = this.hosts.parts("diskPauses");
    this.starters = this.hosts.parts("starters");
    this.otherMarks = this.hosts.parts("otherMark");
  }

  async load(): Promise<void> {
    this.#automation = await this.#store.automation();
    for (const records of [this.rules, this.pools, this.restarts, this.hosts]) await records.load();
  }

  /** Is also paused while another controller manages the hosts. */
  automation(): Automation {
    return this.#yielded ?? this.#automation;
  }

  /** Returns what the operators have set. */
  wantedAutomation(): Automation {
    return this.#automation;
  }

  /** @param other undefined: no other controller manages the hosts. Not stored, because the hosts show it. */
  yieldTo(other: { readonly why: string; readonly since: string } | undefined): void {
    this.#yielded = other && { paused: true, since: other.since, by: "Trunkline", reason: other.why };
  }

  async putAutomation(automation: Automation): Promise<void> {
    await this.#store.putAutomation(automation);
    this.#automation = automation;
  }

  stateOf(host: HostName): HostState {
    return this.hosts.stateOf(host);
  }

  /** @throws host.in-maintenance, host.in-quarantine. */
  refuseArrival(name: HostName): void {
    refuseHeld({ name, ...this.stateOf(name) });
  }
}
