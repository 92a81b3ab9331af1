/** Keeps the state of a screen in its address, so that links and reloads restore it. */
import { useSearchParams } from "react-router";

export interface Address {
  readonly get: (name: string) => string | undefined;
  readonly set: (values: Readonly<Record<string, string | undefined>>) => void;
}

export function useAddress(): Address {
  const [search, setSearch] = useSearchParams();
  return {
    get: (name) => search.get(name) ?? undefined,
    set: (values) => {
      setSearch(
        (before) => {
          const next = new URLSearchParams(before);
          next.delete("cursor");
          for (const [name, value] of Object.entries(values)) {
            if (value === undefined || value === "") next.delete(name);
            else next.set(name, value);
          }
          return next;
        },
        { replace: true },
      );
    },
  };
}
