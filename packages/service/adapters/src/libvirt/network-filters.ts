/** Reads network filters, as `virsh nwfilter-list` and `nwfilter-dumpxml` do. */
import { attribute, buildXml, elementsOf, findAll, mapElements, parseXml, withAttribute } from "@trunkline/libvirt";
import type { Connection, XmlElement } from "@trunkline/libvirt";
import type { HostEquipment, NetworkFilter } from "@trunkline/model";

export async function readFilters(
  connection: Connection,
  names: readonly string[],
  signal: AbortSignal,
): Promise<Pick<HostEquipment, "networkFilters" | "usedFilters">> {
  const { filters } = await connection.call("connectListAllNwfilters", { needResults: 1, flags: 0 }, { signal });
  const unread = new Map(filters.map((filter) => [filter.name, filter]));
  const read = async (name: string): Promise<readonly NetworkFilter[]> => {
    const filter = unread.get(name);
    if (filter === undefined) return [];
    unread.delete(name);
    const { xml } = await connection.call("nwfilterGetXmlDesc", { filter, flags: 0 }, { signal });
    const found = filterOf(name, parseXml(xml));
    return [found, ...(await Promise.all(found.includes.map(read))).flat()];
  };
  return { networkFilters: filters.map(({ name }) => name), usedFilters: (await Promise.all(names.map(read))).flat() };
}

function filterOf(name: string, root: XmlElement): NetworkFilter {
  const actions = findAll(root, "rule")
    .filter(isStateful)
    .map((rule) => attribute(rule, "action"));
  return {
    name,
    rules: buildXml(comparable(root)),
    includes: findAll(root, "filterref").flatMap((reference) => attribute(reference, "filter") ?? []),
    acceptsConnections: actions.includes("accept"),
    dropsConnections: actions.includes("drop") || actions.includes("reject"),
  };
}

const comparable = (element: XmlElement): XmlElement =>
  mapElements(withAttribute(element, "comment", undefined), (child) =>
    child.name === "uuid" ? undefined : comparable(child),
  );

/** libvirt gives rules for these protocols to ebtables, and all others to iptables with connection states. */
const frameProtocols: ReadonlySet<string> = new Set(["mac", "vlan", "stp", "arp", "rarp", "ip", "ipv6"]);

const isStateful = (rule: XmlElement): boolean =>
  attribute(rule, "statematch") !== "false" && elementsOf(rule).some(({ name }) => !frameProtocols.has(name));
