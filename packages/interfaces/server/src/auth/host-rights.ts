/**
 * Limits the hosts that users without an admin's rights may name. The controller and the hosts run the programs and open
 * the files of a host's address with their own rights, so only values that are known to name neither are allowed.
 */
import type { ReadInputOf } from "@trunkline/api";
import { hostDestination } from "@trunkline/config";
import { parseLibvirtUri, uriParameters } from "@trunkline/libvirt";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { Caller } from "./credentials.ts";

type NamedHost = Partial<Pick<ReadInputOf<"hosts.add", "body">, "uri" | "peerUri" | "shell" | "virtualSwitch">>;

const allowedParameters: ReadonlySet<string> = new Set(["mode", "proxy", "no_tty", "no_verify"]);
const allowedPaths: ReadonlySet<string> = new Set(["/", "/system", "/session"]);

/** @throws auth.forbidden; host.invalid if the address is no address of a host. */
export function requireRightsFor(host: NamedHost, { role, scopes }: Caller): void {
  if (role === "admin" && scopes === undefined) return;
  const part = adminPartOf(host);
  if (part === undefined) return;
  throw new TrunklineError("auth.forbidden", `only an admin can use a host with ${part}`, {
    hint: "Use a plain address such as qemu+ssh://root@kvm1/system, or ask an admin.",
  });
}

function adminPartOf({ uri, peerUri, shell, virtualSwitch }: NamedHost): string | undefined {
  if (shell !== undefined) return "a shell";
  const sockets = [virtualSwitch?.ovsdb, virtualSwitch?.control, virtualSwitch?.openflow];
  if (sockets.some((socket) => socket !== undefined && !socket.startsWith("tcp:")))
    return "a virtual switch that is not reached by TCP";
  const part = uri === undefined ? undefined : adminPartOfUri(hostDestination(uri).uri);
  return part ?? (peerUri === undefined || peerUri === "" ? undefined : adminPartOfUri(peerUri));
}

function adminPartOfUri(text: string): string | undefined {
  // libvirt parses the URI of a peer itself, and parsers disagree about fragments, spaces and backslashes.
  if (!/^[\w%+.:/@?&;=[\]-]+$/.test(text)) return "special characters in its URI";
  try {
    for (const [name, value] of uriParameters(new URL(text).search))
      if (!allowedParameters.has(name) || !/^\w*$/.test(value)) return `the parameter ${name} in its URI`;
    const { driver, path, user = "", host } = parseLibvirtUri(text);
    if (driver !== "qemu" || !allowedPaths.has(path)) return "a URI that does not lead to libvirt's QEMU driver";
    // ssh passes both names to a shell if its configuration has a ProxyCommand (ssh_config(5), TOKENS).
    return [user, host].every((name) => /^(?!-)[\w.:@-]*$/.test(name)) ? undefined : "special characters in its URI";
  } catch (error) {
    return `this URI: ${messageOf(error)}`;
  }
}
