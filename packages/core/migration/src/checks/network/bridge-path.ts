/** Checks the last part of a NIC's path, from the target's uplink through its bridge. */
import type { CheckResult, VmNic } from "@trunkline/model";
import { bridgeFirewall } from "./bridge-firewall.ts";
import { spanningTreeFix } from "./host-fixes.ts";
import { filtersTrackConnections } from "./network-filters.ts";
import type { BridgeFacts } from "./network-filters.ts";
import { bridgeOfNic } from "./nic-facts.ts";
import type { BridgePath } from "./nic-facts.ts";

export function bridgesForward(facts: BridgeFacts): readonly CheckResult[] {
  const results = facts.vm.nics.flatMap((nic) => {
    const path = facts.bridgePaths?.find(({ mac }) => mac === nic.mac);
    return path === undefined ? [] : [...spanningTree(facts, nic, path), ...bridgeFirewall(facts, nic, path)];
  });
  // NICs on the same bridge have the same results.
  const distinct = new Map(results.map((result) => [`${result.severity} ${result.message}`, result]));
  return [...distinct.values(), ...filtersTrackConnections(facts)];
}

/** The source's setting does not matter, because the port there already forwards. */
function spanningTree(
  { vm, target, driver, targetNetworking }: BridgeFacts,
  nic: VmNic,
  { portDelayMs = 0, tools }: BridgePath,
): readonly CheckResult[] {
  const bridge = bridgeOfNic(nic, targetNetworking);
  if (portDelayMs === 0 || bridge === undefined) return [];
  const message = `a peer-to-peer migration cannot wait for the port, so ${vm.name} may be unreachable for ${portDelayMs / 1000} s`;
  const outage: CheckResult = { rule: "port-delay", severity: "warn", subject: `${target}/${bridge.name}`, message };
  return [
    {
      rule: "spanning-tree",
      severity: "warn",
      subject: `${target}/${bridge.name}`,
      message: `${bridge.name} on ${target} runs spanning tree, so a new port forwards only after ${portDelayMs / 1000} s${driver === "client" ? ": migrations wait for that long before they copy" : ""}`,
      fix: spanningTreeFix(target, bridge, tools),
    },
    ...(driver === "client" ? [] : [outage]),
  ];
}

/** Returns the time for which the copy waits until the VM's ports on the target forward. */
export const portWaitMsOf = ({ driver, bridgePaths = [] }: BridgeFacts): number =>
  driver === "client" ? Math.max(0, ...bridgePaths.map(({ portDelayMs = 0 }) => portDelayMs)) : 0;
