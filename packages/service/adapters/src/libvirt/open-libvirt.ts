/**
 * Opens a libvirt session. Over ssh, all sessions share one ssh connection with forwarding to the libvirt socket. If
 * forwarding is not allowed, ssh starts libvirt's helper on the host, as `virsh` does.
 */
import { LibvirtError, UsableCertificates, connect, parseLibvirtUri } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import type { InventoryHost } from "@trunkline/model";
import type { SshConnection } from "../ssh/ssh-connection.ts";
import type { SshConnections } from "../ssh/ssh-connections.ts";
import { adapterLimits } from "../limits.ts";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  /** Timeout of a session. A daemon that had just started took more than 15 s on a busy host. */
  sessionMs: 40_000,
  /**
   * Timeout of a session through the helper, which first searches for the libvirt socket. This took 6 s on a busy host.
   */
  sshSessionMs: 20_000,
} as const;

export type OpenLibvirt = (signal: AbortSignal, callTimeoutMs?: number) => Promise<Connection>;

interface Bounds {
  readonly signal: AbortSignal;
  readonly sessionTimeoutMs: number;
  readonly callTimeoutMs?: number;
}

export function libvirtOf(host: Pick<InventoryHost, "name" | "uri">, connections?: SshConnections): OpenLibvirt {
  const tls = { usable: new UsableCertificates((text) => process.emitWarning(`${host.name}: ${text}`)) };
  return async (signal, callTimeoutMs) => {
    const sessionTimeoutMs = limits.sessionMs;
    const bounds: Bounds = { signal, sessionTimeoutMs, callTimeoutMs };
    const ssh = connections?.of(host);
    if (ssh === undefined)
      return await connect(host.uri, { ...bounds, tls, connectTimeoutMs: sharedLimits.questionMs });
    await ssh.open(signal);
    try {
      return (await bySocket(host.uri, ssh, bounds)) ?? (await byHelper(host.uri, ssh, bounds));
    } catch (error) {
      // After a timeout the ssh connection may be dead, so the next attempt opens a new one.
      if (error instanceof LibvirtError && error.code === "libvirt.timeout") ssh.giveUp();
      throw error;
    }
  };
}

async function bySocket(uri: string, ssh: SshConnection, bounds: Bounds): Promise<Connection | undefined> {
  for (const path of systemSockets(uri)) {
    const socket = await ssh.forward(path, bounds.signal).catch(() => undefined);
    if (socket === undefined) return undefined;
    try {
      return await connect(uri, { ...bounds, socket, connectTimeoutMs: limits.sshSessionMs });
    } catch (error) {
      // If a socket is missing or access is denied, the connection closes immediately.
      const isClosed = error instanceof LibvirtError && ["libvirt.closed", "libvirt.transport"].includes(error.code);
      if (!isClosed || bounds.signal.aborted) throw error;
    }
  }
  return undefined;
}

async function byHelper(uri: string, ssh: SshConnection, bounds: Bounds): Promise<Connection> {
  const connectTimeoutMs = ssh.isShared ? limits.sshSessionMs : adapterLimits.sshLoginMs;
  return await connect(uri, { ...bounds, connectTimeoutMs, ssh: { args: ssh.options } });
}

/**
 * Lists the sockets of the system daemon, in the order of virt-ssh-helper (libvirt, src/remote/remote_sockets.c).
 * Session daemons need the helper, which knows the user's sockets.
 */
function systemSockets(text: string): readonly string[] {
  const { path, proxy, netcat } = parseLibvirtUri(text);
  return path !== "/system" || proxy !== "auto" || netcat !== undefined ? [] : daemonSockets(text);
}

export function daemonSockets(text: string): readonly string[] {
  const { socket, mode, driver } = parseLibvirtUri(text);
  if (socket !== undefined) return [socket];
  const [legacy, direct] = ["/run/libvirt/libvirt-sock", `/run/libvirt/virt${driver}d-sock`];
  return { auto: [direct, legacy], legacy: [legacy], direct: [direct] }[mode];
}
