import { TrunklineError } from "@trunkline/model";
import { holdsMemory } from "./estate.ts";
import type { Estate } from "./estate.ts";
import { HostIndex } from "./match-hosts.ts";
import { Notes, someNames } from "./notes.ts";
import { flavorList, hypervisorList, readOpenstack, serverList } from "./openstack/read-openstack.ts";
import { readProxmox, resourceList } from "./proxmox/read-proxmox.ts";
import { readSheets } from "./read-sheets.ts";
import type { ReadSheets } from "./read-sheets.ts";
import type { ImportedRule, ImportedRules } from "./rules/imported-rule.ts";
import { readRules, ruleKinds } from "./rules/read-rules.ts";
import { readRvtools } from "./rvtools/read-rvtools.ts";
import { isUnusedSheet, rvtoolsKinds, vHost, vInfo } from "./rvtools/sheets.ts";
import type { Sheet } from "./tables/sheet.ts";
import type { TableKind } from "./tables/table.ts";
import { firstMissing, noteUnused } from "./unused-files.ts";

export interface ReadEstate {
  readonly estate: Estate;
  readonly rules: readonly ImportedRule[];
  readonly notes: readonly string[];
}

export function readEstate(paths: readonly string[], { needsHosts }: { readonly needsHosts: boolean }): ReadEstate {
  const notes = new Notes();
  const files = filesOf(paths);
  const found = estateIn(files.sheets, notes);
  if (found === undefined) {
    const why = firstMissing(files.sheets, [vInfo, resourceList, serverList]);
    throw new TrunklineError("plan.import", why ?? `${paths.join(", ")}: there is no list of VMs in a known format`);
  }
  checkHasVms(found, paths, notes);
  if (needsHosts && found.hosts.length === 0) {
    const why = notes.firstError("host")?.message ?? firstMissing(files.sheets, [vHost]);
    throw new TrunklineError("plan.import", `the files contain no hosts${why === undefined ? "" : `: ${why}`}`, {
      hint: "Add the list of hosts, or plan for new ones with --hosts COUNT --cores COUNT --memory GIB.",
    });
  }
  const estate = needsHosts ? withMatchedHosts(found, notes) : found;
  const rules = readRules(files.sheets, estate.vms, notes);
  noteUnused(files, [...kindsOf[estate.system], ...ruleKinds], notes);
  return { estate, rules, notes: notes.all() };
}

/** The list of VMs may be missing if the rules contain names or UUIDs. A rule that cannot be read is an error. */
export function readRuleFiles(paths: readonly string[]): ImportedRules {
  const notes = new Notes();
  const files = filesOf(paths);
  const rules = readRules(files.sheets, estateIn(files.sheets, new Notes())?.vms ?? [], notes);
  const error = notes.firstError("rule");
  if (error !== undefined) throw error;
  noteUnused(files, allKinds, notes);
  return { rules, notes: notes.all() };
}

const kindsOf: Readonly<Record<Estate["system"], readonly TableKind[]>> = {
  vSphere: [...new Set(Object.values(rvtoolsKinds))],
  "Proxmox VE": [resourceList],
  OpenStack: [serverList, flavorList, hypervisorList],
};
const allKinds = [...Object.values(kindsOf).flat(), ...ruleKinds];

const filesOf = (paths: readonly string[]): ReadSheets =>
  readSheets(paths, { kinds: allKinds, isWanted: (name) => !isUnusedSheet(name) });

function estateIn(sheets: readonly Sheet[], notes: Notes): Estate | undefined {
  const [estate, other] = [readRvtools, readProxmox, readOpenstack].flatMap((read) => read(sheets, notes) ?? []);
  if (estate === undefined || other === undefined) return estate;
  throw new TrunklineError("plan.import", `the files are from ${estate.system} and ${other.system}`, {
    hint: "Use the files of one system at a time.",
  });
}

function checkHasVms({ vms }: Estate, paths: readonly string[], notes: Notes): void {
  if (vms.length > 0) return;
  throw (
    notes.firstError("VM") ??
    new TrunklineError("plan.import", `the list of VMs in ${paths.join(", ")} is empty`, {
      hint: "Export it again, as a user who may see the VMs.",
    })
  );
}

/** VMs on hosts that are not in the list lose their host. */
function withMatchedHosts(estate: Estate, notes: Notes): Estate {
  const clusters = Map.groupBy(estate.hosts, ({ cluster }) => cluster);
  const indexes = new Map([...clusters].map(([cluster, hosts]) => [cluster, new HostIndex(hosts)]));
  const vms = estate.vms.map((vm) => ({ ...vm, host: indexes.get(vm.cluster)?.only(vm.host)?.name ?? "" }));
  const lost = estate.vms.filter((vm, at) => holdsMemory(vm) && vms[at]?.host === "");
  const missing = someNames([...new Set(lost.map(({ host }) => (host === "" ? "no host" : host)))]);
  notes.addCount(
    lost.length,
    "running VM",
    `on hosts that are not in the list (${missing}): placed where there is room`,
  );
  return { ...estate, vms };
}
