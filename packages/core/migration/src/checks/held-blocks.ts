/** Keeps a block about the target's network or SELinux in force while the facts that could disprove it cannot be read. */
import { rulesWith } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";
import { bridgeOfNic } from "./network/nic-facts.ts";
import type { FrameTest, VlanProof } from "./network/nic-facts.ts";

export interface EarlierChecks {
  readonly at: string;
  readonly checks: readonly CheckResult[];
}

/** Returns the checks for which the facts can disprove no earlier block. */
export function rulesInDoubt(facts: MoveFacts): readonly string[] {
  const { vm, vlanProofs, guestTraffic = [], bridgePaths = [] } = facts;
  const nics = vm.nics.filter(({ isLinkDown }) => isLinkDown !== true);
  const isUnread = (networking: MoveFacts["targetNetworking"]): boolean =>
    networking.unread.linux !== undefined && nics.some((nic) => bridgeOfNic(nic, networking) === undefined);
  const selinux = facts.settings?.selinux?.known === false ? ["selinux"] : [];
  if (isUnread(facts.targetNetworking)) return [...rulesWith("held").filter((rule) => rule !== "selinux"), ...selinux];
  const isOpen = (test: FrameTest | undefined): boolean =>
    test !== undefined && !(test.arrives.known && test.arrives.value);
  const hasUnreadPorts = nics.some((nic) =>
    bridgeOfNic(nic, facts.targetNetworking)?.uplinks?.some(({ vlans }) => vlans?.kind === "unknown"),
  );
  const hasUnreadRules = bridgePaths.some(
    ({ targetFirewall: firewall }) =>
      firewall !== undefined && (!firewall.known || firewall.value.whyIncomplete !== undefined),
  );
  return [
    ...(isUnread(facts.sourceNetworking) ? ["bridge-mtu", "frame-size", "guest-vlan", "same-network"] : []),
    ...(hasUnreadPorts ? ["vlan-trunked"] : []),
    ...(vlanProofs.every(isConclusive) ? [] : ["vlan-heard"]),
    ...(guestTraffic.some(({ vlans }) => !vlans.known || vlans.value.some(isOpen)) ? ["guest-vlan"] : []),
    ...(guestTraffic.some(({ fullSize }) => isOpen(fullSize)) ? ["frame-size"] : []),
    ...(hasUnreadRules ? ["bridge-firewall"] : []),
    ...selinux,
  ];
}

/** Returns the earlier blocks that the current checks neither repeat nor disprove. */
export function heldBlocks(
  facts: MoveFacts,
  current: readonly CheckResult[],
  { at, checks }: EarlierChecks,
): readonly CheckResult[] {
  const inDoubt = rulesInDoubt(facts);
  const severitiesOf = (rule: string) => current.filter((check) => check.rule === rule).map(({ severity }) => severity);
  const passes = (rule: string): boolean =>
    severitiesOf(rule).length > 0 && severitiesOf(rule).every((severity) => severity === "pass");
  const isDisproved = ({ rule, subject }: CheckResult): boolean => {
    // The fabric keeps the readings of switches itself.
    if (rule === "vlan-trunked") return passes(rule) || !subject.startsWith(`${facts.target}/`);
    return passes(rule) && current.some((check) => check.rule === rule && check.subject === subject);
  };
  return checks
    .filter((check) => check.severity === "block" && check.isPrecaution !== true && inDoubt.includes(check.rule))
    .filter((check) => !severitiesOf(check.rule).includes("block") && !isDisproved(check))
    .map((check) => ({ ...check, message: heldText(check.message, at) }));
}

const heldMark = ", and nothing has disproved it since";

export const heldText = (message: string, at: string): string =>
  message.endsWith(heldMark) ? message : `${message}. This was found at ${at.replace(/\.\d+Z$/, "Z")}${heldMark}`;

/** A missing broadcast proves a problem only if it left the source. */
export const isConclusive = ({ isHeard, hasLeft, strayVlan }: VlanProof): boolean =>
  isHeard.known && (isHeard.value || strayVlan !== undefined || (hasLeft?.known === true && hasLeft.value));
