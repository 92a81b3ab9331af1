import type {
  AlarmRecord,
  Automation,
  Batch,
  BatchId,
  BulkRecord,
  HostName,
  HostRecord,
  InventoryHost,
  PowerLedger,
  ResourcePool,
  Rule,
  VmId,
  VmPlacements,
  VmRestart,
  UpdateRun,
} from "@trunkline/model";
import type { DeviceReading, Intents, TaskChange } from "@trunkline/ports";
import type { Access } from "./access.ts";
import { JsonTable } from "./json-table.ts";
import { replace } from "./replace.ts";
import { sqlOf } from "./tables.ts";
import type { SqlTasks } from "./tasks.ts";

type Settings = Awaited<ReturnType<Intents["settings"]>>;

export class SqlIntents implements Intents {
  readonly #access: Access;
  readonly #tasks: SqlTasks;
  readonly #hosts: JsonTable<InventoryHost>;
  readonly #hostRecords: JsonTable<HostRecord>;
  readonly #rules: JsonTable<Rule>;
  readonly #pools: JsonTable<ResourcePool>;
  readonly #alarms: JsonTable<AlarmRecord>;
  readonly #readings: JsonTable<DeviceReading>;
  readonly #restarts: JsonTable<VmRestart>;
  readonly #placements: JsonTable<VmPlacements>;
  readonly #automation: JsonTable<Automation, 1>;
  readonly #settings: JsonTable<Settings, 1>;
  readonly #powerLedger: JsonTable<PowerLedger, 1>;

  constructor(access: Access, tasks: SqlTasks) {
    this.#tasks = tasks;
    this.#access = access;
    this.#hosts = new JsonTable(access, "host", "name", "host");
    this.#hostRecords = new JsonTable(access, "host_state", "host", "record");
    this.#rules = new JsonTable(access, "rule", "name", "rule");
    this.#pools = new JsonTable(access, "pool", "name", "pool");
    this.#alarms = new JsonTable(access, "alarm", "id", "record");
    this.#readings = new JsonTable(access, "network_reading", "device", "reading");
    this.#restarts = new JsonTable(access, "restart", "vm", "restart");
    this.#placements = new JsonTable(access, "placement", "vm", "placements");
    this.#automation = new JsonTable(access, "automation", "id", "automation");
    this.#settings = new JsonTable(access, "setting", "id", "settings");
    this.#powerLedger = new JsonTable(access, "power", "id", "ledger");
  }

  hosts = async (): Promise<readonly InventoryHost[]> => await this.#hosts.all();
  putHost = async (host: InventoryHost): Promise<void> => await this.#hosts.put(host.name, host);
  removeHost = async (host: HostName): Promise<void> => await this.#hosts.remove(host);

  hostRecords = async (): Promise<readonly HostRecord[]> => await this.#hostRecords.all();

  async putHostRecord(record: HostRecord, change?: TaskChange): Promise<void> {
    const row = { host: record.host, record: JSON.stringify(record) };
    await this.#tasks.writeWith([replace("host_state", ["host"], row)], change);
  }

  async removeHostRecord(host: HostName, change?: TaskChange): Promise<void> {
    await this.#tasks.writeWith([sqlOf.deleteFrom("host_state").where("host", "=", host)], change);
  }

  rules = async (): Promise<readonly Rule[]> => await this.#rules.all();
  putRule = async (rule: Rule): Promise<void> => await this.#rules.put(rule.name, rule);
  removeRule = async (name: string): Promise<void> => await this.#rules.remove(name);

  pools = async (): Promise<readonly ResourcePool[]> => await this.#pools.all();
  putPool = async (pool: ResourcePool): Promise<void> => await this.#pools.put(pool.name, pool);
  removePool = async (name: string): Promise<void> => await this.#pools.remove(name);

  alarms = async (): Promise<readonly AlarmRecord[]> => await this.#alarms.all();
  putAlarm = async (record: AlarmRecord): Promise<void> => await this.#alarms.put(record.alarm.id, record);
  removeAlarm = async (id: string): Promise<void> => await this.#alarms.remove(id);

  deviceReadings = async (): Promise<readonly DeviceReading[]> => await this.#readings.all();
  putDeviceReading = async (reading: DeviceReading): Promise<void> => await this.#readings.put(reading.device, reading);
  removeDeviceReading = async (device: string): Promise<void> => await this.#readings.remove(device);

  restarts = async (): Promise<readonly VmRestart[]> => await this.#restarts.all();
  putRestart = async (restart: VmRestart): Promise<void> => await this.#restarts.put(restart.vm, restart);
  removeRestart = async (vm: VmId): Promise<void> => await this.#restarts.remove(vm);

