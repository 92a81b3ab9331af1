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
      // React Router supplies the parameters of the last rendering, so a second quick change would undo the first.
      const next = new URLSearchParams(window.location.search);
      next.delete("cursor");
      for (const [name, value] of Object.entries(values)) {
        if (value === undefined || value === "") next.delete(name);
        else next.set(name, value);
      }
      setSearch(next, { replace: true });
    },
  };
}
