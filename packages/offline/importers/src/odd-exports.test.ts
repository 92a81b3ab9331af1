/** Exports as real systems write them: equal names, rows without sizes, missing columns and files that do not belong. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { strToU8, zipSync } from "fflate";
import { afterAll, describe, expect, it } from "vitest";
import { limits } from "./limits.ts";
import { clustersOf, onNewHosts } from "./clusters.ts";
import { openstackLists } from "./lists.fixture.ts";
import { readEstate } from "./read-estate.ts";
import type { ReadEstate } from "./read-estate.ts";
import { readCsv } from "./tables/read-csv.ts";

const root = mkdtempSync(join(tmpdir(), "trunkline-exports-"));
afterAll(() => {
  rmSync(root, { recursive: true });
});

/** Rows of CSV are separated by ` / `. */
function read(files: Readonly<Record<string, string | Uint8Array>>): ReadEstate {
  const folder = mkdtempSync(join(root, "export-"));
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(folder, name), typeof content === "string" ? content.replaceAll(" / ", "\n") : content);
  return readEstate([folder], { needsHosts: true });
}

const vInfo = (rows: string, more = ""): string => `VM,Powerstate,CPUs,Memory,Datacenter,Cluster,Host${more} / ${rows}`;
const vHost = (...hosts: readonly string[]): string =>
  ["Datacenter,Cluster,Host,Speed,# Cores,# Memory", ...hosts.map((host) => `${host},2000,8,65536`)].join(" / ");
const usual = {
  "vInfo.csv": vInfo("a,poweredOn,2,4096,dc,prod,esx1 / b,poweredOn,2,4096,dc,prod,esx2"),
  "vHost.csv": vHost("dc,prod,esx1", "dc,prod,esx2"),
};
const loads = ({ estate }: ReadEstate): readonly (number | null)[] => estate.vms.map((vm) => vm.cpuUsedRatio);
const vlans = ({ estate }: ReadEstate): readonly string[] =>
  estate.vms.flatMap((vm) => vm.networks.map(({ vlan }) => vlan));
const members = ({ estate, rules }: ReadEstate): readonly string[] =>
  clustersOf(estate, rules).clusters.map(
    ({ name, hosts, vms }) => `${name}: ${[...hosts, ...vms].map((one) => one.name).join(" ")}`,
  );

describe("names in RVTools", () => {
  it("keeps clusters and hosts of one name in different datacenters apart", () => {
    const found = read({
      "vInfo.csv": vInfo("a,poweredOn,2,4096,north,prod,esx1 / b,poweredOn,2,4096,SOUTH,prod,ESX1.example.org"),
      "vHost.csv": vHost("north,prod,esx1", "south,prod,esx1"),
    });
    expect([members(found), found.notes]).toEqual([["prod (north): esx1 a", "prod (south): esx1 b"], []]);
  });

  it("keeps datacenters of one name in different vCenters apart", () => {
    const found = read({
      "vInfo.csv": vInfo("a,poweredOn,2,4096,dc,prod,esx1,vc1 / a,poweredOn,2,4096,dc,prod,esx1,vc2", ",VI SDK Server"),
      "vHost.csv": `VI SDK Server,${vHost("vc1,dc,prod,esx1", "vc2,dc,prod,esx1")}`,
    });
    expect(members(found)).toEqual(["prod (dc, vc1): esx1 a", "prod (dc, vc2): esx1 a"]);
  });

  it("plans each host without a cluster alone", () => {
    const files = { "vInfo.csv": vInfo("a,poweredOn,2,4096,dc,,esx1"), "vHost.csv": vHost("dc,,esx1", "dc,,esx2") };
    expect(members(read(files))).toEqual(["esx1: esx1 a", "esx2: esx2"]);
  });

  it("joins the loads of VMs with one name by their host, and does not guess without it", () => {
    const twins = { ...usual, "vInfo.csv": usual["vInfo.csv"].replace("b,", "a,") };
    const joined = read({ ...twins, "vCPU.csv": "VM,Sockets,Overall,Host / a,1,1000,esx2 / a,1,2000,esx1" });
    expect(loads(joined)).toEqual([0.5, 0.25]);
    expect(new Set(joined.estate.vms.map(({ key }) => key)).size).toBe(2);
    const unclear = read({ ...twins, "vCPU.csv": "VM,Sockets,Overall / a,1,1000 / a,1,2000" });
    expect([loads(unclear), unclear.notes]).toEqual([
      [null, null],
      [expect.stringContaining("several VMs have that name")],
    ]);
  });

  it("joins by name if only vInfo has UUIDs, also with a no-break space", () => {
    const files = { ...usual, "vInfo.csv": vInfo("web 1,poweredOn,2,4096,dc,prod,esx1,5001", ",VM UUID") };
    expect(loads(read({ ...files, "vCPU.csv": "VM,Sockets,Overall / web\u00A01,1,1000" }))).toEqual([0.25]);
  });

  it("counts the VMs and hosts of daily exports once, as in the last one", () => {
    const found = read({
      "1-vHost.csv": usual["vHost.csv"],
      "1-vInfo.csv": usual["vInfo.csv"],
      "2-vHost.csv": usual["vHost.csv"],
      "2-vInfo.csv": usual["vInfo.csv"].replace("esx1", "esx2"),
    });
    expect(members(found)).toEqual(["prod: esx1 esx2 a b"]);
    expect(found.estate.vms[0]?.host).toBe("esx2");
    expect(found.notes).toContain("2 VMs listed in both 1-vInfo.csv and 2-vInfo.csv: counted once, as in 2-vInfo.csv");
  });
});

