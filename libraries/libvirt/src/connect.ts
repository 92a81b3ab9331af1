/**
 * Opens a libvirt session: connects, authenticates, enables keepalive and opens the driver. libvirt requires the
 * keepalive request before the driver is opened, and other feature requests after that.
 */
import { RpcConnection } from "./connection.ts";
import type { Connection } from "./connection.ts";
import { LibvirtError } from "./errors.ts";
import { CONNECT_TIMEOUT_MS, KEEPALIVE_COUNT, KEEPALIVE_INTERVAL_MS } from "./limits.ts";
import { openFlags } from "./protocol/host-constants.ts";
import { authType, feature } from "./protocol/programs.ts";
import type { KeepaliveOptions } from "./rpc/keepalive.ts";
import { dial } from "./transport/dial.ts";
import type { DialOptions } from "./transport/dial.ts";
import { parseLibvirtUri } from "./transport/uri.ts";

export interface ConnectOptions extends DialOptions {
  readonly signal?: AbortSignal;
  readonly connectTimeoutMs?: number;
  /**
   * Separate time limit for opening the driver after the transport is connected, for daemons that have just started. By
   * default, connectTimeoutMs includes this step.
   */
  readonly sessionTimeoutMs?: number;
  readonly callTimeoutMs?: number;
  /** false disables keepalive in both directions. */
  readonly keepalive?: KeepaliveOptions | false;
}

export async function connect(uriText: string, options: ConnectOptions = {}): Promise<Connection> {
  const uri = parseLibvirtUri(uriText);
  const timeoutMs = options.connectTimeoutMs ?? CONNECT_TIMEOUT_MS;
  return withinDeadline(uriText, timeoutMs, options.signal, async (signal, restartTimer) => {
    const connection = new RpcConnection(await dial(uri, options, signal), uriText, options.callTimeoutMs);
    if (options.sessionTimeoutMs !== undefined) restartTimer(options.sessionTimeoutMs);
    try {
      await openSession(connection, uri.name, options, signal);
      return connection;
    } catch (error) {
      connection.abandon(
        error instanceof LibvirtError
          ? error
          : new LibvirtError("libvirt.closed", `Opening a session with ${uriText} failed.`, { cause: error }),
      );
      throw error;
    }
  });
}

async function openSession(
  connection: RpcConnection,
  name: string,
  options: ConnectOptions,
  signal: AbortSignal,
): Promise<void> {
  await authenticate(connection, signal);
  const keepalive = options.keepalive ?? { intervalMs: KEEPALIVE_INTERVAL_MS, count: KEEPALIVE_COUNT };
  if (keepalive !== false && (await supportsKeepalive(connection, signal))) connection.startKeepalive(keepalive);
  const flags = options.readOnly === true ? openFlags.readOnly : 0;
  await connection.call("connectOpen", { name, flags }, { timeoutMs: null, signal });
}

async function withinDeadline<T>(
  uri: string,
  timeoutMs: number,
  callersSignal: AbortSignal | undefined,
  work: (signal: AbortSignal, restartTimer: (timeoutMs: number) => void) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const onAbort = (): void =>
    controller.abort(new LibvirtError("libvirt.aborted", `Connecting to ${uri} was cancelled.`));
  const startTimer = (ms: number): NodeJS.Timeout =>
    setTimeout(() => {
      controller.abort(new LibvirtError("libvirt.timeout", `${uri} did not open a session within ${ms} ms.`));
    }, ms);
  let timer = startTimer(timeoutMs);
  callersSignal?.addEventListener("abort", onAbort, { once: true });
  try {
    if (callersSignal?.aborted === true) onAbort();
    return await work(controller.signal, (ms) => {
      clearTimeout(timer);
      timer = startTimer(ms);
    });
  } catch (error) {
    controller.signal.throwIfAborted();
    throw error;
  } finally {
    clearTimeout(timer);
    callersSignal?.removeEventListener("abort", onAbort);
  }
}

/** The daemon offers authentication methods depending on the client's user or certificate. */
async function authenticate(connection: RpcConnection, signal: AbortSignal): Promise<void> {
  const { types } = await connection.call("authList", {}, { timeoutMs: null, signal });
  if (types.length === 0 || types.includes(authType.none)) return;
  if (!types.includes(authType.polkit)) {
    throw new LibvirtError(
      "libvirt.auth",
      `${connection.uri} requires ${types.includes(authType.sasl) ? "SASL" : `an unknown authentication method (${types.join(", ")})`}, which this client does not support.`,
      { hint: "Connect with qemu+ssh:// or qemu+tls://, or set the daemon's auth_tcp or auth_tls to none." },
    );
  }
  try {
    await connection.call("authPolkit", {}, { timeoutMs: null, signal });
  } catch (error) {
    if (!(error instanceof LibvirtError) || error.remote === undefined) throw error;
    throw new LibvirtError("libvirt.auth", `polkit refused access to ${connection.uri}: ${error.remote.message}.`, {
      remote: error.remote,
      hint: "Use root or a member of the group libvirt, or allow org.libvirt.unix.manage in a polkit rule.",
      cause: error,
    });
  }
}

/** Asking for keepalive support also makes the daemon send pings. */
async function supportsKeepalive(connection: RpcConnection, signal: AbortSignal): Promise<boolean> {
  try {
    const { supported } = await connection.call(
      "connectSupportsFeature",
      { feature: feature.keepalive },
      { timeoutMs: null, signal },
    );
    return supported === 1;
  } catch (error) {
    if (error instanceof LibvirtError && error.code === "libvirt.remote") return false;
    throw error;
  }
}
