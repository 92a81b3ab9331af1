import type { Cursor } from "../wire/cursor.ts";

/**
 * A bridge identifier has 4 bits of priority and 12 bits for the VLAN or instance (IEEE 802.1D-2004, section 9.2.5).
 */
export interface BridgeId {
  /** Priority of the bridge, a multiple of 4096. */
  readonly priority: number;
  readonly systemExtension: number;
  readonly mac: string;
}

export type PortRole = "unknown" | "alternate-or-backup" | "root" | "designated";

const roles: readonly PortRole[] = ["unknown", "alternate-or-backup", "root", "designated"];

export function readBridgeId(cursor: Cursor, field: string): BridgeId {
  const high = cursor.u16(`${field} priority`);
  return { priority: high & 0xf000, systemExtension: high & 0x0fff, mac: cursor.mac(`${field} address`) };
}

export function roleOf(flags: number): PortRole {
  return roles[(flags >> 2) & 3] ?? "unknown";
}
