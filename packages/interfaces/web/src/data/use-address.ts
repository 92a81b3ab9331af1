/** Keeps the state of a screen in its address, so that links and reloads restore it. */
import { useCallback } from "react";
import { useSearchParams } from "react-router";
import type { NavigateOptions } from "react-router";

type Values = Readonly<Record<string, string | undefined>>;

/** An empty value removes its parameter. By default, a change adds no entry to the browser's history. */
type ChangeSearch = (change: Values | ((next: URLSearchParams) => void), options?: NavigateOptions) => void;

export function useSearch(): readonly [URLSearchParams, ChangeSearch] {
  const [search, setSearch] = useSearchParams();
  const changeSearch = useCallback<ChangeSearch>(
    (change, options) => {
      // React Router supplies the parameters of the last rendering, so a second quick change would undo the first.
      const next = new URLSearchParams(window.location.search);
      if (typeof change === "function") change(next);
      else
        for (const [name, value] of Object.entries(change)) {
          if (value === undefined || value === "") next.delete(name);
          else next.set(name, value);
        }
      setSearch(next, { replace: true, ...options });
    },
    [setSearch],
  );
  return [search, changeSearch];
}

export interface Address {
  readonly get: (name: string) => string | undefined;
  /** Also returns to the first page of a list. */
  readonly set: (values: Values) => void;
}

export function useAddress(): Address {
  const [search, changeSearch] = useSearch();
  return {
    get: (name) => search.get(name) ?? undefined,
    set: (values) => changeSearch({ cursor: undefined, ...values }),
  };
}
