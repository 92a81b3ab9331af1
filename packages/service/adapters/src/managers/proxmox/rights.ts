/** Proxmox VE hides the VMs and bridges that a login may not see, and answers with status 200. Pure. */
import { TrunklineError, commandLine } from "@trunkline/model";
import type { ManagerRemark } from "@trunkline/model";
import type { Permissions } from "./answers.ts";

const readingNeeds = [
  { privilege: "Sys.Audit", path: "/", isTree: false },
  { privilege: "Sys.Audit", path: "/nodes", isTree: true },
  { privilege: "VM.Audit", path: "/vms", isTree: true },
  { privilege: "SDN.Audit", path: "/sdn/zones", isTree: true },
] as const;

/** @throws manager.rights */
export function requireReadingRights(permissions: Permissions, user: string): void {
  const missing = readingNeeds.flatMap(({ privilege, path, isTree }) => {
    const own = permissions[path] ?? (path === "/sdn/zones" ? permissions["/sdn"] : undefined) ?? {};
    if (!(privilege in own)) return [`${privilege} on ${path}`];
    if (!isTree) return [];
    if (own[privilege] !== true) return [`${privilege} below ${path}`];
    // A role on a deeper path replaces the inherited one.
    const hidden = Object.entries(permissions).filter(
      ([deep, has]) => deep.startsWith(`${path}/`) && !(privilege in has),
    );
    return hidden.slice(0, 3).map(([deep]) => `${privilege} on ${deep}`);
  });
  if (missing.length === 0) return;
  throw new TrunklineError(
    "manager.rights",
    `${user} lacks ${missing.join(", ")}, so Proxmox VE would hide parts of the cluster`,
    {
      hint: `On a node, run: ${grant(user, "/", "PVEAuditor")}`,
    },
  );
}

export function whyCannotMigrate(permissions: Permissions, user: string): ManagerRemark | undefined {
  const isAllowed = Object.entries(permissions).some(
    ([path, has]) => /^\/(?:vms|pool)\b/.test(path) && "VM.Migrate" in has,
  );
  return isAllowed ? undefined : { message: `${user} lacks VM.Migrate on /vms`, fix: migrationGrant(user) };
}

/** A user's own roles replace those of its groups, so both roles are granted. The first command fails if the role exists. */
export const migrationGrant = (user: string): string =>
  `on a node: pveum role add TrunklineMigrate --privs VM.Migrate; ${grant(user, "/", "PVEAuditor,TrunklineMigrate")}`;

/** A token has only the rights that both it and its user have. */
function grant(user: string, path: string, role: string): string {
  const [owner = user, token] = user.split("!");
  const tokens = { "--tokens": token === undefined ? undefined : user };
  return commandLine`pveum acl modify ${path} --roles ${role} --users ${owner} ${tokens}`;
}
