/**
 * Reads `openstack server list --long`, `flavor list` and `hypervisor list --long`, as JSON or CSV. The lists contain no
 * loads.
 */
import type { PowerState } from "@trunkline/model";
import { limits } from "../limits.ts";
import { countedOnce } from "../counted-once.ts";
import type { Estate, EstateHost, EstateVm } from "../estate.ts";
import type { Notes } from "../notes.ts";
import type { Sheet } from "../tables/sheet.ts";
import { hasTable, rowsIn } from "../tables/table.ts";
import type { RowOf } from "../tables/table.ts";

export const serverList = {
  titles: {
    id: ["id"],
    name: ["name"],
    status: ["status"],
    power: ["powerstate"],
    networks: ["networks"],
    flavor: ["flavorname", "flavor"],
    flavorId: ["flavorid"],
    host: ["host"],
  },
  required: ["id", "name", "status", "networks", "flavor"],
} as const;

export const flavorList = {
  titles: { id: ["id"], name: ["name"], memory: ["ram"], vcpus: ["vcpus"] },
  required: ["id", "name", "memory", "vcpus"],
  numbers: ["memory"],
} as const;

export const hypervisorList = {
  titles: { name: ["hypervisorhostname"], state: ["state"], vcpus: ["vcpus"], memory: ["memory"] },
  required: ["name", "state"],
  numbers: ["memory"],
} as const;

type Flavor = RowOf<typeof flavorList>;

export function readOpenstack(sheets: readonly Sheet[], notes: Notes): Estate | undefined {
  if (!sheets.some((sheet) => hasTable(sheet, serverList))) return undefined;
  const flavors = new Map<string, Flavor>();
  for (const row of rowsIn(sheets, flavorList)) flavors.set(`id ${row.text("id")}`, row).set(row.text("name"), row);
  const hypervisors = countedOnce(rowsIn(sheets, hypervisorList), (row) => row.text("name"), "hypervisor", notes);
  const sized = hypervisors.filter((row) => row.text("vcpus") !== "" && row.text("memory") !== "");
  notes.addCount(
    hypervisors.length - sized.length,
    "hypervisor",
    "without size left out; list them with: openstack --os-compute-api-version 2.87 hypervisor list --long",
  );
  const servers = countedOnce(rowsIn(sheets, serverList), (row) => row.text("id") || row.text("name"), "VM", notes);
  return {
    system: "OpenStack",
    hosts: notes.each(sized, "host", hostOf),
    vms: notes.each(servers, "VM", (row) => vmOf(row, flavors)),
  };
}

function vmOf(row: RowOf<typeof serverList>, flavors: ReadonlyMap<string, Flavor>): EstateVm {
  const [id, name] = [row.text("flavorId"), row.text("flavor")];
  const flavor = flavors.get(`id ${id}`) ?? flavors.get(name) ?? flavors.get(`id ${name}`);
  if (flavor === undefined) {
    const next =
      flavors.size === 0
        ? "add: openstack flavor list --all -f json"
        : "if it was deleted, add its size to the list of flavors, from: openstack --os-compute-api-version 2.47 server show";
    throw row.wrong("flavor", `the flavor "${name || id}" is in none of the files; ${next}`);
  }
  const [vcpus, memoryMiB] = [flavor.count("vcpus", cpus), flavor.memoryMiB("memory")];
  if (vcpus === undefined || memoryMiB === undefined) throw flavor.wrong("memory", "the size of the flavor is missing");
  return {
    key: row.text("id") || row.text("name"),
    id: row.text("id"),
    name: row.text("name"),
    cluster: "",
    host: row.text("host"),
    power: powerOf(row.text("power").toLowerCase(), row.text("status").toUpperCase()),
    vcpus,
    memoryMiB,
    memoryInUseMiB: null,
    cpuUsedRatio: null,
    networks: networksIn(row.text("networks")).map((network) => ({ name: network, vlan: "" })),
    tags: [],
  };
}

/** The power state is a number in JSON. Suspended and shelved servers have their memory on disk. A server in ERROR runs only if its power state says so. */
function powerOf(power: string, status: string): PowerState {
  if (["3", "paused"].includes(power) || status === "PAUSED") return "paused";
  if (["1", "running"].includes(power)) return "running";
  const isOff = ["4", "6", "7", "shutdown", "crashed", "suspended"].includes(power);
  const offStatus = ["SHUTOFF", "SUSPENDED", "SHELVED", "SHELVED_OFFLOADED", "ERROR", "DELETED", "SOFT_DELETED"];
  return isOff || offStatus.includes(status) ? "shutoff" : "running";
}

function hostOf(row: RowOf<typeof hypervisorList>): EstateHost {
  const [threads, memoryMiB] = [row.count("vcpus", cpus), row.memoryMiB("memory")];
  if (threads === undefined || memoryMiB === undefined)
    throw row.wrong("vcpus", "the size of the hypervisor is missing");
  return {
    name: row.text("name"),
    cluster: "",
    threads,
    memoryMiB,
    isInMaintenance: row.text("state").toLowerCase() !== "up",
  };
}

/** `{"net": ["10.0.0.5"]}` in JSON, the same with other quotes in CSV, and `net=10.0.0.5` from older clients. */
function networksIn(text: string): readonly string[] {
  const pattern = text.startsWith("{") ? /["']([^"']+)["']\s*:\s*\[/g : /(?:^|;)\s*([^=;]+)=/g;
  return [...text.matchAll(pattern)].flatMap(([, name]) => (name === undefined ? [] : [name]));
}

const cpus = { least: 1, most: limits.vcpus };
