/**
 * Unix sockets of local daemons. The monolithic libvirtd, or virtproxyd, listens on libvirt-sock. Each modular daemon
 * has its own socket with the same protocol (libvirt, docs/daemons.html).
 */
import type { Duplex } from "node:stream";
import { LibvirtError } from "../errors.ts";
import { openSocket } from "./socket.ts";
import type { LibvirtUri } from "./uri.ts";

export async function dialUnix(uri: LibvirtUri, isReadOnly: boolean, signal: AbortSignal): Promise<Duplex> {
  const paths = socketPaths(uri, isReadOnly, process.env);
  const failures: unknown[] = [];
  for (const path of paths) {
    try {
      return await openSocket({ path }, `The socket ${path}`, signal);
    } catch (error) {
      if (signal.aborted) throw error;
      failures.push(error);
    }
  }
  // Usually one of the sockets is missing. Prefer the error of an existing one.
  throw (
    failures.find((failure) => !isMissing(failure)) ??
    failures.at(-1) ??
    new LibvirtError("libvirt.transport", `${uri.text} does not lead to a socket.`)
  );
}

function isMissing(failure: unknown): boolean {
  const cause = failure instanceof Error ? failure.cause : undefined;
  return cause instanceof Error && "code" in cause && cause.code === "ENOENT";
}

export function socketPaths(
  uri: LibvirtUri,
  isReadOnly: boolean,
  environment: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  if (uri.socket !== undefined) return [uri.socket];
  const isSession = uri.path === "/session";
  const runtimeFolder = environment["XDG_RUNTIME_DIR"] ?? `${environment["HOME"] ?? ""}/.cache`;
  const folder = isSession ? `${runtimeFolder}/libvirt` : "/run/libvirt";
  return socketNames(uri, isReadOnly).map((name) => `${folder}/${name}`);
}

/**
 * Socket names in order of preference. As in libvirt (src/remote/remote_sockets.c, remoteGetUNIXSocket), local
 * connections prefer the modular daemon, and netcat over SSH prefers the monolithic one.
 */
export function socketNames(uri: LibvirtUri, isReadOnly: boolean): readonly string[] {
  const suffix = isReadOnly && uri.path !== "/session" ? "-ro" : "";
  const legacy = `libvirt-sock${suffix}`;
  const direct = `virt${uri.driver}d-sock${suffix}`;
  switch (uri.mode) {
    case "auto":
      return uri.transport === "unix" ? [direct, legacy] : [legacy, direct];
    case "legacy":
      return [legacy];
    case "direct":
      return [direct];
    default:
      return uri.mode satisfies never;
  }
}
