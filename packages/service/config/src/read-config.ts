/**
 * Reads the YAML configuration file and reports all errors with position, key and expected value. Without a file, all
 * defaults apply.
 */
import { dirname, resolve } from "node:path";
import { LineCounter, parseDocument, isScalar } from "yaml";
import type { Document } from "yaml";
import { fitToSchema, writtenSchema } from "@trunkline/fabric";
import { TrunklineError, messageOf } from "@trunkline/model";
import { addressProblem } from "./database-address.ts";
import { configSchema } from "./config-schema.ts";
import type { ServiceConfig } from "./config-schema.ts";
import { explainIssue } from "./explain-issue.ts";
import type { Explained } from "./explain-issue.ts";
import { offsetOf } from "./offset-of.ts";
import { readTextFile } from "./read-text-file.ts";
import { configLimits } from "./limits.ts";
import { plainValue } from "./plain-value.ts";
import { configFields } from "./config-field.ts";

/** Converts relative paths, which start at the file's folder, to absolute paths. @throws config.invalid. */
export function readConfig(path?: string): ServiceConfig {
  if (path === undefined) return configSchema.parse({});
  const text = readTextFile(path, "config.invalid", configLimits.configBytes);
  return withAbsolutePaths(parseConfig(text, path), dirname(resolve(path)));
}

/** Returns the fields set in the file, with keys joined by dots. A list counts as one field. */
export function writtenFields(path?: string): ReadonlySet<string> {
  if (path === undefined) return new Set();
  const below = (value: unknown, keys: readonly string[]): readonly string[] =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.entries(value).flatMap(([key, child]) => below(child, [...keys, key]))
      : [keys.join(".")];
  const document = parseDocument(readTextFile(path, "config.invalid", configLimits.configBytes));
  fitToSchema(document, writtenSchema(configSchema));
  return new Set(below(document.toJS(), []));
}

export function parseConfig(text: string, path: string): ServiceConfig {
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false });
  const at = (offset: number): string => {
    const { line, col } = lines.linePos(offset);
    return `${path}:${line}:${col}: `;
  };
  if (document.errors.length > 0)
    throw invalid(
      path,
      document.errors.map((error) => `${at(error.pos[0])}${error.message}`),
    );
  const schema = writtenSchema(configSchema);
  for (const { path: setting } of configFields()) {
    const node = document.getIn(setting.split("."), true);
    if (isScalar(node)) node.value = plainValue(setting, node.value);
  }
  fitToSchema(document, schema);
  const content: unknown = contentOf(document, path) ?? {};
  const result = configSchema.safeParse(content);
  const problems = result.success
    ? crossProblems(result.data)
    : result.error.issues.flatMap((issue) =>
        explainIssue(issue, schema).map((problem) => withMissing(problem, document)),
      );
  if (result.success && problems.length === 0) return result.data;
  throw invalid(
    path,
    problems
      .map(({ keys, isKey, message }) => ({ offset: offsetOf(document, keys, isKey) ?? 0, keys, message }))
      .toSorted((a, b) => a.offset - b.offset)
      .map(({ offset, keys, message }) => `${at(offset)}${keys.length === 0 ? "" : `${keys.join(".")}: `}${message}`),
  );
}

type Problem = Explained;

function withMissing(problem: Problem, document: Document): Problem {
  const isThere = problem.isKey || problem.keys.length === 0 || document.hasIn(problem.keys);
  return isThere ? problem : { ...problem, message: `is missing; ${problem.message}` };
}

