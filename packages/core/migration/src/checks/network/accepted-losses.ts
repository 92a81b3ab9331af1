/** Finds the losses of a NIC that a person has accepted. The watch during the copy ignores only these. */
import { propertiesOf } from "@trunkline/model";
import type { CheckResult, VmNic } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { nicsAttachable } from "./nic-attachment.ts";
import { withTargetVlans } from "./nic-network.ts";
import { vlansReachTarget } from "./vlan-verdict.ts";

/** @returns `large-frames` if the person has accepted a smaller MTU, and `all` if the NIC may have no network. */
export function acceptedLoss(
  facts: MoveFacts,
  checks: readonly CheckResult[],
  nic: VmNic,
): "all" | "large-frames" | undefined {
  const accepted = checks.filter(({ isAccepted }) => isAccepted === true);
  if (accepted.length === 0) return undefined;
  // Findings about a bridge or a switch port name no NIC. They belong to the NICs that cause them alone.
  const vlanProofs = facts.vlanProofs.filter(({ mac }) => mac === nic.mac);
  const alone = { ...facts, vm: { ...facts.vm, nics: [nic] }, vlanProofs };
  const own = [...nicsAttachable(alone), ...vlansReachTarget({ ...alone, vm: withTargetVlans(alone) })];
  const heard = vlanProofs[0]?.isHeard;
  const isOfNic = ({ rule, subject }: CheckResult): boolean => {
    if (subject === `${facts.vm.name}/${nic.mac}`) return true;
    // The fabric judges the paths of all NICs together.
    if (rule === "vlan-path") return !(heard?.known === true && heard.value);
    return (
      rule === "mtu-path" || own.some((one) => one.severity === "block" && one.rule === rule && one.subject === subject)
    );
  };
  const losses = accepted.filter(isOfNic).map(({ rule }) => propertiesOf(rule));
  if (losses.some(({ answers, cutsOff }) => answers === "vlan" || (cutsOff === true && answers !== "gateway")))
    return "all";
  return losses.some(({ limitsFrames }) => limitsFrames === true) ? "large-frames" : undefined;
}
