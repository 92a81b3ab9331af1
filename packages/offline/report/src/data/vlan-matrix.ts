/** Matrices of VLANs and hosts or switches. Devices with equal results share a column, which keeps large clusters readable. */
import { checkFabric, hostAdapters, undefinedVlans, untaggedVlan } from "@trunkline/fabric";
import type { Cluster, Device, Endpoint, FabricIndex, Segment } from "@trunkline/fabric";
import { append, listText } from "@trunkline/model";
import { warning } from "../settings/setting-finding.ts";
import type { SettingFinding } from "../settings/setting-finding.ts";
import { hostGroups, vmsOn } from "./host-groups.ts";
import type { HostJudge, HostVerdict, Network } from "./host-verdict.ts";
import { naturally } from "./natural-order.ts";
import type { Problem } from "./problems.ts";
import type { ReportSources } from "./sources.ts";
import { concerns, unreadLinesOf, unreadText } from "./unread-lines.ts";
import type { PlacedLine } from "./unread-lines.ts";

export interface VlanMatrix {
  /** The devices of each column. */
  readonly columns: readonly (readonly string[])[];
  readonly rows: readonly MatrixRow[];
}

export interface MatrixRow {
  readonly vlan: number;
  readonly segment: string;
  readonly network?: string;
  readonly isMigration: boolean;
  readonly vms: number;
  readonly cells: readonly MatrixCell[];
}

export interface MatrixCell {
  /** For switches, "undefined" is a VLAN that a port lists but the switch lacks, and "absent" a VLAN that it does not use. */
  readonly state: HostVerdict["state"] | "undefined" | "absent";
  readonly why?: string;
  readonly problem?: number;
}

export interface ClusterMatrix extends VlanMatrix {
  /** Empty for the hosts outside of all clusters. */
  readonly name: string;
  readonly vms: number;
  readonly cutOff: readonly CutOffVms[];
}

/** VMs that would lose a network on the same hosts. */
export interface CutOffVms {
  readonly vms: readonly string[];
  readonly hosts: readonly string[];
  /** The VMs among them that run on one of these hosts now. */
  readonly cutOffNow: readonly string[];
  readonly vlans: readonly number[];
  readonly problems: readonly number[];
}

/** Up to this number, each device has its own column. More do not fit on a printed page. */
const separateColumns = 12;

/** The verdicts about each network of a cluster on each of its hosts. Undefined where a host does not need the network. */
export interface JudgedCluster extends Cluster {
  readonly rows: readonly (Omit<MatrixRow, "cells"> & { readonly verdicts: readonly (HostVerdict | undefined)[] })[];
}

const networkKey = ({ segment, network }: Network): string => `${segment}\u0000${network ?? ""}`;

export function judgedClusters(index: FabricIndex, judge: HostJudge): readonly JudgedCluster[] {
  return hostGroups(index)
    .map(({ name, hosts }) => {
      const ofVms = hosts
        .flatMap((host) => vmsOn(index, host))
        .flatMap(({ nics }) => [...new Map(nics.map((nic) => [networkKey(nic), nic])).values()]);
      const [nics, adapters] = [Map.groupBy(ofVms, networkKey), Map.groupBy(hostAdapters(index, hosts), networkKey)];
      const rows = [...new Set([...nics.keys(), ...adapters.keys()])].map((key) => {
        const [used = [], own = []] = [nics.get(key), adapters.get(key)];
        const { segment = "", network } = used[0] ?? own[0] ?? {};
        const verdicts = hosts.map((host) => {
          const nic = used[0] ?? own.find((adapter) => adapter.host === host);
          return nic && judge(nic, host);
        });
        return {
          vlan: index.segment(segment)?.vlan ?? 0,
          segment,
          network,
          vms: used.length,
          isMigration: own.some(({ isMigration }) => isMigration),
          verdicts,
        };
      });
      return {
        name,
        hosts,
        rows: rows.sort((left, right) => left.vlan - right.vlan || naturally(left.network ?? "", right.network ?? "")),
      };
    })
    .filter(({ rows }) => rows.length > 0);
}

/**
 * Returns the findings about settings, and one for each red cell that has none, as on a host outside all clusters. A
 * setting that cuts a host off is critical.
 */
