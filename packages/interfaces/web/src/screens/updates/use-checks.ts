import { useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import type { HostName } from "@trunkline/model";
import { useService } from "../../data/service.ts";

/** Number of hosts that are checked in parallel. Browsers open only six connections to one server. */
const checksAtOnce = 3;

export interface Checks {
  /** Hosts that are being checked, or wait for their check. */
  readonly checking: ReadonlySet<HostName>;
  readonly check: (hosts: readonly HostName[]) => void;
}

/** Checks hosts for updates. The controller keeps the results, including errors. */
export function useChecks(): Checks {
  const client = useService();
  const queries = useQueryClient();
  const [checking, setChecking] = useState<ReadonlySet<HostName>>(new Set());
  const check = (hosts: readonly HostName[]): void => {
    const queue = [...hosts];
    setChecking((known) => new Set([...known, ...hosts]));
    const work = async (): Promise<void> => {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        const name = next;
        await client.call("hosts.updates", { params: { name } }, {}).catch(() => undefined);
        await queries.invalidateQueries({ queryKey: ["updates.pending"] });
        setChecking((known) => new Set([...known].filter((host) => host !== name)));
      }
    };
    for (let worker = 0; worker < checksAtOnce; worker += 1) void work();
  };
  return { checking, check };
}
