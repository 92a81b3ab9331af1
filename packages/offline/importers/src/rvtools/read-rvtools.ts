/** Reads the hosts and VMs of an RVTools export for planning, with their loads, networks and rules. Pure. */
import { remembered } from "@trunkline/model";
import { limits } from "../limits.ts";
import type { ClusterRule, Estate, EstateHost, EstateVm } from "../estate.ts";
import { someNames } from "../notes.ts";
import type { Notes } from "../notes.ts";
import type { Sheet } from "../tables/sheet.ts";
import { hasTable, rowsIn } from "../tables/table.ts";
import type { EsxCluster, EsxHost } from "./hosts.ts";
import { listIn } from "./port-groups.ts";
import { readExport } from "./read-export.ts";
import type { EsxVm, RvtoolsExport, VmAdapter } from "./read-export.ts";
import { vCpu, vInfo, vMemory } from "./sheets.ts";
import type { HostRow, VmRow } from "./sheets.ts";

export function readRvtools(sheets: readonly Sheet[], notes: Notes): Estate | undefined {
  if (!sheets.some((sheet) => hasTable(sheet, vInfo))) return undefined;
  const found = readExport(sheets, notes);
  const clusters = new Map(found.clusters.flatMap((cluster) => cluster.hosts.map((host) => [host, cluster] as const)));
  const hosts = new Map<EsxHost, EstateHost>();
  const speeds = new Map<EsxHost, number | undefined>();
  for (const [host, cluster] of clusters) {
    const { name, row } = host;
    const sized = row && notes.attempt("host", name, () => hostOf(row, cluster));
    if (sized !== undefined) hosts.set(host, sized);
    speeds.set(host, row && notes.attempt("CPU speed of host", name, () => row.speedMHz("speed")));
  }
  // A host that vHost lacks is taken to have the speed of its cluster, if all other hosts have the same.
  for (const cluster of found.clusters) {
    const [speed, other] = new Set(cluster.hosts.flatMap((host) => speeds.get(host) ?? []));
    for (const host of cluster.hosts) if (host.row === undefined && other === undefined) speeds.set(host, speed);
  }
  const usedMHz = valuesOf(found.details.of(rowsIn(sheets, vCpu)), "CPU load of", (row) => row.speedMHz("used"), notes);
  const usedMiB = valuesOf(
    found.details.of(rowsIn(sheets, vMemory)),
    "memory use of",
    (row) => row.memoryMiB("used"),
    notes,
  );
  // vCenter reports 0 MHz for all VMs if it has no statistics.
  const hasLoads = [...usedMHz.values()].some((mhz) => mhz > 0);
  const uuids = Map.groupBy(found.vms, ({ row }) => row.text("uuid").toLowerCase());
  const vmOf = ({ name, row, host, power, adapters }: EsxVm, at: number): EstateVm => {
    const { vcpus, memoryMiB } = sizeOf(row);
    const [uuid, cluster] = [row.text("uuid"), clusters.get(host)];
    const [mhz, speed = 0] = [hasLoads ? usedMHz.get(row) : undefined, speeds.get(host)];
    const networks = adapters.map((adapter) => ({
      name: adapter.network,
      vlan: vlanOf(found, host, cluster, adapter),
    }));
    return {
      key: uuid !== "" && uuids.get(uuid.toLowerCase())?.length === 1 ? uuid : `${name}#${at}`,
      id: row.text("id"),
      name,
      cluster: cluster?.name ?? "",
      host: host.name,
      power,
      vcpus,
      memoryMiB,
      memoryInUseMiB: usedMiB.get(row) ?? null,
      cpuUsedRatio: mhz === undefined || speed === 0 ? null : Math.min(1, mhz / speed / vcpus),
      networks,
      tags: [],
      rules: notes.attempt("rules of", name, () => rulesOf(row)) ?? [],
    };
  };
  const vms = found.vms.flatMap((vm, at) => notes.attempt("VM", vm.name, () => vmOf(vm, at)) ?? []);
  for (const [cluster, members] of Map.groupBy(found.vms, ({ host }) => clusters.get(host)))
    if (cluster !== undefined) noteDifferentVlans(found, cluster, members, notes);
  return { system: "vSphere", hosts: [...hosts.values()], vms };
}

