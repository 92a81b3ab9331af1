/** Matrices of VLANs and hosts or switches. Devices with equal results share a column, which keeps large clusters readable. */
import { undefinedVlans, untaggedVlan } from "@trunkline/fabric";
import type { Cluster, Device, Endpoint, FabricIndex, Nic, Segment } from "@trunkline/fabric";
import { append, grouped, remembered } from "@trunkline/model";
import { hostGroups, vmsOn } from "./host-groups.ts";
import { hostVerdict } from "./host-verdict.ts";
import type { HostVerdict } from "./host-verdict.ts";
import { naturally } from "./natural-order.ts";
import type { Problem } from "./problems.ts";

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

type Network = Pick<Nic, "segment" | "network">;
type ProblemFinder = (subject: string | undefined, segment: string) => number | undefined;

export function clusterMatrices(index: FabricIndex, problems: readonly Problem[]): readonly ClusterMatrix[] {
  const bySubject = new Map<string, Problem[]>();
  for (const problem of problems) for (const subject of problem.subjects) append(bySubject, subject, problem);
  const problemAbout: ProblemFinder = (subject, segment) => {
    const candidates = bySubject.get(subject ?? "") ?? [];
    return (candidates.find(({ subjects }) => subjects.includes(segment)) ?? candidates[0])?.number;
  };
  return hostGroups(index)
    .map((cluster) => clusterMatrix(index, cluster, problemAbout))
    .filter(({ rows }) => rows.length > 0);
}

const networkKey = ({ segment, network }: Network): string => `${segment}\u0000${network ?? ""}`;

function clusterMatrix(index: FabricIndex, { name, hosts }: Cluster, problemAbout: ProblemFinder): ClusterMatrix {
  const vms = hosts.flatMap((host) => vmsOn(index, host));
  const networks = new Map<string, Network & { vms: number; isMigration: boolean }>();
  const entryOf = ({ segment, network }: Network) =>
    remembered(networks, networkKey({ segment, network }), () => ({ segment, network, vms: 0, isMigration: false }));
  for (const { nics } of vms) for (const entry of new Set(nics.map(entryOf))) entry.vms += 1;
  for (const host of hosts) {
    const segment = index.device(host)?.migration?.segment;
    if (segment !== undefined) entryOf({ segment }).isMigration = true;
  }
  const examples = new Map(vms.flatMap(({ nics }) => nics.map((nic) => [networkKey(nic), nic] as const)));
  const rows = [...networks.values()]
    .map((network): MatrixRow => {
      const cells = hosts.map((host): MatrixCell => {
        if (network.vms === 0 && index.device(host)?.migration?.segment !== network.segment) return { state: "absent" };
        const { state, why, subject } = hostVerdict(index, examples.get(networkKey(network)) ?? network, host);
        return state === "ok" ? { state } : { state, why, problem: problemAbout(subject, network.segment) };
      });
      return { vlan: index.segment(network.segment)?.vlan ?? 0, ...network, cells };
    })
    .sort((left, right) => left.vlan - right.vlan || naturally(left.network ?? "", right.network ?? ""));
  return { name, vms: vms.length, ...withSharedColumns(hosts, rows), cutOff: cutOffVms(hosts, rows, vms) };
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
  const groups = grouped(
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
  const columns = [...grouped([...devices.keys()], resultsAt).values()];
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

export function switchMatrix(index: FabricIndex): VlanMatrix {
  const switches = index.fabric.devices
    .filter(({ kind }) => kind === "switch")
    .toSorted((left, right) => naturally(left.name, right.name));
  const judges = switches.map((device) => vlanJudge(index, device));
  const rows = bridgedSegments(index)
    .toSorted((left, right) => left.vlan - right.vlan)
    .map(({ name, vlan }): MatrixRow => ({
      vlan,
      segment: name,
      isMigration: false,
      vms: 0,
      cells: judges.map((judge) => judge(name)),
    }))
    .filter(({ cells }) => cells.some(({ state }) => state === "ok" || state === "undefined"));
  return withSharedColumns(
    switches.map(({ name }) => name),
    rows,
  );
}

const plainCells = { ok: { state: "ok" }, absent: { state: "absent" }, undefined: { state: "undefined" } } as const;
const unlisted: MatrixCell = { state: "unknown", why: "the configuration does not list its VLANs" };

function vlanJudge(index: FabricIndex, device: Device): (segment: string) => MatrixCell {
  const defined = new Set(device.vlans);
  const missing = new Set(undefinedVlans(index, device).map(({ vlan }) => vlan));
  return (segment) => {
    const vlan = index.vlanOf(segment, device.name);
    if (vlan === undefined) return plainCells.absent;
    if (device.vlans === undefined) return unlisted;
    if (defined.has(vlan)) return plainCells.ok;
    return missing.has(vlan) ? plainCells.undefined : plainCells.absent;
  };
}
