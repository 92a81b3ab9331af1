import { join, resolve } from "node:path";
import { LabError } from "../lab-error.ts";

/** Private folders of the lab's hosts (world/hypervisor.ts). /var/run is a link to /run. */
const HIDDEN_IN_HOSTS = [
  "/run",
  "/var/run",
  "/etc/libvirt",
  "/var/lib/libvirt",
  "/var/log/libvirt",
  "/var/cache/libvirt",
];

const DEFAULT_ROOT = "/var/lib/trunkline/lab";

export function labRoot(root: string | undefined): string {
  const folder = resolve(root ?? process.env["TRUNKLINE_LAB_ROOT"] ?? DEFAULT_ROOT);
  if (!HIDDEN_IN_HOSTS.some((hidden) => `${folder}/`.startsWith(`${hidden}/`))) return folder;
  throw new LabError(
    "lab.hidden-root",
    `${folder} cannot contain labs, because the lab's hosts have a private folder with this path`,
    {
      hint: `Set TRUNKLINE_LAB_ROOT to a folder outside ${HIDDEN_IN_HOSTS.join(", ")}.`,
    },
  );
}

export function labFolder(root: string | undefined, name: string): string {
  if (!/^[a-z][a-z0-9-]{0,30}$/.test(name)) {
    throw new LabError("lab.name", `"${name}" is not a valid lab name`, {
      hint: "Use 1 to 31 lower-case letters, digits and hyphens, starting with a letter.",
    });
  }
  return join(labRoot(root), name);
}
