import type { ManagerAccess, ManagerLogin } from "@trunkline/model";
import type { Clock, Manager, ManagerConnector } from "@trunkline/ports";
import { connectHttps } from "./https.ts";
import type { Connect } from "./https.ts";
import { identifyManager } from "./identify.ts";
import { proxmoxManager } from "./proxmox/manager.ts";
import { recordManager } from "./recording.ts";
import { vsphereManager } from "./vsphere/manager.ts";
import { nodeLogin } from "./proxmox/node-login.ts";

export function managerConnector(clock: Clock): ManagerConnector {
  const open = (access: ManagerAccess, login: ManagerLogin, connect: Connect): Manager =>
    (access.product === "proxmox" ? proxmoxManager : vsphereManager)(access, login, connect, clock);
  return {
    identify: identifyManager,
    open: (access, login) => open(access, login, connectHttps),
    openNode: nodeLogin,
    record: async (access, login, signal) => {
      const parts = { connect: connectHttps, open: (connect: Connect) => open(access, login, connect), clock };
      return await recordManager(access, login, parts, signal);
    },
  };
}
