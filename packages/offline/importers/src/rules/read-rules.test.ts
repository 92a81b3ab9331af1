import { describe, expect, it } from "vitest";
import type { EstateVm } from "../estate.ts";
import { proxmoxResources } from "../lists.fixture.ts";
import { Notes } from "../notes.ts";
import { readProxmox } from "../proxmox/read-proxmox.ts";
import { readRvtools } from "../rvtools/read-rvtools.ts";
import { rvtoolsSheets } from "../rvtools/rvtools.fixture.ts";
import type { Sheet } from "../tables/sheet.ts";
import { readList } from "../tables/read-list.ts";
import type { ImportedRules } from "./imported-rule.ts";
import { readRules } from "./read-rules.ts";

const listOf = (items: unknown): Sheet => ({ file: "a.json", rows: [...readList(items)], isList: true });

function rulesOf(sheets: readonly Sheet[], vms: readonly EstateVm[]): ImportedRules {
  const notes = new Notes();
  const rules = readRules(sheets, vms, notes);
  const error = notes.firstError("rule");
  if (error !== undefined) throw error;
  return { rules, notes: notes.all() };
}

interface Shown {
  readonly rules: readonly string[];
  readonly notes: readonly string[];
}

function shown({ rules, notes }: ImportedRules): Shown {
  const lines = rules.map(({ name, kind, level, vms, hosts }) =>
    [name, level, kind, ...vms.map((vm) => vm.name), ...hosts].join(" "),
  );
  return { rules: lines, notes };
}

describe("rules of Proxmox VE", () => {
  const tagged = (tags: readonly string[]): unknown =>
    proxmoxResources.map((resource) =>
      "vmid" in resource ? { ...resource, tags: tags[Number(resource.vmid) - 100] } : resource,
    );
  const vmsOf = (tags: readonly string[]) => readProxmox([listOf(tagged(tags))], new Notes())?.vms ?? [];

  it("are read from the tags of ProxLB", () => {
    const first = "prod;plb_affinity_app;plb_anti_affinity_x;plb_pin_pve2;plb_pin_pve1";
    expect(shown(rulesOf([], vmsOf([first, "plb_affinity_app;plb_ignore_dev"])))).toEqual({
      rules: [
        "plb_affinity_app should together web off",
        "plb_pin_pve1_pve2 must on web pve1 pve2",
        "plb_ignore_dev must stay off",
      ],
      notes: ["rule plb_anti_affinity_x left out: it has a single VM"],
    });
  });

  it("are read from its own list", () => {
    const rules = [
      { rule: "ha-1", type: "resource-affinity", affinity: "negative", resources: "vm:100,vm:101" },
      { rule: "ha-2", type: "node-affinity", nodes: "pve1:2,pve2", resources: "vm:100,ct:103", strict: 1 },
      { rule: "ha-3", type: "resource-affinity", affinity: "positive", resources: "vm:100,vm:101", disable: 1 },
    ];
    expect(shown(rulesOf([listOf(rules)], vmsOf([])))).toEqual({
      rules: ["ha-1 must apart web off", "ha-2 must on web pve1 pve2"],
      notes: ["rule ha-3 left out: it is disabled"],
    });
    expect(() => rulesOf([listOf(rules)], [])).toThrow("a.json, entry 1, field resources: the VM 100 is in none");
  });

  const onNode = { rule: "a", type: "node-affinity", nodes: "pve1", resources: "vm:100" };

  it("keep a VM away from the nodes of a negative rule", () => {
    const rules = [
      { ...onNode, affinity: "negative", strict: 1 },
      { ...onNode, rule: "b", affinity: "negative" },
    ];
    expect(shown(rulesOf([listOf(rules)], vmsOf([]))).rules).toEqual(["a must off web pve1", "b should off web pve1"]);
  });

  it.each([
    [{ affinity: "neutral" }, 'field affinity: its affinity "neutral"'],
    [{ type: "rack-affinity" }, 'field type: its type "rack-affinity"'],
    [{ type: "resource-affinity", affinity: "" }, "neither positive nor negative"],
  ])("are refused if their meaning is unknown: %j", (change, message) => {
    expect(() => rulesOf([listOf([{ ...onNode, ...change }])], vmsOf([]))).toThrow(message);
  });
});

describe("rules of vSphere", () => {
  const sheets = Object.entries(rvtoolsSheets()).map(([name, rows]) => ({ file: "a.xlsx", name, rows }));
  const vms = readRvtools(sheets, new Notes())?.vms ?? [];

  it("are read from PowerCLI, with VM names or the IDs of RVTools", () => {
    const rules = [
      { Name: "Keep apart", Enabled: true, KeepTogether: false, VMIds: ["VirtualMachine-vm-1", "VirtualMachine-vm-2"] },
      { Name: "pair", Enabled: true, KeepTogether: true, VMIds: ["web-03", "web-04"] },
    ];
    expect(shown(rulesOf([listOf(rules)], vms)).rules).toEqual([
      "Keep-apart must apart web-01 web-02",
      "pair must together web-03 web-04",
    ]);
    expect(() => rulesOf([listOf(rules)], [])).toThrow("the VM vm-1 is in none of the files");
  });

  it("are read with groups of VMs and hosts", () => {
    const groups = [
      { Name: "licensed", GroupType: "VMGroup", Member: ["db-01"] },
      { Name: "large", GroupType: "VMHostGroup", Member: [{ Name: "esx1" }, { Name: "esx2" }] },
    ];
    const csv = {
      file: "rules.csv",
      rows: [
        ["Name", "Enabled", "Type", "VMGroup", "VMHostGroup"],
        ["erp", "True", "ShouldNotRunOn", "licensed", "large"],
      ],
    };
    expect(shown(rulesOf([listOf(groups), csv], vms)).rules).toEqual(["erp should off db-01 esx1 esx2"]);
  });

  it("are refused if PowerShell left out the VMs", () => {
    const rows = [
      ["Name", "KeepTogether", "VMIds"],
      ["pair", "True", "System.String[]"],
    ];
    expect(() => rulesOf([{ file: "rules.csv", rows }], vms)).toThrow(
      "rules.csv, row 2, column C (VMIds): PowerShell wrote",
    );
  });
});

it("reads the server groups of OpenStack", () => {
  const [one, other] = ["60000000-0000-0000-0000-000000000001", "60000000-0000-0000-0000-000000000002"];
  const groups = [
    { ID: "a", Name: "web", Policy: "soft-anti-affinity", Members: [one, other] },
    { ID: "b", Name: "old", Policies: ["affinity"], Members: `${one}, ${other}` },
  ];
  expect(shown(rulesOf([listOf(groups.slice(0, 1))], [])).rules).toEqual([`web should apart ${one} ${other}`]);
  expect(shown(rulesOf([listOf(groups.slice(1))], [])).rules).toEqual([`old must together ${one} ${other}`]);
});
