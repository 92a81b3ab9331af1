/**
 * Copies five tables of earlier versions into one record per host and drops the tables. The texts and names belong to
 * the schema version and must not be changed.
 */
import { sql } from "kysely";
import { commandLine } from "@trunkline/model";
import type {
  Evacuation,
  HostFailure,
  HostHold,
  HostName,
  HostRecord,
  HostStandby,
  PowerTrust,
  Quarantine,
} from "@trunkline/model";
import { all, run } from "./access.ts";
import type { Steps } from "./access.ts";
import { queryOf, sqlOf } from "./tables.ts";

interface OldRecords {
  readonly evacuation: Evacuation;
  readonly quarantine: Quarantine;
  readonly standby: HostStandby;
  readonly failure: HostFailure;
  readonly power_trust: PowerTrust;
}

export function* mergeHostTables(): Steps<void> {
  const evacuations = yield* recordsIn("evacuation", "evacuation");
  const quarantines = yield* recordsIn("quarantine", "quarantine");
  const standbys = yield* recordsIn("standby", "standby");
  const failures = yield* recordsIn("failure", "failure");
  const trusts = yield* recordsIn("power_trust", "trust");
  const hosts = new Set([evacuations, quarantines, standbys, failures, trusts].flatMap((table) => [...table.keys()]));
  for (const host of hosts) {
    const [standby, powerTrust] = [standbys.get(host), trusts.get(host)];
    const evacuation = evacuations.get(host);
    // Power management evacuated hosts under this name. A user can have it as well.
    const isOfPower = evacuation?.requestedBy === "dpm" && standby !== undefined && !standby.staysInMaintenance;
    const isOver = isOfPower && standby.phase === "awake";
    const quarantine = quarantines.get(host);
    const record: HostRecord = {
      host,
      holds: [
        ...(evacuation === undefined || isOfPower ? [] : [maintenanceHold(evacuation)]),
        ...(quarantine === undefined ? [] : [quarantineHold(quarantine)]),
      ],
      evacuation: isOver ? undefined : evacuation,
      standby,
      failure: failures.get(host),
      powerTrust,
    };
    yield* run(sqlOf.insertInto("host_state").values({ host, record: JSON.stringify(record) }));
  }
  for (const table of ["evacuation", "quarantine", "standby", "failure", "power_trust"])
    yield* run(queryOf(sql`drop table ${sql.table(table)}`));
}

function* recordsIn<Table extends keyof OldRecords>(
  table: Table,
  column: string,
): Steps<ReadonlyMap<HostName, OldRecords[Table]>> {
  const rows = yield* all(
    queryOf<{ readonly record: string }>(sql`select ${sql.ref(column)} as record from ${sql.table(table)}`),
  );
  const records = rows.map(({ record }) => JSON.parse(record) as OldRecords[Table]);
  return new Map(records.map((record) => [record.host, record]));
}

const maintenanceHold = ({ host, requestedBy, requestedAt }: Evacuation): HostHold => ({
  by: "operator",
  kind: "maintenance",
  actor: requestedBy,
  why: `requested by ${requestedBy}`,
  fix: commandLine`trunkline host maintenance exit ${host}`,
  since: requestedAt,
  until: null,
});

const quarantineHold = ({ host, since, by, reason, until }: Quarantine): HostHold => ({
  by: until === null ? "operator" : "quarantine",
  kind: "quarantine",
  actor: by,
  why: reason,
  fix: commandLine`trunkline host quarantine exit ${host}`,
  since,
  until,
});
