import { isIP } from "node:net";
import { connect } from "node:tls";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { Certificate } from "@trunkline/model";
import { adapterLimits } from "../limits.ts";

/** Reads the certificate of a server. Nothing is sent through the connection. */
export async function certificateOf(
  url: URL,
  failure: { readonly code: "manager.unreachable" | "power.unreachable"; readonly hint: string },
  signal: AbortSignal,
): Promise<Certificate> {
  signal.throwIfAborted();
  const host = url.hostname.replace(/^\[(.*)\]$/, "$1");
  const socket = connect({
    host,
    port: Number(url.port || 443),
    rejectUnauthorized: false,
    ...(isIP(host) === 0 && { servername: host }),
  });
  const giveUp = (): void => void socket.destroy(new Error("no answer"));
  socket.setTimeout(adapterLimits.connectMs, giveUp);
  signal.addEventListener("abort", giveUp, { once: true });
  try {
    await new Promise((resolve, reject) => socket.on("error", reject).once("secureConnect", resolve));
    return { fingerprint: socket.getPeerCertificate().fingerprint256, isSigned: socket.authorized };
  } catch (cause) {
    signal.throwIfAborted();
    const why = /wrong version number|packet length/.test(messageOf(cause))
      ? "the port does not use TLS"
      : messageOf(cause);
    throw new TrunklineError(failure.code, `${url.host} cannot be reached: ${why}`, { hint: failure.hint, cause });
  } finally {
    signal.removeEventListener("abort", giveUp);
    socket.destroy();
  }
}
