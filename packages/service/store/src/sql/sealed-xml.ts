/** Seals the credentials of network disks in a VM's definition: cookies, and the query of a URL, which may be signed. */
import type { Seals } from "@trunkline/config";
import type { VmId } from "@trunkline/model";

const secrets = /(?<=<cookie name='[^']*'>)[^<]+|(?<=<source [^>]*\bquery=')[^']+/g;
const prefix = "sealed:";

export const sealXml = (xml: string, vm: VmId, seals: Seals): string =>
  xml.replaceAll(secrets, (secret) => (secret.startsWith(prefix) ? secret : prefix + seals.seal(secret, [vm])));

/** A secret that cannot be decrypted stays sealed, so that it survives when the definition is stored again. */
export const openXml = (xml: string, vm: VmId, seals: Seals): string =>
  xml.replaceAll(secrets, (text) =>
    text.startsWith(prefix) ? (seals.open(text.slice(prefix.length), [vm]) ?? text) : text,
  );

export const hasSealedParts = (xml: string): boolean =>
  xml.match(secrets)?.some((text) => text.startsWith(prefix)) === true;

export const hasSecrets = (xml: string): boolean => xml.search(secrets) >= 0;
