/** Recognises Proxmox VE and vCenter by calls that need no login. */
import { isIP } from "node:net";
import { connect } from "node:tls";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { ManagerIdentity, ManagerProduct } from "@trunkline/model";
import { z } from "zod";
import { adapterLimits } from "../limits.ts";
import { LostAnswer, connectHttps } from "./https.ts";
import type { Transport } from "./https.ts";
import { apiRoot, jsonOf } from "./proxmox/api.ts";
import { serviceContentOf } from "./vsphere/session.ts";

export async function identifyManager(text: string, signal: AbortSignal): Promise<ManagerIdentity> {
  const address = addressOf(text);
  const certificate = await certificateOf(address, signal);
  const transport = connectHttps({ url: address.origin, fingerprint: certificate.fingerprint });
  try {
    const product = await productOf(transport, signal);
    if (product !== undefined) return { product, url: address.origin, ...certificate };
    throw new TrunklineError(
      "manager.unrecognised",
      `${address.host} answers, but neither as Proxmox VE nor as vCenter`,
    );
  } finally {
    transport.close();
  }
}

/** Accepts the address bar of either web interface. The text is not quoted, because it may contain a password. */
function addressOf(text: string): URL {
  const whole = text.includes("://") ? text.trim() : `https://${text.trim()}`;
  const url = URL.canParse(whole) ? new URL(whole) : undefined;
  if (url?.protocol === "https:" && url.username === "" && url.password === "") return url;
  const why =
    url === undefined ? "is not a URL" : url.protocol === "https:" ? "must not contain a login" : "must use https";
  throw new TrunklineError("usage.invalid", `the manager's address ${why}`, {
    hint: "Write it as https://pve1:8006 or https://vcenter.",
  });
}

async function certificateOf(
  url: URL,
  signal: AbortSignal,
): Promise<Pick<ManagerIdentity, "fingerprint" | "isSigned">> {
  signal.throwIfAborted();
  const host = url.hostname.replace(/^\[(.*)\]$/, "$1");
  // Nothing is sent through this connection.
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
    throw new TrunklineError("manager.unreachable", `${url.host} cannot be reached: ${why}`, {
      hint: `Check the address and the network.${url.port === "" ? ` Proxmox VE listens on https://${url.host}:8006.` : ""}`,
      cause,
    });
  } finally {
    signal.removeEventListener("abort", giveUp);
    socket.destroy();
  }
}

const realms = z.object({ data: z.array(z.object({ type: z.string().optional() })) });

async function productOf(transport: Transport, signal: AbortSignal): Promise<ManagerProduct | undefined> {
  const unlessOtherServer = (error: unknown): undefined => {
    if (error instanceof LostAnswer || (error instanceof TrunklineError && error.code === "manager.failed")) return;
    throw error;
  };
  // Proxmox's backup server and mail gateway have this call too, but no realm of the type `pve`.
  const answer = await transport
    .send({ method: "GET", path: `${apiRoot}/access/domains` }, signal)
    .catch(unlessOtherServer);
  if (realms.safeParse(jsonOf(answer?.text ?? "")).data?.data.some(({ type }) => type === "pve") === true)
    return "proxmox";
  return (await serviceContentOf(transport, signal).catch(unlessOtherServer)) === undefined ? undefined : "vsphere";
}
