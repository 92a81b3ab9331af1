/**
 * Opens connections to PostgreSQL. Timeouts on the server release the locks of lost connections, and timeouts on the
 * client limit the wait for replies. No administrator rights are needed.
 */
import type { ClientConfig, Pool } from "pg";
import { TrunklineError, messageOf } from "@trunkline/model";
import { postgresLimits } from "./limits.ts";

const limits = {
  /**
   * Timeout for renewing the lease. A busy controller can take two seconds to process a reply. Two attempts fit into
   * the lease time.
   */
  leaseQueryMs: 3_000,
  databaseConnectMs: 3_000,
  databaseReaders: 4,
} as const;

export interface Connections {
  /** A single connection, because writes are sequential. */
  readonly writer: Pool;
  readonly readers: Pool;
  /** A separate connection, so that other queries cannot delay the lease renewal. */
  readonly lease: Pool;
  close(): Promise<void>;
}

const sessionSettings = {
  tcp_keepalives_idle: 5,
  tcp_keepalives_interval: 2,
  tcp_keepalives_count: 3,
  client_connection_check_interval: 2_000,
  idle_in_transaction_session_timeout: 5_000,
  // Committed data must survive a server crash, whatever the database's default.
  synchronous_commit: "on",
} as const;

export async function openConnections(address: ClientConfig): Promise<Connections> {
  const { default: pg } = await import("pg");
  const options = Object.entries(sessionSettings).map(([name, value]) => `-c ${name}=${value}`);
  const pool = (size: number, queryMs: number): Pool => {
    const made = new pg.Pool({
      application_name: "trunkline",
      keepAlive: true,
      ...address,
      options: [address.options ?? "", ...options].join(" ").trim(),
      connectionTimeoutMillis: limits.databaseConnectMs,
      query_timeout: queryMs,
      max: size,
      // Sends the next query of a transaction without waiting for the previous reply.
      pipeline: true,
      types: {
        // All `bigint` columns are counters below 2^53.
        getTypeParser: (type, format) =>
          type === pg.types.builtins.INT8 ? Number : pg.types.getTypeParser(type, format),
      },
    });
    // Prevents an uncaught error if an idle connection closes. The next query reports the error.
    made.on("error", () => undefined);
    made.on("connect", (client) => client.on("error", () => undefined));
    return made;
  };
  const pools = {
    writer: pool(1, postgresLimits.databaseQueryMs),
    readers: pool(limits.databaseReaders, postgresLimits.databaseQueryMs),
    lease: pool(1, limits.leaseQueryMs),
  };
  return {
    ...pools,
    close: async () => {
      await Promise.all(Object.values(pools).map(async (one) => await one.end()));
    },
  };
}

/**
 * True for connection errors, after which a retry can succeed. PostgreSQL's error codes (manual, appendix A): 08
 * connection, 57P01 to 57P03 server stops or starts, 40 transaction conflict, 25P03 idle timeout.
 */
export function isPassing(error: unknown): boolean {
  if (!(error instanceof Error) || error instanceof TrunklineError) return false;
  const code = "code" in error && typeof error.code === "string" ? error.code : "";
  if ("severity" in error) return /^(?:08|57P0[1-3]|40|25P03|53300)/.test(code);
  return code.startsWith("E") || /terminated|timeout|closed|not queryable/i.test(error.message);
}

function hintFor(cause: unknown): string {
  if (isPassing(cause)) return "Check that PostgreSQL is running and reachable from this machine: pg_isready";
  // For sockets, PostgreSQL requires the system user and the database user to match.
  if (/^peer authentication failed/i.test(messageOf(cause)))
    return "Run the command as the system user with this name, for example: sudo -u trunkline trunkline doctor";
  return "Check the log of PostgreSQL for details.";
}

export function databaseFailed(what: string, cause: unknown): Error {
  if (cause instanceof TrunklineError) return cause;
  const code = cause instanceof Error && "code" in cause && typeof cause.code === "string" ? cause.code : null;
  return new TrunklineError("store.failed", `${what}: ${messageOf(cause)}`, {
    cause,
    details: { postgres: code },
    hint: hintFor(cause),
  });
}
