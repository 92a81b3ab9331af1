/**
 * Removes each needed VLAN from each trunk of a design, with the commands that Trunkline itself writes for the platform,
 * and imports the changed configuration. The designs have no hosts, so each open trunk gets a host with a VM in each of
 * its VLANs, and each access port a server. A removal must give a warning or a block. At a dead end, where no endpoint
 * needs the VLAN, a finding of any severity counts.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { carries, checkFabric, indexFabric, renderChange } from "@trunkline/fabric";
import type { Device, Endpoint, Fabric, FabricEnd, Link, Port } from "@trunkline/fabric";
import { importConfigs } from "@trunkline/importers";
import type { ConfigImport } from "@trunkline/importers";
import { atMost } from "../bench-result.ts";
import type { BenchResult } from "../bench-result.ts";
import { filesBelow } from "./corpus.ts";

export function removalResult(folder: string, vlansPerTrunk: number, log: (line: string) => void): BenchResult {
  const designs = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => {
      const result = removalsIn(join(folder, name), vlansPerTrunk);
      log(`${name}: ${JSON.stringify(result).slice(0, 600)}`);
      return { name, ...result };
    });
  const [blocks, missed] = [designs.flatMap((design) => design.blocks), designs.flatMap((design) => design.missed)];
  return {
    figures: { designs },
    bars: [
      atMost("blocks in unchanged designs", blocks.length, "findings", 0),
      atMost("removals without a finding at the port", missed.length, "removals", 0),
    ],
    table: designs
      .flatMap((design) => [
        `${design.name}: ${design.removals} removals, ${design.missed.length} missed, ${design.blocks.length} blocks before`,
        ...design.blocks.slice(0, 5),
        ...design.missed.slice(0, 5),
      ])
      .join("\n"),
  };
}

const textOf = ({ device, port }: FabricEnd): string => `${device}/${port}`;

function removalsIn(
  folder: string,
  vlansPerTrunk: number,
): { readonly removals: number; readonly missed: readonly string[]; readonly blocks: readonly string[] } {
  const files = filesBelow(folder);
  const imported = importConfigs(files);
  const hosts = hostsFor(imported);
  const withHosts = (fabric: Fabric): Fabric => ({
    ...fabric,
    devices: [...fabric.devices, ...hosts.devices],
    links: [...fabric.links, ...hosts.links],
    endpoints: hosts.endpoints,
  });
  const index = indexFabric(withHosts(imported.fabric));
  const before = checkFabric(index);
  const known = new Set(before.map(({ message }) => message));
  const used = new Set(
    hosts.endpoints.flatMap(({ nics }) => nics.flatMap(({ segment }) => index.segment(segment)?.vlan ?? [])),
  );
  const has = (end: FabricEnd, vlan: number): boolean => {
    const port = index.port(end);
    return (
      port !== undefined &&
      carries(port.vlans, vlan) === "yes" &&
      index.device(end.device)?.vlans?.includes(vlan) !== false
    );
  };
  const ends = index.fabric.links.flatMap(({ a, b }) => [
    { near: a, far: b },
    { near: b, far: a },
  ]);
  const isDeadEnd = (device: string, lag: string, vlan: number): boolean =>
    !ends.some(
      ({ near }) => near.device === device && (index.port(near)?.lag ?? near.port) !== lag && has(near, vlan),
    ) &&
    ![...index.endpointsAt(device).flatMap(({ nics }) => nics), ...(index.device(device)?.interfaces ?? [])].some(
      ({ segment }) => index.segment(segment)?.vlan === vlan,
    ) &&
    index.device(device)?.vtep === undefined;
  const missed: string[] = [];
  let removals = 0;
  for (const trunk of Map.groupBy(
    ends,
    ({ near }) => `${near.device}\n${index.port(near)?.lag ?? near.port}`,
  ).values()) {
    const [first] = trunk;
    const port = first === undefined ? undefined : index.port(first.near);
    const file = imported.places.get(first?.near.device ?? "")?.device.file;
    if (first === undefined || port?.vlans.kind !== "trunk" || port.isRouted === true || file === undefined) continue;
    for (const vlan of [...used].filter((one) => has(first.near, one) && has(first.far, one)).slice(0, vlansPerTrunk)) {
      removals += 1;
      const commands = renderChange(imported.fabric, {
        kind: "remove-vlans",
        port: first.near,
        vlans: [vlan],
        before: port.vlans,
      });
      const changed = files.map((one) =>
        one.name === file ? { name: file, text: [one.text, ...commands].join("\n") } : one,
      );
      const findings = checkFabric(indexFabric(withHosts(importConfigs(changed).fabric)));
      const isNeeded = !isDeadEnd(first.near.device, port.lag ?? port.name, vlan);
      const isFound = findings.some(
        ({ severity, message, subjects }) =>
          (severity !== "info" || !isNeeded) &&
          !known.has(message) &&
          trunk.some(({ near }) => subjects.includes(textOf(near))),
      );
      if (!isFound) missed.push(`VLAN ${vlan} at ${textOf(first.near)}`);
    }
  }
  return {
    removals,
    missed,
    blocks: before.filter(({ severity }) => severity === "block").map(({ message }) => message),
  };
}

function hostsFor({ fabric, openTrunks }: ConfigImport): Pick<Fabric, "devices" | "links" | "endpoints"> {
  const index = indexFabric(fabric);
  const devices: Device[] = [];
  const links: Link[] = [];
  const endpoints: Endpoint[] = [];
  const addEndpoints = (device: string, port: string | undefined, ends: readonly FabricEnd[]): readonly number[] =>
    fabric.segments.flatMap(({ name, vlan }) => {
      const isOffered = ends.every((end) => {
        const own = index.port(end);
        return (
          own !== undefined &&
          carries(own.vlans, vlan) === "yes" &&
          index.device(end.device)?.vlans?.includes(vlan) !== false &&
          index.vlanOf(name, end.device) === vlan
        );
      });
      if (vlan === 1 || !isOffered) return [];
      endpoints.push({
        name: `endpoint${endpoints.length + 1}`,
        kind: port === undefined ? "vm" : "server",
        device,
        port,
        nics: [{ segment: name, addresses: [] }],
      });
      return [vlan];
    });
  const groupOf = (end: FabricEnd): string => {
    const lag = index.port(end)?.lag;
    return lag === undefined ? textOf(end) : `${index.device(end.device)?.mlag ?? end.device}\n${lag}`;
  };
  for (const ends of Map.groupBy(
    openTrunks.map(({ device, port }) => ({ device, port })),
    groupOf,
  ).values()) {
    const name = `host${devices.length + 1}`;
    const trunks = addEndpoints(name, undefined, ends);
    const ports = ends.map((end, at): Port => {
      links.push({ a: { device: name, port: `up${at}` }, b: end });
      const far = index.port(end)?.vlans;
      return {
        name: `up${at}`,
        vlans: { kind: "trunk", trunks, native: far?.kind === "trunk" ? far.native : undefined },
        lag: "bond0",
      };
    });
    devices.push({ name, kind: "host", site: index.siteOf(ends[0]?.device ?? ""), ports });
  }
  const linked = new Set(fabric.links.flatMap(({ a, b }) => [a, b].map(textOf)));
  for (const { name: device, ports } of fabric.devices)
    for (const { name: port, vlans, isRouted, isEnabled } of ports)
      if (vlans.kind === "access" && isRouted !== true && isEnabled !== false && !linked.has(textOf({ device, port })))
        addEndpoints(device, port, [{ device, port }]);
  return { devices, links, endpoints };
}
