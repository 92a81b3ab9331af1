import type { InventoryHost } from "@trunkline/model";
import type { PowerControl } from "@trunkline/ports";
import type { OpenLibvirt } from "../libvirt/open-libvirt.ts";
import type { HostShell } from "../shell/host-shell.ts";
import { credentialsOf } from "./accounts.ts";
import type { PowerAccounts } from "./accounts.ts";
import { CommandControl } from "./command.ts";
import { IpmiControl } from "./ipmi.ts";
import { RedfishControl } from "./redfish/redfish.ts";
import { SuspendControl } from "./suspend.ts";
import { WakeOnLanControl } from "./wake-on-lan.ts";

interface HostAccess {
  readonly shell: HostShell | undefined;
  readonly openLibvirt: OpenLibvirt;
}

export function powerControls(
  host: InventoryHost,
  accounts: PowerAccounts | undefined,
  { shell, openLibvirt }: HostAccess,
): readonly PowerControl[] {
  return (host.power ?? []).map((access): PowerControl => {
    switch (access.method) {
      case "ipmi":
        return new IpmiControl(host.name, access, () => credentialsOf(access, accounts));
      case "redfish":
        return new RedfishControl(host.name, access, () => credentialsOf(access, accounts));
      case "wake-on-lan":
        return new WakeOnLanControl(host.name, access, shell);
      case "suspend":
        return new SuspendControl(host.name, access, openLibvirt);
      case "command":
        return new CommandControl(host.name, access);
    }
  });
}
