/** Rule vlan-path for the uplinks of hosts that run no VM of a port group now, but may get one from their cluster. */
import { grouped } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { networkVlan } from "../fabric.ts";
import type { Finding } from "./finding.ts";
import { segmentMembers } from "./members.ts";
import { uplinksOfNic } from "./vlan-uplinks.ts";

/** @returns the findings, and the hosts on which an active uplink would cut a VM off. */
export function landingUplinks(
  index: FabricIndex,
  segment: string,
): { readonly findings: readonly Finding[]; readonly hosts: ReadonlySet<string> } {
  const users = index
    .endpointsIn(segment)
    .flatMap(({ device, nics }) => nics.filter((nic) => nic.segment === segment).map((nic) => ({ device, nic })));
  const findings: Finding[] = [];
  const hosts = new Set<string>();
  for (const [network, own] of grouped(users, ({ nic }) => nic.network)) {
    const nic = own[0]?.nic;
    if (network === undefined || nic === undefined) continue;
    const present = new Set(own.map(({ device }) => device));
    for (const host of [...segmentMembers(index, segment).byPolicy].sort()) {
      const vlan = index.device(host)?.networks?.find(({ name }) => name === network)?.vlan;
      // Rule port-group reports a port group that is missing or has another VLAN.
      const isChosenByNic = vlan === networkVlan.all && nic.attachment !== undefined;
      if (present.has(host) || vlan === undefined || (!isChosenByNic && vlan !== index.vlanOf(segment, host))) continue;
      const { faults = [] } = uplinksOfNic(index, nic, host) ?? {};
      if (faults.length === 0) continue;
      const isStandby = faults.every((fault) => fault.isStandby);
      if (!isStandby) hosts.add(host);
      const [fix, advice] = [faults.flatMap(({ repair }) => repair), faults.find((fault) => fault.advice)?.advice];
      findings.push({
        rule: "vlan-path",
        severity: "warn",
        certainty: "yes",
        subjects: [...faults.map(({ subject }) => subject), segment, host],
        message: `${faults.map(({ problem }) => problem).join(", ")}; a VM of ${network} that migrates to ${host} would be cut off${isStandby ? " when the standby uplink takes over" : ""}`,
        evidence: [`the cluster of ${host} has VMs in ${segment}`],
        ...(fix.length > 0 && { fix }),
        ...(advice !== undefined && { advice }),
      });
    }
  }
  return { findings, hosts };
}