export function withRedCells(
  index: FabricIndex,
  clusters: readonly JudgedCluster[],
  settings: readonly SettingFinding[],
): readonly SettingFinding[] {
  const red = clusters.flatMap(({ hosts, rows }) =>
    rows.flatMap(({ segment, verdicts }) =>
      verdicts.flatMap((verdict, at) =>
        verdict?.state === "cut" ? [{ ...verdict, segment, host: hosts[at] ?? "" }] : [],
      ),
    ),
  );
  const reported = new Set(
    [...checkFabric(index).filter(isAboutCells), ...settings.filter(({ closes }) => closes)].flatMap(
      ({ subjects }) => subjects,
    ),
  );
  const cutting = new Set(red.map(({ setting }) => setting));
  return [
    ...settings.map((setting): SettingFinding => (cutting.has(setting) ? { ...setting, severity: "block" } : setting)),
    ...[
      ...Map.groupBy(
        red.filter(({ subject = "" }) => !reported.has(subject)),
        ({ why }) => why,
      ),
    ].map(([why, cells]): SettingFinding => ({
      ...warning,
      rule: "vlan-path",
      subjects: [...new Set(cells.flatMap(({ subject = "", segment, host }) => [subject, segment, host]))],
      message: `${why}; ${cells[0]?.segment} does not work on ${listText([...new Set(cells.map(({ host }) => host))])}`,
    })),
  ];
}

const isAboutCells = ({ rule, severity }: Pick<Problem, "rule" | "severity">): boolean =>
  severity !== "info" && (rule === "vlan-path" || rule === "port-group");

export function clusterMatrices(
  index: FabricIndex,
  clusters: readonly JudgedCluster[],
  problems: readonly Problem[],
): readonly ClusterMatrix[] {
  const bySubject = new Map<string, Problem[]>();
  for (const problem of problems.filter(({ severity }) => severity !== "info"))
    for (const subject of problem.subjects) append(bySubject, subject, problem);
  const cellOf = (verdict: HostVerdict | undefined, segment: string): MatrixCell => {
    if (verdict === undefined || verdict.state === "ok") return verdict ?? plainCells.absent;
    const { state, why, subject = "", setting } = verdict;
    const candidates = bySubject.get(subject) ?? [];
    const problem =
      candidates.find(({ subjects, rule }) => rule === setting?.rule || subjects.includes(segment)) ??
      (state === "unknown" ? undefined : candidates[0]);
    // A gap at a cable whose ports are only inferred is no more certain here than in its problem.
    return { state: problem?.certainty === "unknown" ? "unknown" : state, why, problem: problem?.number };
  };
  return clusters.map(({ name, hosts, rows: judged }) => {
    const vms = hosts.flatMap((host) => vmsOn(index, host));
    const rows = judged.map(({ verdicts, ...row }) => ({
      ...row,
      cells: verdicts.map((verdict) => cellOf(verdict, row.segment)),
    }));
    return { name, vms: vms.length, ...withSharedColumns(hosts, rows), cutOff: cutOffVms(hosts, rows, vms) };
  });
}

function cutOffVms(
  hosts: readonly string[],
  rows: readonly MatrixRow[],
  vms: readonly Endpoint[],
): readonly CutOffVms[] {
  const broken = rows.filter(({ cells }) => cells.some(({ state }) => state === "cut"));
  const numbers = new Map(broken.map((row, at) => [networkKey(row), at]));
  const rowsOf = ({ nics }: Endpoint): readonly number[] =>
    [...new Set(nics.flatMap((nic) => numbers.get(networkKey(nic)) ?? []))].sort((a, b) => a - b);
  const groups = Map.groupBy(
    vms.filter((vm) => rowsOf(vm).length > 0),
    (vm) => rowsOf(vm).join(),
  );
  return [...groups.values()]
    .map((group): CutOffVms => {
      const own = group
        .slice(0, 1)
        .flatMap(rowsOf)
        .flatMap((at) => broken[at] ?? []);
      const cut = new Set(hosts.filter((_, at) => own.some(({ cells }) => cells[at]?.state === "cut")));
      const cells = own.flatMap((row) => row.cells).filter(({ state }) => state === "cut");
      return {
        vms: group.map(({ name }) => name).sort(naturally),
        hosts: [...cut],
        cutOffNow: group.flatMap(({ name, device }) => (cut.has(device) ? [name] : [])).sort(naturally),
        vlans: [...new Set(own.map(({ vlan }) => vlan))],
        problems: [...new Set(cells.flatMap(({ problem }) => problem ?? []))].sort((a, b) => a - b),
      };
    })
    .sort((left, right) => right.cutOffNow.length - left.cutOffNow.length || right.vms.length - left.vms.length);
}