/** A VM with different values in several rows has no value. */
function valuesOf<Detail>(
  details: ReadonlyMap<VmRow, readonly Detail[]>,
  noun: string,
  valueOf: (row: Detail) => number | undefined,
  notes: Notes,
): ReadonlyMap<VmRow, number> {
  const values = new Map<VmRow, number>();
  for (const [vm, rows] of details) {
    const [value, other] = notes.attempt(noun, vm.text("name"), () => new Set(rows.map(valueOf))) ?? [];
    if (other !== undefined)
      notes.addOf(`${noun} left out`, `${noun} ${vm.text("name")} left out: several rows have that name`);
    else if (value !== undefined) values.set(vm, value);
  }
  return values;
}

function sizeOf(row: VmRow): Pick<EstateVm, "vcpus" | "memoryMiB"> {
  const [vcpus = 0, memoryMiB = 0] = [row.count("vcpus", { least: 0, most: limits.vcpus }), row.memoryMiB("memory")];
  if (vcpus > 0 && memoryMiB > 0) return { vcpus, memoryMiB };
  const state = row.text("connection");
  const why = ["", "connected"].includes(state) ? "" : `, because the VM is ${state}`;
  throw vcpus === 0
    ? row.wrong("vcpus", `the number of vCPUs is missing${why}`)
    : row.wrong("memory", `the memory is missing${why}`);
}

/** If the row names no host, the hosts of the cluster show the VLAN, provided that they agree. */
function vlanOf(
  { portGroups }: RvtoolsExport,
  host: EsxHost,
  cluster: EsxCluster | undefined,
  adapter: VmAdapter,
): string {
  const own = portGroups.find(host, adapter.network, adapter.switch);
  if (own !== undefined || host.name !== "") return own?.vlan ?? "";
  const vlans = new Set(
    cluster?.hosts.flatMap((other) => portGroups.find(other, adapter.network, adapter.switch)?.vlan ?? []),
  );
  return vlans.size === 1 ? [...vlans].join("") : "";
}

function noteDifferentVlans(
  { portGroups }: RvtoolsExport,
  cluster: EsxCluster,
  vms: readonly EsxVm[],
  notes: Notes,
): void {
  const switches = new Map<string, Set<string>>();
  for (const { adapters } of vms)
    for (const adapter of adapters) remembered(switches, adapter.network, () => new Set()).add(adapter.switch);
  for (const [network, names] of switches) {
    const hosts = new Map<string, Set<string>>();
    for (const host of cluster.hosts)
      for (const switchName of names) {
        const vlan = portGroups.find(host, network, switchName)?.vlan ?? "";
        if (vlan !== "" && host.name !== "") remembered(hosts, vlan, () => new Set()).add(host.name);
      }
    if (hosts.size < 2) continue;
    const parts = [...hosts].map(
      ([vlan, own]) => `${vlan === "0" ? "no VLAN" : `VLAN ${vlan}`} on ${someNames([...own], 3)}`,
    );
    notes.addOf(
      "port groups that differ",
      `port group ${network} differs between the hosts of cluster ${cluster.name}: ${parts.join("; ")}`,
    );
  }
}

/** Reads the rules of a VM from the columns of rule kinds and rule names, which are parallel lists. */
function rulesOf(row: VmRow): readonly ClusterRule[] {
  const kinds = listIn(row.text("ruleKinds"));
  if (kinds.length > 0 && !row.has("ruleNames"))
    throw row.wrong("ruleKinds", "the column Cluster rule name(s) is missing");
  const names = kinds.length === 1 ? [row.text("ruleNames")] : listIn(row.text("ruleNames"));
  if (names.length === kinds.length && !names.includes(""))
    return names.map((name, at) => ({ name, kind: kinds[at] ?? "" }));
  throw row.wrong(
    "ruleNames",
    `"${row.text("ruleNames")}" does not give one name for each of "${row.text("ruleKinds")}"`,
  );
}

function hostOf(row: HostRow, { name, isSingleHost }: EsxCluster): EstateHost {
  const cores = row.count("cores", { least: 1, most: limits.vcpus });
  const memoryMiB = row.memoryMiB("memory") ?? 0;
  if (cores === undefined) throw row.wrong("cores", "the number of cores is missing");
  if (memoryMiB === 0) throw row.wrong("memory", "the memory is missing");
  return {
    name: row.text("host"),
    cluster: name,
    ...(isSingleHost && { isSingleHost }),
    threads: row.flag("hyperThreading") === true ? hyperThreadedCore * cores : cores,
    memoryMiB,
    isInMaintenance: row.flag("maintenance") === true,
  };
}

/**
 * Work that a core with two threads does, in cores. vSphere measures loads in MHz of whole cores, so counting both
 * threads would halve the CPU share of a host.
 */
const hyperThreadedCore = 1.25;
