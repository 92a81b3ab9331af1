/**
 * Parses connection URIs (docs/uri.html): `driver[+transport]://[user@][host][:port]/path[?parameters]`. Parameters
 * configure the client's transport and are not sent to the daemon. Unknown parameters are errors, because ignoring one
 * could disable a security setting.
 */
import { LibvirtError } from "../errors.ts";

export type TransportName = "unix" | "tcp" | "tls" | "ssh";

export interface LibvirtUri {
  readonly text: string;
  readonly transport: TransportName;
  readonly driver: string;
  readonly user: string | undefined;
  readonly host: string;
  readonly port: number | undefined;
  readonly path: string;
  readonly name: string;
  /** Path of the daemon's socket, for unix and for ssh with netcat. */
  readonly socket: string | undefined;
  /** "legacy" is the monolithic libvirtd, "direct" the driver's modular daemon. */
  readonly mode: "auto" | "legacy" | "direct";
  readonly keyFile: string | undefined;
  readonly pkiPath: string | undefined;
  readonly isVerified: boolean;
  readonly command: string | undefined;
  readonly netcat: string | undefined;
  /** Program on the host that connects ssh to the socket. */
  readonly proxy: "auto" | "native" | "netcat";
}

const PARAMETERS = [
  "name",
  "socket",
  "mode",
  "keyfile",
  "pkipath",
  "no_verify",
  "command",
  "netcat",
  "proxy",
  "no_tty",
];
const SCHEME = /^([a-z][a-z0-9]*)(?:\+([a-z0-9]+))?:$/;

export function parseLibvirtUri(text: string): LibvirtUri {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const [, driver, transportText] = SCHEME.exec(url?.protocol ?? "") ?? [];
  if (url === undefined || driver === undefined) throw unusable(text, "it is not a URI");
  const host = decode(text, url.hostname).replace(/^\[(.*)\]$/, "$1");
  const transport = transportOf(text, transportText, host);
  if ((transport === "unix") !== (host === "")) {
    throw unusable(text, transport === "unix" ? "the unix transport allows no host" : `${transport} needs a host`);
  }
  if (url.password !== "") throw unusable(text, "it must not contain a password");
  const parameters = uriParameters(url.search);
  for (const name of parameters.keys()) {
    if (!PARAMETERS.includes(name)) throw unusable(text, `the parameter ${name} is not supported`);
  }
  const optionalText = (name: string): string | undefined => {
    const value = parameters.get(name);
    return value === "" ? undefined : value;
  };
  const path = url.pathname === "" ? "/" : url.pathname;
  return {
    text,
    transport,
    driver,
    user: url.username === "" ? undefined : decode(text, url.username),
    host,
    port: url.port === "" ? undefined : Number(url.port),
    path,
    name: optionalText("name") ?? `${driver}://${path}`,
    socket: optionalText("socket"),
    mode: choice(text, "mode", optionalText("mode"), ["auto", "legacy", "direct"]),
    keyFile: optionalText("keyfile"),
    pkiPath: optionalText("pkipath"),
    isVerified: !isSet(text, "no_verify", parameters),
    command: optionalText("command"),
    netcat: optionalText("netcat"),
    proxy: choice(text, "proxy", optionalText("proxy"), ["auto", "native", "netcat"]),
  };
}

function transportOf(text: string, word: string | undefined, host: string): TransportName {
  switch (word) {
    // libvirt uses TLS for URIs with a host and without a transport.
    case undefined:
      return host === "" ? "unix" : "tls";
    case "unix":
    case "tcp":
    case "tls":
    case "ssh":
      return word;
    default:
      throw unusable(text, `the transport ${word} is not supported`);
  }
}

function choice<const T extends string>(
  text: string,
  name: string,
  value: string | undefined,
  allowed: readonly [T, ...T[]],
): T {
  if (value === undefined) return allowed[0];
  const found = allowed.find((candidate) => candidate === value);
  if (found === undefined) throw unusable(text, `${name} must be one of ${allowed.join(", ")}`);
  return found;
}

/** Any number except 0 means true (libvirt, src/remote/remote_driver.c, EXTRACT_URI_ARG_BOOL). */
function isSet(text: string, name: string, parameters: ReadonlyMap<string, string>): boolean {
  const value = parameters.get(name) ?? "0";
  if (!/^[+-]?\d+$/.test(value)) throw unusable(text, `${name} must be 0 or 1`);
  return Number(value) !== 0;
}

/**
 * Parses parameters like libvirt (src/util/viruri.c, virURIParseParams): `+` is not a space, and `;` is also a
 * separator after the last `&`. Names are case-insensitive, and the last of several values applies
 * (src/remote/remote_driver.c).
 */
export function uriParameters(search: string): ReadonlyMap<string, string> {
  const sections = search.replace(/^\?/, "").split("&");
  const parameters = [...sections.slice(0, -1), ...(sections.at(-1) ?? "").split(";")].flatMap((section) => {
    const [, name = "", value = ""] = /^([^=]*)(?:=(.*))?$/s.exec(section) ?? [];
    return name === "" ? [] : [[unescaped(name).toLowerCase(), unescaped(value)] as const];
  });
  return new Map(parameters);
}

const unescaped = (text: string): string =>
  text.replaceAll(/(?:%[0-9a-f]{2})+/gi, (bytes) => Buffer.from(bytes.replaceAll("%", ""), "hex").toString());

function decode(text: string, part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    throw unusable(text, "a percent sign must be followed by two hexadecimal digits");
  }
}

function unusable(text: string, why: string): LibvirtError {
  return new LibvirtError("libvirt.uri", `The URI "${text}" cannot be used: ${why}.`);
}