function withSharedColumns(devices: readonly string[], rows: readonly MatrixRow[]): VlanMatrix {
  if (devices.length <= separateColumns) return { columns: devices.map((device) => [device]), rows };
  const resultsAt = (at: number): string => rows.map(({ cells }) => `${cells[at]?.state} ${cells[at]?.problem}`).join();
  const columns = [...Map.groupBy([...devices.keys()], resultsAt).values()];
  return {
    columns: columns.map((places) => places.flatMap((at) => devices[at] ?? [])),
    rows: rows.map((row) => ({ ...row, cells: columns.flatMap(([at = 0]) => row.cells[at] ?? []) })),
  };
}

/** Leaves out the segments that only name the link between two routed ports. */
export function bridgedSegments(index: FabricIndex): readonly Segment[] {
  const routed = new Set(
    index.fabric.devices.flatMap(({ name, ports }) =>
      ports.flatMap(({ isRouted, vlans }) =>
        isRouted === true ? index.segmentsOfVlan(untaggedVlan(vlans) ?? 0, name) : [],
      ),
    ),
  );
  return index.fabric.segments.filter((segment) => !routed.has(segment));
}

export function switchMatrix(index: FabricIndex, sources: ReportSources, problems: readonly Problem[]): VlanMatrix {
  const switches = index.fabric.devices
    .filter(({ kind }) => kind === "switch")
    .toSorted((left, right) => naturally(left.name, right.name));
  const lines = Map.groupBy(
    unreadLinesOf(sources).filter(({ port }) => port === undefined),
    ({ device }) => device,
  );
  const judges = switches.map((device) => {
    const listed = sources.switches?.configs.get(device.name)?.vlans.keys();
    return vlanJudge(index, device, new Set(device.vlans ?? listed), lines.get(device.name) ?? [], problems);
  });
  const rows = bridgedSegments(index)
    .toSorted((left, right) => left.vlan - right.vlan)
    .map(({ name, vlan }): MatrixRow => ({
      vlan,
      segment: name,
      isMigration: false,
      vms: 0,
      cells: judges.map((judge) => judge(name)),
    }))
    .filter(({ cells }) => cells.some((cell) => cell !== unlisted && cell !== plainCells.absent));
  return withSharedColumns(
    switches.map(({ name }) => name),
    rows,
  );
}

const plainCells = { ok: { state: "ok" }, absent: { state: "absent" }, undefined: { state: "undefined" } } as const;
const unlisted: MatrixCell = { state: "unknown", why: "the configuration does not list its VLANs" };

/** @param defined may be incomplete, as with VTP. */
function vlanJudge(
  index: FabricIndex,
  device: Device,
  defined: ReadonlySet<number>,
  lines: readonly PlacedLine[],
  problems: readonly Problem[],
): (segment: string) => MatrixCell {
  const tunnels = problems.filter(({ rule, subjects }) => rule === "vxlan" && subjects[0] === device.name);
  const missing = new Set(undefinedVlans(index, device).flatMap(({ vlan, user }) => (user === "none" ? [] : [vlan])));
  return (segment) => {
    const vlan = index.vlanOf(segment, device.name);
    if (vlan === undefined) return plainCells.absent;
    const problem = tunnels.find(({ subjects }) => subjects.includes(segment));
    if (problem !== undefined)
      return { state: problem.certainty === "yes" ? "cut" : "unknown", why: problem.message, problem: problem.number };
    if (device.vlans === undefined && !defined.has(vlan)) return unlisted;
    const line = defined.has(vlan) ? lines.find((one) => concerns(one, vlan)) : undefined;
    if (line !== undefined) return { state: "unknown", why: unreadText(line) };
    if (defined.has(vlan)) return plainCells.ok;
    return missing.has(vlan) ? plainCells.undefined : plainCells.absent;
  };
}
