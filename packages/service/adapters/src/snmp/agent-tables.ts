/**
 * Reads a switch's SNMP tables column by column with GetBulk. Some agents return rows out of order or repeatedly. So
 * each request continues after the last received row, duplicates are dropped, and reading ends when no new rows arrive.
 */
import { TrunklineError } from "@trunkline/model";
import { columns, longColumns } from "./columns.ts";
import type { ColumnName } from "./columns.ts";
import { MacRows, isMacColumn } from "./mac-rows.ts";
import { toNumber } from "./row.ts";
import type { Row, Value } from "./row.ts";
import type { Pace } from "./pace.ts";
import type { AgentSession, Answer } from "./session.ts";
import type { SwitchTables } from "./switch-tables.ts";
import { snmpLimits } from "./limits.ts";

const limits = {
  /** Rows per request for port lists, which need up to 512 octets each. */
  snmpLongRows: 8,
  /** Rows per request for MAC tables, which need at most 33 octets each. */
  snmpMacRowsAtOnce: 40,
  /** Maximum rows of a MAC table. The largest switches have about 200,000; more rows mean a faulty agent. */
  snmpMacRows: 400_000,
  /** Number of successive columns without a reply after which the switch counts as silent. */
  snmpSilentColumns: 2,
} as const;

export interface TableWalk {
  readonly session: AgentSession;
  readonly signal: AbortSignal;
  readonly remark: (message: string) => void;
  readonly inVlan: SwitchTables["inVlan"];
  readonly pace?: Pace;
}

interface RowsFound {
  readonly size: number;
  readonly add: (index: string, value: Value) => void;
}

export function agentTables({ session, signal, remark, inVlan, pace }: TableWalk): SwitchTables {
  const rows: Record<RowSize, number> = {
    short: snmpLimits.snmpRows,
    long: limits.snmpLongRows,
    mac: limits.snmpMacRowsAtOnce,
  };
  let silentColumns = 0;
  let goesInCircles = false;

  /**
   * Requests fewer rows after each timeout, because many firewalls drop fragments. The reduced number also applies to
   * later columns.
   */
  const next = async (from: string, size: RowSize): Promise<Answer> => {
    for (let attempt = 1; ; attempt += 1) {
      if (size === "mac") await pace?.turn(signal);
      const answer = await session.next(from, rows[size], signal);
      const isTooMuch = answer.kind === "silence" || (answer.kind === "error" && answer.status.startsWith("TooBig"));
      if (!isTooMuch || attempt === snmpLimits.snmpAttempts) return answer;
      rows[size] = Math.max(1, Math.floor(rows[size] / 4));
    }
  };

  const unread = new Set<ColumnName>();
  const leaveOut = (name: ColumnName, answer: Exclude<Answer, { readonly kind: "objects" }>): void => {
    unread.add(name);
    if (answer.kind === "error") {
      remark(`${name} could not be read: the switch answered "${answer.status}"`);
      return;
    }
    silentColumns += 1;
    if (silentColumns === limits.snmpSilentColumns)
      throw new TrunklineError("switch.silent", `the switch stopped answering while ${name} was read`);
    remark(`${name} could not be read: the switch does not answer`);
  };

  const walk = async (name: ColumnName, found: RowsFound): Promise<boolean> => {
    const prefix = `${columns[name]}.`;
    const most = isMacColumn(name) ? limits.snmpMacRows : snmpLimits.snmpTableRows;
    let from: string = columns[name];
    let stale = 0;
    while (stale < snmpLimits.snmpStaleAnswers) {
      const answer = await next(from, sizeOf(name));
      if (answer.kind !== "objects") {
        leaveOut(name, answer);
        return false;
      }
      silentColumns = 0;
      const before = found.size;
      for (const { oid, value } of answer.objects) {
        if (found.size === 0 && value !== undefined && isBefore(oid, columns[name]))
          throw faulty(`the switch sent objects in the wrong order: after ${columns[name]} came ${oid}`);
        if (value === undefined || !oid.startsWith(prefix)) return true;
        found.add(oid.slice(prefix.length), value);
        from = oid;
      }
      if (answer.objects.length === 0) return true;
      stale = found.size === before ? stale + 1 : 0;
      if (found.size > most) throw faulty(`the switch sent too much data: ${name} has more than ${most} rows`);
    }
    if (!goesInCircles) remark(`the switch repeats rows, such as in ${name}, so its data may be incomplete`);
    goesInCircles = true;
    return true;
  };

  return {
    column: async (name) => {
      const found = new Map<string, Row>();
      const isRead = await walk(name, {
        get size() {
          return found.size;
        },
        add: (key, value) => {
          if (!found.has(key)) found.set(key, { index: numbersOf(key), value });
        },
      });
      return isRead ? [...found.values()].toSorted((left, right) => compare(left.index, right.index)) : [];
    },
    macs: async (name) => {
      const found = new MacRows(name);
      const isRead = await walk(name, {
        get size() {
          return found.size;
        },
        add: (key, value) => {
          found.add(numbersOf(key), toNumber(value) ?? 0);
        },
      });
      return isRead ? found : new MacRows(name);
    },
    unread,
    inVlan,
  };
}

type RowSize = "short" | "long" | "mac";

const sizeOf = (name: ColumnName): RowSize => (longColumns.has(name) ? "long" : isMacColumn(name) ? "mac" : "short");

const faulty = (message: string): TrunklineError => new TrunklineError("switch.faulty", message);

function isBefore(oid: string, other: string): boolean {
  return compare(numbersOf(oid), numbersOf(other)) < 0;
}

/** Parses an object ID without creating strings, because there are hundreds of thousands of IDs. */
function numbersOf(oid: string): readonly number[] {
  const numbers: number[] = [];
  let number = 0;
  for (let at = 0; at < oid.length; at += 1) {
    const digit = oid.charCodeAt(at) - zero;
    if (digit >= 0) number = number * 10 + digit;
    else {
      numbers.push(number);
      number = 0;
    }
  }
  numbers.push(number);
  return numbers;
}

const zero = "0".charCodeAt(0);

function compare(left: readonly number[], right: readonly number[]): number {
  for (const [at, number] of left.entries()) {
    const other = right[at];
    if (other === undefined) return 1;
    if (number !== other) return number - other;
  }
  return left.length - right.length;
}
