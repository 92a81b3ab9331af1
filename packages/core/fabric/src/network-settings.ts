/** Applies the sites and link capacities that an operator has set. They take precedence over all other sources. */
import { parseRate } from "./document/units.ts";
import type { Fabric } from "./fabric.ts";
import { endName } from "./ports.ts";

export interface FabricSettings {
  /** Entries such as `sw1=north`. */
  readonly sites: readonly string[];
  /** Entries such as `sw1/eth48=1G`. */
  readonly capacities: readonly string[];
}

const partsOf = (entry: string): readonly [key: string, value: string] => {
  const at = entry.lastIndexOf("=");
  return [entry.slice(0, Math.max(0, at)), entry.slice(at + 1)];
};

/** Replaces the entries of these keys. @param added the new entries. */
export const withEntries = (
  entries: readonly string[],
  keys: readonly string[],
  added: readonly string[],
): readonly string[] => [...entries.filter((entry) => !keys.includes(partsOf(entry)[0])), ...added];

/** A smaller capacity is probably a number without its unit, and would nearly stop migrations. */
const minCapacityBps = 1e6;

/** Returns undefined if the entry is invalid. */
export function capacityOfEntry(entry: string): number | undefined {
  const [port, text] = partsOf(entry);
  const rate = parseRate(text);
  return /.\/./.test(port) && rate.kind === "value" && rate.value >= minCapacityBps ? rate.value : undefined;
}

export const withSettings = (fabric: Fabric, { sites, capacities }: FabricSettings): Fabric =>
  withCapacities(withSites(fabric, sites), capacities);

/** Returns the device or port of each entry that the fabric does not have, by entry. */
export function unmatchedEntries(
  { devices, links, measured }: Fabric,
  { sites, capacities }: FabricSettings,
): Readonly<Record<keyof FabricSettings, ReadonlyMap<string, string>>> {
  const ends = [
    ...devices.flatMap(({ name: device, ports }) => ports.map(({ name: port }) => ({ device, port }))),
    ...links.flatMap(({ a, b }) => [a, b]),
    ...(measured?.cards ?? []),
  ];
  const unmatched = (entries: readonly string[], keys: ReadonlySet<string>): ReadonlyMap<string, string> =>
    new Map(entries.map((entry) => [entry, partsOf(entry)[0]] as const).filter(([, key]) => !keys.has(key)));
  return {
    sites: unmatched(sites, new Set(devices.map(({ name }) => name))),
    capacities: unmatched(capacities, new Set(ends.map(endName))),
  };
}

/** A host without a site is in that of its switches. */
function withSites(fabric: Fabric, entries: readonly string[]): Fabric {
  if (entries.length === 0) return fabric;
  const set = new Map(entries.map(partsOf));
  const cables = Map.groupBy(
    fabric.links.flatMap(({ a, b }) => [[a.device, b.device] as const, [b.device, a.device] as const]),
    ([near]) => near,
  );
  const devices = fabric.devices.map((device) => {
    const around = new Set(
      device.kind === "host" ? cables.get(device.name)?.flatMap(([, far]) => set.get(far) ?? []) : [],
    );
    const site = set.get(device.name) ?? device.site ?? (around.size === 1 ? [...around][0] : undefined);
    return site === device.site ? device : { ...device, site };
  });
  const names = new Set([...fabric.sites.map(({ name }) => name), ...devices.flatMap(({ site }) => site ?? [])]);
  return {
    ...fabric,
    devices,
    sites: [...names].map((name) => fabric.sites.find((site) => site.name === name) ?? { name, isFromSettings: true }),
  };
}

function withCapacities(fabric: Fabric, entries: readonly string[]): Fabric {
  if (entries.length === 0) return fabric;
  const set = new Map(entries.map((entry) => [partsOf(entry)[0], capacityOfEntry(entry)]));
  const links = fabric.links.map((link) => {
    const capacityBps = set.get(endName(link.a)) ?? set.get(endName(link.b));
    return capacityBps === undefined ? link : { ...link, capacityBps, capacityBackBps: undefined };
  });
  const { measured } = fabric;
  if (measured === undefined) return { ...fabric, links };
  const cards = measured.cards.map((card) => ({ ...card, capacityBps: set.get(endName(card)) ?? card.capacityBps }));
  return { ...fabric, links, measured: { ...measured, cards } };
}
