/** Finds the VLANs that a guest may tag itself and would lose. No manager shows which of them the guest uses. */
import { judgeNic } from "../connection/judge-nic.ts";
import { networkVlan } from "../fabric.ts";
import { faultText } from "../findings/nic-texts.ts";
import { repairText } from "../findings/repair/repair-text.ts";
import { listed, rangesOf } from "../fix/vlan-sets.ts";
import { limits } from "../limits.ts";
import { pvidOf } from "../ports.ts";
import { listText } from "../words.ts";
import { hasUplinks, networkNamed, placeOf, vlansOfNic } from "./nic-places.ts";
import type { NicResult, Question } from "./nic-question.ts";

export function guestVlanResults(question: Question): readonly NicResult[] {
  const { index, reading, source, target, nic } = question;
  const lost = alikeVlans(question, uncheckedVlans(question)).flatMap((vlans) => {
    const [tag = 0] = vlans;
    const vlan = index.segmentsOfVlan(tag, source.name)[0]?.name ?? tag;
    const { before, after } = judgeNic(index, {
      nic: placeOf(reading, nic.network, tag),
      vlan,
      source: source.name,
      target: target.name,
    });
    const faults = before.state === "cut-off" ? [] : after.faults.filter(({ isStandby }) => !isStandby);
    return faults.length === 0 ? [] : [{ vlans, faults: faults.map((fault) => faultText(index, fault)) }];
  });
  if (lost.length === 0) return [];
  const [vlans, faults] = [lost.flatMap((one) => one.vlans), lost.flatMap((one) => one.faults)];
  const ports = listText([...new Set(faults.map(({ subject }) => subject))]);
  const repair = vlans.length === 1 ? faults.flatMap((fault) => fault.repair) : [];
  return [
    {
      rule: "guest-vlan",
      severity: "warn",
      subject: `${target.name}/${nic.network}`,
      message: (vm) =>
        `${vm} may tag frames itself, and would lose VLAN ${rangesOf(vlans).join(", ")} on ${target.name} (at ${ports})`,
      fix: repair.length > 0 ? repairText(index, repair) : `add the VLANs that the guest uses to ${ports}`,
    },
  ];
}

/** A NIC of Proxmox VE without `tag` and `trunks` gets all VLANs (`bridge_add_interface` in PVE/Network.pm). */
function uncheckedVlans({ index, reading, source, target, nic }: Question): readonly number[] {
  const networks = [source, target].map((host) => networkNamed(host, nic.network));
  const passesTags = networks.every(
    (one) => one?.vlan === networkVlan.all && one.unknown === undefined && hasUplinks(one),
  );
  if (source === target || !passesTags || nic.unknown !== undefined) return [];
  const allowed = nic.trunks ?? networks[0]?.trunks ?? (nic.tag === undefined ? listed("all") : []);
  const checked = new Set(vlansOfNic(index, reading, source, nic).vlans.map(({ vlan }) => vlan));
  return allowed.filter((vlan) => vlan > 1 && !checked.has(vlan));
}

/** Groups the VLANs that the cables of both hosts treat alike. VLANs in use stay single, because their paths may differ. */
function alikeVlans({ index, source, target }: Question, vlans: readonly number[]): readonly (readonly number[])[] {
  if (vlans.length === 0) return [];
  const ports = [source, target].flatMap(({ name }) => [
    ...(index.device(name)?.ports ?? []),
    ...index.linksOf(name).flatMap(({ farPort }) => farPort ?? []),
  ]);
  const lists = ports.flatMap((port) =>
    port.vlans.kind === "trunk" && port.vlans.trunks !== "all" ? [new Set(port.vlans.trunks)] : [],
  );
  const single = new Set([
    ...ports.flatMap((port) => [pvidOf(port.vlans), ...(port.subinterfaces ?? [])]),
    ...index.fabric.segments.slice(0, limits.nicTrunkVlans).map(({ name }) => index.vlanOf(name, source.name)),
  ]);
  return [
    ...Map.groupBy(vlans, (vlan) =>
      single.has(vlan) ? vlan : lists.map((list) => Number(list.has(vlan))).join(""),
    ).values(),
  ];
}
