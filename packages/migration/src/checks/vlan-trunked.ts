import {
  gapSubject,
  gapText,
  indexFabric,
  isCutOff,
  isRoutedAcross,
  judgeUplinks,
  repairText,
  vlanReach,
} from "@trunkline/fabric";
import type { ConfigChange, FabricEnd, FabricIndex, Gap } from "@trunkline/fabric";
import type { CheckResult } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";
import { uplinkResults, vlansOfNic } from "./vlan-uplinks.ts";
import type { NicVlan } from "./vlan-uplinks.ts";

/**
 * Checks each VLAN of the VM on the target's uplinks, and from there to every device that a peer in this VLAN is
 * connected to.
 */
export function vlansTrunked(facts: MoveFacts): readonly CheckResult[] {
  const nics = facts.vm.nics.flatMap((nic) => vlansOfNic(facts, nic));
  const results = nics
    .toSorted((left, right) => (left.vlan ?? 0) - (right.vlan ?? 0))
    .flatMap((nic) => {
      const own = uplinkResults(facts, nic);
      const { vlan, uplinks } = nic;
      if (vlan === undefined || isCutOff(uplinks) || uplinks?.open.length === 0) return own;
      const beyond = vlanTrunked(facts, { ...nic, vlan });
      const isOpen = own.every(({ severity }) => severity !== "unknown");
      return [...own, ...beyond.filter(({ severity }) => isOpen || severity !== "pass")];
    });
  return [...new Map(results.map((result) => [result.message, result])).values()];
}

interface Lack {
  readonly gap: Gap;
  readonly repair: readonly ConfigChange[];
  readonly cutOff: readonly string[];
  /**
   * True if the VM reaches at least one of the `cutOff` peers from its current host. Otherwise, the move makes nothing
   * worse.
   */
  readonly isLost: boolean;
  /** True if only paths through a standby uplink have the gap. */
  readonly isStandby: boolean;
}

