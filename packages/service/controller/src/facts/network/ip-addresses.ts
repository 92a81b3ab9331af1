import type { AddressFamily } from "@trunkline/migration";

export const familyOf = (address: string): AddressFamily => (address.includes(":") ? "ipv6" : "ipv4");

/** Loopback and link-local addresses are not unique in the network (RFC 6890). */
export const isRoutable = (address: string): boolean => !/^(?:127\.|169\.254\.|::1$|fe[89ab])/i.test(address);

/** Returns the /24 or /64 of an address. The real prefix is unknown, but different VLANs rarely share such a subnet. */
export function subnetOf(address: string): string {
  if (familyOf(address) === "ipv4") return address.split(".").slice(0, 3).join(".");
  const [start = ""] = address.split("::");
  return [...start.split(":"), "0", "0", "0"].slice(0, 4).join(":");
}
