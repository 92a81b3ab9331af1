/** Turns the packet tests of a VM, and the end of its migration, into observations. Pure. */
import { hostName } from "@trunkline/model";
import type { MoveReport, VmDescription, VmNic } from "@trunkline/model";
import type { MoveFacts } from "../checks/facts.ts";
import type { ReturnFrame, VlanProof } from "../checks/network/nic-facts.ts";
import type { ObservedNetworks } from "../checks/network/regular-tests.ts";
import { needsNoNativeVlan } from "../checks/network/vlan-packet-test.ts";
import { vlansReachTarget } from "../checks/network/vlan-verdict.ts";
import type { KeptTest, Observation } from "./observations.ts";
import { networksOfNic, networksOnTarget } from "./used-networks.ts";
import type { NicMove } from "./used-networks.ts";

export interface PacketTest extends NicMove {
  readonly vm: VmDescription;
  readonly nic: VmNic;
  readonly proof: VlanProof;
  readonly kept: KeptTest;
  readonly isOneWay?: boolean | undefined;
  readonly startedAt: string;
}

const has = (isThere: boolean, { hasArrived, isStandby }: ReturnFrame): boolean =>
  !isStandby && hasArrived.known && hasArrived.value === isThere;

/** Returns what has arrived. Whether silence is a loss depends on further facts, so `lossesOfVm` decides that. */
export function arrivalsOfVm(test: PacketTest): readonly Observation[] {
  const { vm, nic, proof, kept, startedAt } = test;
  const [source, target] = [hostName(test.source), hostName(test.target)];
  const { isHeard, returns, untested = [], testedAt = startedAt } = proof;
  const active = returns?.filter(({ isStandby }) => !isStandby) ?? [];
  const cables = active.filter((one) => has(true, one)).map(({ device }) => device);
  const hasReturned = test.isOneWay !== true && (returns === undefined || cables.length > 0);
  const isWhole = hasReturned && cables.length === active.length;
  const ownIds = networksOfNic(nic, test.sourceNetworking, source, test.inventory).map(({ id }) => id);
  return networksOnTarget(test, nic).flatMap(({ id: network, nic: { vlans } }): readonly Observation[] => {
    const about = { network, host: target, peers: [source], by: "vm", vm: vm.id } as const;
    const open: Observation = { ...about, state: "unknown", message: "", testedAt, test: kept };
    // A trunk's packet proves only the VLAN in which it was sent.
    if (!isHeard.known || !isHeard.value || vlans.some((vlan) => untested.includes(`VLAN ${vlan}`))) return [open];
    const message = `packets of ${vm.name} pass from ${source} to ${target}`;
    const arrival = { ...about, state: "ok", message, testedAt: startedAt } as const;
    if (!hasReturned) return [{ ...arrival, direction: "in" }, ...(test.isOneWay === true ? [] : [open])];
    const ofSource: readonly Observation[] = ownIds.includes(network)
      ? [{ ...arrival, host: source, peers: [target], by: "hosts" }]
      : [];
    return [...(isWhole ? [{ ...arrival, test: kept }] : [{ ...arrival, cables }, open]), ...ofSource];
  });
}

/** Returns the losses for which the packet test of a running VM blocks. */
export function lossesOfVm(facts: MoveFacts, networks: ObservedNetworks): readonly Observation[] {
  const { vm } = facts;
  const [source, target] = [hostName(facts.source), hostName(facts.target)];
  const failed = facts.vlanProofs.filter(
    ({ isHeard, returns = [] }) => isHeard.known && (!isHeard.value || returns.some((one) => has(false, one))),
  );
  const checks = failed.length === 0 ? [] : vlansReachTarget(facts).filter(({ severity }) => severity === "block");
  return failed.flatMap((proof) => {
    const { mac, testedAt } = proof;
    const nic = vm.nics.find((one) => one.mac === mac);
    if (nic === undefined || testedAt === undefined) return [];
    const block = checks.find(({ rule, subject }) => rule === "vlan-heard" && subject === `${vm.name}/${mac}`);
    const used = networksOnTarget(facts, nic);
    const tags = facts.guestTraffic?.find((one) => one.mac === mac)?.vlans;
    return used.flatMap(({ id: network }): readonly Observation[] => {
      const about = { network, host: target, peers: [source], by: "vm", vm: vm.id, testedAt } as const;
      if (needsNoNativeVlan(facts, proof))
        return [{ ...about, state: "ok", message: `${vm.name} uses only its own VLANs`, isOnlyForVm: true }];
      const ofSource = networks.reach(network, source, { from: target });
      const isSourceApart = ofSource?.state === "missing" && ofSource.by === "cluster" && ofSource.isCertain === true;
      if (block === undefined || isSourceApart) return [];
      const isOnlyForVm = used.length > 1 || (tags?.known === true && tags.value.length > 0);
      const doPortsLack = checks.some(({ rule }) => rule === "vlan-trunked");
      const { message, fix } = block;
      return [{ ...about, state: "missing", message, fix, isOnlyForVm, doPortsLack, ...placeOfLoss(proof) }];
    });
  });
}

function placeOfLoss(proof: VlanProof): Pick<Observation, "direction" | "cables" | "isCertain"> {
  const { isHeard, returns = [], strayVlan, hearsOthers } = proof;
  if (isHeard.known && !isHeard.value) {
    const hearsNobody = hearsOthers?.target.known === true && !hearsOthers.target.value;
    return { direction: "in", isCertain: strayVlan !== undefined || hearsNobody };
  }
  const cables = returns.filter((one) => has(false, one)).map(({ device }) => device);
  const isAll = cables.length === returns.filter(({ isStandby }) => !isStandby).length;
  // After a failure of its host, a VM with a part of its traffic is better than none.
  return { direction: "out", cables: isAll ? undefined : cables, isCertain: isAll };
}

/** A VM that does not answer may have a fault of its own, so it only raises doubt. With several networks, one answer proves none. */
export function observationsOfReport(
  facts: MoveFacts,
  { outcome, reached }: Pick<MoveReport, "outcome" | "reached">,
  testedAt: string,
): readonly Observation[] {
  const { vm, source, target } = facts;
  const used = vm.nics.flatMap((nic) => networksOnTarget(facts, nic));
  if (outcome !== "completed" || typeof reached !== "boolean" || (reached && used.length > 1)) return [];
  return used.map(({ id: network }) => ({
    network,
    host: hostName(target),
    peers: [hostName(source)],
    by: "migration",
    state: reached ? "ok" : "unknown",
    message: `${vm.name} was ${reached ? "reachable" : "unreachable"} after its migration to ${target}`,
    testedAt,
  }));
}
