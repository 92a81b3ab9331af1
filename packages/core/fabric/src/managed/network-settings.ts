/** Checks the settings of a bridge or port group that a fabric does not describe. */
import type { ManagedNetwork, UplinkHealth } from "@trunkline/model";
import { listText } from "../words.ts";
import { activeUplinks, hasUplinks, networkNamed, pendingText } from "./nic-places.ts";
import type { NicResult, Question } from "./nic-question.ts";
import { channelFault, managedTeaming, notifyFault } from "./teaming.ts";

type Check = (question: Question, network: ManagedNetwork) => readonly Omit<NicResult, "subject">[];

export function settingResults(question: Question): readonly NicResult[] {
  const { target, nic } = question;
  const network = networkNamed(target, nic.network);
  if (network === undefined) return [];
  return [pendingChanges, refusedTrunks, nodeAddress, bridgeAddress, blockedPort, teaming, healthCheck]
    .flatMap((check) => check(question, network))
    .map((result) => ({ ...result, subject: `${target.name}/${network.name}` }));
}

/** An edit that is still to be applied is often the repair of a gap, so it blocks if it hides the applied settings. */
const pendingChanges: Check = ({ source, target }, network) => {
  if (target.network.pendingChanges === undefined || source === target) return [];
  const isInKernel =
    network.unknown === undefined && activeUplinks(target, network).every(({ basis }) => basis === "kernel");
  const isHidden = target.network.pendingChanges === "included" && !isInKernel;
  const effect = isHidden ? `they hide the applied settings of ${network.name}` : "the checks use the applied settings";
  return [
    {
      rule: "network-applied",
      severity: isHidden ? "block" : "warn",
      message: () => `${pendingText(target.name)}; ${effect}`,
      fix: `on ${target.name}, apply or revert the changes under System > Network`,
    },
  ];
};

const refusedTrunks: Check = ({ source, target, nic }, { name, traditional }) => {
  if (traditional === undefined || nic.trunks === undefined || source === target) return [];
  return [
    {
      rule: "bridge-present",
      severity: "block",
      message: (vm) => `${name} on ${target.name} is not VLAN-aware, so Proxmox VE refuses the option trunks of ${vm}`,
      fix: `on ${target.name}, make ${name} VLAN-aware`,
    },
  ];
};

const nodeAddress: Check = ({ source, target, nic }, { name, traditional }) =>
  (traditional?.hostDevices ?? [])
    .filter(({ vlan }) => vlan === nic.tag)
    .map(({ name: device, vlan }) => ({
      rule: "node-address",
      severity: "block",
      message: (vm) =>
        `${vm} ${source === target ? "cuts" : "would cut"} ${target.name} itself off from VLAN ${vlan}: ${name} is not VLAN-aware, so the frames go to ${name}v${vlan} instead of ${device}`,
      fix: `on ${target.name}, replace ${device} by a bridge ${name}v${vlan} on the uplink's VLAN ${vlan}; or make ${name} VLAN-aware, and use only ${name}.${vlan}`,
    }));

/** On a bridge without uplinks, the node's address is the gateway of the guests. */
const bridgeAddress: Check = ({ source, target }, network) => {
  const { name, address = "no address", unknown } = network;
  const gateway = networkNamed(source, name)?.address;
  if (gateway === undefined || gateway === address || unknown !== undefined || hasUplinks(network)) return [];
  return [
    {
      rule: "same-network",
      severity: "block",
      message: (vm) =>
        `${name} has ${gateway} on ${source.name} but ${address} on ${target.name}; ${vm} would lose its gateway`,
      fix: "use a bridge that has the same address on both nodes, or that has an uplink",
    },
  ];
};

/** A blocked port stays blocked on every host, so a migration makes nothing worse. */
const blockedPort: Check = ({ source, target }, { name, isBlocked }) => {
  if (isBlocked !== true) return [];
  return [
    {
      rule: "vlan-trunked",
      severity: source === target ? "block" : "warn",
      message: (vm) => `vCenter blocks the port of ${vm} in ${name}, so ${vm} is cut off on every host`,
      fix: "find out why, then unblock the port in vCenter",
    },
  ];
};

const teaming: Check = ({ index, target }, network) => {
  const channel = channelFault(index, [managedTeaming(target, network)], ({ farPort }) =>
    farPort === undefined || farPort.vlans.kind === "unknown" || farPort.knowledge === "assumed"
      ? undefined
      : { channelMode: "unknown" },
  );
  const notice = network.notifiesSwitches === false ? notifyFault(network.name, [target.name]) : undefined;
  return [channel, notice].flatMap((fault) =>
    fault === undefined ? [] : [{ rule: "teaming", severity: "warn", message: () => fault.message, fix: fault.advice }],
  );
};

const healthCheck: Check = ({ target }, network) => {
  const own = (vlans: readonly number[]): string =>
    vlans.filter((vlan) => (network.trunks ?? [network.vlan]).includes(vlan)).join(", ");
  const faultsOf = ({ untrunked, smallMtu, hasTeamingMismatch }: UplinkHealth): readonly string[] => [
    ...(own(untrunked) === "" ? [] : [`does not carry VLAN ${own(untrunked)}`]),
    ...(own(smallMtu) === "" ? [] : [`loses large frames of VLAN ${own(smallMtu)}`]),
    ...(hasTeamingMismatch ? ["does not fit the teaming policy"] : []),
  ];
  return activeUplinks(target, network).flatMap(({ name, health }) => {
    const faults = health === undefined ? [] : faultsOf(health);
    const message = (): string =>
      `the health check of ${network.switch} finds that the network behind ${name} of ${target.name} ${listText(faults)}`;
    return faults.length === 0
      ? []
      : [
          {
            rule: "switch-health",
            severity: "warn",
            message,
            fix: `compare the switch port behind ${name} with ${network.switch}`,
          },
        ];
  });
};
