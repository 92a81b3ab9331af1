/** Finds a guest's IP addresses by its agent, the host's DHCP server and the ARP table (`virsh domifaddr`). */
import { domByUuid } from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import type { VmId } from "@trunkline/model";
import { remoteCodeOf } from "../errors.ts";

/** VIR_DOMAIN_INTERFACE_ADDRESSES_SRC_AGENT, _LEASE, _ARP, most reliable first. */
const sources = [1, 0, 2] as const;

export async function guestAddressesOf(
  connection: Connection,
  vm: VmId,
  signal: AbortSignal,
): Promise<readonly string[]> {
  for (const source of sources) {
    const args = { dom: domByUuid(vm), source, flags: 0 };
    const answer = await connection.call("domainInterfaceAddresses", args, { signal }).catch((error: unknown) => {
      if (remoteCodeOf(error) === undefined) throw error;
      return { interfaces: [] };
    });
    const addresses = answer.interfaces
      .filter(({ name }) => name !== "lo")
      .flatMap((one) => one.addresses.map(({ address }) => address));
    if (addresses.length > 0) return addresses;
  }
  return [];
}
