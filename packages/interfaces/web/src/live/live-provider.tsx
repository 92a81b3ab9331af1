import { useQueryClient } from "@tanstack/react-query";
import type { QueryClient } from "@tanstack/react-query";
import { createContext, useContext, useEffect, useState, useSyncExternalStore } from "react";
import type { ReactNode } from "react";
import { assert } from "@trunkline/model";
import type { ClusterEvent } from "@trunkline/model";
import { useService } from "../data/service.ts";
import { LiveStore } from "./live-store.ts";
import type { LiveState } from "./live-store.ts";
import { invalidatedBy } from "../data/invalidated-by.ts";
import { limits } from "../limits.ts";

/**
 * Collects the answers that events invalidate, and refreshes them together. Answers that are not shown are only marked
 * as stale.
 */
class Refresher {
  readonly #queries: Pick<QueryClient, "invalidateQueries">;
  readonly #invalidated = new Set<string>();
  /** All answers received before this time are stale. */
  #staleBeforeMs = 0;
  #refreshedMs = -Infinity;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(queries: Pick<QueryClient, "invalidateQueries">) {
    this.#queries = queries;
  }

  readonly note = (event: ClusterEvent | undefined): void => {
    if (event === undefined) this.#staleBeforeMs = Date.now();
    else for (const prefix of ["tasks", ...invalidatedBy(event)]) this.#invalidated.add(prefix);
    const restMs = this.#refreshedMs + limits.eventRefreshMs - performance.now();
    this.#timer ??= setTimeout(this.#refresh, Math.max(limits.eventGatherMs, restMs));
  };

  stop(): void {
    clearTimeout(this.#timer);
  }

  readonly #refresh = (): void => {
    const invalidated = new Set(this.#invalidated);
    const staleBeforeMs = this.#staleBeforeMs;
    this.#timer = undefined;
    this.#refreshedMs = performance.now();
    this.#invalidated.clear();
    this.#staleBeforeMs = 0;
    void this.#queries.invalidateQueries({
      predicate: ({ queryKey: [id], state }) =>
        state.dataUpdatedAt < staleBeforeMs ||
        (typeof id === "string" && (invalidated.has(id) || invalidated.has(id.split(".")[0] ?? ""))),
    });
  };
}

const LiveContext = createContext<LiveStore | null>(null);

export function LiveProvider({ children }: { readonly children: ReactNode }) {
  const client = useService();
  const queries = useQueryClient();
  const [store] = useState(() => new LiveStore());
  useEffect(() => {
    const stop = new AbortController();
    const refresher = new Refresher(queries);
    const hooks = {
      onChange: refresher.note,
      onRefused: () => void queries.invalidateQueries({ queryKey: ["accounts.me"] }),
    };
    void store.run(client, hooks, stop.signal);
    return () => {
      stop.abort();
      refresher.stop();
    };
  }, [client, queries, store]);
  return <LiveContext value={store}>{children}</LiveContext>;
}

/**
 * @param select returns a part of the state. It must not create objects, because each new object causes another
 * rendering.
 */
export function useLive<T>(select: (state: LiveState) => T): T {
  const store = useContext(LiveContext);
  assert(store !== null, "live data are shown to those who are logged in");
  return useSyncExternalStore(store.subscribe, () => select(store.state()));
}
