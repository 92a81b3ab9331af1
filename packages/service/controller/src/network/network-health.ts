import { checkFabric, indexFabric, networkVerdict, trafficIndex, unsettledFindings } from "@trunkline/fabric";
import type { FabricAnswer, NetworkHealth } from "../plane/control-plane.ts";

export interface NetworkReading extends FabricAnswer {
  /** Entries of `silent` that no other alarm reports, by the subject of their alarm. */
  readonly gaps: ReadonlyMap<string, string>;
}

export function healthOf({ fabric, silent, documentProblem, gaps, matrix, readAt }: NetworkReading): NetworkHealth {
  const index = indexFabric(fabric);
  const unread = [...silent.keys()];
  const document = documentProblem === undefined ? [] : [{ subject: "the fabric document", why: documentProblem }];
  return {
    verdict: networkVerdict(index, { matrix, unread, isDocumentIgnored: documentProblem !== undefined }),
    findings: unsettledFindings(checkFabric(index), index, matrix),
    matrix,
    readAt,
    index: trafficIndex(index),
    isWhole: silent.size === 0 && documentProblem === undefined,
    gaps: [...[...gaps].map(([subject, why]) => ({ subject, why })), ...document],
  };
}
