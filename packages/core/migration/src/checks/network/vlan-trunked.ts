/** Rule vlan-trunked: puts the verdict of `judgeNic` about each VLAN of the VM into words. */
import {
  endName,
  gapSubject,
  gapText,
  indexFabric,
  isRoutedAcross,
  judgeNic,
  nicState,
  repairText,
} from "@trunkline/fabric";
import type { FabricEnd, FabricIndex, Gap, NicDoubt, NicPlace, NicVerdict } from "@trunkline/fabric";
import type { CheckResult } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { droppedUntagged, vlansOfNic } from "./vlan-uplinks.ts";

const rule = "vlan-trunked";

interface Question extends Pick<MoveFacts, "vm" | "source" | "target"> {
  readonly index: FabricIndex;
  readonly nic: NicPlace;
  readonly vlan: number;
}

export function vlansTrunked(facts: MoveFacts): readonly CheckResult[] {
  const { vm, source, target } = facts;
  const index = indexFabric(facts.fabric);
  const results = vm.nics
    .flatMap((nic) => vlansOfNic(facts, nic))
    .toSorted((left, right) => (left.vlan ?? 0) - (right.vlan ?? 0))
    .flatMap(({ place, vlan }) =>
      vlan === undefined
        ? droppedUntagged(index, facts, place)
        : vlanResults({ index, vm, source, target, nic: place, vlan }),
    );
  return [...new Map(results.map((result) => [result.message, result])).values()];
}

/** True if a VLAN of the VM is proven to be connected on the source, but the ports prove nothing for the target. */
export function leavesProvenVlan(facts: MoveFacts): boolean {
  const { vm, source, target } = facts;
  const index = indexFabric(facts.fabric);
  return vm.nics
    .flatMap((nic) => vlansOfNic(facts, nic))
    .some(({ place: nic, vlan }) => {
      if (vlan === undefined || nicState(index, { nic, vlan }, source).state !== "connected") return false;
      if (index.device(target) === undefined) return true;
      return judgeNic(index, { source, target, nic, vlan }).doubts.some(({ kind }) => kind !== "no-member");
    });
}

export function vlanResults(question: Question): readonly CheckResult[] {
  const { index, target, vlan } = question;
  const subject = `VLAN ${vlan}`;
  if (index.device(target) === undefined) {
    const message = `the virtual switch of ${target} is not described, so it is unknown where VLAN ${vlan} leads`;
    return [
      { rule, severity: "unknown", subject, message, fix: "add virtualSwitch and links of the host to the inventory" },
    ];
  }
  const { after, faults, doubts, peers } = judgeNic(index, question);
  const results = [
    ...faults.flatMap((fault) => faultResults(question, fault)),
    ...doubts.flatMap((doubt) => doubtResults(question, doubt)),
  ];
  if (doubts.length > 0 || faults.some(({ isStandby }) => !isStandby)) return results;
  const reached = peers.length > 0 ? peers : new Set(after.uplinks?.open.map(({ link }) => link.far.device));
  const message = `VLAN ${vlan} is allowed on every port from ${target} to its members at ${[...reached].join(", ")}`;
  return [...results, { rule, severity: "pass", subject, message }];
}

function faultResults(question: Question, fault: NicVerdict["faults"][number]): readonly CheckResult[] {
  const { index, vm, source, target, nic, vlan } = question;
  const { effect } = fault;
  const severity = effect === "cuts-off" ? "block" : "warn";
  if (fault.kind === "path") {
    const { gaps, repair, unread } = fault.reach;
    const remark = {
      "cuts-off": "",
      renumbered: "",
      standby: " through the standby uplink",
      "no-worse": `, which it does not reach on ${source} today either`,
      rescue: `, which are cut off from the rest of VLAN ${vlan}`,
    }[effect];
    const results = gaps.map((gap, at): CheckResult => ({
      rule,
      severity,
      subject: gapSubject(gap),
      message: `${lackText(index, gap)}: on ${target}, ${vm.name} would not reach its peers at ${fault.peer}${remark}`,
      fix: repairText(index, repair.slice(at, at + 1)),
    }));
    return [...results, ...(fault.isStandby ? [] : unread.map((port) => unreadPort(port, vlan)))];
  }
  const { subject, problem, repair, advice } = fault;
  if (effect === "renumbered") {
    const message = `${vm.name} has the tag ${nic.attachment?.vlan ?? 0}, but the switch port of ${source} puts it into VLAN ${vlan}; on ${target} it would be in the VLAN of its tag`;
    return [
      {
        rule,
        severity,
        subject,
        message,
        fix: `compare the native VLANs on the uplink of ${source} and on its switch port`,
      },
    ];
  }
  const consequence = effect === "standby" ? "lose its network when the standby uplink takes over" : "be cut off";
  const today = effect === "no-worse" && source !== target ? `; it is cut off on ${source} today too` : "";
  const message = `${problem}: on ${target}, ${vm.name} would ${consequence}${today}`;
  return [{ rule, severity, subject, message, fix: repair.length > 0 ? repairText(index, repair) : advice }];
}

function doubtResults({ index, vm, source, target, vlan }: Question, doubt: NicDoubt): readonly CheckResult[] {
  const base = { rule, severity: "unknown" } as const;
  switch (doubt.kind) {
    case "uplink":
      return [
        {
          ...base,
          subject: doubt.subject,
          message: `${doubt.why}, so it is unknown whether it carries VLAN ${vlan}`,
          fix: doubt.advice,
        },
      ];
    case "assumed":
      return [unreadPort(doubt.port, vlan)];
    case "path": {
      const { reach, peer } = doubt;
      if (reach.kind === "unknown" && reach.unread.length > 0)
        return reach.unread.map((port) => unreadPort(port, vlan));
      const message = `VLAN ${vlan} has members at ${peer}, but ${reach.why}`;
      return [{ ...base, subject: `${target} to ${peer}`, message, fix: "add the missing links to the inventory" }];
    }
    case "no-member": {
      const message = index.segmentsOfVlan(vlan, target).some(({ name }) => isRoutedAcross(index, name, source, target))
        ? `LISP sends packets for ${vm.name} to the site of ${target}, but no member of VLAN ${vlan} is known there, not even a router`
        : `the switches that could be read know no other member of VLAN ${vlan} than ${vm.name}`;
      return [{ ...base, subject: `VLAN ${vlan}`, message }];
    }
  }
}

const unreadPort = (end: FabricEnd, vlan: number): CheckResult => ({
  rule,
  severity: "unknown",
  subject: endName(end),
  message: `the VLANs of port ${end.port} of ${end.device} are unknown, so it is unknown whether it carries VLAN ${vlan}`,
});

export const lackText = (index: FabricIndex, gap: Gap): string =>
  gap.kind === "port" && index.port(gap.port)?.isRouted !== true
    ? `port ${gap.port.port} of switch ${gap.port.device} does not carry VLAN ${gap.vlan}`
    : gapText(index, gap);
