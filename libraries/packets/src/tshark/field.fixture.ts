/** A value with the name of its tshark field. `undefined` if the message does not contain the field. */
export type Field = readonly [name: string, value: string | number | boolean | undefined];

export function colons(hex: string): string {
  return (hex.match(/../g) ?? []).join(":");
}

/** Converts flags that tshark shows as separate fields. */
export function bits(prefix: string, names: Readonly<Record<string, boolean>>): readonly Field[] {
  return Object.entries(names).map(([name, isSet]) => [`${prefix}.${name}`, isSet]);
}
