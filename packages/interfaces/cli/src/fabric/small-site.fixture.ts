/** A healthy site as files: the vPC pair n1 and n2, the Catalysts a1 and a2 below it, and the ESXi hosts e1 and e2. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fabricReport } from "@trunkline/report";
import type { FabricReport } from "@trunkline/report";
import { readInputs } from "./report-inputs.ts";

export type Edit = (files: Map<string, string>) => void;

/** Writes `head; setting; setting` as an indented block. */
export const blocks = (...texts: readonly string[]): string =>
  texts.map((text) => `${text.replaceAll("; ", "\n ")}\n`).join("");

export const add =
  (file: string, ...texts: readonly string[]): Edit =>
  (files) => {
    files.set(file, (files.get(file) ?? "") + blocks(...texts));
  };

export const replace =
  (file: string, old: string | RegExp, text: string): Edit =>
  (files) => {
    const changed = files.get(file)?.replaceAll(old, text);
    if (changed === undefined || changed === files.get(file)) throw new Error(`${file} has no ${String(old)}`);
    files.set(file, changed);
  };

export const all =
  (...edits: readonly Edit[]): Edit =>
  (files) => {
    for (const edit of edits) edit(files);
  };

export const serious = ({ problems }: FabricReport): FabricReport["problems"] =>
  problems.filter(({ severity, rule }) => severity !== "info" && rule !== "single-point");

export const texts = (report: FabricReport): readonly string[] =>
  serious(report).map(({ certainty, severity, message }) => `${certainty === "yes" ? severity : "maybe"}: ${message}`);

export const cellsOf = (
  { clusters }: FabricReport,
  vlan: number,
): FabricReport["clusters"][number]["rows"][number]["cells"] =>
  clusters[0]?.rows.find((row) => row.vlan === vlan)?.cells ?? [];

export const trunk = "switchport mode trunk; switchport trunk allowed vlan 10-40";

const nexus = (n: number): string =>
  blocks(
    `hostname n${n}`,
    "feature vpc",
    "vlan 10,20,30,40",
    "vpc domain 1",
    `interface Vlan10; no shutdown; ip address 10.0.10.${n + 1}/24; hsrp 10;  preempt;  priority ${120 - n};  ip 10.0.10.1`,
    `interface port-channel9; ${trunk}; vpc peer-link`,
    `interface Ethernet1/9; description n${3 - n} Ethernet1/9; channel-group 9 mode active`,
    ...[1, 2].flatMap((a) => [
      `interface port-channel${a}; ${trunk}; mtu 9216; vpc ${a}`,
      `interface Ethernet1/${a}; description a${a} Te1/1/${n}; channel-group ${a} mode active`,
    ]),
  );

const catalyst = (a: number): string =>
  blocks(
    "version 15.2",
    `hostname a${a}`,
    "system mtu 9000",
    "vlan 10,20,30,40",
    `interface Port-channel1; ${trunk}`,
    ...[1, 2].flatMap((n) => [
      `interface TenGigabitEthernet1/1/${n}; description n${n} Ethernet1/${a}; channel-group 1 mode active`,
      `interface TenGigabitEthernet1/0/${n}; description e${a} vmnic${n}; ${trunk}`,
    ]),
  );

const sheet = (titles: string, ...rows: readonly string[]): string =>
  blocks(titles, ...["1", "2"].flatMap((host) => rows.map((row) => row.replaceAll("#", host))));

export async function siteReport(...edits: readonly Edit[]): Promise<FabricReport> {
  const files = new Map(
    Object.entries({
      n1: nexus(1),
      n2: nexus(2),
      a1: catalyst(1),
      a2: catalyst(2),
      "vInfo.csv": sheet("VM,Powerstate,CPUs,Memory,Host,Cluster,Datacenter", "vm#,poweredOn,1,4096,e#,all,main"),
      "vNetwork.csv": sheet(
        "VM,Adapter,Network,Switch,Connected,IPv4 Address,Host",
        "vm#,Vmxnet3,web,s,True,10.0.10.1#,e#",
      ),
      "vNIC.csv": sheet("Host,Network Device,Speed,Switch", "e#,vmnic1,10000,s", "e#,vmnic2,10000,s"),
      "vSwitch.csv": sheet("Host,Switch,Policy,Notify Switch,MTU", "e#,s,loadbalance_srcid,True,9000"),
      "vPort.csv": sheet("Host,Port Group,Switch,VLAN", "e#,web,s,10", "e#,vmotion,s,20", "e#,nfs,s,30"),
      "vSC_VMK.csv": sheet(
        "Host,Port Group,Device,IP Address,Subnet mask,MTU",
        "e#,vmotion,vmk1,10.0.20.1#,255.255.255.0,9000",
        "e#,nfs,vmk2,10.0.30.1#,255.255.255.0,1500",
      ),
    }),
  );
  return await reportOf(files, ...edits);
}

export async function reportOf(files: Map<string, string>, ...edits: readonly Edit[]): Promise<FabricReport> {
  for (const edit of edits) edit(files);
  const folder = mkdtempSync(join(tmpdir(), "trunkline-site-"));
  try {
    for (const [name, text] of files) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    const { fabric, sources } = await readInputs([folder], {});
    return fabricReport(fabric, sources);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
