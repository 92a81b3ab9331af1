import type { PhysicalSwitchAccess } from "@trunkline/model";
import { linuxSwitchReader } from "../linux-switch/linux-switch-reader.ts";
import type { Pace } from "../snmp/pace.ts";
import { snmpReader } from "../snmp/snmp-reader.ts";
import type { WatchedReader } from "./watched-switch.ts";
import { pacedShell } from "../ssh/paced-shell.ts";
import { adapterLimits } from "../limits.ts";
import type { HostShell } from "../shell/host-shell.ts";

export function switchReader(access: PhysicalSwitchAccess, pace?: Pace): WatchedReader {
  const { address, port, login } = access;
  if (login.version !== "ssh") return snmpReader({ address, port, login }, pace);
  return linuxSwitchReader(`${login.user}@${address}`, sshShellOf({ address, port, user: login.user }));
}

export function sshShellOf({ address, port, user }: SshLogin): HostShell {
  const options = ["-o", "BatchMode=yes", "-o", `ConnectTimeout=${adapterLimits.sshConnectS}`, "-p", String(port)];
  return pacedShell(address, ["ssh", ...options, "-l", user, "--", address]);
}

interface SshLogin {
  readonly address: string;
  readonly port: number;
  readonly user: string;
}
