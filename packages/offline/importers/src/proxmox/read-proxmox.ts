/** Reads `pvesh get /cluster/resources --output-format json`, and the answer of the same API call. */
import type { PowerState } from "@trunkline/model";
import { limits } from "../limits.ts";
import { countedOnce } from "../counted-once.ts";
import type { Estate, EstateHost, EstateVm } from "../estate.ts";
import { someNames } from "../notes.ts";
import type { Notes } from "../notes.ts";
import type { Sheet } from "../tables/sheet.ts";
import { folded, hasTable, rowsIn } from "../tables/table.ts";
import type { RowOf } from "../tables/table.ts";

export const resourceList = {
  titles: {
    type: ["type"],
    id: ["id"],
    node: ["node"],
    name: ["name"],
    status: ["status"],
    haState: ["hastate"],
    template: ["template"],
    cpu: ["cpu"],
    maxcpu: ["maxcpu"],
    mem: ["mem"],
    maxmem: ["maxmem"],
    tags: ["tags"],
  },
  required: ["type", "id", "node", "maxmem"],
  numbers: ["mem", "maxmem"],
} as const;

type Resource = RowOf<typeof resourceList>;

export function readProxmox(sheets: readonly Sheet[], notes: Notes): Estate | undefined {
  if (!sheets.some((sheet) => hasTable(sheet, resourceList))) return undefined;
  const resources = rowsIn(sheets, resourceList);
  const clusters = clusterNames(resources);
  const clusterOf = (row: Resource): string => clusters.get(row.sheet) ?? "";
  const keyIn = (row: Resource, column: "id" | "node"): string =>
    clusterOf(row) === "" ? row.text(column) : `${clusterOf(row)}/${row.text(column)}`;
  const ofType = (type: string, noun: string): readonly Resource[] => {
    const rows = resources.filter((row) => folded(row.text("type")) === type);
    return countedOnce(rows, (row) => keyIn(row, "id"), noun, notes);
  };
  const [nodes, guests] = [ofType("node", "node"), ofType("qemu", "VM")];
  const offline = new Set(nodes.filter(isOffline).map((row) => keyIn(row, "node")));
  const byNode = Map.groupBy(guests, (row) => keyIn(row, "node"));
  for (const node of offline) {
    const names = byNode.get(node)?.map(nameOf) ?? [];
    const vms = names.length === 0 ? "" : ` with its VMs (${someNames(names)})`;
    notes.add(`node ${node} left out${vms}, because it was off when the list was made`);
  }
  const isOnline = (row: Resource): boolean => !offline.has(keyIn(row, "node"));
  let templates = 0;
  const vms = guests.filter(isOnline).flatMap((row) => {
    const vm = notes.attempt("VM", nameOf(row), () => {
      if (row.flag("template") !== true) return vmOf(row, keyIn(row, "id"), clusterOf(row));
      templates += 1;
      return undefined;
    });
    return vm ?? [];
  });
  notes.addCount(templates, "template", "left out");
  notes.addCount(ofType("lxc", "container").length, "container", "left out, because Trunkline runs only VMs");
  const others = resources.filter((row) => !knownTypes.has(folded(row.text("type"))));
  notes.addCount(others.length, "resource", `of an unknown type left out: ${someNames(others.map(nameOf))}`);
  const hosts = nodes
    .filter(isOnline)
    .flatMap((row) => notes.attempt("host", row.text("node"), () => hostOf(row, clusterOf(row))) ?? []);
  return { system: "Proxmox VE", hosts, vms };
}

/** The list does not name its cluster. Lists without a common node are different clusters, named after their files. */
function clusterNames(resources: readonly Resource[]): ReadonlyMap<Sheet, string> {
  const ofNodes = new Map<string, string>();
  const names = new Map<Sheet, string>();
  for (const [sheet, rows] of Map.groupBy(resources, (row) => row.sheet)) {
    const nodes = [...new Set(rows.map((row) => row.text("node")))].filter((node) => node !== "");
    const name = nodes.map((node) => ofNodes.get(node)).find((known) => known !== undefined) ?? sheet.file;
    for (const node of nodes) ofNodes.set(node, name);
    names.set(sheet, name);
  }
  return new Set(names.values()).size > 1 ? names : new Map();
}

const knownTypes = new Set(["node", "qemu", "lxc", "storage", "pool", "sdn", "network"]);

const isOffline = (node: Resource): boolean => !["", "online"].includes(node.text("status").toLowerCase());
const nameOf = (row: Resource): string => row.text("name") || row.text("id");

function hostOf(row: Resource, cluster: string): EstateHost {
  const { vcpus: threads, memoryMiB } = sizeOf(row);
  const isInMaintenance = folded(row.text("haState")) === "maintenance";
  return { name: row.text("node"), cluster, threads, memoryMiB, isInMaintenance };
}

function vmOf(row: Resource, key: string, cluster: string): EstateVm {
  return {
    key,
    id: row.text("id").replace(/^.*\//, ""),
    name: nameOf(row),
    cluster,
    host: row.text("node"),
    power: powerOf(row),
    ...sizeOf(row),
    memoryInUseMiB: row.memoryMiB("mem", "bytes") ?? null,
    cpuUsedRatio: row.ratio("cpu") ?? null,
    networks: [],
    tags: row.text("tags").split(/[;,\s]+/),
  };
}

function sizeOf(row: Resource): Pick<EstateVm, "vcpus" | "memoryMiB"> {
  const [vcpus, memoryMiB] = [row.count("maxcpu", { least: 1, most: limits.vcpus }), row.memoryMiB("maxmem", "bytes")];
  if (vcpus === undefined) throw row.wrong("maxcpu", "the number of CPUs is missing");
  if (memoryMiB === undefined) throw row.wrong("maxmem", "the memory is missing");
  return { vcpus, memoryMiB };
}

/**
 * While a VM has a process, its status is that of QEMU, such as `paused`, `io-error` or `prelaunch` (pvestatd.pm of
 * pve-manager). The process holds the VM's memory in all of them.
 */
function powerOf(row: Resource): PowerState {
  const status = folded(row.text("status"));
  if (status === "" || status === "unknown") throw row.wrong("status", "it is unknown whether the VM runs");
  return status === "running" ? "running" : status === "stopped" ? "shutoff" : "paused";
}
