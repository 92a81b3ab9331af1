import { TrunklineError, defined } from "@trunkline/model";
import type { ManagerAccess, ManagerLogin } from "@trunkline/model";
import type { Clock, Manager } from "@trunkline/ports";
import { ReadQueue } from "../cycle.ts";
import type { Connect } from "../https.ts";
import { managerLimits } from "../limits.ts";
import { permissions, version } from "./answers.ts";
import { ProxmoxApi } from "./api.ts";
import { clusterState } from "./cluster-state.ts";
import { locate } from "./locate.ts";
import { ProxmoxMigrations } from "./migrations.ts";
import { precheck } from "./precheck.ts";
import { ProxmoxReader, requireCluster } from "./reader.ts";
import { requireReadingRights, whyCannotMigrate } from "./rights.ts";
import { TaskLogs } from "./tasks.ts";

export function proxmoxManager(access: ManagerAccess, given: ManagerLogin, connect: Connect, clock: Clock): Manager {
  const login = checkedLogin(given);
  const api = new ProxmoxApi(connect, access, login);
  api.usePeers(access.peers ?? []);
  const logs = new TaskLogs(api);
  const reader = new ProxmoxReader(api, access, logs, clock);
  const queue = new ReadQueue();
  let firstTriedMs = clock.nowMs();
  return {
    test: async (signal) => {
      // Without peers, so that a problem of the configured address is reported.
      const own = new ProxmoxApi(connect, access, login);
      try {
        const rights = await own.get("/access/permissions", permissions, signal);
        requireReadingRights(rights, own.user);
        const state = await clusterState(own, signal);
        requireCluster(access, state);
        const cannotMigrate = whyCannotMigrate(rights, own.user);
        return { ...(await own.get("/version", version, signal)), cluster: state.name, ...defined({ cannotMigrate }) };
      } finally {
        own.close();
      }
    },
    read: async (outer, fresh = []) =>
      await queue.run(outer, async (signal) => {
        if (clock.nowMs() >= firstTriedMs + managerLimits.firstAddressMs) {
          firstTriedMs = clock.nowMs();
          api.useFirstAddress();
        }
        // Rights can be withdrawn at any time.
        requireReadingRights(await api.get("/access/permissions", permissions, signal), api.user);
        return await reader.read(fresh, signal);
      }),
    locate: async (vm, signal) => await locate(api, vm, signal),
    precheck: async (move, signal) => await precheck(api, move, signal),
    migrations: new ProxmoxMigrations(api, logs),
    close: async () => {
      api.close();
      await Promise.resolve();
    },
  };
}

function checkedLogin(login: ManagerLogin): ManagerLogin {
  if (login.kind === "password") {
    if (login.user.includes("@") && login.password !== "") return login;
    throw new TrunklineError(
      "usage.invalid",
      "Proxmox VE needs a user with a realm, such as trunkline@pve, and a password",
    );
  }
  const token = login.token.trim().replace(/^PVEAPIToken=/, "");
  if (/^[^\s=]+@[^\s=!]+![^\s=]+=\S+$/.test(token) && /^[!-~]+$/.test(token)) return { kind: "token", token };
  throw new TrunklineError("usage.invalid", "the token does not have the form USER@REALM!NAME=SECRET", {
    hint: "Write the token's ID, an equals sign and its secret into one line.",
  });
}
