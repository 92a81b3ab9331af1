import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";

/** True if there are hosts, and all belong to Proxmox VE or vSphere. Reads the hosts only if there is a manager. */
export function useOnlyManaged(): boolean {
  const options = { everyMs: limits.slowRefreshMs };
  const hasManagers = (useAnswer("managers.list", {}, options).data?.items.length ?? 0) > 0;
  const hosts = useAnswer("hosts.list", {}, { ...options, enabled: hasManagers }).data?.items ?? [];
  return hasManagers && hosts.length > 0 && hosts.every(({ manager }) => manager !== undefined);
}
