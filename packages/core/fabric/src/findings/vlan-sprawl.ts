import type { FabricIndex } from "../fabric-index.ts";
import type { Finding, FindingFigure } from "./finding.ts";
import { sprawlReport } from "./sprawl-report.ts";
import { countText } from "../words.ts";

export function vlanSprawl(index: FabricIndex): readonly Finding[] {
  const report = sprawlReport(index);
  const wide = report.ports.filter(({ removable }) => removable > 0);
  const [worst] = wide.toSorted((left, right) => right.removable - left.removable);
  if (worst === undefined) return [];
  const end = `${worst.end.device}/${worst.end.port}`;
  const policy = worst.neededByPolicy.length;
  const kept = policy === 0 ? "" : `, ${policy} kept because cluster policy may need them`;
  const others = wide.length === 1 ? "" : `; ${countText(report.removable, "VLAN")} on ${wide.length} trunks in all`;
  const instances =
    report.instancesBefore === report.instancesAfter
      ? ""
      : `; STP port instances ${report.instancesBefore} -> ${report.instancesAfter}`;
  const fix = wide.flatMap(({ proposal }) => proposal ?? []);
  const isAssumed = wide.some(({ end: { device, port } }) => index.port({ device, port })?.knowledge === "assumed");
  const figures: readonly FindingFigure[] = [
    { name: "VLANs without a known use", before: report.removable, after: 0, unit: "count" },
    { name: "STP port instances", before: report.instancesBefore, after: report.instancesAfter, unit: "count" },
  ];
  return [
    {
      rule: "vlan-sprawl",
      severity: "info",
      certainty: fix.length === 0 ? "unknown" : "yes",
      subjects: [end, ...wide.map((port) => `${port.end.device}/${port.end.port}`).filter((other) => other !== end)],
      message: `${end} allows ${countText(worst.allowed, "VLAN")}: ${worst.inUse.length} in use${kept}, ${worst.removable} without a known use${others}${instances}`,
      figures,
      evidence: [
        "a VLAN is in use if described members need the link to reach each other or to keep a second path",
        ...(isAssumed ? ["the VLANs of some of these ports are assumed, not read"] : []),
      ],
      ...(fix.length > 0
        ? { fix }
        : {
            advice:
              "add the devices behind these ports to the fabric document and mark them as complete: only then are the VLANs proven to be unused",
          }),
    },
  ];
}
