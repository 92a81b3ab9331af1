/** Recognises Proxmox VE and vCenter by calls that need no login. */
import { TrunklineError } from "@trunkline/model";
import type { ManagerIdentity, ManagerProduct } from "@trunkline/model";
import { z } from "zod";
import { certificateOf } from "../system/certificate.ts";
import { LostAnswer, connectHttps } from "./https.ts";
import type { Transport } from "./https.ts";
import { apiRoot, jsonOf } from "./proxmox/api.ts";
import { serviceContentOf } from "./vsphere/session.ts";

export async function identifyManager(text: string, signal: AbortSignal): Promise<ManagerIdentity> {
  const address = addressOf(text);
  const hint = `Check the address and the network.${address.port === "" ? ` Proxmox VE listens on https://${address.host}:8006.` : ""}`;
  const certificate = await certificateOf(address, { code: "manager.unreachable", hint }, signal);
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
