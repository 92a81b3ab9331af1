/**
 * The ports to the operating system of a host, for facts and actions that libvirt does not offer.
 *
 * Duties of all implementations:
 * 1. A method that returns `Known` never rejects, unless its comment says so. A host that does not answer, lacks a
 *    program or denies the access gives "unknown", never "no".
 * 2. Other methods reject with `host.unreachable` if the host does not answer. An order may then have arrived.
 * 3. Each method has a time limit.
 */
import type { HostName } from "@trunkline/model";
import type { FirmwareFiles } from "./firmware-files.ts";
import type { HostDiagnostics } from "./host-diagnostics.ts";
import type { HostFiles } from "./host-files.ts";
import type { HostPackets } from "./host-packets.ts";
import type { HostProcesses } from "./host-processes.ts";
import type { HostStorage } from "./host-storage.ts";
import type { LeaseInstaller } from "./lease-installer.ts";
import type { LeaseManager } from "./lease-manager.ts";
import type { NetworkReader } from "./network-reader.ts";
import type { OperatingSystem } from "./operating-system.ts";

/** All ports of a host are undefined if the inventory gives no shell for it. `noShell` is then the reason. */
export interface HostPorts {
  files(host: HostName): HostFiles | undefined;
  storage(host: HostName): HostStorage | undefined;
  firmware(host: HostName): FirmwareFiles | undefined;
  network(host: HostName): NetworkReader | undefined;
  packets(host: HostName): HostPackets | undefined;
  processes(host: HostName): HostProcesses | undefined;
  system(host: HostName): OperatingSystem | undefined;
  diagnostics(host: HostName): HostDiagnostics | undefined;
  leases(host: HostName): LeaseManager | undefined;
  leaseInstaller(host: HostName): LeaseInstaller | undefined;
}

export const noShell = "the inventory gives no way to run a command there (shell)";
