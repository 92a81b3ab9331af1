/** Reads the VMkernel adapters of a host, and the teaming and security of its port groups. Pure. */
import { deviceName } from "@trunkline/fabric";
import type { DeviceInterface, Teaming } from "@trunkline/fabric";
import { defined } from "@trunkline/model";
import { prefixedAddress } from "../config/switch-config.ts";
import type { Notes } from "../notes.ts";
import { mtuRange, uplinksOf } from "./host-network.ts";
import type { HostNetwork } from "./host-network.ts";
import type { CabledHost, HostSegments } from "./host-segments.ts";
import type { PortGroup } from "./port-groups.ts";

export type { Teaming };

type Host = CabledHost & { readonly name: string; readonly network: HostNetwork };

export function adaptersOf(host: Host, segments: HostSegments, notes: Notes): readonly DeviceInterface[] {
  return host.network.kernelAdapters.flatMap((row) => {
    const segment = segments.of(
      host.network.portGroups.find(({ name }) => name === row.text("network")),
      host,
    );
    const address =
      prefixedAddress(row.text("address"), row.text("mask")) ?? prefixedAddress(`${row.text("address")}/32`);
    if (typeof segment === "string" || address === undefined || /^(?:169\.254|0)\./.test(address)) return [];
    const mtu = notes.attempt("adapter MTU of", host.name, () => row.count("mtu", mtuRange));
    segments.needsMtu(segment, mtu ?? 0);
    return [defined({ segment: segment.name, address, network: deviceName(row.text("network")), mtu })];
  });
}

/** An empty cell of a standard port group means that it inherits the setting of its switch. */
export function teamingOf({ name: host, network, uplinks }: Host, notes: Notes): readonly Teaming[] {
  return network.portGroups.flatMap((group) => {
    const inherited = network.standardSwitches?.get(group.switch);
    const policy = group.row.text("policy") || (inherited?.text("policy") ?? "");
    const usesIpHash = /^(?:loadbalance|failover)_/.test(policy) ? policy === "loadbalance_ip" : undefined;
    const notifiesSwitches = notes.attempt(
      "Notify Switches of",
      group.name,
      () => group.row.flag("notify") ?? inherited?.flag("notify"),
    );
    if (usesIpHash === undefined && notifiesSwitches === undefined) return [];
    const activeUplinks = uplinksOf(group, uplinks).active.map(({ name }) => name);
    const isDistributed = group.row.text("host") === "";
    return [{ host, network: deviceName(group.name), isDistributed, usesIpHash, notifiesSwitches, activeUplinks }];
  });
}

const securityNames = [
  ["promiscuous", "promiscuous mode"],
  ["macChanges", "MAC address changes"],
  ["forgedTransmits", "forged transmits"],
] as const;

export function securityOf(
  { standardSwitches }: HostNetwork,
  group: PortGroup,
  notes: Notes,
): Readonly<Record<string, string>> {
  const policy: Record<string, string> = {};
  for (const [column, name] of securityNames) {
    const isAccepted = notes.attempt(
      "security policy of",
      group.name,
      () => group.row.flag(column) ?? standardSwitches?.get(group.switch)?.flag(column),
    );
    if (isAccepted !== undefined) policy[name] = isAccepted ? "accept" : "reject";
  }
  return policy;
}
