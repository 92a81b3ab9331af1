/** Makes the keys and certificates with which the two ends of one relay prove themselves to each other. */
import { KeyObject, subtle } from "node:crypto";

/** In PEM. */
export interface EndKeys {
  readonly key: string;
  readonly certificate: string;
  /** The only certificate that this end trusts. */
  readonly peer: string;
}

const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;
/** The clocks of the hosts must not matter. The end means "no expiration" (RFC 5280, 4.1.2.5). */
const validity = { notBefore: new Date(0), notAfter: new Date("9999-12-31T23:59:59Z") } as const;

export async function oneTimeKeys(): Promise<{ readonly sender: EndKeys; readonly receiver: EndKeys }> {
  // The library needs this module to be loaded first.
  await import("reflect-metadata");
  const { X509CertificateGenerator } = await import("@peculiar/x509");
  const identity = async (role: string): Promise<Omit<EndKeys, "peer">> => {
    const keys = await subtle.generateKey(algorithm, true, ["sign", "verify"]);
    const order = { name: `CN=trunkline-relay-${role}`, keys, signingAlgorithm: algorithm, ...validity };
    return {
      key: KeyObject.from(keys.privateKey).export({ type: "pkcs8", format: "pem" }),
      certificate: (await X509CertificateGenerator.createSelfSigned(order)).toString(),
    };
  };
  const [sender, receiver] = await Promise.all([identity("sender"), identity("receiver")]);
  return { sender: { ...sender, peer: receiver.certificate }, receiver: { ...receiver, peer: sender.certificate } };
}
