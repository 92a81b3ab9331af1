/** Proxmox VE lists a node's network with the changes that were not applied. This module restores the applied state. */
import type { ManagedHostNetwork, ManagedUplink, ManagerReading } from "@trunkline/model";
import type { InformedWorld } from "../knowledge/knowledge.ts";

export function withAppliedNetworks(world: InformedWorld, reading: ManagerReading): ManagerReading {
  if (reading.product !== "proxmox") return reading;
  const hosts = reading.hosts.map((host) => {
    const earlier = world.knowledge.recordManagedNetwork(host);
    return earlier === undefined ? host : { ...host, network: appliedNetwork(host.network, earlier) };
  });
  return { ...reading, hosts };
}

/** Other changes may have been applied since the earlier reading, so it proves only what the current one confirms. */
function appliedNetwork(current: ManagedHostNetwork, earlier: ManagedHostNetwork): ManagedHostNetwork {
  const isSame = (left: unknown, right: unknown): boolean => JSON.stringify(left) === JSON.stringify(right);
  const uplinks = earlier.uplinks.map((uplink): ManagedUplink => {
    const now = current.uplinks.find(({ name }) => name === uplink.name);
    if (now?.basis === "kernel" && now.switch === uplink.switch)
      return { ...uplink, trunks: now.trunks, native: now.native, basis: "kernel" };
    return isSame(now, uplink) ? uplink : { ...uplink, basis: "earlier" };
  });
  const networks = earlier.networks.map((network) =>
    current.networks.some((now) => isSame(now, network))
      ? network
      : { ...network, doubt: current.unknown ?? `${network.name} has changes that were not applied` },
  );
  return { ...earlier, uplinks, networks, ...(current.pendingChanges && { pendingChanges: "excluded" }) };
}
