/**
 * A configuration change independent of the vendor. fix/ writes it as commands. Changes for Open vSwitch can also be
 * applied, verified and undone. Each change includes the previous setting for its undo.
 */
import type { FabricEnd, PortVlans } from "./ports.ts";

export type ConfigChange =
  /** Allows a VLAN on a port and removes none. An access port becomes a trunk with its VLAN untagged. */
  | { readonly kind: "allow-vlan"; readonly port: FabricEnd; readonly vlan: number; readonly before: PortVlans }
  /** Removes VLANs from a trunk. Used for proposals (VLAN sprawl) and to undo `allow-vlan`. */
  | {
      readonly kind: "remove-vlans";
      readonly port: FabricEnd;
      readonly vlans: readonly number[];
      readonly before: PortVlans;
    }
  | { readonly kind: "set-native"; readonly port: FabricEnd; readonly vlan: number; readonly before: PortVlans }
  /** Sets all VLANs of a port. Used to undo changes that have no smaller inverse. */
  | { readonly kind: "set-vlans"; readonly port: FabricEnd; readonly vlans: PortVlans; readonly before: PortVlans }
  | { readonly kind: "define-vlan"; readonly device: string; readonly vlan: number; readonly name?: string }
  | { readonly kind: "undefine-vlan"; readonly device: string; readonly vlan: number; readonly name?: string }
  /** Without `mtu` the port returns to the default of its device. */
  | { readonly kind: "set-mtu"; readonly port: FabricEnd; readonly mtu?: number; readonly before?: number }
  /**
   * Drops incoming hellos, virtual MAC frames or gateway ARP on a port, so that each side uses its own gateway. A link
   * needs the filter on both ends.
   */
  | {
      readonly kind: "filter-gateway";
      readonly port: FabricEnd;
      readonly gateway: string;
      readonly what: readonly GatewayFilterPart[];
      readonly isAdded: boolean;
    }
  | {
      readonly kind: "add-gateway-address";
      readonly device: string;
      readonly gateway: string;
      readonly address: string;
    }
  | {
      readonly kind: "remove-gateway-address";
      readonly device: string;
      readonly gateway: string;
      readonly address: string;
    };

export type GatewayFilterPart = "hello" | "virtual-mac" | "gateway-arp";
