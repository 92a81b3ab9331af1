/**
 * Judges the packet test of one NIC, which also works through switches that cannot be read. It passes only if both
 * directions are proven on every cable. A missing broadcast proves a gap only if it was seen leaving the source.
 */
import { indexFabric } from "@trunkline/fabric";
import type { CheckOutcome, CheckResult } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import type { VlanProof } from "./nic-facts.ts";

export function vlanPacketTest(facts: MoveFacts, proof: VlanProof): CheckResult {
  const about = { rule: "vlan-heard", subject: `${facts.vm.name}/${proof.mac}` } as const;
  const { isHeard } = proof;
  if (isHeard.known) return { ...about, ...(isHeard.value ? afterArrival(facts, proof) : afterSilence(facts, proof)) };
  const message = `it could not be tested whether ${networkText(proof)} reaches ${facts.target}: ${isHeard.why}`;
  return { ...about, severity: "unknown", message };
}

function afterArrival(facts: MoveFacts, proof: VlanProof): CheckOutcome {
  const { vm, source, target } = facts;
  const { bridge, uplink = "the uplink", speaker = vm.name, returns = [], untested, whyUnread } = proof;
  const network = networkText(proof);
  const arrival = `a broadcast from ${speaker} arrived at ${uplink} of ${target}`;
  if (whyUnread !== undefined)
    return {
      severity: "unknown",
      message: `${arrival}, but it is unknown whether ${bridge} forwards it: ${whyUnread}`,
    };
  const lost = returns.filter(({ hasArrived }) => hasArrived.known && !hasArrived.value);
  const active = lost.filter(({ isStandby }) => !isStandby).map(({ device }) => device);
  if (active.length > 0) {
    const isAll = active.length === returns.filter(({ isStandby }) => !isStandby).length;
    return {
      severity: "block",
      message: `${arrival}, but frames that ${target} sends through ${active.join(", ")} do not arrive at ${source}: ${isAll ? `${network} works in one direction only` : "the VM would lose the traffic that the bond sends there"}`,
      fix: isAll
        ? `use the same tagging for ${network} on ${uplink} of ${target} and ${switchPortText(facts, proof)}; untagged frames need their VLAN as the port's native VLAN (PVID)`
        : `compare the VLANs and the LAG of ${switchPortText(facts, { uplink: active.join(", "), cables: active })} with those of the other members`,
    };
  }
  const [open] = returns.flatMap(({ device, hasArrived }) =>
    hasArrived.known ? [] : [{ device, why: hasArrived.why }],
  );
  const check = `check that ${switchPortText(facts, proof)} carries ${network} in both directions`;
  if (open !== undefined)
    return {
      severity: "unknown",
      message: `${arrival}, which proves only one direction${returns.length > 1 ? " on one member of the bond" : ""}: ${open.why}`,
      fix: check,
    };
  if (untested !== undefined)
    return {
      severity: "unknown",
      message: `${arrival} in ${network}, which proves nothing about ${untested.join(", ")}`,
      fix: "check the switch ports, or let Trunkline read them: trunkline network switch add",
    };
  const standby = lost.map(({ device }) => device);
  if (standby.length > 0)
    return {
      severity: "warn",
      message: `${network} reaches ${target}, but not through the standby member ${standby.join(", ")} of its bond: the VM would have no network after a failover of the bond`,
      fix: `allow ${network} on ${switchPortText(facts, { uplink: standby.join(", "), cables: standby })}`,
    };
  const back =
    returns.length === 0
      ? ""
      : `, and frames sent through ${returns.map(({ device }) => device).join(" and ")} arrived at ${source}`;
  return { severity: "pass", message: `${arrival}${back}: ${network} is carried on the whole path` };
}

