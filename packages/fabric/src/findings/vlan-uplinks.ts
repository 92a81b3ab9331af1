/** Rule vlan-path for the uplinks of a host: a NIC leaves only through the uplinks of its own bridge. */
import { append } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import type { Nic } from "../fabric.ts";
import type { Finding } from "./finding.ts";
import { gapSubject, gapText, repairOfReach } from "./segment-parts.ts";
import { vlanReach } from "../layer-two/segment-reach.ts";
import type { JudgedMove } from "./situation.ts";
import { judgeUplinks } from "./uplink-faults.ts";
import type { UplinkFault, UplinkVerdict } from "./uplink-faults.ts";
import { listText } from "./words.ts";

export function uplinksOfNic(index: FabricIndex, nic: Nic, host: string, model?: string): UplinkVerdict | undefined {
  const vlan = index.vlanOf(nic.segment, host);
  if (vlan === undefined) return undefined;
  return judgeUplinks(index, { host, nic, vlan, ...(model !== undefined && { model }) });
}

export const isCutOff = (verdict: UplinkVerdict | undefined): boolean =>
  verdict?.faults.some(({ isStandby }) => !isStandby) === true;

/** True if no active uplink can carry the NIC's frames, so that a move loses nothing. */
export const isIsolated = (verdict: UplinkVerdict | undefined): boolean =>
  isCutOff(verdict) && verdict?.unknown.length === 0 && verdict.open.every(({ isStandby }) => isStandby);

/** Finds the VMs of a segment that an uplink of their current host fails. `hosts` are those with a cut-off VM. */
export function uplinkState(
  index: FabricIndex,
  segment: string,
): { readonly findings: readonly Finding[]; readonly hosts: ReadonlySet<string> } {
  const faults = new Map<string, { readonly fault: UplinkFault; readonly host: string }>();
  const affected = new Map<string, string[]>();
  for (const { name, device: host, nics } of index.endpointsIn(segment))
    for (const nic of nics.filter((one) => one.segment === segment))
      for (const fault of uplinksOfNic(index, nic, host)?.faults ?? []) {
        const key = [host, fault.problem, fault.isStandby].join("\n");
        faults.set(key, { fault, host });
        append(affected, key, name);
      }
  const findings = [...faults].map(([key, { fault, host }]) => {
    const names = [...new Set(affected.get(key))];
    const state = fault.isStandby ? "would be" : names.length === 1 ? "is" : "are";
    return findingOf(fault, `${listText(names)} on ${host} ${state} cut off`, [segment, host]);
  });
  const hosts = [...faults.values()].flatMap(({ fault, host }) => (fault.isStandby ? [] : [host]));
  return { findings, hosts: new Set(hosts) };
}

export function uplinkMove(index: FabricIndex, { endpoint, source, target }: JudgedMove, nic: Nic): readonly Finding[] {
  const verdict = uplinksOfNic(index, nic, target, source);
  if (verdict === undefined) return [];
  const consequence = `${endpoint.name} on ${target} would be cut off`;
  const subjects = [nic.segment, endpoint.name, target];
  const isNoWorse =
    isCutOff(verdict) && (isIsolated(uplinksOfNic(index, nic, source)) || reachesOwnTag(index, nic, target));
  const findings = verdict.faults.map((fault): Finding => {
    const finding = findingOf(fault, consequence, subjects);
    return isNoWorse ? { ...finding, severity: "warn" } : finding;
  });
  if (isCutOff(verdict)) return findings;
  const uncertainties = verdict.unknown.map(({ subject, why, advice }): Finding => ({
    rule: "vlan-path",
    severity: "warn",
    certainty: "unknown",
    subjects: [subject, ...subjects],
    message: `${why}; perhaps ${consequence}`,
    evidence: [why],
    advice,
  }));
  const beyond = faultsBeyond(index, { nic, source, target }, verdict);
  return [...findings, ...uncertainties, ...beyond.map((fault) => findingOf(fault, consequence, subjects))];
}

/** True if the NIC's tag is not the VLAN that it is in today, and the host would put it into the VLAN of its tag. */
export function reachesOwnTag(index: FabricIndex, nic: Pick<Nic, "network" | "attachment">, host: string): boolean {
  const vlan = nic.attachment?.vlan;
  const verdict = vlan === undefined ? undefined : judgeUplinks(index, { host, nic, vlan });
  return verdict !== undefined && verdict.open.length > 0 && !isCutOff(verdict);
}

/** With separate uplinks, each switch must lead to the VM's present network. One path is not enough. */
function faultsBeyond(
  index: FabricIndex,
  { nic, source, target }: { readonly nic: Nic; readonly source: string; readonly target: string },
  { open }: UplinkVerdict,
): readonly UplinkFault[] {
  const vlan = index.vlanOf(nic.segment, target);
  if (open.length < 2 || vlan === undefined) return [];
  const peer = index.gatewaysIn(nic.segment)[0]?.members[0]?.device ?? source;
  const reaches = open.map(({ link, isStandby }) => ({
    isStandby,
    reach: vlanReach(index, vlan, target, peer, link.id),
  }));
  // If no uplink leads there, the reach of the segment reports the gap.
  if (!reaches.some(({ reach }) => reach.kind === "reached")) return [];
  return reaches.flatMap(({ reach, isStandby }): readonly UplinkFault[] => {
    if (reach.kind !== "missing" || reach.gaps[0] === undefined) return [];
    const { fix = [], advice } = repairOfReach(reach);
    const problem = [...new Set(reach.gaps.map((gap) => gapText(index, gap)))].join(", ");
    return [
      { subject: gapSubject(reach.gaps[0]), problem, isStandby, repair: fix, ...(advice !== undefined && { advice }) },
    ];
  });
}

function findingOf(fault: UplinkFault, consequence: string, subjects: readonly string[]): Finding {
  const { subject, problem, isStandby, repair, advice } = fault;
  return {
    rule: "vlan-path",
    severity: isStandby ? "warn" : "block",
    certainty: "yes",
    subjects: [subject, ...subjects],
    message: `${problem}; ${consequence}${isStandby ? " when the standby uplink takes over" : ""}`,
    evidence: [isStandby ? "the uplink is on standby" : "the host may use any active uplink for the VM's frames"],
    ...(repair.length > 0 && { fix: repair }),
    ...(advice !== undefined && { advice }),
  };
}
