/**
 * Converts a host name, an ssh destination or a libvirt URI into an inventory entry. ssh is used for libvirt and for
 * the shell. Missing settings come from ssh's configuration.
 */
import { isIP, isIPv6 } from "node:net";
import { TrunklineError, hostName, withoutPrefixLength } from "@trunkline/model";
import type { HostName } from "@trunkline/model";

export interface HostDestination {
  /** First label of the host name, or the whole IP address. Undefined if a URI names no host. */
  readonly name?: HostName;
  /** Name with domain, in case two hosts have the same first label. */
  readonly fullName?: HostName;
  readonly uri: string;
}

/**
 * @param text `kvm1`, `root@kvm2`, `admin@kvm3.example.org`, `ssh://root@kvm4:2222`, `[fd00::2]`,
 * `qemu+tls://kvm5/system`.
 * @throws host.invalid, with the cause.
 */
export function hostDestination(text: string): HostDestination {
  const wanted = text.trim();
  if (wanted === "") throw unusable(text, "it is empty");
  if (/[\s\p{Cc}]/u.test(wanted))
    throw unusable(text, "it contains spaces", "Set options of ssh in ~/.ssh/config. Write a port as ssh://kvm1:2222");
  const [, scheme, rest = ""] = /^([a-z][a-z0-9+.-]*):\/\/(.*)$/i.exec(wanted) ?? [];
  if (scheme === undefined) return overSsh(text, wanted);
  if (scheme.toLowerCase() === "ssh") return overSsh(text, rest.replace(/\/$/, ""), { isUri: true });
  return ofLibvirtUri(text, scheme.toLowerCase(), wanted);
}

/** Returns the name for a host that is added by this address. Undefined for an IP address or a URI: the host names itself. */
export function typedName(text: string): HostName | undefined {
  const { name } = hostDestination(text);
  return name === undefined || text.includes("://") || isIP(name) !== 0 ? undefined : name;
}

function overSsh(text: string, destination: string, { isUri = false } = {}): HostDestination {
  // ssh splits at the last @, because user names can contain this character.
  const border = destination.lastIndexOf("@");
  const typed = border < 0 ? undefined : destination.slice(0, border);
  const user = typed === undefined || !isUri ? typed : decoded(text, typed);
  if (user !== undefined && !/^[^-]/.test(user)) throw unusable(text, "the part before @ is not a valid user name");
  if (isUri && user?.includes(":") === true) throw unusable(text, "it contains a password", passwordless);
  const { host, port } = placeOf(text, destination.slice(border + 1));
  const login = user === undefined ? "" : `${encodeURIComponent(user)}@`;
  const authority = `${login}${isIPv6(host) ? `[${host}]` : host}${port === undefined ? "" : `:${port}`}`;
  return { ...namesOf(host), uri: `qemu+ssh://${authority}/system` };
}

function ofLibvirtUri(text: string, scheme: string, uri: string): HostDestination {
  const [driver, transport] = scheme.split("+");
  if (driver !== "qemu")
    throw unusable(
      text,
      `${driver}:// is not a connection to QEMU`,
      "Use an address for ssh, such as root@kvm1, or a URI such as qemu+ssh://root@kvm1/system",
    );
  if (transport !== undefined && !["unix", "tcp", "tls", "ssh"].includes(transport))
    throw unusable(
      text,
      `the transport ${transport} is not supported`,
      "Supported transports: unix, tcp, tls and ssh.",
    );
  if (!URL.canParse(uri)) throw unusable(text, "it is not a URI");
  const url = new URL(uri);
  if (url.password !== "") throw unusable(text, "it contains a password", passwordless);
  const address = decoded(text, url.hostname).replace(/^\[(.*)\]$/, "$1");
  if (address === "" && transport !== undefined && transport !== "unix")
    throw unusable(text, `${transport} needs a host`);
  if (address !== "" && transport === "unix") throw unusable(text, "a unix socket has no host");
  // libvirt's QEMU driver requires a path ("try qemu:///system").
  const isWhole = url.pathname !== "" && url.pathname !== "/";
  if (!isWhole) url.pathname = "/system";
  const whole = isWhole ? uri : url.href;
  return address === "" ? { uri: whole } : { ...namesOf(placeOf(text, address).host), uri: whole };
}

/** Returns host and port. ssh accepts a port only after `ssh://`, but `kvm1:2222` is unambiguous. */
function placeOf(text: string, place: string): { readonly host: string; readonly port?: number } {
  const plain = withoutPrefixLength(place);
  if (plain.includes("%"))
    throw unusable(
      text,
      "a URI cannot contain an IPv6 address with a zone",
      "Define a name for the host in ~/.ssh/config, and use this name.",
    );
  if (isIP(plain) !== 0) return { host: plain };
  const [, bracketed, name, port] = /^(?:\[(.*)\]|([^:]*))(?::(\d+))?$/.exec(plain) ?? [];
  const host = bracketed === undefined ? name : withoutPrefixLength(bracketed);
  if (host === undefined) throw unusable(text, `"${plain}" is neither a host name nor an IP address`);
  if (bracketed !== undefined && !isIPv6(host)) throw unusable(text, `"${host}" in brackets is not an IPv6 address`);
  if (port !== undefined && (Number(port) < 1 || Number(port) > 65_535))
    throw unusable(text, `the port ${port} is not valid`);
  if (isIP(host) === 0) refuseWrongName(text, host);
  return port === undefined ? { host } : { host, port: Number(port) };
}

function refuseWrongName(text: string, host: string): void {
  if (host === "") throw unusable(text, "the host name is missing");
  const [wrong] = /[^\w.-]/u.exec(host) ?? [];
  if (wrong !== undefined)
    throw unusable(text, `a host name cannot contain "${wrong}"`, "Use letters, digits, dots, dashes and underscores.");
  if (/^[\d.]+$/.test(host)) throw unusable(text, `${host} is neither a host name nor an IP address`);
  if (!/^\w[\w-]{0,62}(\.\w[\w-]{0,62})*\.?$/.test(host) || host.length > 253)
    throw unusable(text, `"${host}" is not a valid host name`);
}

function namesOf(host: string): Pick<HostDestination, "name" | "fullName"> {
  if (isIP(host) !== 0) return { name: hostName(host), fullName: hostName(host) };
  const [label = host] = host.split(".");
  return { name: hostName(label), fullName: hostName(host.replace(/\.$/, "")) };
}

function decoded(text: string, part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    throw unusable(text, "a percent sign must be followed by two hexadecimal digits");
  }
}

const passwordless = "Set up a login with a key: ssh-copy-id USER@HOST";

const unusable = (
  text: string,
  why: string,
  hint = "Use an address for ssh, such as kvm1, root@kvm1 or ssh://root@kvm1:2222, or a libvirt URI.",
): TrunklineError =>
  new TrunklineError("host.invalid", `"${text}" is not a valid host address: ${why}`, {
    hint,
    details: { destination: text },
  });
