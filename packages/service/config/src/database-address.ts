/**
 * Parses a PostgreSQL address such as `postgres://trunkline@db.example.org/trunkline`. Addresses appear in logs and
 * pages, so they must not contain a password. The password comes from a file, `PGPASSWORD` or `~/.pgpass`.
 */
import { readFileSync } from "node:fs";
import type { ConnectionOptions } from "node:tls";
import type { ClientConfig } from "pg";
import { TrunklineError, messageOf } from "@trunkline/model";
import { readPair, renewed } from "./renewed.ts";
import type { PairFiles } from "./renewed.ts";

export interface DatabaseAddress {
  readonly url: string;
  readonly passwordFile?: string;
  /** CA certificate for the server. Default: the system's CA certificates. */
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
}

const securityModes = ["disable", "require", "verify-ca", "verify-full"] as const;
type SecurityMode = (typeof securityModes)[number];

export function addressProblem(text: string): string | undefined {
  const settings = settingsIn(text);
  if (settings === undefined) return "expected an address such as postgres://trunkline@db.example.org/trunkline";
  if (settings.has("password"))
    return "must not contain a password: write the password into a file, and set store.passwordFile";
  const unknown = [...settings.keys()].find((key) => !known.has(key));
  if (unknown !== undefined) {
    const field = fieldFor[unknown];
    const advice =
      field === undefined ? `supported parameters: ${[...known].join(", ")}` : `set store.${field} instead`;
    return `has the parameter ${unknown}; ${advice}`;
  }
  if (!settings.get("dbname")) return "contains no database name: postgres://USER@HOST/DATABASE";
  const [host = "", port = "5432"] = [settings.get("host"), settings.get("port")];
  if (host.includes(",")) return "contains several servers; use one address that always leads to the primary server";
  if (!/^\d{1,5}$/.test(port) || Number(port) > 65_535) return `has the invalid port ${port}`;
  const mode = settings.get("sslmode");
  if (mode === undefined || isMode(mode)) return undefined;
  return `sslmode ${mode} is not one of ${securityModes.join(", ")}`;
}

const known: ReadonlySet<string> = new Set(["host", "port", "user", "dbname", "sslmode"]);

const fieldFor: Readonly<Record<string, string>> = {
  passfile: "passwordFile",
  sslrootcert: "caFile",
  sslcert: "certFile",
  sslkey: "keyFile",
};

export function clientConfigOf(
  address: DatabaseAddress,
  environment: Readonly<Record<string, string | undefined>> = process.env,
): ClientConfig {
  const { url: text, passwordFile } = address;
  const problem = addressProblem(text);
  if (problem !== undefined) throw new TrunklineError("config.invalid", `the address of the database ${problem}`);
  const settings = settingsIn(text) ?? new Map<string, string>();
  // Uses the same environment variables as `psql` for missing settings. `pg` itself does so for user and password.
  const host = settings.get("host") ?? environment["PGHOST"] ?? "localhost";
  const mode = settings.get("sslmode") ?? "";
  const security = isMode(mode) ? mode : isLocal(host) ? "disable" : "verify-full";
  const user = settings.get("user");
  return {
    host,
    port: Number(settings.get("port") ?? environment["PGPORT"] ?? 5432),
    database: settings.get("dbname") ?? "",
    user,
    ...(passwordFile === undefined ? {} : { password: readSecret(passwordFile) }),
    ssl: tlsOf(security, address),
  };
}

/**
 * Returns the settings by libpq's names, from a URI or from keywords (PostgreSQL manual, "Connection Strings"). Unlike
 * web URLs, the URI can have a user without a host, and `+` is a plus sign.
 * @returns undefined for other formats.
 */
function settingsIn(text: string): ReadonlyMap<string, string> | undefined {
  try {
    const found = /^postgres(?:ql)?:\/\//.test(text) ? settingsOfUri(text) : settingsOfKeywords(text);
    return found && new Map(found.filter(([, value]) => value !== ""));
  } catch {
    return undefined;
  }
}