function crossProblems({ http, store, login }: ServiceConfig): readonly Problem[] {
  const { connections, eventClients } = http;
  const tooMany = `must be less than connections (${connections}), so that other requests are possible; it is ${eventClients}`;
  const address = store === undefined ? undefined : addressProblem(store.url);
  return [
    ...((store?.certFile === undefined) === (store?.keyFile === undefined)
      ? []
      : [{ keys: ["store"], isKey: false, message: "needs both certFile and keyFile, or neither" }]),
    ...(address === undefined ? [] : [{ keys: ["store", "url"], isKey: false, message: address }]),
    ...(login.oidc === undefined || isSafeIssuer(login.oidc.issuer)
      ? []
      : [{ keys: ["login", "oidc", "issuer"], isKey: false, message: "must begin with https://" }]),
    ...(eventClients < connections ? [] : [{ keys: ["http", "eventClients"], isKey: false, message: tooMany }]),
  ];
}

/** Requires TLS for remote issuers, because others could otherwise forge logins. */
const isSafeIssuer = (issuer: string): boolean =>
  /^https:|^http:\/\/(?:localhost|127\.[\d.]+|\[::1\])(?:[:/]|$)/i.test(issuer);

/** The parser limits aliases and throws if a document exceeds the limit. */
function contentOf(document: Document, path: string): unknown {
  try {
    return document.toJS();
  } catch (cause) {
    throw invalid(path, [`${path}:1:1: ${messageOf(cause)}`]);
  }
}

function withAbsolutePaths(config: ServiceConfig, folder: string): ServiceConfig {
  const { listen, stateFolder, store, inventory, alarms, login } = config;
  const { tls } = listen;
  return {
    ...config,
    alarms: withAbsoluteSecrets(alarms, folder),
    login: withAbsoluteSecret(login, folder),
    ...(stateFolder === undefined ? {} : { stateFolder: resolve(folder, stateFolder) }),
    ...(store === undefined ? {} : { store: withAbsoluteFiles(store, folder) }),
    ...(inventory === undefined ? {} : { inventory: resolve(folder, inventory) }),
    ...(tls === undefined
      ? {}
      : {
          listen: {
            ...listen,
            tls: { certFile: resolve(folder, tls.certFile), keyFile: resolve(folder, tls.keyFile) },
          },
        }),
  };
}

function withAbsoluteFiles(store: NonNullable<ServiceConfig["store"]>, folder: string): typeof store {
  const { url, passwordFile, caFile, certFile, keyFile } = store;
  return {
    url,
    ...(passwordFile === undefined ? {} : { passwordFile: resolve(folder, passwordFile) }),
    ...(caFile === undefined ? {} : { caFile: resolve(folder, caFile) }),
    ...(certFile === undefined ? {} : { certFile: resolve(folder, certFile) }),
    ...(keyFile === undefined ? {} : { keyFile: resolve(folder, keyFile) }),
  };
}

function withAbsoluteSecret(login: ServiceConfig["login"], folder: string): typeof login {
  const { clientSecretFile } = login.oidc ?? {};
  if (login.oidc === undefined || clientSecretFile === undefined) return login;
  return { ...login, oidc: { ...login.oidc, clientSecretFile: resolve(folder, clientSecretFile) } };
}

function withAbsoluteSecrets(alarms: ServiceConfig["alarms"], folder: string): ServiceConfig["alarms"] {
  const { mail, webhook, alertmanager, ...rest } = alarms;
  const token = <T extends { readonly tokenFile?: string }>(way: T): T =>
    way.tokenFile === undefined ? way : { ...way, tokenFile: resolve(folder, way.tokenFile) };
  const { passwordFile } = mail ?? {};
  const letters = passwordFile === undefined ? mail : mail && { ...mail, passwordFile: resolve(folder, passwordFile) };
  return {
    ...rest,
    mail: letters,
    ...(webhook === undefined ? {} : { webhook: token(webhook) }),
    ...(alertmanager === undefined ? {} : { alertmanager: token(alertmanager) }),
  };
}

function invalid(path: string, problems: readonly string[]): TrunklineError {
  return new TrunklineError("config.invalid", `${path} is not a valid configuration:\n  ${problems.join("\n  ")}`, {
    details: { path, problems },
  });
}
