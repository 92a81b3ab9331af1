/**
 * Combines the configuration of the VM's VLANs with the packet tests. A fault that either of them proves blocks the move.
 * Packets overrule only descriptions, never a port that was read from its device.
 */
import { indexFabric, isRoutedAcross } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import type { CheckResult } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import type { VlanProof } from "./nic-facts.ts";
import { vlanPacketTest } from "./vlan-packet-test.ts";
import { vlansTrunked } from "./vlan-trunked.ts";
import { jointFix } from "@trunkline/model";

export function vlansReachTarget(facts: MoveFacts): readonly CheckResult[] {
  const described = vlansTrunked(facts);
  const { vm } = facts;
  const tested = proofsThatCount(facts).flatMap((proof) => {
    const nics = vm.nics.filter(({ mac }) => mac === proof.mac);
    const ofNic = { ...facts, vm: { ...vm, nics } };
    return comparedWithConfiguration(ofNic, proof, vm.nics.length === 1 ? described : vlansTrunked(ofNic));
  });
  return [...described.flatMap((result) => comparedWithPackets(facts, result)), ...tested];
}

/** @param configured the results of `vlan-trunked` for the NIC of the proof, which is the only one in `facts`. */
function comparedWithConfiguration(
  facts: MoveFacts,
  proof: VlanProof,
  configured: readonly CheckResult[],
): readonly CheckResult[] {
  const result = vlanPacketTest(facts, proof);
  const faults = configured.filter(
    (one) => one.severity === "block" && (wasHeard(proof) !== true || wasRead(facts, one)),
  );
  if (result.severity === "block") {
    // The packets start on the source, so a gap on its side stops them too. The alarm about the VM names that gap.
    const atSource = vlansTrunked({ ...facts, target: facts.source });
    const fix = jointFix([...faults, ...[...atSource, ...configured].filter(({ severity }) => severity === "warn")]);
    if (fix !== undefined) return [{ ...result, fix }];
  }
  if (faults.length > 0) return result.severity === "block" ? [result] : [];
  const isComplete =
    configured.length > 0 && configured.every(({ severity }) => severity === "pass" || severity === "warn");
  if (!isComplete) return [result];
  if (result.severity === "block" && configured.every(({ severity }) => severity === "pass"))
    return [
      {
        ...result,
        fix: `the ports allow the VLAN according to their description, so check the cables, spanning tree and filters between ${facts.source} and ${facts.target}: trunkline network diff`,
      },
    ];
  if (result.severity !== "unknown") return [result];
  // The configuration answers what the packets leave open.
  if (wasHeard(proof) !== true) return [];
  const { rule, subject } = result;
  const message = `a broadcast from ${proof.speaker ?? facts.vm.name} arrived at ${proof.uplink ?? "the uplink"} of ${facts.target}, as the configuration of the ports predicts`;
  return [{ rule, severity: "pass", subject, message }];
}

export function comparedWithPackets(facts: MoveFacts, result: CheckResult): readonly CheckResult[] {
  const { vm, target } = facts;
  const proofs = proofsOfNics(facts);
  if (proofs.length > 0 && proofs.every((proof) => wasHeard(proof) === true)) {
    // `vlan-heard` reports what the packets leave open.
    if (result.severity === "unknown") return [];
    if (result.severity !== "block" || wasRead(facts, result)) return [result];
    if (proofs.some((proof) => proof?.untested !== undefined)) return [result];
    return [
      {
        ...result,
        severity: "warn",
        message: `${result.message}. But packets of ${vm.name} arrive at ${target}: the description of ${result.subject} is wrong, or the same peers are already cut off`,
        fix: `compare the description of ${result.subject} with the switch: trunkline network diff`,
      },
    ];
  }
  const isUnheard = proofs.some(
    (proof) => wasHeard(proof) === false && proof?.hasLeft?.known === true && proof.hasLeft.value,
  );
  if (isUnheard && result.severity === "pass")
    return [
      {
        ...result,
        severity: "warn",
        message: `the description says: ${result.message}. But no packet of ${vm.name} arrives at ${target}, so the description may be wrong`,
        fix: "compare the description with the switches: trunkline network diff",
      },
    ];
  return [result];
}

/** True if the result is about the target itself, or about a port or LAG whose VLANs were read from its switch. */
const wasRead = ({ fabric, target }: MoveFacts, { subject }: CheckResult): boolean =>
  subject.startsWith(`${target}/`) ||
  fabric.devices.some(
    ({ name: device, ports }) =>
      subject.startsWith(`${device}/`) &&
      ports.some(
        ({ name, lag, knowledge }) =>
          knowledge === "observed" && [name, lag].includes(subject.slice(device.length + 1)),
      ),
  );

/** Returns the proof of each NIC that leaves the host through a VLAN or was tested. Undefined for a NIC without one. */
function proofsOfNics(facts: MoveFacts): readonly (VlanProof | undefined)[] {
  const proofs = proofsThatCount(facts);
  return facts.vm.nics.flatMap(({ mac, vlans }) => {
    const proof = proofs.find((one) => one.mac === mac);
    return proof === undefined && vlans.length === 0 ? [] : [proof];
  });
}

/** Ignores missing broadcasts between sites that LISP connects: LISP does not forward broadcasts. */
function proofsThatCount({ vm, vlanProofs, fabric, source, target }: MoveFacts): readonly VlanProof[] {
  if (vlanProofs.length === 0) return [];
  const index = indexFabric(fabric);
  return vlanProofs.filter((proof) => {
    const vlans = vm.nics.find(({ mac }) => mac === proof.mac)?.vlans ?? [];
    return wasHeard(proof) !== false || !isRouted(index, vlans, source, target);
  });
}

export const isRouted = (index: FabricIndex, vlans: readonly number[], source: string, target: string): boolean =>
  vlans.some((vlan) =>
    index.segmentsOfVlan(vlan, target).some(({ name }) => isRoutedAcross(index, name, source, target)),
  );

const wasHeard = (proof: VlanProof | undefined): boolean | undefined =>
  proof?.isHeard.known === true ? proof.isHeard.value : undefined;
