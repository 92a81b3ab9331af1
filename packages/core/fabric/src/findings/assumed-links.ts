/**
 * Makes findings uncertain that depend on the inferred ports of a link. The inference matters only if another pairing
 * of the ports would give another result: a host has several bridges, or two switches have several link groups.
 */
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import { bridgeTable } from "../layer-two/bridges.ts";
import { endName } from "../ports.ts";
import type { Finding } from "./finding.ts";

export function withAssumedLinks(index: FabricIndex, finding: Finding): Finding {
  const [subject = ""] = finding.subjects;
  const link = index
    .linksOf(subject.split("/")[0] ?? "")
    .find((view) => view.link.knowledge === "assumed" && isAt(view, subject) && isAmbiguous(index, view));
  if (link === undefined || finding.rule === "undefined-vlan") return finding;
  return {
    ...finding,
    severity: finding.severity === "block" ? "warn" : finding.severity,
    certainty: "unknown",
    evidence: [...finding.evidence, `the ports of ${link.id} are inferred, not read`],
  };
}

const isAt = ({ near, nearPort }: LinkView, subject: string): boolean =>
  subject === endName(near) || subject === `${near.device}/${nearPort?.lag ?? ""}`;

function isAmbiguous(index: FabricIndex, { near, far }: LinkView): boolean {
  const host = [near, far].map(({ device }) => index.device(device)).find((device) => device?.kind === "host");
  if (host !== undefined) return new Set(host.ports.map(({ bridge }) => bridge)).size > 1;
  const parallel = index.linksOf(near.device).filter((view) => view.far.device === far.device);
  return new Set(parallel.map(({ id }) => bridgeTable(index).bundleOf(id))).size > 1;
}