function vlanTrunked(
  facts: MoveFacts,
  { vlan, place, uplinks }: NicVlan & { readonly vlan: number },
): readonly CheckResult[] {
  const rule = "vlan-trunked";
  const { fabric, target, vm } = facts;
  const index = indexFabric(fabric);
  const all = [
    ...new Set([...peersOf(facts, vlan), ...(uplinks === undefined ? [] : switchesToday(facts, place, vlan))]),
  ].sort();
  const peers = all.filter(
    (peer) => !index.segmentsOfVlan(vlan, target).some(({ name }) => isRoutedAcross(index, name, target, peer)),
  );
  if (!fabric.devices.some((device) => device.name === target))
    return [
      {
        rule,
        severity: "unknown",
        subject: `VLAN ${vlan}`,
        message: `the virtual switch of ${target} is not described, so it is unknown where VLAN ${vlan} leads`,
        fix: "add virtualSwitch and links of the host to the inventory",
      },
    ];
  if (peers.length === 0 && all.length > 0)
    return [
      {
        rule,
        severity: "unknown",
        subject: `VLAN ${vlan}`,
        message: `LISP sends packets for ${vm.name} to the site of ${target}, but no member of VLAN ${vlan} is known there, not even a router`,
      },
    ];
  if (peers.length === 0)
    return [
      {
        rule,
        severity: "unknown",
        subject: `VLAN ${vlan}`,
        message: `the switches that could be read know no other member of VLAN ${vlan} than ${vm.name}`,
      },
    ];

  const gaps = new Map<string, Lack>();
  const unread = new Map<string, FabricEnd>();
  const cutOff: { readonly peer: string; readonly why: string }[] = [];
  const isReachedToday = (peer: string): boolean => vlanReach(index, vlan, facts.source, peer).kind !== "missing";
  // Unless the host has a single way out, each uplink of the NIC is followed separately.
  const hasChoice = new Set(index.linksOf(target).map(({ near, nearPort }) => nearPort?.lag ?? near.port)).size > 1;
  const starts = uplinks === undefined || (!hasChoice && uplinks.open.length === 1) ? [undefined] : uplinks.open;
  for (const { peer, start } of peers.flatMap((one) => starts.map((first) => ({ peer: one, start: first })))) {
    const reach = vlanReach(index, vlan, target, peer, start?.link.id);
    const isIdle = start?.isStandby === true;
    if (isIdle && reach.kind !== "missing") continue;
    if (reach.kind === "disconnected") cutOff.push({ peer, why: reach.why });
    if (reach.kind === "missing")
      for (const [at, gap] of reach.gaps.entries()) {
        const subject = gapSubject(gap);
        const { cutOff: behind = [], isLost = false, isStandby = true } = gaps.get(subject) ?? {};
        const repair = reach.repair.slice(at, at + 1);
        gaps.set(subject, {
          gap,
          repair,
          cutOff: [...new Set([...behind, peer])],
          isLost: isLost || isReachedToday(peer),
          isStandby: isStandby && isIdle,
        });
      }
    // An assumed VLAN proves no more than a port that could not be read.
    if (reach.kind === "reached") for (const end of reach.assumed) unread.set(`${end.device}/${end.port}`, end);
    if (!isIdle && (reach.kind === "missing" || reach.kind === "unknown"))
      for (const end of reach.unread) unread.set(`${end.device}/${end.port}`, end);
  }
  const results: CheckResult[] = [...gaps].map(([subject, { gap, repair, cutOff: behind, isLost, isStandby }]) => ({
    rule,
    severity: isLost && !isStandby ? "block" : "warn",
    subject,
    message: `${lackText(index, gap)}: on ${target}, ${vm.name} would not reach its peers at ${behind.join(", ")}${isStandby ? " through the standby uplink" : ""}${isLost ? "" : `, which it does not reach on ${facts.source} today either`}`,
    fix: repairText(index, repair),
  }));
  for (const [subject, end] of unread)
    results.push({
      rule,
      severity: "unknown",
      subject,
      message: `the VLANs of port ${end.port} of ${end.device} are unknown, so it is unknown whether it carries VLAN ${vlan}`,
    });
  for (const { peer, why } of cutOff)
    results.push({
      rule,
      severity: "unknown",
      subject: `${target} to ${peer}`,
      message: `VLAN ${vlan} has members at ${peer}, but ${why}`,
      fix: "add the missing links to the inventory",
    });
  if (results.length === 0)
    results.push({
      rule,
      severity: "pass",
      subject: `VLAN ${vlan}`,
      message: `VLAN ${vlan} is allowed on every port from ${target} to its members at ${peers.join(", ")}`,
    });
  return results;
}

export const lackText = (index: FabricIndex, gap: Gap): string =>
  gap.kind === "port"
    ? `port ${gap.port.port} of switch ${gap.port.device} does not carry VLAN ${gap.vlan}`
    : gapText(index, gap);

/**
 * Returns the switches through which the NIC reaches its VLAN today. For a NIC that is cut off today, returns the
 * switches that both hosts share.
 */
function switchesToday({ fabric, source, target }: MoveFacts, nic: NicVlan["place"], vlan: number): readonly string[] {
  const index = indexFabric(fabric);
  const switchesOf = (host: string): readonly string[] =>
    (judgeUplinks(index, { host, nic, vlan })?.open ?? []).flatMap(({ link, isStandby }) =>
      isStandby ? [] : [link.far.device],
    );
  const today = switchesOf(source).filter((device) => device !== target);
  if (today.length > 0) return today;
  const cabled = new Set(index.linksOf(source).map(({ far }) => far.device));
  return switchesOf(target).filter((device) => cabled.has(device) || device === source);
}

function peersOf(facts: MoveFacts, vlan: number): readonly string[] {
  const own = new Set(facts.vm.nics.flatMap((nic) => (nic.port === undefined ? [] : [nic.port])));
  return facts.fabric.devices
    .filter((device) => device.name !== facts.target)
    .filter((device) =>
      device.ports.some(
        (port) =>
          port.vlans.kind === "access" &&
          port.vlans.tag === vlan &&
          !(device.name === facts.source && own.has(port.name)),
      ),
    )
    .map((device) => device.name)
    .sort();
}
