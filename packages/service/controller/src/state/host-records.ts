/**
 * Keeps one record per host in memory, stores its changes and publishes them.
 *
 * Maintenance, standby, quarantine and failover change their parts of a record independently. Changes run one after the
 * other, each on the newest record.
 */
import { hostStateOf, openHost, recordEvents, withPart } from "@trunkline/scheduler";
import type { HostState, RecordPart } from "@trunkline/scheduler";
import { isTaskOpen, tasksOfHostChange } from "@trunkline/model";
import type { ClusterEvent, HostName, HostRecord, TaskRecord, VmRestart } from "@trunkline/model";
import { momentOf, timelineOf } from "@trunkline/ports";
import type { Clock, Intents, ServiceLog } from "@trunkline/ports";
import { Records } from "./records.ts";
import type { TaskLog } from "./task-log.ts";

export interface HostRecordsOptions {
  readonly store: Intents;
  readonly clock: Clock;
  readonly taskLog: TaskLog;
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
  readonly #restarts: () => readonly VmRestart[];

  constructor(options: HostRecordsOptions, restarts: () => readonly VmRestart[]) {
    this.#restarts = restarts;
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
      const { store, clock, taskLog } = this.#options;
      const at = clock.timestamp();
      const restarts = after.failure === before.failure ? [] : this.#restarts();
      const tasks = tasksOfHostChange({ before, after, at, by, restarts });
      const events = recordEvents(before, after, at, by).map((event) => withEndedTask(event, tasks));
      await taskLog.write({ tasks, events }, async (change) => {
        if (isEmpty(after)) await this.#records.remove(host, async () => await store.removeHostRecord(host, change));
        else await this.#records.put(after, async () => await store.putHostRecord(after, change));
      });
      for (const event of events) this.#log(event);
      return after;
    });
  }

  /** Returns the same object until the state changes. */
  stateOf(host: HostName): HostState {
    const record = this.#records.get(host);
    if (record === undefined) return openHost;
    const known = this.#states.get(host);
    const { clock } = this.#options;
    if (
      known?.record === record &&
      (known.endsAt === null || timelineOf(clock).msUntil(known.endsAt, clock.timestamp()) > 0)
    )
      return known.state;
    const state = hostStateOf(record, momentOf(clock));
    const [endsAt = null] = state.holds.flatMap(({ until }) => until ?? []).toSorted();
    const isSame = known !== undefined && JSON.stringify(known.state) === JSON.stringify(state);
    const next = { record, state: isSame ? known.state : state, endsAt };
    this.#states.set(host, next);
    return next.state;
  }

  #log(event: ClusterEvent): void {
    if (event.kind !== "standby" && event.kind !== "host-failure") return;
    const { log } = this.#options;
    const { host, phase, why } = event;
    const text = `${host} is ${phase}${why === null ? "" : `: ${why}`}`;
    if (event.kind === "host-failure" || phase === "lost") log.warn(text, { host });
    else log.info(text, { host });
  }
}

/** Marks an event that only reports the end of a task once more. */
function withEndedTask(event: ClusterEvent, tasks: readonly TaskRecord[]): ClusterEvent {
  const isExit = event.kind === "maintenance" && event.maintenance === "no";
  const kind = isExit ? "evacuation" : event.kind === "standby" ? "standby" : undefined;
  const ended = tasks.find((task) => task.kind === kind && !isTaskOpen(task));
  return ended === undefined ? event : { ...event, taskId: ended.id };
}

/** Updates the texts of an earlier version, and adds the holds that migrated records lack. */
const withCurrentHolds = (record: HostRecord): HostRecord =>
  withPart(withPart(record, "standby", record.standby), "failure", record.failure);

const isEmpty = ({ holds, ...parts }: HostRecord): boolean =>
  holds.length === 0 && Object.entries<unknown>(parts).every(([key, part]) => key === "host" || part === undefined);
