/** The words for the faults and doubts of a NIC that findings, checks and the report share. */
import type { NicDoubt, NicFault } from "../connection/nic-state.ts";
import type { UplinkFault } from "../connection/uplink-faults.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { endName } from "../ports.ts";
import { gapsText, gapSubject, repairOfReach } from "./gaps.ts";

export function faultText(index: FabricIndex, fault: NicFault): UplinkFault {
  if (fault.kind !== "path") return fault;
  const { reach, isStandby } = fault;
  const { fix = [], advice } = repairOfReach(reach);
  const [subject = ""] = reach.gaps.map(gapSubject);
  return { subject, problem: gapsText(index, reach.gaps), isStandby, repair: fix, advice };
}

export function doubtText(
  index: FabricIndex,
  doubt: NicDoubt,
): {
  readonly subject?: string;
  readonly why: string;
  readonly advice?: string;
} {
  switch (doubt.kind) {
    case "uplink":
      return doubt;
    case "path":
      if (doubt.suspect !== undefined) {
        const { subject, problem } = faultText(index, doubt.suspect);
        return { subject, why: `${problem}, but ${doubt.reach.why}` };
      }
      return {
        subject: doubt.reach.kind === "unknown" ? doubt.reach.unread.map(endName)[0] : undefined,
        why: doubt.reach.why,
      };
    case "assumed":
      return { subject: endName(doubt.port), why: `the VLANs of ${endName(doubt.port)} are only assumed` };
    case "no-member":
      return { why: "the VLAN has no other known member" };
  }
}
