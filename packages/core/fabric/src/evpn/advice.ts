/** Repair commands for EVPN switches, in the syntax of their platform if known. */
import { commandLine } from "@trunkline/model";
import { isNextIgnored } from "./tables.ts";
import type { EvpnMac, EvpnTable } from "./tables.ts";

type Speaker = Pick<EvpnTable, "device" | "platform">;

/** Commands that clear duplicate detection. The NX-OS documentation names none. */
const clearing = {
  eos: () => "clear bgp evpn host-flap",
  junos: (mac: string) => `clear evpn duplicate-mac-suppression mac-address ${mac}`,
} as const;

/**
 * Returns the commands that release a MAC address after duplicate detection. The address must be unique first, or the
 * duplicate would take over the VM's traffic. The fabric counts the release as a move, so switches at their limit
 * freeze the address next and must be cleared too.
 */
export function clearDuplicate(
  { device, platform }: Speaker,
  { mac, vni }: Pick<EvpnMac, "mac" | "vni">,
  tables: readonly EvpnTable[],
): string {
  const next = tables.filter((other) => other.device !== device && isNextIgnored(other, mac));
  const places = [device, ...next.map((other) => other.device)].map((name) => `on ${name}`).join(", then ");
  const first = `make sure that no other machine has ${mac}; then`;
  if (platform === undefined)
    return `${first} ${places}: ${commandLine`vtysh -c ${`clear evpn dup-addr vni ${vni} mac ${mac}`}`}`;
  return platform === "nx-os"
    ? `${first} release the address ${places}`
    : `${first} ${places}: ${clearing[platform](mac)}`;
}

const deletionOf = (mac: string, port: string): string => commandLine`bridge fdb del ${mac} dev ${port} master`;

export const forget = ({ device, platform }: Speaker, mac: string, port: string): string =>
  platform === undefined
    ? `on ${device}: ${deletionOf(mac, port)}`
    : `remove the entry for ${mac} at ${port} from the MAC table of ${device}`;

/**
 * Returns the command that removes a static entry after a migration. Deleting it is not enough with FRR 8.4: the new leaf
 * can keep its sticky flag and ignore the MAC address. Making the entry dynamic first clears this flag. The pause lets
 * BGP send that change before the deletion.
 */
export function forgetStatic(speaker: Speaker, mac: string, port: string): string {
  if (speaker.platform !== undefined) return forget(speaker, mac, port);
  const unstick = commandLine`bridge fdb replace ${mac} dev ${port} master dynamic`;
  return `on ${speaker.device}: ${unstick} && sleep 2 && ${deletionOf(mac, port)}`;
}

export const askFrom = ({ device, platform }: Speaker, address: string): string =>
  platform === undefined
    ? `on ${device}: ${commandLine`ping -c 3 ${address}`}`
    : `ping ${address} from ${device}, in the VM's VRF`;
