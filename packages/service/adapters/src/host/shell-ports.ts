/** Implements the ports to the operating system of a host with commands. */
import type { HostName } from "@trunkline/model";
import type { HostPorts } from "@trunkline/ports";
import { forReading } from "../shell/host-shell.ts";
import type { HostShell } from "../shell/host-shell.ts";
import { shellFiles } from "./files/shell-files.ts";
import { shellFirmware } from "./files/shell-firmware.ts";
import { shellStorage } from "./files/shell-storage.ts";
import { shellLeaseInstaller } from "./leases/shell-lease-installer.ts";
import { shellLeases } from "./leases/shell-leases.ts";
import { shellNetwork } from "./network/shell-network.ts";
import { shellPackets } from "./network/shell-packets.ts";
import { shellDiagnostics } from "./system/shell-diagnostics.ts";
import { shellProcesses } from "./system/shell-processes.ts";
import { shellSystem } from "./system/shell-system.ts";

export function shellPorts(shellOf: (host: HostName) => HostShell | undefined): HostPorts {
  const port =
    <Port>(create: (shell: HostShell, host: HostName) => Port) =>
    (host: HostName): Port | undefined => {
      const shell = shellOf(host);
      return shell && create(shell, host);
    };
  return {
    files: port(shellFiles),
    storage: port(shellStorage),
    firmware: port(shellFirmware),
    network: port((shell) => shellNetwork(forReading(shell))),
    packets: port(shellPackets),
    processes: port(shellProcesses),
    system: port((shell) => shellSystem(forReading(shell))),
    diagnostics: port(shellDiagnostics),
    leases: port(shellLeases),
    leaseInstaller: port(shellLeaseInstaller),
  };
}
