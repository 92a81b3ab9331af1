import type { Seals } from "@trunkline/config";
import type { StoredLogin } from "@trunkline/ports";
import type { Access } from "./access.ts";
import { SqlAccounts } from "./accounts.ts";
import { SqlAnswerLog } from "./answer-log.ts";
import { SqlAuditLog } from "./audit-log.ts";
import { SqlDefinitions } from "./definitions.ts";
import { SqlDiskRecords } from "./disk-records.ts";
import { SqlEventLog } from "./event-log.ts";
import { SqlIntents } from "./intents.ts";
import { JsonTable } from "./json-table.ts";
import { SqlJournal } from "./journal.ts";
import { SqlLoadHistory } from "./load-history.ts";
import { sharedLimits } from "@trunkline/ports";
import { SqlTasks } from "./tasks.ts";

/** The parts of a store that are not in its tables. */
export interface StoreSelf {
  readonly identity: string;
  readonly seals: Seals;
}

export abstract class SqlStore<Kind extends Access> {
  readonly access: Kind;
  readonly identity: string;
  readonly seals: Seals;
  readonly events: SqlEventLog;
  readonly journal: SqlJournal;
  readonly intents: SqlIntents;
  readonly accounts: SqlAccounts;
  readonly audit: SqlAuditLog;
  readonly answers: SqlAnswerLog;
  readonly loads: SqlLoadHistory;
  readonly definitions: SqlDefinitions;
  readonly disks: SqlDiskRecords;
  readonly tasks: SqlTasks;

  constructor(access: Kind, { identity, seals }: StoreSelf, keptEvents: number = sharedLimits.storedEvents) {
    this.access = access;
    this.identity = identity;
    this.seals = seals;
    this.events = new SqlEventLog(access, keptEvents);
    this.journal = new SqlJournal(access, this.events, async () => await this.close());
    this.disks = new SqlDiskRecords(access, this.events);
    this.tasks = new SqlTasks(access, this.events, [this.journal.finished, this.disks.newest]);
    this.intents = new SqlIntents(access, this.tasks);
    this.accounts = new SqlAccounts(access);
    this.audit = new SqlAuditLog(access);
    this.answers = new SqlAnswerLog(access);
    this.loads = new SqlLoadHistory(access);
    this.definitions = new SqlDefinitions(access, seals);
  }

  /** The logins that controllers share, or that a backup has taken from its state folder. */
  async logins(): Promise<readonly StoredLogin[]> {
    return await new JsonTable<StoredLogin>(this.access, "login", "id", "login").all();
  }

  abstract close(): Promise<void>;
}

/** Returns the values of the columns `id` and `login`. */
export const loginRowOf = (login: StoredLogin): [string, string] => [
  JSON.stringify([login.kind, login.name]),
  JSON.stringify(login),
];
