import type { HostObservation } from "@trunkline/model";

/** Address of Cockpit's list of VMs on a host, or of the page of one VM. */
export function cockpitUrl(
  { name, uri, figures }: Pick<HostObservation, "name" | "uri" | "figures">,
  port: number,
  vm?: string,
): string {
  const { hostname = "", pathname = "/system" } = URL.canParse(uri) ? new URL(uri) : {};
  // For the browser, a local address of the controller means another machine.
  const isLocal = /^(?:|localhost|127\.[\d.]+|\[::1\])$/.test(hostname);
  const list = `https://${isLocal ? (figures?.hostname ?? name) : hostname}:${port}/machines`;
  const connection = pathname === "/session" ? "session" : "system";
  return vm === undefined ? list : `${list}#/vm?name=${encodeURIComponent(vm)}&connection=${connection}`;
}
