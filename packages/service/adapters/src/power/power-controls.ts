import type { HostName, InventoryHost, PowerAccess, PowerLogin } from "@trunkline/model";
import type { PowerControl, PowerCredentials } from "@trunkline/ports";
import type { OpenLibvirt } from "../libvirt/open-libvirt.ts";
import type { HostShell } from "../shell/host-shell.ts";
import { credentialsOf } from "./accounts.ts";
import type { PowerAccounts } from "./accounts.ts";
import { CommandControl } from "./command.ts";
import { IpmiControl } from "./ipmi.ts";
import { RedfishControl } from "./redfish/redfish.ts";
import { SuspendControl } from "./suspend.ts";
import { WakeOnLanControl } from "./wake-on-lan.ts";

export interface HostAccess {
  readonly shell: HostShell | undefined;
  readonly openLibvirt: OpenLibvirt;
}

export const powerControls = (
  host: InventoryHost,
  accounts: PowerAccounts | undefined,
  hostAccess: HostAccess,
): readonly PowerControl[] =>
  (host.power ?? []).map((access) =>
    powerControl(host.name, access, (login) => credentialsOf(login, accounts), hostAccess),
  );

export function powerControl(
  host: HostName,
  access: PowerAccess,
  credentials: (login: PowerLogin) => PowerCredentials,
  { shell, openLibvirt }: HostAccess,
): PowerControl {
  switch (access.method) {
    case "ipmi":
      return new IpmiControl(host, access, () => credentials(access));
    case "redfish":
      return new RedfishControl(host, access, () => credentials(access));
    case "wake-on-lan":
      return new WakeOnLanControl(host, access, shell);
    case "suspend":
      return new SuspendControl(host, access, openLibvirt);
    case "command":
      return new CommandControl(host, access);
  }
}