type Setting = readonly [name: string, value: string];

function settingsOfUri(text: string): readonly Setting[] | undefined {
  const parts = /^\w+:\/\/(?:([^@/?#]*)@)?(\[[^\]/?#]*\]|[^:/?#]*)(?::([^/?#]*))?(?:\/([^/?#]*))?(?:\?([^#]*))?$/.exec(
    text,
  );
  if (parts === null) return undefined;
  const [, login = "", host = "", port = "", dbname = "", query = ""] = parts;
  const [user = "", ...password] = login.split(":");
  const parameters =
    query === ""
      ? []
      : query.split("&").map((pair) => [pair.split("=")[0] ?? "", pair.replace(/^[^=]*=?/, "")] as const);
  const written: readonly Setting[] = [
    ["user", user],
    ["password", password.join(":")],
    ["host", host.replaceAll(/^\[|\]$/g, "")],
    ["port", port],
    ["dbname", dbname],
    ...parameters,
  ];
  return written.map(([name, value]) => [decodeURIComponent(name), decodeURIComponent(value)]);
}

/** Format: `host=/run/postgresql dbname=trunkline`. Values with spaces are in single quotes. */
function settingsOfKeywords(text: string): readonly Setting[] | undefined {
  const pair = /\s*(\w+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s'\\]|\\.)*))(?=\s|$)/y;
  const settings: Setting[] = [];
  const end = text.trimEnd().length;
  while (pair.lastIndex < end) {
    const found = pair.exec(text);
    if (found === null) return undefined;
    const [, name = "", quoted, plain = ""] = found;
    settings.push([name, (quoted ?? plain).replaceAll(/\\(.)/g, "$1")]);
  }
  return settings.length === 0 ? undefined : settings;
}

/** Follows libpq's modes (PostgreSQL manual, "SSL Support"), but verifies remote servers by default. */
function tlsOf(mode: SecurityMode, { caFile, certFile, keyFile }: DatabaseAddress): false | ConnectionOptions {
  if (mode === "disable") return false;
  const own = certFile === undefined || keyFile === undefined ? {} : renewedPair({ certFile, keyFile });
  if (mode === "require") return withParts({ rejectUnauthorized: false }, own);
  const authority = caFile === undefined ? {} : renewedAuthority(caFile);
  const name = mode === "verify-full" ? {} : { checkServerIdentity: () => undefined };
  return withParts(name, authority, own);
}

/** Uses getters, so that each new connection uses renewed files. */
function renewedAuthority(caFile: string): ConnectionOptions {
  const read = renewed(() => readSecret(caFile), warn);
  return {
    get ca() {
      return read();
    },
  };
}

/** `pg` reads the certificate before the key, so both come from the same pair. */
function renewedPair(files: PairFiles): ConnectionOptions {
  const read = renewed(() => readPair(files), warn);
  let pair = read();
  return {
    get cert() {
      pair = read();
      return pair.cert;
    },
    get key() {
      return pair.key;
    },
  };
}

/** Keeps getters, unlike a spread. */
function withParts(...parts: readonly ConnectionOptions[]): ConnectionOptions {
  const options: ConnectionOptions = {};
  for (const part of parts) Object.defineProperties(options, Object.getOwnPropertyDescriptors(part));
  return options;
}

/** Uses process warnings, because the store opens before the logger exists. */
const warn = (text: string): void => {
  process.emitWarning(`the database's connection: ${text}`);
};

const isMode = (text: string): text is SecurityMode => securityModes.some((mode) => mode === text);

const isLocal = (host: string): boolean => host === "" || /^(?:\/|localhost$|127\.|::1$)/.test(host);

function readSecret(path: string): string {
  try {
    return readFileSync(path, "utf8").trimEnd();
  } catch (cause) {
    throw new TrunklineError("config.invalid", `${path} could not be read: ${messageOf(cause)}`, { cause });
  }
}
