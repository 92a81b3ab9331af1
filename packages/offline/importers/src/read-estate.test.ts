/** Each sample exists as several files, which must give the same plan. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { strToU8, zipSync } from "fflate";
import { afterAll, describe, expect, it } from "vitest";
import { openstackLists, proxmoxResources } from "./lists.fixture.ts";
import type { Estate } from "./estate.ts";
import { readEstate } from "./read-estate.ts";
import { rvtoolsSheets } from "./rvtools/rvtools.fixture.ts";
import type { Cell } from "./tables/sheet.ts";
import { workbookOf } from "./tables/workbook.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-estate-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const file = (name: string, content: string | Uint8Array): string => {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
};

function estateOf(...paths: readonly string[]): Estate & { readonly notes: readonly string[] } {
  const { estate, notes } = readEstate(paths, { needsHosts: true });
  return { ...estate, notes };
}

function csvOf(rows: readonly (readonly Cell[])[], separator = ","): string {
  const text = (cell: Cell): string => (cell === true ? "WAHR" : cell === false ? "FALSCH" : String(cell ?? ""));
  return rows.map((cells) => cells.map((cell) => `"${text(cell)}"`).join(separator)).join("\r\n");
}

describe("an RVTools export", () => {
  const sheets = Object.entries(rvtoolsSheets());
  const original = estateOf(file("a.xlsx", workbookOf(rvtoolsSheets())));

  it("has hosts, VMs with loads, and networks", () => {
    expect(original.hosts[0]).toEqual({
      name: "esx1",
      cluster: "production",
      threads: 32,
      memoryMiB: 262_144,
      isInMaintenance: false,
    });
    expect(original.vms[0]).toMatchObject({
      name: "web-01",
      host: "esx1",
      cpuUsedRatio: 0.5,
      networks: [{ name: "web", vlan: "10" }],
    });
    expect(original.notes).toEqual(["1 template left out"]);
  });

  it("can be CSV with semicolons, in UTF-16", () => {
    const paths = sheets.map(([name, rows]) =>
      file(`RVTools_tab${name}.csv`, Buffer.from(`\uFEFF${csvOf(rows, ";")}`, "utf16le")),
    );
    expect(estateOf(...paths)).toEqual(original);
  });

  it("can be an archive of CSV files", () => {
    const files = sheets.map(([name, rows]) => [`export/${name}.csv`, strToU8(csvOf(rows))]);
    expect(estateOf(file("a.zip", zipSync(Object.fromEntries(files))))).toEqual(original);
  });

  it("places VMs elsewhere if their host is not in the list, and says so", () => {
    const { vHost = [], ...others } = rvtoolsSheets();
    const { vms, notes } = estateOf(file("b.xlsx", workbookOf({ ...others, vHost: vHost.slice(0, 2) })));
    expect(vms.find(({ name }) => name === "db-01")?.host).toBe("");
    expect(notes).toContain("1 running VM on hosts that are not in the list (esx2): placed where there is room");
  });

  it("is refused with the name of a missing column, or if it has no VMs", () => {
    const { vInfo = [], ...others } = rvtoolsSheets();
    const withoutCpus = vInfo.map((cells) => cells.filter((_, column) => column !== 4));
    expect(() => estateOf(file("c.xlsx", workbookOf({ vInfo: withoutCpus, ...others })))).toThrow(
      "c.xlsx, sheet vInfo: the column cpus is missing",
    );
    expect(() => estateOf(file("d.xlsx", workbookOf({ ...others, vInfo: vInfo.slice(0, 1) })))).toThrow("is empty");
  });
});

it("reads the resources of Proxmox VE, also as the API returns them", () => {
  const estate = estateOf(file("pve.json", JSON.stringify(proxmoxResources)));
  expect(estate).toMatchObject({
    hosts: [{ name: "pve1", threads: 32, memoryMiB: 131_072, isInMaintenance: false }, { name: "pve2" }],
    vms: [
      { key: "qemu/100", name: "web", host: "pve1", vcpus: 8, memoryMiB: 16_384, cpuUsedRatio: 0.5 },
      { key: "qemu/101", power: "shutoff" },
    ],
    notes: ["1 template left out", "1 container left out, because Trunkline runs only VMs"],
  });
  expect(estateOf(file("api.json", JSON.stringify({ data: proxmoxResources })))).toEqual(estate);
});

it("reads the lists of OpenStack, without loads, as JSON or CSV", () => {
  const { servers, flavors, hypervisors } = openstackLists;
  const path = (name: string, list: unknown): string => file(name, JSON.stringify(list));
  const paths = [path("flavors.json", flavors), path("hypervisors.json", hypervisors)];
  const estate = estateOf(...paths, path("servers.json", servers));
  expect(estate).toMatchObject({
    hosts: [{ name: "cmp1.example.org", threads: 16, memoryMiB: 65_536 }],
    vms: [
      {
        name: "s1",
        host: "cmp1.example.org",
        vcpus: 4,
        memoryMiB: 8_192,
        cpuUsedRatio: null,
        networks: [{ name: "private" }],
      },
    ],
  });
  const [server] = servers;
  const cells = Object.values(server).map((value) => (typeof value === "object" ? "private=10.0.0.5" : value));
  expect(estateOf(...paths, file("servers.csv", csvOf([Object.keys(server), cells])))).toEqual(estate);
  expect(() => estateOf(path("only.json", servers))).toThrow('the flavor "m1.large" is in none of the files');
});
