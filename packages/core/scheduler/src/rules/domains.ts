/**
 * Fault domains: hosts that may fail together, because they share a rack, a power feed or a room. A host without a
 * configured domain is a domain of its own. Pure.
 */
import type { HostName, Inventory, Rule } from "@trunkline/model";

/** Maps hosts to places. Hosts in the same place get the same string. */
export type PlaceOf = (host: HostName) => string;

export const eachHost: PlaceOf = (host) => host;

export function domainsOf({ hosts }: Pick<Inventory, "hosts">): PlaceOf {
  const known = new Map(hosts.flatMap(({ name, domain }) => (domain === undefined ? [] : [[name, domain] as const])));
  // Host names contain no colon, so they never equal a domain.
  return (host) => (known.has(host) ? `domain:${known.get(host)}` : host);
}

export const placesOf = ({ kind, per }: Pick<Rule, "kind" | "per">, domains: PlaceOf): PlaceOf =>
  kind === "apart" && per === "domain" ? domains : eachHost;
