import { parseDomain, parseXml, readReferences, xmlFlags } from "@trunkline/libvirt";
import type { Connection, Dom, DomainReference } from "@trunkline/libvirt";
import type { VmNic } from "@trunkline/model";

/**
 * Removes the addresses and ports of consoles that the target chooses anew. The running definition shows only the
 * source's choice. libvirt sends the migratable definition, which lacks an address that comes from qemu.conf. For
 * `websocket='-1'`, only the stored definition shows that the port is automatic.
 */
export async function withoutTargetChoices(
  connection: Connection,
  dom: Dom,
  references: readonly DomainReference[],
  signal: AbortSignal,
): Promise<readonly DomainReference[]> {
  const absentFrom = async (flags: number, isMeant: (one: DomainReference) => boolean) => {
    if (!references.some(isMeant)) return [];
    const { xml } = await connection.call("domainGetXmlDesc", { dom, flags }, { signal });
    const fixed = readReferences(parseXml(xml)).filter(isMeant);
    return references.filter((one) => isMeant(one) && fixed.every(({ owner }) => owner !== one.owner));
  };
  const chosen = await Promise.all([
    absentFrom(xmlFlags.migratable, isConsoleAddress),
    absentFrom(xmlFlags.inactive, isWebsocket),
  ]);
  return references.filter((one) => !chosen.flat().includes(one));
}

const isConsoleAddress = ({ kind, place }: DomainReference): boolean =>
  kind === "listen-address" && place.startsWith("graphics");
const isWebsocket = ({ place }: DomainReference): boolean => place.endsWith("@websocket");

/**
 * Marks the NICs of a running VM whose VLANs come from a libvirt network. The running definition shows the VLANs in
 * use, and the migratable definition only those that a NIC sets itself.
 */
export async function withVlanOrigins(
  connection: Connection,
  dom: Dom,
  nics: readonly VmNic[],
  signal: AbortSignal,
): Promise<readonly VmNic[]> {
  const sent = nics.some(({ network, vlans }) => network !== undefined && vlans.length > 0)
    ? parseDomain((await connection.call("domainGetXmlDesc", { dom, flags: xmlFlags.migratable }, { signal })).xml).nics
    : [];
  return nics.map((nic, at) =>
    nic.network === undefined ? nic : { ...nic, inheritsVlans: (sent[at]?.vlanTags.length ?? 0) === 0 },
  );
}
