/**
 * Stores one column of a MAC table, with 16 octets per row to save memory. Duplicates are dropped, and the rows are
 * sorted by group and address.
 */
import type { ColumnName } from "./columns.ts";

/**
 * Positions of the MAC address and of the group number in a row's index. The group is a filtering database or a VLAN.
 */
interface IndexForm {
  readonly macAt: number;
  readonly groupAt?: number;
}

export const macColumns = {
  dot1dTpFdbPort: { macAt: 0 },
  dot1dTpFdbStatus: { macAt: 0 },
  dot1qTpFdbPort: { macAt: 1, groupAt: 0 },
  dot1qTpFdbStatus: { macAt: 1, groupAt: 0 },
  ieee8021QBridgeTpFdbPort: { macAt: 2, groupAt: 1 },
  ieee8021QBridgeTpFdbStatus: { macAt: 2, groupAt: 1 },
  /** The index ends with the name of a virtual switch. */
  hwDynFdbPort: { macAt: 0, groupAt: 6 },
} as const satisfies Partial<Record<ColumnName, IndexForm>>;

export type MacColumnName = keyof typeof macColumns;

export const isMacColumn = (name: ColumnName): name is MacColumnName => Object.hasOwn(macColumns, name);

const macOctets = 6;
const firstRows = 256;

export class MacRows {
  readonly #form: IndexForm;
  #macs = new Float64Array(firstRows);
  #groups = new Uint32Array(firstRows);
  #values = new Int32Array(firstRows);
  #size = 0;
  /** Detects duplicates. Used only if the agent returns rows out of order. */
  #known: Set<string> | undefined;

  constructor(name: MacColumnName) {
    this.#form = macColumns[name];
  }

  get size(): number {
    return this.#size;
  }

  add(index: readonly number[], value: number): void {
    const { macAt, groupAt } = this.#form;
    if (index.length < macAt + macOctets) return;
    let mac = 0;
    for (let at = macAt; at < macAt + macOctets; at += 1) mac = mac * 256 + (index[at] ?? 0);
    const group = groupAt === undefined ? 0 : (index[groupAt] ?? 0);
    if (!this.#isNew(group, mac)) return;
    if (this.#size === this.#macs.length) this.#grow();
    this.#macs[this.#size] = mac;
    this.#groups[this.#size] = group;
    this.#values[this.#size] = value;
    this.#size += 1;
  }

  groups(): ReadonlySet<number> {
    return new Set(this.#groups.subarray(0, this.#size));
  }

  *rows(): Generator<readonly [group: number, mac: number, value: number]> {
    for (const at of this.#order()) yield [this.#groups[at] ?? 0, this.#macs[at] ?? 0, this.#values[at] ?? 0];
  }

  #isNew(group: number, mac: number): boolean {
    const isBehind = this.#size === 0 || this.#compare(this.#size - 1, group, mac) < 0;
    if (this.#known === undefined && isBehind) return true;
    this.#known ??= new Set(Array.from({ length: this.#size }, (_, at) => key(this.#groups[at], this.#macs[at])));
    const known = this.#known.size;
    return this.#known.add(key(group, mac)).size > known;
  }

  #compare(at: number, group: number, mac: number): number {
    const [groups, macs] = [(this.#groups[at] ?? 0) - group, (this.#macs[at] ?? 0) - mac];
    return this.#form.macAt === 0 ? macs || groups : groups || macs;
  }

  #order(): Uint32Array {
    const order = Uint32Array.from({ length: this.#size }, (_, at) => at);
    const isInOrder = this.#known === undefined && (this.#form.macAt > 0 || this.#form.groupAt === undefined);
    return isInOrder
      ? order
      : order.sort(
          (left, right) =>
            (this.#groups[left] ?? 0) - (this.#groups[right] ?? 0) ||
            (this.#macs[left] ?? 0) - (this.#macs[right] ?? 0),
        );
  }

  #grow(): void {
    const length = this.#size * 2;
    const [macs, groups, values] = [new Float64Array(length), new Uint32Array(length), new Int32Array(length)];
    macs.set(this.#macs);
    groups.set(this.#groups);
    values.set(this.#values);
    [this.#macs, this.#groups, this.#values] = [macs, groups, values];
  }
}

const key = (group = 0, mac = 0): string => `${group} ${mac}`;
