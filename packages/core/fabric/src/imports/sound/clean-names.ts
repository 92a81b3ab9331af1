/**
 * Converts names to the form that documents allow (document/scalars.ts): printable, without a slash except in port
 * names, and segment names that do not look like VLAN numbers. Changed names are noted.
 */
import type { Fabric } from "../../fabric.ts";
import type { NoteList } from "../import-result.ts";
import { renamed } from "./renamed.ts";

const charactersMax = 128;

export function withCleanNames(fabric: Fabric, notes: NoteList): Fabric {
  const table = (
    what: string,
    names: readonly string[],
    clean: (name: string) => string,
  ): ReadonlyMap<string, string> => {
    const taken = new Set<string>();
    const changes = new Map<string, string>();
    for (const name of [...new Set(names)].toSorted()) {
      const wanted = clean(name);
      let given = wanted;
      for (let number = 2; taken.has(given); number += 1) given = `${wanted.slice(0, charactersMax - 8)}-${number}`;
      taken.add(given);
      if (given === name) continue;
      changes.set(name, given);
      notes.add(
        `${what} ${name}`,
        `is imported as ${given}: a name must be printable, without a slash, and not a VLAN number`,
      );
    }
    return changes;
  };
  const named = (things: readonly { readonly name: string }[]): readonly string[] => things.map(({ name }) => name);
  const ports = fabric.devices.map(
    (device) =>
      [device.name, table(`${device.name}, port`, named(device.ports), (name) => printable(name, "/"))] as const,
  );
  const labels = [
    ...fabric.devices.flatMap(({ mlag, ports: own }) => [mlag, ...own.map(({ lag }) => lag)]),
    ...fabric.segments.map(({ vrf }) => vrf),
  ].flatMap((label) => label ?? []);
  return renamed(fabric, {
    sites: table("site", named(fabric.sites), (name) => printable(name, "-")),
    segments: table("segment", named(fabric.segments), segmentName),
    devices: table("device", named(fabric.devices), deviceName),
    gateways: table("gateway", named(fabric.gateways), (name) => printable(name, "-")),
    endpoints: table("endpoint", named(fabric.endpoints), (name) => printable(name, "-")),
    clusters: table("cluster", named(fabric.clusters), (name) => printable(name, "-")),
    labels: table("group", labels, (name) => printable(name, "-")),
    ports: new Map(ports),
  });
}

function printable(name: string, slash: "/" | "-"): string {
  const plain = name
    .replaceAll(/\s+/g, " ")
    .replaceAll(/\p{C}/gu, "")
    .replaceAll("/", slash)
    .trim()
    .slice(0, charactersMax)
    .trim();
  return plain === "" ? "unnamed" : plain;
}

export const deviceName = (name: string): string => printable(name, "-");

export function segmentName(name: string): string {
  const plain = printable(name, "-");
  return /^(?:all|unknown|\d+|\d+-\d+)$/.test(plain) ? `vlan-${plain}` : plain;
}
