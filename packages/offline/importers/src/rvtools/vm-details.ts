/** Joins the rows of vCPU, vMemory and vNetwork to the VMs of vInfo, by the best columns that both sheets have. Pure. */
import { countText } from "@trunkline/model";
import { plainName } from "../match-hosts.ts";
import { someNames } from "../notes.ts";
import type { Notes } from "../notes.ts";
import { sheetText } from "../tables/sheet.ts";
import { agree, locationOf, mayShareServer, narrowed } from "./location.ts";
import type { LocatedRow } from "./location.ts";
import type { VmRow } from "./sheets.ts";

type DetailRow = LocatedRow<"name" | "uuid" | "id" | "host" | "power">;

export class VmDetails {
  readonly #byUuid: ReadonlyMap<string, readonly VmRow[]>;
  readonly #byName: ReadonlyMap<string, readonly VmRow[]>;
  readonly #byNameAndHost: ReadonlyMap<string, readonly VmRow[]>;
  readonly #notes: Notes;

  constructor(vms: readonly VmRow[], notes: Notes) {
    this.#byUuid = Map.groupBy(
      vms.filter((vm) => uuidOf(vm) !== ""),
      uuidOf,
    );
    this.#byName = Map.groupBy(vms, nameOf);
    this.#byNameAndHost = Map.groupBy(vms, nameAndHostOf);
    this.#notes = notes;
  }

  /** If several rows may be those of a VM, the rows that fit best are used, and of these the ones of the last sheet. */
  of<Detail extends DetailRow>(rows: readonly Detail[]): ReadonlyMap<VmRow, readonly Detail[]> {
    const joined = new Map<VmRow, { readonly misfits: number; readonly rows: Detail[] }>();
    for (const [sheet, own] of Map.groupBy(rows, (row) => row.sheet)) {
      // Old versions have the BIOS UUID in one sheet, and the UUID of vCenter in others.
      const hasUuids = own.some((row) => this.#byUuid.has(uuidOf(row)));
      const [unknown, unclear] = [new Set<string>(), new Set<string>()];
      for (const row of own) {
        const [vm, other] = this.#candidates(row, hasUuids);
        if (vm === undefined || other !== undefined) {
          (vm === undefined ? unknown : unclear).add(row.text("name"));
          continue;
        }
        const misfits = distinguishers.filter((fits) => !fits(vm, row)).length;
        const known = joined.get(vm);
        if (known?.rows[0]?.sheet !== sheet || misfits < known.misfits) joined.set(vm, { misfits, rows: [row] });
        else if (misfits === known.misfits) known.rows.push(row);
      }
      const note = (names: ReadonlySet<string>, noun: string, why: string): void => {
        const text = `the rows of ${countText(names.size, noun)} (${someNames([...names])}) are not used, because ${why}`;
        if (names.size > 0) this.#notes.add(`${sheetText(sheet)}: ${text}`);
      };
      note(unknown, "VM", "vInfo has no such VM");
      note(unclear, "name", "several VMs have that name; export the column VM UUID too");
    }
    return new Map([...joined].map(([vm, { rows: own }]) => [vm, own]));
  }

  #candidates(row: DetailRow, hasUuids: boolean): readonly VmRow[] {
    const location = locationOf(row);
    const isPossible = (vm: VmRow): boolean =>
      (!hasUuids || agree(uuidOf(vm), uuidOf(row))) && mayShareServer(locationOf(vm), location);
    const among = (vms: readonly VmRow[] = []): readonly VmRow[] | undefined => {
      const possible = vms.filter(isPossible);
      return possible.length === 0 ? undefined : possible;
    };
    const found =
      among(this.#byUuid.get(uuidOf(row))) ??
      among(this.#byNameAndHost.get(nameAndHostOf(row))) ??
      among(this.#byName.get(nameOf(row))) ??
      [];
    return distinguishers.reduce((vms, fits) => narrowed(vms, (vm) => fits(vm, row)), found);
  }
}

const uuidOf = (row: DetailRow): string => row.text("uuid").toLowerCase();
const nameOf = (row: DetailRow): string => row.text("name").replaceAll(/\s+/g, " ").toLowerCase();
const nameAndHostOf = (row: DetailRow): string => `${nameOf(row)}\n${plainName(row.text("host"))}`;

/** What distinguishes VMs of one name, strongest first. */
const distinguishers: readonly ((vm: DetailRow, row: DetailRow) => boolean)[] = [
  (vm, row) => vm.text("name") === row.text("name"),
  ...(["id", "host", "datacenter", "cluster", "power"] as const).map(
    (column) => (vm: DetailRow, row: DetailRow) => agree(vm.text(column), row.text(column)),
  ),
  (vm, row) => vm.sheet.file === row.sheet.file,
];
