/**
 * Assigns switches to sites. Configurations have no sites, so the first of these sources that names at least two
 * counts: a CSV, SNMP locations, host names such as `dc1-leaf1`, OTV site identifiers.
 */
import type { NoteList } from "@trunkline/fabric";
import type { Cabling } from "./cabling.ts";
import type { Peers } from "./pairs.ts";
import type { Switch } from "./switches.ts";

export type Sites = ReadonlyMap<Switch, string>;

export function sitesOf(
  switches: readonly Switch[],
  listed: Sites,
  peers: Peers,
  cabling: Cabling,
  notes: NoteList,
): Sites {
  if (listed.size > 0) return spread(listed, cabling);
  for (const [source, siteOf] of sources) {
    const spelled = new Map<string, string>();
    const sites = new Map<Switch, string>();
    for (const one of switches) {
      const site = siteOf(one) ?? "";
      if (site === "") continue;
      spelled.set(site.toLowerCase(), spelled.get(site.toLowerCase()) ?? site);
      sites.set(one, spelled.get(site.toLowerCase()) ?? site);
    }
    const splitsPair = [...peers].some(([a, b]) => sites.has(a) && sites.has(b) && sites.get(a) !== sites.get(b));
    if (spelled.size < 2 || splitsPair) continue;
    const names = [...spelled.values()].toSorted();
    notes.add(
      "",
      `the sites ${names.slice(0, 10).join(", ")}${names.length > 10 ? " and others" : ""} are taken from ${source}; to correct them, add a CSV with the columns device and site`,
    );
    return spread(sites, cabling);
  }
  return new Map();
}

export const areFromLocations = (sites: Sites, listed: Sites): boolean =>
  listed.size === 0 && [...sites].some(([{ config }, site]) => config.location?.includes(site) === true);

const sources: readonly (readonly [string, (one: Switch) => string | undefined])[] = [
  [
    "the SNMP locations",
    // A location often continues with the place in the building.
    ({ name, config }) =>
      config.location
        ?.replace(name, "")
        .split(/[,;:/|([]| - |(?<![a-z])(?:rack|row|room|floor|cab(?:inet)?|cage|hall|aisle|pod|r?u?\d+u|ru? ?\d)/i)[0]
        ?.replace(/[\s_.-]+$/, ""),
  ],
  ["the host names", ({ name }) => /^(?:dc|site)[-_]?(?:\d{1,2}|[a-z])(?=[-_.])/i.exec(name)?.[0]],
  [
    "the OTV site identifiers",
    ({ config }) => (config.otvSite === undefined ? undefined : `otv-site-${config.otvSite}`),
  ],
];

/** Gives each other switch the site of the nearest switch that has one. Switched links count before routed links. */
function spread(known: Sites, cabling: Cabling): Sites {
  const sites = new Map(known);
  for (const mayBeRouted of [false, true])
    // Breadth-first search: iterating over a Map includes entries that are added during the loop.
    for (const [{ ports }, site] of sites)
      for (const port of ports) {
        const far = cabling.farEnd(port)?.owner;
        if (far !== undefined && !sites.has(far) && (mayBeRouted || port.logical.vlans.kind !== "routed"))
          sites.set(far, site);
      }
  return sites;
}