function afterSilence(facts: MoveFacts, proof: VlanProof): CheckOutcome {
  const { vm, source, target } = facts;
  const { bridge, uplink = "the uplink", speaker = vm.name, hasLeft, hearsOthers, strayVlan, whyUnread } = proof;
  const network = networkText(proof);
  const silence = `no packet from ${speaker} arrives at ${uplink} of ${target}`;
  const port = switchPortText(facts, proof);
  const check = `check whether ${port} carries ${network}`;
  if (needsNoNativeVlan(facts, proof))
    return {
      severity: "warn",
      message: `untagged frames do not pass between ${source} and ${target}, but ${vm.name} was seen to use only VLANs that it tags itself`,
      fix: `if ${vm.name} also uses ${network} without a tag, set the native VLAN of ${port}`,
    };
  if (strayVlan !== undefined) {
    const stray = `packets from ${speaker} arrive at ${uplink} of ${target} ${strayVlan === 0 ? "without a tag" : `in VLAN ${strayVlan}`}`;
    if (whyUnread !== undefined && strayVlan === 0)
      return { severity: "unknown", message: `${stray}, and ${whyUnread}`, fix: check };
    return {
      severity: "block",
      message: `${stray}, but ${bridge} expects ${proof.vlan === undefined ? "no tag" : `VLAN ${proof.vlan}`}: the VM would have no network there`,
      fix: `use the same VLAN tag on ${uplink} of ${target} and ${port}`,
    };
  }
  if (hasLeft !== undefined && !hasLeft.known)
    return {
      severity: "unknown",
      message: `${silence}, but it is unknown whether its packets leave ${source}: ${hasLeft.why}`,
      fix: check,
    };
  if (hasLeft?.value === false)
    return {
      severity: "unknown",
      message: `${speaker} sent no packet that left ${source} while ${target} listened, so the test proves nothing`,
      fix: check,
    };
  const [onSource, onTarget] = [hearsOthers?.source, hearsOthers?.target];
  // A VM that reaches nobody today loses nothing by moving.
  if (onSource?.known === true && !onSource.value && onTarget?.known === true && onTarget.value)
    return {
      severity: "warn",
      message: `${vm.name} is already cut off: ${source} receives nothing from others in ${network}, but ${target} does. So the migration is allowed`,
      fix: `allow ${network} on the switch port of ${source}, for the VMs that stay there`,
    };
  const uncertainty =
    onSource?.known === true && !onSource.value
      ? ` (${source} receives nothing from others there either, so the fault may be on its side)`
      : "";
  return {
    severity: "block",
    message: `${silence}, although its packets leave ${source}: the VM would have no network on ${target}${uncertainty}`,
    fix: `allow ${network} on ${port}${unprovenTagsText(facts, proof)}`,
  };
}

/** If no frame at all arrives, the tests of the guest's own VLANs prove nothing, although these may be all that it needs. */
function unprovenTagsText({ vm, guestTraffic }: MoveFacts, { mac }: VlanProof): string {
  const used = guestTraffic?.find((one) => one.mac === mac)?.vlans;
  const tags = used?.known === true ? used.value.flatMap(({ vlan, arrives }) => (arrives.known ? [] : [vlan])) : [];
  return tags.length === 0 ? "" : `; ${vm.name} also needs VLAN ${tags.join(", ")} there, which it tags itself`;
}

/** QEMU's announcements have no tag, so a trunk without a native VLAN drops them although the guest works. */
export function needsNoNativeVlan({ guestTraffic }: MoveFacts, { mac, strayVlan, hearsOthers }: VlanProof): boolean {
  const guest = guestTraffic?.find((one) => one.mac === mac);
  if (guest?.usesOnlyTags !== true || !guest.vlans.known) return false;
  const isOwnTag = strayVlan === undefined || guest.vlans.value.some(({ vlan }) => vlan === strayVlan);
  return isOwnTag && hearsOthers?.source.known === true && !hearsOthers.source.value;
}

const networkText = ({ vlan, bridge }: VlanProof): string =>
  vlan === undefined ? `the network of ${bridge}` : `VLAN ${vlan} of ${bridge}`;

/** Names the switch port of the target's cables. For members of a LAG it names the LAG, where VLANs are configured. */
export function switchPortText(
  { fabric, target }: MoveFacts,
  { uplink = "the uplink", cables = [], switchPort }: Pick<VlanProof, "uplink" | "cables" | "switchPort">,
): string {
  const index = indexFabric(fabric);
  const names = index
    .linksOf(target)
    .filter(({ near }) => cables.includes(near.port))
    .map(({ far }) => {
      const port = index.port(far);
      if (port?.lag !== undefined) return `LAG ${port.lag} of switch ${far.device}`;
      return port?.knowledge === "observed" ? `port ${far.port} of switch ${far.device}` : undefined;
    });
  if (names.length > 0 && !names.includes(undefined)) return [...new Set(names)].join(" and ");
  return switchPort ?? `the switch port connected to ${uplink} of ${target}`;
}
