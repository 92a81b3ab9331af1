/** Compares an import with the structured data from which Arista AVD generated the configurations. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { carries } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { readImportInput } from "@trunkline/importers";

interface AvdInterface {
  readonly name: string;
  readonly peer?: string;
  readonly peer_interface?: string;
  readonly metadata?: { readonly peer?: string; readonly peer_interface?: string };
  readonly channel_group?: { readonly id: number };
  readonly switchport?: {
    readonly mode?: string;
    readonly access_vlan?: number | string;
    readonly phone?: { readonly vlan?: number };
    readonly trunk?: {
      readonly allowed_vlan?: string;
      readonly native_vlan?: number;
      readonly groups?: readonly string[];
    };
  };
}

interface AvdDevice {
  readonly vlans?: readonly { readonly id: number; readonly trunk_groups?: readonly string[] }[];
  readonly ethernet_interfaces?: readonly AvdInterface[];
  readonly port_channel_interfaces?: readonly AvdInterface[];
}

export function compareWithAvd(
  example: string,
  fabric: Fabric,
): { readonly ports: number; readonly cables: number; readonly differences: readonly string[] } {
  const differences: string[] = [];
  const compare = (subject: string, imported: readonly number[], source: readonly number[]): void => {
    const [left, right] = [imported, source].map((vlans) => [...new Set(vlans)].toSorted((a, b) => a - b).join(","));
    if (left !== right) differences.push(`${example}: ${subject} has VLANs ${left}, not ${right}`);
  };
  const names = new Set(fabric.devices.map(({ name }) => name));
  const cables = new Set<string>();
  const withoutPort = new Map<string, string>();
  let ports = 0;
  for (const device of fabric.devices) {
    const path = join(example, "intended/structured_configs", `${device.name}.yml`);
    const data = readImportInput(readFileSync(path, "utf8"), path) as AvdDevice;
    const vlans = [{ id: 1 }, ...(data.vlans ?? [])];
    compare(
      device.name,
      device.vlans ?? [],
      vlans.map(({ id }) => id),
    );
    for (const own of data.ethernet_interfaces ?? []) {
      const { peer, peer_interface: peerPort } = own.metadata ?? own;
      if (names.has(peer ?? "") && !own.name.includes(".")) {
        // For a few cables the data names only the peer.
        const end = `${device.name}/${own.name}`;
        const other = peerPort === undefined ? withoutPort.get(`${peer} ${device.name}`) : `${peer}/${peerPort}`;
        if (peerPort === undefined) withoutPort.set(`${device.name} ${peer}`, end);
        if (other !== undefined) cables.add([end, other].toSorted().join(" "));
      }
      const { switchport } =
        data.port_channel_interfaces?.find(({ name }) => name === `Port-Channel${own.channel_group?.id}`) ?? own;
      if (switchport?.mode === undefined) continue;
      ports += 1;
      const imported = device.ports.find(({ name }) => name === own.name)?.vlans;
      compare(
        `${device.name}/${own.name}`,
        vlans.filter(({ id }) => imported !== undefined && carries(imported, id) === "yes").map(({ id }) => id),
        vlans.filter((vlan) => isCarried(switchport, vlan)).map(({ id }) => id),
      );
    }
  }
  const links = new Set(
    fabric.links.map(({ a, b }) =>
      [a, b]
        .map(({ device, port }) => `${device}/${port}`)
        .toSorted()
        .join(" "),
    ),
  );
  for (const cable of cables) if (!links.has(cable)) differences.push(`${example}: the cable ${cable} is missing`);
  for (const link of links) if (!cables.has(link)) differences.push(`${example}: the link ${link} is not in the data`);
  return { ports, cables: cables.size, differences };
}

function isCarried(
  { mode, access_vlan: access = 1, phone, trunk }: NonNullable<AvdInterface["switchport"]>,
  { id, trunk_groups: groups }: NonNullable<AvdDevice["vlans"]>[number],
): boolean {
  if (mode === "access") return id === Number(access);
  if (mode === "trunk phone") return id === (trunk?.native_vlan ?? 1) || id === phone?.vlan;
  const isAllowed = (trunk?.allowed_vlan ?? "1-4094").split(",").some((range) => {
    const [first = 0, last = first] = range.split("-").map(Number);
    return id >= first && id <= last;
  });
  return isAllowed && (groups === undefined || groups.some((group) => trunk?.groups?.includes(group) === true));
}
