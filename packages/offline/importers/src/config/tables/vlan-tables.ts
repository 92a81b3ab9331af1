/** Reads saved output of `show vlan`, also from the comments of RANCID, and applies it to the switch. */
import { bitsOf, parseVlan } from "@trunkline/fabric";
import type { SwitchConfig } from "../switch-config.ts";
import type { Line } from "../text/saved-lines.ts";

export interface VlanRow {
  readonly vlan: number;
  readonly name?: string;
  readonly status?: string;
  readonly line: number;
}

const ciscoRow =
  /^(?:! ?VLAN: )?(?<id>\d+)\*? +(?<name>\S.{0,127}?) +(?<status>active|suspended|(?:act|sus)\/[li]shut)\b/;

/** The header and the rows of Cisco and EOS, AOS-CX, OS10 and Junos. */
const forms: readonly (readonly [RegExp, RegExp])[] = [
  [/^VLAN +Name +Status +Ports|^! ?VLAN: /, ciscoRow],
  [/^VLAN +Name +Status +Reason/, /^(?<id>\d+) +(?<name>\S.{0,127}?) +(?:up|down) +(?<status>admin_down)?/],
  [/^NUM +Status +Description/, /^[*@ ]*(?<id>\d+) +(?:Active|Inactive|up|down)/],
  [/^Routing instance +VLAN name +Tag/, /^\S+ +(?<name>\S+) +(?<id>\d+)(?: |$)/],
];
const anyHeader = new RegExp(forms.map(([{ source }]) => source).join("|"));

/** Returns nothing for a table without VLAN 1, because such a table shows only some VLANs. */
export function vlanRowsIn(lines: readonly Line[]): readonly VlanRow[] {
  const start = lines.findIndex(({ text }) => anyHeader.test(text));
  const row = forms.find(([header]) => header.test(lines[start]?.text ?? ""))?.[1];
  if (row === undefined) return [];
  const rows = lines.slice(start).flatMap(({ text, number }) => {
    const { id, name, status } = row.exec(text)?.groups ?? {};
    const vlan = parseVlan(id);
    return vlan === undefined ? [] : [{ vlan, name, status, line: number }];
  });
  return rows.some(({ vlan }) => vlan === 1) ? rows : [];
}

/** If a configuration lists its VLANs too, it is unknown which file is newer, so a difference is only a doubt. */
export function applyVlanTable(config: SwitchConfig, file: string, rows: readonly VlanRow[]): void {
  const active = new Map(
    rows.flatMap((row) => ((row.status ?? "active") === "active" ? [[row.vlan, row] as const] : [])),
  );
  const missing = [...config.vlans].flatMap(([vlan, { line }]) =>
    active.has(vlan) || line === 0 || (vlan >= 1002 && vlan <= 1005) ? [] : [vlan],
  );
  if (missing.length > 0)
    config.unreadLines.push({
      text: "defines VLANs that are not active in its saved VLAN table",
      command: "show vlan",
      file,
      line: rows[0]?.line ?? 1,
      vlans: bitsOf(missing),
    });
  if (config.showsAllVlans) return;
  config.showsAllVlans = true;
  for (const { vlan, name, status, line } of rows)
    if (config.vlans.has(vlan) || config.suspendedVlans.has(vlan)) continue;
    else if (active.has(vlan)) config.vlans.set(vlan, { name, file, line });
    else
      config.suspendedVlans.set(vlan, { file, line, remedy: status === "suspended" ? "state active" : "no shutdown" });
}
