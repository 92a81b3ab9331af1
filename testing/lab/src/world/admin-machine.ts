/** The administrator's machine of a lab whose hosts are reached by ssh alone. */
import { inNamespace } from "./namespaces.ts";

/**
 * Returns the prefix that runs a command as root on `adm`, or from there by ssh on another machine.
 * @param home has the files `hosts` and `ssh_config`, and a link to the command `trunkline`.
 */
export function throughAdmin(namespace: string, home: string, machine: string): readonly string[] {
  // `ip netns exec` creates a mount namespace, so these mounts are private.
  const mounts = 'mount --bind "$0/hosts" /etc/hosts && mount --bind "$0/ssh_config" /etc/ssh/ssh_config && exec "$@"';
  const environment = [`HOME=${home}`, `PATH=${home}:${process.env["PATH"]}`, `TRUNKLINE_LAB_ROOT=${home}/labs`];
  const terminal = [`TERM=${process.env["TERM"] ?? "dumb"}`, "LANG=C.UTF-8"];
  const admin = inNamespace(namespace, ["sh", "-c", mounts, home, "env", "-i", ...environment, ...terminal]);
  // ssh joins its arguments without quoting them.
  return machine === "adm" ? admin : [...admin, "bash", "-c", 'exec ssh "root@$0" "${*@Q}"', machine];
}