describe("networks in RVTools", () => {
  const vNetwork = "VM,Adapter,Network,Switch / a,Vmxnet3,Servers,one / b,Vmxnet3,Servers,two / b,Vmxnet3,none,";

  it("takes the VLAN of each host, and notes a difference within a cluster", () => {
    const vPort = "Host,Port Group,Switch,VLAN / esx1,Servers,one,10 / esx2,Servers,two,4095";
    const found = read({ ...usual, "vNetwork.csv": vNetwork, "vPort.csv": vPort });
    expect([vlans(found), found.notes]).toEqual([
      ["10", "all"],
      ["port group Servers differs between the hosts of cluster prod: VLAN 10 on esx1; VLAN all on esx2"],
    ]);
  });

  it("takes the VLAN of the adapter's distributed switch", () => {
    const dvPort = 'Port,Switch,VLAN / Servers,two,"20-29, 40" / Servers,one,10';
    expect(vlans(read({ ...usual, "vNetwork.csv": vNetwork, "dvPort.csv": dvPort }))).toEqual(["10", "20-29,40"]);
  });

  it("uses the networks of vInfo without vNetwork", () => {
    const files = {
      ...usual,
      "vInfo.csv": vInfo("a,poweredOn,2,4096,dc,prod,esx1,web,none", ",Network #1,Network #2"),
    };
    expect(read(files).estate.vms[0]?.networks).toEqual([{ name: "web", vlan: "" }]);
  });
});

describe("other columns of RVTools", () => {
  it("reads the rules of vInfo, and notes those that it cannot use", () => {
    const rows = ["a", "b"].map((name) => `${name},poweredOn,2,4096,dc,prod,esx1,"Anti Affinity, Host","db, licence"`);
    const found = read({ ...usual, "vInfo.csv": vInfo(rows.join(" / "), ",Cluster rule(s),Cluster rule name(s)") });
    expect(found.rules).toMatchObject([
      { name: "db", kind: "apart", level: "must", vms: [{ name: "a" }, { name: "b" }] },
    ]);
    expect(found.notes).toEqual([expect.stringContaining('rule licence left out: its kind "Host"')]);
  });

  it("notes rules about hosts that new hosts replace", () => {
    const { estate, rules } = read({ ...usual, "rules.csv": "Name,Type,VMs,Hosts / erp,MustRunOn,a,esx1" });
    const { notes } = onNewHosts(estate, rules, { count: 1, threads: 8, memoryMiB: 65_536 });
    expect(notes).toEqual(["rule erp left out: it names the old hosts"]);
  });

  it("reads database column names, and counts two hyper-threads as 1.25 cores", () => {
    const found = read({
      "vInfo.csv": "vInfoVMName,vInfoPowerstate,vInfoCPUs,vInfoMemory,vInfoHost / a,poweredOn,2,4096,esx1",
      "vCPU.csv": "vCPUVMName,vCPUSockets,vCPUOverallCpuUsage / a,1,1000",
      "vHost.csv":
        "vHostName,vHostinMaintenanceMode,vHostCpuMhz,vHostHTActive,vHostNumCpuCores,vHostMemorySize / esx1,True,2000,True,8,65536",
    });
    expect([found.estate.hosts, loads(found)]).toMatchObject([[{ threads: 10, isInMaintenance: true }], [0.25]]);
  });
});

