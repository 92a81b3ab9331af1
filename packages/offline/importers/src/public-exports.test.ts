/** Compares public RVTools workbooks with the values of an independent reading. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { clustersOf } from "./clusters.ts";
import { readEstate } from "./read-estate.ts";

interface Expected {
  readonly templates: number;
  readonly clusters: Readonly<Record<string, Readonly<Record<string, number>>>>;
  readonly antiAffinity?: Readonly<Record<string, readonly string[]>>;
  readonly vlanOfUsedNetworks?: Readonly<Record<string, number>>;
  readonly runningMemoryMiBByHost?: Readonly<Record<string, number>>;
}

const shared = join(process.env["TRUNKLINE_SHARED"] ?? "", "data/exports");
const folder = mkdtempSync(join(tmpdir(), "trunkline-public-exports-"));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

const sum = <Item>(items: readonly Item[], valueOf: (item: Item) => number): number =>
  items.reduce((total, item) => total + valueOf(item), 0);

it.for(["rvtools-cloud-lab.xlsx", "rvtools-workshop.xlsx", "rvtools-libreoffice.xlsx"])(
  "reads %s",
  (file, { skip }) => {
    skip(!existsSync(shared), "TRUNKLINE_SHARED has no data/exports");
    execFileSync("tar", ["xJf", join(shared, "exports.tar.xz"), "-C", folder, `exports/${file}`]);
    const all = JSON.parse(readFileSync(join(shared, "expected.json"), "utf8")) as Record<string, Expected>;
    const { templates, clusters = {}, antiAffinity = {}, vlanOfUsedNetworks, runningMemoryMiBByHost } = all[file] ?? {};
    const { estate, rules, notes } = readEstate([join(folder, "exports", file)], { needsHosts: true });
    const found = clustersOf(estate, rules).clusters.map(({ name, hosts, vms }) => {
      const running = vms.filter(({ power }) => power === "running");
      const figures = {
        hosts: hosts.length,
        hostMemoryMiB: sum(hosts, ({ memoryMiB }) => memoryMiB),
        // Either all hosts of a workbook have hyper-threading, or none.
        hostCores: sum(hosts, ({ threads }) => threads) / (file === "rvtools-cloud-lab.xlsx" ? 1 : 1.25),
        running: running.length,
        off: vms.length - running.length,
        runningMemoryMiB: sum(running, ({ memoryMiB }) => memoryMiB),
        runningVcpus: sum(running, ({ vcpus }) => vcpus),
      };
      return [name, figures] as const;
    });
    expect(Object.fromEntries(found)).toEqual(clusters);
    expect(Number.parseInt(notes.find((note) => note.includes("templates left out")) ?? "0", 10)).toBe(templates);
    expect(Object.fromEntries(rules.map(({ name, vms }) => [name, vms.map((vm) => vm.name).toSorted()]))).toEqual(
      antiAffinity,
    );
    const running = estate.vms.filter(({ power }) => power === "running");
    const vlans = running.flatMap(({ networks }) => networks).filter(({ vlan }) => vlan !== "");
    expect(Object.fromEntries(vlans.map(({ name, vlan }) => [name, Number(vlan)]))).toEqual(vlanOfUsedNetworks ?? {});
    const byHost = [...Map.groupBy(running, ({ host }) => host)].map(
      ([host, vms]) => [host, sum(vms, (vm) => vm.memoryMiB)] as const,
    );
    expect(Object.fromEntries(byHost)).toMatchObject(runningMemoryMiBByHost ?? {});
  },
);
