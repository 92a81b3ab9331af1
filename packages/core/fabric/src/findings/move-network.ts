/**
 * Rule move-network: the migration network must connect the hosts, carry no other traffic, and not displace traffic on
 * shared links. A memory stream is usually the largest flow.
 */
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Device } from "../fabric.ts";
import { memoryPath } from "../path/memory-path.ts";
import { carries, endName } from "../ports.ts";
import { countText, listText } from "../words.ts";
import { isProvenBreak } from "./traffic/broken-flows.ts";
import type { Finding } from "./finding.ts";
import { ordered } from "./ordered.ts";
import type { MoveSituation } from "./situation.ts";

export function moveNetworkState(index: FabricIndex): readonly Finding[] {
  return [...withoutMigrationInterface(index), ...notDedicated(index), ...sharedUplinks(index)];
}

function withoutMigrationInterface(index: FabricIndex): readonly Finding[] {
  return ordered(index).clusters.flatMap(({ name, hosts }) => {
    const lacking = hosts.filter((host) => index.device(host)?.migration === undefined).toSorted();
    if (lacking.length === 0 || lacking.length === hosts.length) return [];
    return [
      {
        rule: "move-network",
        severity: "warn",
        certainty: "yes",
        subjects: [...lacking, name],
        message: `${listText(lacking)} of cluster ${name} ${lacking.length === 1 ? "has" : "have"} no address in the migration network, so no VM can be migrated there over it`,
        evidence: [`${hosts.length - lacking.length} hosts of the cluster have an address in it`],
        advice: "give each host of the cluster an address in the migration network",
      } satisfies Finding,
    ];
  });
}

const migrationSegments = (index: FabricIndex): readonly string[] =>
  [...new Set(ordered(index).devices.flatMap(({ migration }) => migration?.segment ?? []))].sort();

function notDedicated(index: FabricIndex): readonly Finding[] {
  return migrationSegments(index).flatMap((segment) => {
    const others = index.endpointsIn(segment);
    if (others.length === 0) return [];
    return [
      {
        rule: "move-network",
        severity: "warn",
        certainty: "yes",
        subjects: [segment, ...others.map(({ name }) => name)],
        message: `the migration VLAN ${index.segment(segment)?.vlan ?? segment} is not dedicated: ${countText(others.length, "endpoint")} in it (${listText(others.map(({ name }) => name))}) can read the memory of migrating VMs`,
        evidence: [`hosts use ${segment} as their migration network`],
        advice: "use a separate VLAN for migrations: memory is sent unencrypted unless encryption is enabled",
      } satisfies Finding,
    ];
  });
}

interface SharedUplink {
  readonly host: string;
  readonly port: string;
  readonly isStorage: boolean;
}

function sharedUplinks(index: FabricIndex): readonly Finding[] {
  const shared = ordered(index).devices.flatMap((device) => uplinksOf(index, device));
  const storage = shared.filter(({ isStorage }) => isStorage);
  const vms = shared.filter(({ isStorage }) => !isStorage);
  const text = (uplinks: readonly SharedUplink[]): string =>
    listText(uplinks.map(({ host, port }) => endName({ device: host, port })).sort());
  const finding = (uplinks: readonly SharedUplink[], what: string, severity: "warn" | "info"): readonly Finding[] =>
    uplinks.length === 0
      ? []
      : [
          {
            rule: "move-network",
            severity,
            certainty: "yes",
            subjects: uplinks.map(({ host, port }) => endName({ device: host, port })).sort(),
            message: `migration shares ${text(uplinks)} with ${what}, without a bandwidth limit or reservation`,
            evidence: ["no traffic shaping for the class migration on these hosts"],
            advice:
              "configure traffic shaping on the uplinks of the hosts: limit migration, or reserve bandwidth for the other traffic",
          },
        ];
  return [...finding(storage, "storage traffic", "warn"), ...finding(vms, "VM traffic", "info")];
}

function uplinksOf(index: FabricIndex, device: Device): readonly SharedUplink[] {
  const { migration, shaping = [] } = device;
  if (migration === undefined || shaping.some(isProtecting)) return [];
  const vlan = index.vlanOf(migration.segment, device.name);
  const endpoints = index.endpointsAt(device.name);
  const others = new Set(
    endpoints.flatMap(({ nics }) =>
      nics.flatMap(({ segment }) => (segment === migration.segment ? [] : (index.vlanOf(segment, device.name) ?? []))),
    ),
  );
  if (vlan === undefined || others.size === 0) return [];
  const isStorage = endpoints.some(({ name }) => storageEndpoints(index).has(name));
  return index.linksOf(device.name).flatMap(({ near }): readonly SharedUplink[] => {
    const vlans = index.port(near)?.vlans;
    if (vlans === undefined || carries(vlans, vlan) !== "yes") return [];
    if (![...others].some((other) => carries(vlans, other) === "yes")) return [];
    return [{ host: device.name, port: near.port, isStorage }];
  });
}

const storageTable = memoTable<ReadonlySet<string>>("endpoints with storage traffic");

function storageEndpoints(index: FabricIndex): ReadonlySet<string> {
  return index.remember(
    storageTable,
    "",
    () =>
      new Set(
        ordered(index).flows.flatMap(({ from, to, trafficClass }) => (trafficClass === "storage" ? [from, to] : [])),
      ),
  );
}

const isProtecting = ({ name, limitBps, reservationBps, shares }: NonNullable<Device["shaping"]>[number]): boolean =>
  name === "migration" ? limitBps !== undefined || shares !== undefined : reservationBps !== undefined;

export function moveNetworkMoves(index: FabricIndex, { moves }: MoveSituation): readonly Finding[] {
  return moves.flatMap(({ endpoint, source, target }): readonly Finding[] => {
    const path = memoryPath(index, source, target);
    const base = { rule: "move-network", subjects: [endpoint.name, source, target] } as const;
    const isProven = path.kind === "broken" && isProvenBreak(index, path.why);
    if (path.kind === "broken")
      return [
        {
          ...base,
          severity: isProven ? "block" : "warn",
          certainty: isProven ? "yes" : "unknown",
          message: `the memory of ${endpoint.name} ${isProven ? "cannot" : "perhaps cannot"} be sent from ${source} to ${target}: ${path.why.message}`,
          evidence: [`migration network: ${index.device(source)?.migration?.segment ?? "none"}`],
          advice: "connect both hosts to the migration network",
        },
      ];
    if (path.kind === "known") return [];
    return [
      {
        ...base,
        severity: "info",
        certainty: "unknown",
        message: `it is unknown how the memory of ${endpoint.name} gets from ${source} to ${target}: ${path.why}`,
        evidence: [path.why],
        advice: "add migration.address of both hosts to the inventory",
      },
    ];
  });
}
