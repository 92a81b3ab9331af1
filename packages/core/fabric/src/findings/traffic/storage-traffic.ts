/**
 * Rule storage-traffic: a VM moves to another site but its disks stay. All reads and writes then cross between the
 * sites.
 */
import type { FabricIndex } from "../../fabric-index.ts";
import type { Finding } from "../finding.ts";
import type { MoveSituation } from "../situation.ts";
import { latencyText, listText, rateText } from "../../words.ts";

export function storageTraffic(index: FabricIndex, situation: MoveSituation): readonly Finding[] {
  return situation.moves.flatMap(({ endpoint, source, target }): readonly Finding[] => {
    const [sourceSite, targetSite] = [index.siteOf(source), index.siteOf(target)];
    if (sourceSite === undefined || targetSite === undefined || sourceSite === targetSite) return [];
    const left = situation.flowsOf(endpoint.name).flatMap((flow) => {
      if (flow.trafficClass !== "storage") return [];
      const storage = index.endpoint(flow.from === endpoint.name ? flow.to : flow.from);
      const stays =
        storage !== undefined && index.siteOf(situation.placement.get(storage.name) ?? storage.device) === sourceSite;
      return stays ? [{ flow, storage: storage.name }] : [];
    });
    if (left.length === 0) return [];
    const rateBps = left.reduce((sum, { flow }) => sum + flow.rateBps + (flow.reverseRateBps ?? 0), 0);
    const slower = left.flatMap(({ flow }) => {
      const { roundTripDeltaUs } = situation.impactOf(flow);
      return roundTripDeltaUs.known ? [roundTripDeltaUs.value] : [];
    });
    const places = [...new Set(left.map(({ storage }) => storage))].toSorted();
    const wait = slower.length === 0 ? "" : `, each of them takes ${latencyText(Math.max(...slower))} longer`;
    return [
      {
        rule: "storage-traffic",
        severity: "warn",
        certainty: "yes",
        subjects: [endpoint.name, ...places, ...left.map(({ flow }) => flow.name)],
        message: `the disks of ${endpoint.name} stay in ${sourceSite} (${listText(places)}): ${rateText(rateBps)} of disk traffic would cross between ${sourceSite} and ${targetSite}${wait}`,
        figures: [{ name: "disk traffic between the sites", before: 0, after: rateBps, unit: "bps" }],
        evidence: left.map(({ flow, storage }) => `${flow.name}: ${storage} stays in ${sourceSite}`),
        advice: `provide its disks in ${targetSite}: a replica that takes over, or a copy that migrates with the VM`,
      },
    ];
  });
}
