/** Reads the network configuration and the counters of one host. Sends no packets and changes nothing. */
import type { BridgeFirewall, Known, NetworkTools } from "@trunkline/migration";
import type { HostNetwork, PhysicalPortCounters } from "@trunkline/model";
import type { SwitchBridge } from "../virtual-switch.ts";
import type { HostLink } from "./host-link.ts";

export interface LearnedAddress {
  readonly mac: string;
  readonly port: string;
  /** VLAN-aware bridges only. */
  readonly vlan?: number;
  /** Rounded down to whole seconds. */
  readonly ageS: number;
}

export interface NetworkReader {
  /** Lists all devices, with the VLANs of VLAN-aware bridges. @throws host.failed. */
  links(signal: AbortSignal): Promise<readonly HostLink[]>;
  /** Lists devices with their addresses and speeds, and bridges with their ports. @throws host.failed. */
  configuration(signal: AbortSignal): Promise<HostNetwork>;
  /** Lists the bridges of Open vSwitch without the VLANs of their ports. Empty if Open vSwitch is not installed. */
  openVSwitchBridges(signal: AbortSignal): Promise<Known<readonly SwitchBridge[]>>;
  macAddress(device: string, signal: AbortSignal): Promise<Known<string>>;
  /** Reads the MAC table of a Linux bridge, without static entries and the host's own addresses. Needs no root. */
  macTable(bridge: string, signal: AbortSignal): Promise<Known<readonly LearnedAddress[]>>;
  openVSwitchMacTable(bridge: string, signal: AbortSignal): Promise<Known<readonly LearnedAddress[]>>;
  /** Needs root. Without it, the answer is unknown if bridged packets pass the IP firewall, and otherwise has no rules. */
  bridgeFirewall(signal: AbortSignal): Promise<Known<BridgeFirewall>>;
  tools(signal: AbortSignal): Promise<Known<NetworkTools>>;
  counters(signal: AbortSignal): Promise<readonly PhysicalPortCounters[]>;
  maxTcpWindowBytes(side: "sender" | "receiver", signal: AbortSignal): Promise<Known<number>>;
}
