/**
 * Keeps one record per host in memory, stores its changes and publishes them.
 *
 * Maintenance, standby, quarantine and failover change their parts of a record independently. Changes run one after the
 * other, each on the newest record.
 */
import { hostStateOf, openHost, recordEvents, withPart } from "@trunkline/scheduler";
import type { HostState, RecordPart } from "@trunkline/scheduler";
import type { ClusterEvent, HostName, HostRecord } from "@trunkline/model";
import type { Clock, Intents, ServiceLog } from "@trunkline/ports";
import type { MoveEvents } from "./move-events.ts";
import { Records } from "./records.ts";

export interface HostRecordsOptions {
  readonly store: Intents;
  readonly clock: Clock;
  readonly moveEvents: Pick<MoveEvents, "publish">;
  readonly log: ServiceLog;
}

type PartValue<Part extends RecordPart> = NonNullable<HostRecord[Part]>;

export type HostParts<Value> = Pick<Records<HostName, Value>, "get" | "all" | "put" | "remove">;

interface KnownState {
  readonly record: HostRecord;
  readonly state: HostState;
  readonly endsAt: string | null;
}

export class HostRecords {
  readonly #options: HostRecordsOptions;
  readonly #records: Records<HostName, HostRecord>;
  readonly #states = new Map<HostName, KnownState>();

  constructor(options: HostRecordsOptions) {
    const { store } = options;
    this.#options = options;
    this.#records = new Records({
      key: ({ host }) => host,
      load: async () => (await store.hostRecords()).map(withCurrentHolds),
      put: async (record) => await store.putHostRecord(record),
      remove: async (host) => await store.removeHostRecord(host),
    });
  }

  async load(): Promise<void> {
    await this.#records.load();
  }

  parts<Part extends RecordPart>(part: Part): HostParts<PartValue<Part>> {
    return {
      get: (host) => this.#records.get(host)?.[part] as PartValue<Part> | undefined,
      all: () => this.#records.all().flatMap((record) => (record[part] ?? []) as PartValue<Part> | readonly []),
      put: async (value) => void (await this.change(value.host, (record) => withPart(record, part, value))),
      remove: async (host) => void (await this.change(host, (record) => withPart(record, part, undefined))),
    };
  }

  /** @param by user who ends a hold. @throws store.failed. */
  async change(host: HostName, update: (record: HostRecord) => HostRecord, by?: string): Promise<HostRecord> {
    return await this.#records.inTurn(async () => {
      const before = this.#records.get(host) ?? { host, holds: [] };
      const after = update(before);
      if (after === before) return after;
      if (isEmpty(after)) await this.#records.remove(host);
      else await this.#records.put(after);
      for (const event of recordEvents(before, after, this.#options.clock.timestamp(), by)) await this.#publish(event);
      return after;
    });
  }

  /** Returns the same object until the state changes. */
  stateOf(host: HostName): HostState {
    const record = this.#records.get(host);
    if (record === undefined) return openHost;
    const known = this.#states.get(host);
    const { clock } = this.#options;
    if (known?.record === record && (known.endsAt === null || clock.timestamp() < known.endsAt)) return known.state;
    const state = hostStateOf(record, clock.timestamp());
    const [endsAt = null] = state.holds.flatMap(({ until }) => until ?? []).toSorted();
    const isSame = known !== undefined && JSON.stringify(known.state) === JSON.stringify(state);
    const next = { record, state: isSame ? known.state : state, endsAt };
    this.#states.set(host, next);
    return next.state;
  }

  async #publish(event: ClusterEvent): Promise<void> {
    const { log, moveEvents } = this.#options;
    if (event.kind === "standby" || event.kind === "host-failure") {
      const { host, phase, why } = event;
      const text = `${host} is ${phase}${why === null ? "" : `: ${why}`}`;
      if (event.kind === "host-failure" || phase === "lost") log.warn(text, { host });
      else log.info(text, { host });
    }
    await moveEvents.publish(event);
  }
}

/** Updates the texts of an earlier version, and adds the holds that migrated records lack. */
const withCurrentHolds = (record: HostRecord): HostRecord =>
  withPart(withPart(record, "standby", record.standby), "failure", record.failure);

const isEmpty = ({ holds, evacuation, standby, failure, powerTrust, lease, networkLoss, away }: HostRecord): boolean =>
  holds.length === 0 && (evacuation ?? standby ?? failure ?? powerTrust ?? lease ?? networkLoss ?? away) === undefined;
