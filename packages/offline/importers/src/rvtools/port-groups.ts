/** Finds the port groups of each host. A name means different VLANs on different hosts and distributed switches. Pure. */
import { append, remembered } from "@trunkline/model";
import type { Notes } from "../notes.ts";
import type { Sheet } from "../tables/sheet.ts";
import { rowsIn } from "../tables/table.ts";
import type { RowOf } from "../tables/table.ts";
import type { EsxHost, EsxHosts } from "./hosts.ts";
import { locationOf, mayShareServer, narrowed } from "./location.ts";
import { dvSwitch, vNic, vPort } from "./sheets.ts";

export interface PortGroup {
  readonly name: string;
  readonly switch: string;
  /** A number, ranges such as `10-19,30`, or `all`. `0`: without a tag. Empty: unknown. */
  readonly vlan: string;
  readonly row: RowOf<typeof vPort>;
}

export class PortGroups {
  readonly #standard = new Map<EsxHost, Map<string, PortGroup>>();
  readonly #distributed: ReadonlyMap<string, readonly PortGroup[]>;
  readonly #bySwitch: ReadonlyMap<string, readonly PortGroup[]>;
  /** Names of the switches to which a host is known to belong. */
  readonly #switches = new Map<EsxHost, string[]>();
  readonly #notes: Notes;

  constructor(sheets: readonly Sheet[], hosts: EsxHosts, notes: Notes) {
    this.#notes = notes;
    const distributed: PortGroup[] = [];
    for (const row of rowsIn(sheets, vPort)) {
      const name = row.text("name");
      const vlan = notes.attempt("VLAN of port group", name, () => vlanOf(row)) ?? "";
      const group = { name, switch: row.text("switch"), vlan, row };
      const host = hosts.find(row.text("host"), row);
      if (row.text("host") === "") distributed.push(group);
      else if (host !== undefined) remembered(this.#standard, host, () => new Map()).set(name, group);
    }
    this.#distributed = Map.groupBy(distributed, ({ name }) => name);
    this.#bySwitch = Map.groupBy(distributed, (group) => group.switch);
    const members = [
      ...rowsIn(sheets, dvSwitch).flatMap((row) => listIn(row.text("members")).map((name) => ({ name, row }))),
      ...rowsIn(sheets, vNic).map((row) => ({ name: row.text("host"), row })),
    ];
    for (const { name, row } of members) {
      const host = hosts.find(name, row);
      if (host !== undefined && row.text("switch") !== "") append(this.#switches, host, row.text("switch"));
    }
  }

  /** @param switchName as vNetwork has it. Empty: unknown. */
  find(host: EsxHost, name: string, switchName: string): PortGroup | undefined {
    const standard = this.#standard.get(host)?.get(name);
    if (standard !== undefined && isOn(standard, switchName)) return standard;
    const possible = (this.#distributed.get(name) ?? []).filter(
      (group) => isOn(group, switchName) && mayShareServer(locationOf(group.row), host.location),
    );
    const joined = narrowed(possible, (group) => this.#switches.get(host)?.includes(group.switch) === true);
    const inFile = narrowed(joined, ({ row }) => row.sheet.file === host.origin.sheet.file);
    const [group, ...others] = inFile.filter(({ row }) => row.sheet === inFile.at(-1)?.row.sheet);
    if (group === undefined || others.every(({ vlan }) => vlan === group.vlan)) return group ?? standard;
    const vlans = [...new Set([group, ...others].map(({ vlan }) => vlan))].join(" and ");
    this.#notes.addOf(
      "unclear port groups",
      `the VLAN of port group ${name} is unknown: dvPort has ${vlans}, and the export does not show which switch is meant`,
    );
    return { ...group, vlan: "" };
  }

  /** The host's standard port groups, and all port groups of the distributed switches to which it is known to belong. */
  of(host: EsxHost): readonly PortGroup[] {
    const distributed = [...new Set(this.#switches.get(host))].flatMap((switchName) =>
      [...new Set(this.#bySwitch.get(switchName)?.map(({ name }) => name))].flatMap(
        (name) => this.find(host, name, switchName) ?? [],
      ),
    );
    return [...new Set([...(this.#standard.get(host)?.values() ?? []), ...distributed])];
  }

  hasKnownSwitches(host: EsxHost): boolean {
    return this.#switches.has(host);
  }
}

const isOn = (group: PortGroup, switchName: string): boolean =>
  switchName === "" || group.switch === "" || group.switch === switchName;

export const listIn = (text: string): readonly string[] =>
  text
    .split(/[,;\n]/)
    .map((part) => part.trim())
    .filter((part) => part !== "");

function vlanOf(row: PortGroup["row"]): string {
  const text = row.text("vlan").normalize("NFKC");
  if (text === "") return "";
  // Spreadsheets write VLAN 1200 as 1,200. Only distributed port groups can be trunks of the VLANs 1 and 200.
  const isList = !row.has("host") && /^\d,[1-9]\d\d$/.test(text) && row.sheet.thousands !== ",";
  const isNumber = /^\d+(?:[.,]0{1,2})?$|^\d[.,'’ ]\d{3}$|^[\d.,]+E\+\d+$/.test(text) && !isList;
  const parts = isNumber ? [String(row.count("vlan", { least: 0, most: allVlans }))] : listIn(text);
  const ranges = parts.map((part) => {
    const [, first, last = first] = /^(\d+)(?:\s*[-–]\s*(\d+))?$/.exec(part) ?? [];
    if (Number(first) <= Number(last) && Number(last) <= allVlans) return [Number(first), Number(last)] as const;
    throw row.wrong("vlan", `"${text}" is neither a VLAN nor a list of VLANs`);
  });
  if (ranges.some(([first, last]) => last === allVlans || (first <= 1 && last === allVlans - 1))) return "all";
  return ranges.map(([first, last]) => (first === last ? first : `${first}-${last}`)).join(",");
}

/** In vSphere, this number passes all VLANs to the guest. */
const allVlans = 4_095;
