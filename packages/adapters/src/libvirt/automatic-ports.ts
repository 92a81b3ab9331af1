import { parseXml, readReferences, xmlFlags } from "@trunkline/libvirt";
import type { Connection, Dom, DomainReference } from "@trunkline/libvirt";

/**
 * Removes the websocket ports that the target chooses anew. For `websocket='-1'`, the running definition shows only the
 * chosen number.
 */
export async function withoutAutomaticPorts(
  connection: Connection,
  dom: Dom,
  references: readonly DomainReference[],
  signal: AbortSignal,
): Promise<readonly DomainReference[]> {
  if (!references.some(isWebsocket)) return references;
  const { xml } = await connection.call("domainGetXmlDesc", { dom, flags: xmlFlags.inactive }, { signal });
  const fixed = readReferences(parseXml(xml)).filter(isWebsocket);
  return references.filter((one) => !isWebsocket(one) || fixed.some(({ owner }) => owner === one.owner));
}

const isWebsocket = ({ place }: DomainReference): boolean => place.endsWith("@websocket");
