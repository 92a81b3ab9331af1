/** The ssh login to a node of Proxmox VE. It only reads, sends test frames and captures packets. */
import type { Observation } from "@trunkline/fabric";
import type { HostName, NodeLoginStatus } from "@trunkline/model";
import type { HostPackets } from "./host/host-packets.ts";
import type { NetworkReader } from "./host/network-reader.ts";

export interface NodeAccess {
  readonly name: HostName;
  readonly cluster: string;
  readonly address: string;
  readonly user: string;
}

export interface NodePorts {
  readonly network: NetworkReader;
  readonly packets: HostPackets;
  /** As `World.neighbours`. */
  neighbours(ports: readonly string[], listenMs: number, signal: AbortSignal): Promise<readonly Observation[]>;
}

export interface NodeLogin extends NodePorts {
  /** Logs in if necessary. @throws host.unreachable; host.failed if the login leads to another machine. */
  verify(signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
}

/** The logins to all nodes of a cluster. */
export interface NodeLogins {
  statusOf(host: HostName): NodeLoginStatus;
  /** Undefined unless the last verification has succeeded. */
  portsOf(host: HostName): NodePorts | undefined;
  /**
   * Verifies the logins again. Rejects only if the signal aborts.
   * @param failed `later` does not wait for a login that has failed before, and repeats it only after some minutes.
   */
  verify(hosts: readonly HostName[], failed: "now" | "later", signal: AbortSignal): Promise<void>;
}
