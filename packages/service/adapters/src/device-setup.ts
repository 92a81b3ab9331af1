/** Stores added logins in the state folder, in the same files as `trunkline switch` and `trunkline power-account`. */
import type { HostName } from "@trunkline/model";
import type { DeviceSetup } from "@trunkline/ports";
import { switchReader } from "./physical-switch/switch-reader.ts";
import { SwitchRegistry } from "./physical-switch/switch-registry.ts";
import { PowerAccounts, credentialsOf } from "./power/accounts.ts";
import { powerControl } from "./power/power-controls.ts";
import type { HostAccess } from "./power/power-controls.ts";
import { SshLogins } from "./ssh/ssh-setup.ts";
import { certificateOf } from "./system/certificate.ts";

export function deviceSetup(stateFolder: string, accessOf: (host: HostName) => HostAccess): DeviceSetup {
  const switches = new SwitchRegistry(stateFolder);
  const accounts = new PowerAccounts(stateFolder);
  const unreachable = { code: "power.unreachable", hint: "Check the address and the network." } as const;
  return {
    ssh: new SshLogins(),
    switches: {
      read: async (access, signal) => await switchReader(access).read(signal),
      has: (name) => switches.list().has(name),
      open: (name) => switches.open(name),
      set: (name, access) => switches.set(name, access),
      remove: (name) => switches.remove(name),
    },
    power: {
      certificate: async (url, signal) => await certificateOf(new URL(url), unreachable, signal),
      check: async ({ host, hostUuid, access, credentials }, signal) => {
        const control = powerControl(
          host,
          access,
          (login) => credentials ?? credentialsOf(login, accounts),
          accessOf(host),
        );
        return await control.check(signal, hostUuid);
      },
      setAccount: (name, credentials) => accounts.set(name, credentials),
      removeAccount: (name) => void accounts.remove(name),
    },
  };
}
