import type { HostIdentity } from "@trunkline/ports";

/** Mainboards of one series can share a UUID, so the machine ID must match as well, or else the hostname. */
export function isSameHost(one: HostIdentity, other: HostIdentity): boolean {
  if (one.hostUuid.toLowerCase() !== other.hostUuid.toLowerCase()) return false;
  if (one.machineId !== undefined && other.machineId !== undefined) return one.machineId === other.machineId;
  return one.hostname.toLowerCase() === other.hostname.toLowerCase();
}
