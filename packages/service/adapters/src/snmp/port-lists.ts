/**
 * Decodes port lists. By RFC 4363, the highest bit of the first octet is port 1. Some vendors use the reverse bit
 * order, port numbers as text, or hexadecimal text. Each switch uses one form, so the form whose port numbers exist is
 * chosen for all lists.
 *
 * Some switches also list ports that do not exist. The standard form is then used if most ports are in the list of
 * their untagged VLAN.
 */

export type PortListForm = (octets: Uint8Array) => readonly number[] | undefined;

export interface NamedLists {
  readonly lists: ReadonlyMap<number, Uint8Array>;
  readonly exists: (bridgePort: number) => boolean;
  readonly pvids: ReadonlyMap<number, number>;
  /** True for Junos, which sends text. Text and bits can be ambiguous: "15" is also a bitmap of seven ports. */
  readonly isTextual: boolean;
}

export function portListForm({ lists, exists, pvids, isTextual }: NamedLists): PortListForm | undefined {
  const forms = isTextual
    ? [asText, asBits, asHexadecimal, asBitsFromTheEnd]
    : [asBits, asHexadecimal, asBitsFromTheEnd, asText];
  const fits = forms.map((form) => ({ form, share: shareThatExists([...lists.values()], form, exists) }));
  const found = fits.find(({ share }) => share === 1) ?? fits.find(({ share }) => share > nearlyAll);
  if (found !== undefined) return found.form;
  const [usual] = forms;
  const known = [...pvids].flatMap(([port, vlan]) => {
    const list = lists.get(vlan);
    return list === undefined ? [] : [usual?.(list)?.includes(port) === true];
  });
  return known.filter(Boolean).length * 2 > known.length ? usual : undefined;
}

const nearlyAll = 0.9;

function shareThatExists(
  lists: readonly Uint8Array[],
  form: PortListForm,
  exists: (bridgePort: number) => boolean,
): number {
  let [named, existing] = [0, 0];
  for (const list of lists) {
    const ports = form(list);
    if (ports === undefined) return 0;
    named += ports.length;
    for (const port of ports) if (exists(port)) existing += 1;
  }
  return named === 0 ? 1 : existing / named;
}

/** Returns the numbers of the set bits. The highest bit of the first octet has the number `first`. */
export function bitsOf(octets: Uint8Array, first: number): readonly number[] {
  const found: number[] = [];
  for (const [at, octet] of octets.entries()) {
    if (octet === 0) continue;
    for (let bit = 0; bit < 8; bit += 1) if ((octet & (0x80 >> bit)) !== 0) found.push(first + at * 8 + bit);
  }
  return found;
}

const asBits: PortListForm = (octets) => bitsOf(octets, 1);

const asBitsFromTheEnd: PortListForm = (octets) =>
  bitsOf(octets, 1)
    .map((port) => octets.length * 8 + 1 - port)
    .toReversed();

const asHexadecimal: PortListForm = (octets) => {
  const text = new TextDecoder("latin1").decode(octets).replace(/\0+$/, "");
  const pairs = text.match(/[\da-f]{2}/gi) ?? [];
  return /^(?:[\da-f]{2}[ :]?)*$/i.test(text)
    ? asBits(Uint8Array.from(pairs, (pair) => Number.parseInt(pair, 16)))
    : undefined;
};

const asText: PortListForm = (octets) => {
  const text = new TextDecoder("latin1").decode(octets).replace(/\0+$/, "").trim();
  if (text === "") return [];
  if (!/^\d+(?:\s*,\s*\d+)*$/.test(text)) return undefined;
  // Junos starts some lists with port 0, which does not exist.
  return text
    .split(",")
    .map(Number)
    .filter((port) => port > 0);
};
