/** Implements the ports to the operating system of a host from the state of the simulated cluster. */
import type { HostName } from "@trunkline/model";
import type { HostPorts } from "@trunkline/ports";
import { simulatedFiles, simulatedFirmware, simulatedStorage } from "./files.ts";
import type { HostLine } from "./host-line.ts";
import { simulatedLeaseInstaller, simulatedLeases } from "./leases.ts";
import { simulatedNetwork, simulatedPackets } from "./network.ts";
import { simulatedDiagnostics, simulatedProcesses, simulatedSystem } from "./system.ts";

export function simulatedHostPorts(lineTo: (host: HostName) => HostLine | undefined): HostPorts {
  const port =
    <Port>(create: (line: HostLine) => Port) =>
    (host: HostName): Port | undefined => {
      const line = lineTo(host);
      return line && create(line);
    };
  return {
    files: port(simulatedFiles),
    storage: port(simulatedStorage),
    firmware: port(simulatedFirmware),
    network: port(simulatedNetwork),
    packets: port(simulatedPackets),
    processes: port(simulatedProcesses),
    system: port(simulatedSystem),
    diagnostics: port(simulatedDiagnostics),
    leases: port(simulatedLeases),
    leaseInstaller: port(simulatedLeaseInstaller),
  };
}
