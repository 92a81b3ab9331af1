/**
 * Reads selected values from replies to `connectGetAllDomainStats`. Replies of large clusters contain millions of
 * parameters, of which few are needed. The reader caches the layout of a domain's parameters. If the names are
 * unchanged, it compares them in one step and reads only the selected values. The objects that represent domains are
 * reused between replies.
 */
import { LibvirtError } from "../errors.ts";
import { MAX_LIST_ITEMS, MAX_STATS_LAYOUTS, MAX_STRING_BYTES } from "../limits.ts";
import type { WordPattern, XdrReader } from "../xdr/reader.ts";
import { uuidOfWords } from "./objects.ts";
import type { Dom } from "./objects.ts";
import { wireType } from "./typed-params.ts";

export interface StatsTable {
  readonly doms: readonly Dom[];
  /** Returns undefined if libvirt does not report the value. @param column index in the selected names */
  figure(row: number, column: number): number | undefined;
}

interface Layout extends WordPattern {
  readonly count: number;
  readonly values: readonly SelectedValue[];
  readonly restBytes: number;
}

interface SelectedValue {
  readonly column: number;
  readonly field: string;
  readonly type: number;
  readonly gapBytes: number;
}

interface KnownDom {
  readonly dom: Dom;
  readonly words: readonly [number, number, number, number];
  /** Layout of the last reply. It is reused, because layouts rarely change. */
  layout: Layout | undefined;
}

/** Cache of layouts. Share it between the readers of several hosts, because their domains have similar parameters. */
export class StatsLayouts {
  readonly names: readonly string[];
  readonly #byCount = new Map<number, Layout[]>();
  #size = 0;

  /** @param names for example `cpu.time`. `net.*.rx.bytes` is the sum over all interfaces. */
  constructor(names: readonly string[]) {
    this.names = names;
  }

  find(count: number, reader: XdrReader): Layout | undefined {
    return this.#byCount.get(count)?.find((layout) => reader.isLike(layout));
  }

  add(layout: Layout): void {
    if (this.#size >= MAX_STATS_LAYOUTS) {
      this.#byCount.clear();
      this.#size = 0;
    }
    this.#size += 1;
    this.#byCount.set(layout.count, [...(this.#byCount.get(layout.count) ?? []), layout]);
  }
}

export class StatsReader {
  readonly #layouts: StatsLayouts;
  #known: readonly KnownDom[] = [];

  constructor(layouts: StatsLayouts) {
    this.#layouts = layouts;
  }

  read(reader: XdrReader): StatsTable {
    const count = reader.count(MAX_LIST_ITEMS);
    const width = this.#layouts.names.length;
    const known: KnownDom[] = [];
    const figures: number[] = [];
    for (let row = 0; row < count; row += 1) {
      const dom = readDom(this.#known[row], reader);
      known.push(dom);
      for (let column = 0; column < width; column += 1) figures.push(Number.NaN);
      dom.layout = this.#readParams(dom.layout ?? known[row - 1]?.layout, reader, figures, row * width);
    }
    this.#known = known;
    return {
      doms: known.map(({ dom }) => dom),
      figure: (row, column) => {
        const value = figures[row * width + column] ?? Number.NaN;
        return Number.isNaN(value) ? undefined : value;
      },
    };
  }

  #readParams(expected: Layout | undefined, reader: XdrReader, figures: number[], start: number): Layout | undefined {
    const count = reader.count(MAX_LIST_ITEMS);
    const isExpected = expected?.count === count && reader.isLike(expected);
    const layout = isExpected ? expected : this.#layouts.find(count, reader);
    if (layout === undefined) return this.#readNames(count, reader, figures, start);
    for (const { column, field, type, gapBytes } of layout.values) {
      reader.skip(gapBytes);
      add(figures, start + column, readNumber(reader, type, field));
    }
    reader.skip(layout.restBytes);
    return layout;
  }

  #readNames(count: number, reader: XdrReader, figures: number[], start: number): Layout | undefined {
    const begin = reader.offset;
    const known: number[] = [];
    const values: SelectedValue[] = [];
    let placedUpTo = begin;
    for (let index = 0; index < count; index += 1) {
      known.push((reader.offset - begin) / WORD_BYTES);
      const field = reader.string(MAX_STRING_BYTES);
      const type = reader.int();
      const valueAt = reader.offset;
      // The length of a string is part of the layout, because it determines the position of the following values.
      known.push((valueAt - begin) / WORD_BYTES + (type === wireType.string ? 1 : 0));
      const value = readNumber(reader, type, field);
      const column = this.#layouts.names.indexOf(field.replace(numbered, ".*."));
      if (column === -1 || type === wireType.string) continue;
      add(figures, start + column, value);
      values.push({ column, field, type, gapBytes: valueAt - placedUpTo });
      placedUpTo = reader.offset;
    }
    const words = reader.wordsSince(begin);
    if (words === undefined) return undefined;
    const layout = { count, words, known, values, restBytes: reader.offset - placedUpTo };
    this.#layouts.add(layout);
    return layout;
  }
}

const WORD_BYTES = 4;
const numbered = /\.\d+\./;

function add(figures: number[], at: number, value: number): void {
  if (Number.isNaN(value)) return;
  const before = figures[at] ?? Number.NaN;
  figures[at] = Number.isNaN(before) ? value : before + value;
}

function readDom(known: KnownDom | undefined, reader: XdrReader): KnownDom {
  const name = reader.stringLike(known?.dom.name, MAX_STRING_BYTES);
  const words = [reader.uint(), reader.uint(), reader.uint(), reader.uint()] as const;
  const id = reader.int();
  const isSame =
    known !== undefined &&
    name === known.dom.name &&
    id === known.dom.id &&
    words.every((word, index) => word === known.words[index]);
  return isSame ? known : { dom: { name, uuid: uuidOfWords(words), id }, words, layout: known?.layout };
}

function readNumber(reader: XdrReader, type: number, field: string): number {
  switch (type) {
    case wireType.int:
    case wireType.boolean:
      return reader.int();
    case wireType.uint:
      return reader.uint();
    case wireType.llong:
      return reader.hyperNumber();
    case wireType.ullong:
      return reader.uhyperNumber();
    case wireType.double:
      return reader.double();
    case wireType.string:
      reader.skipString(MAX_STRING_BYTES);
      return Number.NaN;
    default:
      throw new LibvirtError("libvirt.protocol", `The peer sent parameter ${field} of the unknown type ${type}.`);
  }
}
