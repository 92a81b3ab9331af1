export interface Chords {
  press(key: string, at: number): string | undefined;
}

export function chordsOf(known: () => ReadonlySet<string>, windowMs: number): Chords {
  let first: { readonly key: string; readonly at: number } | undefined;
  return {
    press: (key, at) => {
      const before = first !== undefined && at - first.at <= windowMs ? first.key : undefined;
      first = undefined;
      const pair = `${before ?? ""} ${key}`;
      if (before !== undefined && known().has(pair)) return pair;
      if (known().has(key)) return key;
      first = { key, at };
      return undefined;
    },
  };
}
