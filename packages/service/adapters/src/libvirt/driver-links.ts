/**
 * With modular daemons, virtqemud forwards calls about pools, networks, secrets and devices to other daemons. It opens
 * each of these links once for a client, and never again (`remoteOpenConn` in libvirt's remote_daemon_dispatch.c). After a
 * restart of such a daemon, only a new connection reaches it.
 */
import { LibvirtError, remoteErrorCode } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import { systemClock } from "../system/system-clock.ts";
import { ConnectionHolder } from "./connection-holder.ts";
import type { OpenLibvirt } from "./open-libvirt.ts";
import { sharedLimits } from "@trunkline/ports";

const forwarded = /^(?!domain).*(?:storage|network|secret|nodeDevice|interface|nwfilter)/i;
/** `VIR_FROM_RPC` of virErrorDomain. */
const rpcDomain = 7;

/**
 * After a link has broken, forwarded calls use a second connection. The first one stays open, so that calls about VMs
 * and their events continue.
 */
export const withDriverLinks =
  (open: OpenLibvirt): OpenLibvirt =>
  async (...given) =>
    recovering(await open(...given), new ConnectionHolder(open));

function recovering(first: Connection, second: ConnectionHolder): Connection {
  let hasBrokenLink = false;
  void first.closed.then(async () => await second.close());

  const attempt: Connection["call"] = async (procedure, args, options) => {
    const connection =
      hasBrokenLink && first.isOpen
        ? await second.get(options?.signal ?? systemClock.deadline(sharedLimits.questionMs))
        : first;
    try {
      return await connection.call(procedure, args, options);
    } catch (error) {
      if (isBrokenLink(error)) {
        hasBrokenLink = true;
        if (connection !== first) second.giveUp(connection);
      }
      throw error;
    }
  };

  return {
    uri: first.uri,
    closed: first.closed,
    get isOpen() {
      return first.isOpen;
    },
    call: async (procedure, args, options) => {
      if (!forwarded.test(procedure)) return await first.call(procedure, args, options);
      try {
        return await attempt(procedure, args, options);
      } catch (error) {
        if (!wasNotForwarded(error)) throw error;
        return await attempt(procedure, args, options);
      }
    },
    callToRead: first.callToRead.bind(first),
    openStream: first.openStream.bind(first),
    onEvent: first.onEvent.bind(first),
    registerEvents: first.registerEvents.bind(first),
    close: async () => void (await Promise.all([first.close(), second.close()])),
  };
}

/** The call had no effect, so it can be repeated. */
const wasNotForwarded = (error: unknown): boolean =>
  error instanceof LibvirtError && error.remote?.message.includes("client socket is closed") === true;

function isBrokenLink(error: unknown): boolean {
  const remote = error instanceof LibvirtError ? error.remote : undefined;
  if (remote?.domain !== rpcDomain) return wasNotForwarded(error);
  return remote.code !== remoteErrorCode.noSupport && !remote.message.includes("unknown procedure");
}
