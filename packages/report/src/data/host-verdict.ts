/** Puts the state of a NIC on a host into the words of a cell of the matrix. */
import { doubtText, faultText, isActive, memoTable, nicState } from "@trunkline/fabric";
import type { FabricIndex, Nic } from "@trunkline/fabric";

export interface HostVerdict {
  /** "standby": the NIC works until its host fails over to a standby uplink. */
  readonly state: "ok" | "cut" | "standby" | "unknown";
  readonly why?: string;
  /** First subject of the finding about the cause. */
  readonly subject?: string;
}

const verdicts = memoTable<HostVerdict>("verdicts about NICs on hosts");
const ok: HostVerdict = { state: "ok" };

export function hostVerdict(
  index: FabricIndex,
  nic: Pick<Nic, "segment" | "network" | "attachment">,
  host: string,
): HostVerdict {
  const { segment, network, attachment } = nic;
  return index.remember(verdicts, [segment, network, attachment?.bridge, attachment?.vlan, host].join("\n"), () => {
    const {
      faults,
      doubts: [doubt],
      portGroupProblem,
    } = nicState(index, { nic, vlan: segment }, host);
    if (portGroupProblem !== undefined) return { state: "cut", why: portGroupProblem, subject: network };
    const fault = faults.find(isActive) ?? (doubt === undefined ? faults[0] : undefined);
    if (fault !== undefined) {
      const { problem, subject } = faultText(index, fault);
      return { state: fault.isStandby ? "standby" : "cut", why: problem, subject };
    }
    if (doubt === undefined) return ok;
    return {
      state: "unknown",
      why: index.linksOf(host).length === 0 ? "the cables of the host are unknown" : doubtText(doubt).why,
    };
  });
}