describe("odd rows and files", () => {
  it("leaves out each VM that cannot be read, and the agents of vSphere", () => {
    const rows = ["a,poweredOn,2,4096", "lost,poweredOff,0,0", "odd,maybe,2,4096", "vCLS (1),poweredOn,1,128"];
    const found = read({ ...usual, "vInfo.csv": vInfo(rows.map((row) => `${row},dc,prod,esx1`).join(" / ")) });
    expect(members(found)).toEqual(["prod: esx1 esx2 a"]);
    expect(found.notes).toEqual([
      expect.stringContaining("VM odd left out: vInfo.csv, row 4, column B"),
      "1 vCLS VM left out, because only vSphere needs them",
      expect.stringContaining("VM lost left out: vInfo.csv, row 3, column C"),
    ]);
  });

  it("keeps a VM whose load cannot be read", () => {
    const found = read({ ...usual, "vCPU.csv": "VM,Sockets,Overall / a,1,#N/A / b,1,1000" });
    expect([loads(found), found.notes]).toEqual([[null, 0.25], [expect.stringContaining("CPU load of a left out")]]);
  });

  it.each(["other.xlsx", "RVTools_export_all.xlsm", "inner.zip"])("advises to unpack %s from a zip file", (name) => {
    expect(read({ ...usual, "more.zip": zipSync({ [name]: strToU8("PK") }) }).notes).toEqual([
      `more.zip/${name} is not used: workbooks and zip files inside a zip file are not read; unpack it first`,
    ]);
  });

  it("names unused files and missing columns, and skips the lock file of Excel", () => {
    const others = { "leaf1.cfg": "vlan 10", "rules.csv": "Rule,Kind / a,b", "vCPU.csv": "VM,Sockets / a,1" };
    expect(read({ ...usual, ...others, "~$export.xlsx": new Uint8Array([5, 0, 0, 0, 255]) }).notes).toEqual([
      "rules.csv is not used: it contains no table that this command reads",
      "vCPU.csv is not used: the column overall is missing",
      expect.stringContaining("leaf1.cfg is not used"),
    ]);
    expect(() => read({ ...usual, "vHost.csv": "Host,# Cores / esx1,8" })).toThrow(
      "vHost.csv: the column memory is missing",
    );
  });

  it("reads a CSV that is too large to be decoded at once", () => {
    const note = `"${"line ü\n".repeat(4_000)}"`;
    const count = Math.ceil(limits.wholeTextBytes / note.length);
    const rows = Array.from({ length: count }, (_, at) => `vm${at},poweredOff,2,4096,dc,prod,esx1,${note}`);
    const text = [vInfo("", ",Annotation").replace(" / ", ""), ...rows].join("\r\n");
    const zip = zipSync({ "vInfo.csv": strToU8(text) }, { level: 1 });
    expect(read({ "vHost.csv": usual["vHost.csv"], "a.zip": zip }).estate.vms).toHaveLength(count);
  });

  it("refuses a row of CSV that never ends", () => {
    expect(() => [...readCsv(["a,b\n", "x".repeat(5 * limits.rowChars)])]).toThrow("a row of more than");
  });
});

describe("Proxmox VE", () => {
  const size = { maxcpu: 4, maxmem: 2 ** 33 };
  const node = (name: string, more = {}) => ({
    type: "node",
    id: `node/${name}`,
    node: name,
    status: "online",
    ...size,
    ...more,
  });
  const vm = (id: number, host: string, status: string) => ({
    type: "qemu",
    id: `qemu/${id}`,
    node: host,
    status,
    ...size,
  });

  it("has nodes in maintenance, nodes that are off and paused VMs, after a comment", () => {
    const nodes = [node("pve1", { hastate: "maintenance" }), node("pve2", { status: "offline", maxcpu: undefined })];
    const vms = [vm(100, "pve1", "paused"), vm(101, "pve1", "io-error"), vm(102, "pve2", "unknown")];
    const { estate, notes } = read({ "pve.json": `// of Monday\n${JSON.stringify([...nodes, ...vms])}` });
    expect(estate).toMatchObject({
      hosts: [{ isInMaintenance: true }],
      vms: [{ power: "paused" }, { power: "paused" }],
    });
    expect(notes).toEqual(["node pve2 left out with its VMs (qemu/102), because it was off when the list was made"]);
  });

  it("has one cluster in each list with other nodes", () => {
    const listOf = (name: string): string => JSON.stringify([node(name), vm(100, name, "running")]);
    expect(members(read({ "a.json": listOf("a1"), "b.json": listOf("b1") }))).toEqual([
      "a.json: a1 qemu/100",
      "b.json: b1 qemu/100",
    ]);
  });
});

it("counts an OpenStack server in ERROR as off, and leaves out one with a deleted flavor", () => {
  const { servers, flavors, hypervisors } = openstackLists;
  const failed = { ...servers[0], Status: "ERROR", "Power State": 0, Host: null };
  const old = { ...servers[0], ID: "2", Name: "old", "Flavor Name": "gone", "Flavor ID": "99" };
  const lists = { servers: [failed, old], flavors, hypervisors };
  const { estate, notes } = read(
    Object.fromEntries(Object.entries(lists).map(([name, list]) => [`${name}.json`, JSON.stringify(list)])),
  );
  expect([estate.vms.map(({ power }) => power), notes]).toEqual([
    ["shutoff"],
    [expect.stringContaining("VM old left out")],
  ]);
});