  placements = async (): Promise<readonly VmPlacements[]> => await this.#placements.all();
  findPlacements = async (vm: VmId): Promise<VmPlacements | undefined> => await this.#placements.find(vm);
  putPlacements = async (record: VmPlacements): Promise<void> => await this.#placements.put(record.vm, record);
  removePlacements = async (vm: VmId): Promise<void> => await this.#placements.remove(vm);

  automation = async (): Promise<Automation> => (await this.#automation.all())[0] ?? { paused: false };
  putAutomation = async (automation: Automation): Promise<void> => await this.#automation.put(1, automation);

  settings = async (): Promise<Settings> => (await this.#settings.all())[0] ?? {};
  putSettings = async (settings: Settings): Promise<void> => await this.#settings.put(1, settings);

  powerLedger = async (): Promise<PowerLedger | undefined> => (await this.#powerLedger.all())[0];
  putPowerLedger = async (ledger: PowerLedger): Promise<void> => await this.#powerLedger.put(1, ledger);

  async addBulkTask(record: BulkRecord, vms: readonly VmId[], change?: TaskChange): Promise<void> {
    const row = { id: record.task.id, vms: JSON.stringify(vms), ...rowOf(record) };
    await this.#tasks.writeWith([sqlOf.insertInto("bulk_task").values(row)], change);
  }

  async putBulkTask(record: BulkRecord, change?: TaskChange): Promise<void> {
    const update = sqlOf.updateTable("bulk_task").set(rowOf(record)).where("id", "=", record.task.id);
    await this.#tasks.writeWith([update], change);
  }

  async findBulkTask(id: string): Promise<BulkRecord | undefined> {
    const [row] = await this.#access.all(sqlOf.selectFrom("bulk_task").select("record").where("id", "=", id));
    return row === undefined ? undefined : (JSON.parse(row.record) as BulkRecord);
  }

  async listBulkTasks(limit: number): Promise<readonly BulkRecord[]> {
    const newest = sqlOf.selectFrom("bulk_task").select("record").orderBy("sequence", "desc").limit(limit);
    return (await this.#access.all(newest)).map(({ record }) => JSON.parse(record) as BulkRecord);
  }

  async runningBulkTasks(): Promise<readonly (readonly [BulkRecord, readonly VmId[]])[]> {
    const running = sqlOf
      .selectFrom("bulk_task")
      .select(["record", "vms"])
      .where("is_over", "=", 0)
      .orderBy("sequence");
    return (await this.#access.all(running)).map(
      ({ record, vms }) => [JSON.parse(record) as BulkRecord, JSON.parse(vms) as readonly VmId[]] as const,
    );
  }

  async putUpdateRun(updates: UpdateRun, change?: TaskChange): Promise<void> {
    const row = { id: updates.id, run: JSON.stringify(updates) };
    await this.#tasks.writeWith([replace("update_run", ["id"], row)], change);
  }

  async findUpdateRun(id: string): Promise<UpdateRun | undefined> {
    const [row] = await this.#access.all(sqlOf.selectFrom("update_run").select("run").where("id", "=", id));
    return row === undefined ? undefined : (JSON.parse(row.run) as UpdateRun);
  }

  async listUpdateRuns(limit: number): Promise<readonly UpdateRun[]> {
    const newest = sqlOf.selectFrom("update_run").select("run").orderBy("sequence", "desc").limit(limit);
    return (await this.#access.all(newest)).map((row) => JSON.parse(row.run) as UpdateRun);
  }

  async putBatch(batch: Batch, change?: TaskChange): Promise<void> {
    const row = { id: batch.id, is_over: Number(batch.state !== "running"), batch: JSON.stringify(batch) };
    await this.#tasks.writeWith([replace("batch", ["id"], row)], change);
  }

  async findBatch(id: BatchId): Promise<Batch | undefined> {
    const [row] = await this.#access.all(sqlOf.selectFrom("batch").select("batch").where("id", "=", id));
    return row === undefined ? undefined : (JSON.parse(row.batch) as Batch);
  }

  async listBatches(limit: number): Promise<readonly Batch[]> {
    const rows = await this.#access.all(
      sqlOf.selectFrom("batch").select("batch").orderBy("sequence", "desc").limit(limit),
    );
    return rows.map(({ batch }) => JSON.parse(batch) as Batch);
  }

  async runningBatches(): Promise<readonly Batch[]> {
    const running = sqlOf.selectFrom("batch").select("batch").where("is_over", "=", 0).orderBy("sequence");
    return (await this.#access.all(running)).map(({ batch }) => JSON.parse(batch) as Batch);
  }
}

/** Converts a bulk task to its row. The list of VMs is needed only to continue the task. */
const rowOf = (record: BulkRecord) => ({
  is_over: Number(record.task.state !== "running"),
  record: JSON.stringify(record),
  ...(record.task.state === "running" ? {} : { vms: "[]" }),
});
