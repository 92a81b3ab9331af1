import type { HostName } from "@trunkline/model";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { cockpitUrl } from "./cockpit.ts";

/** Shows nothing unless the host runs Cockpit. @param vm name of a VM on this host. */
export function CockpitLink({ host, vm }: { readonly host: HostName; readonly vm?: string }) {
  const input = { params: { name: host } };
  const port = useAnswer("hosts.system", input, { everyMs: limits.slowRefreshMs }).data?.cockpitPort ?? null;
  const observed = useAnswer("hosts.show", input, { everyMs: limits.slowRefreshMs, enabled: port !== null }).data;
  if (port === null || observed === undefined) return null;
  return (
    <a href={cockpitUrl(observed, port, vm)} target="_blank" rel="noreferrer" title="Opens in a new tab">
      {vm === undefined ? "Create VMs in Cockpit" : "Edit in Cockpit"}
    </a>
  );
}
