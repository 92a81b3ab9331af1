/** Compares the rules of a VM's network filters on both hosts. libvirt takes them from the host that runs the VM. */
import { commandLine } from "@trunkline/model";
import type { CheckResult, NetworkFilter } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";

/** What the checks of the target's bridges need. The regular test of a host has no more than this. */
export type BridgeFacts = Pick<
  MoveFacts,
  | "vm"
  | "source"
  | "target"
  | "driver"
  | "sourceNetworking"
  | "targetNetworking"
  | "bridgePaths"
  | "guestTraffic"
  | "equipment"
>;

/** Judges filters that the target has. */
export function sameFilters(facts: MoveFacts): Pick<CheckResult, "severity" | "message" | "fix"> | undefined {
  const { source, target, sourceFilters } = facts;
  if (sourceFilters === undefined) return undefined;
  if (!sourceFilters.known)
    return {
      severity: "unknown",
      message: `it is unknown whether the network filters have the same rules on ${source} and ${target}: ${sourceFilters.why}`,
    };
  const differing = filtersOnTarget(facts)
    .filter(({ name, rules }) => sourceFilters.value.some((other) => other.name === name && other.rules !== rules))
    .map(({ name }) => name);
  const [first] = differing;
  if (first === undefined) return undefined;
  return {
    severity: "warn",
    message: `network filters of the VM have other rules on ${target} than on ${source}, and may drop its traffic there: ${differing.join(", ")}`,
    fix: `on ${source} and ${target}: ${commandLine`virsh nwfilter-dumpxml ${first}`}; on ${target}: virsh nwfilter-define FILE with the right rules`,
  };
}

export function filtersTrackConnections(facts: BridgeFacts): readonly CheckResult[] {
  const isTracked = mayFilterAccept(facts) && filtersOnTarget(facts).some(({ dropsConnections }) => dropsConnections);
  return isTracked ? [lostConnections(facts, facts.vm.name, "a network filter")] : [];
}

/** True if libvirt adds rules that accept the VM's packets before the host's own rules see them. */
export const mayFilterAccept = (facts: BridgeFacts): boolean =>
  filtersOnTarget(facts).some(({ acceptsConnections }) => acceptsConnections);

export const lostConnections = ({ vm, source, target }: BridgeFacts, subject: string, by: string): CheckResult => ({
  rule: "connection-tracking",
  severity: "warn",
  subject,
  message: `${by} on ${target} passes some packets of ${vm.name} only in tracked connections, and ${target} does not know those that are open now: they may hang`,
  fix: `synchronise the connections of ${source} and ${target} with conntrackd, or accept the VM's traffic by rules without states`,
});

const filtersOnTarget = ({ equipment }: BridgeFacts): readonly NetworkFilter[] =>
  (equipment.known ? equipment.value.usedFilters : undefined) ?? [];
