import { commandLine } from "@trunkline/model";
import type { CheckOutcome, CheckResult, CheckRule, VmReference } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";

export function listenersOpen(facts: MoveFacts): readonly CheckResult[] {
  return (facts.vm.needs?.references ?? []).flatMap((reference): readonly CheckResult[] => {
    const verdict = verdictOn(facts, reference);
    if (verdict === undefined) return [];
    return [{ rule: ruleOf(reference), subject: `${facts.vm.name}/${reference.owner}`, ...verdict }];
  });
}

function ruleOf({ kind, place }: VmReference): CheckRule {
  if (kind === "new-device-name") return "device-name";
  return place.startsWith("graphics") ? "console-address" : "listen-address";
}

function verdictOn(facts: MoveFacts, reference: VmReference): CheckOutcome | undefined {
  switch (reference.kind) {
    case "listen-address":
      return addressOwned(facts, reference);
    case "tcp-port":
    case "udp-port":
      return portFree(facts, reference, reference.kind === "tcp-port" ? "TCP" : "UDP");
    case "listen-network":
      return networkOnTarget(facts, reference);
    case "new-device-name":
      return nameFree(facts, reference);
    default:
      return undefined;
  }
}

function addressOwned({ vm, target, targetListening }: MoveFacts, { owner, value }: VmReference): CheckOutcome {
  const notKnown = (why: string): CheckOutcome => ({
    severity: "unknown",
    message: `the ${owner} listens on ${value}, but it is unknown whether ${target} has this address: ${why}`,
    fix: `on ${target}: ip -brief address`,
  });
  if (!targetListening.known) return notKnown(targetListening.why);
  if (!/^[\d.]+$|:/.test(value)) return notKnown("it is a name that each host may resolve to another address");
  if (targetListening.value.addresses.includes(value))
    return { severity: "pass", message: `the ${owner} can listen on ${value}, an address of ${target}` };
  return {
    severity: "block",
    message: `the ${owner} listens on ${value}, which is not an address of ${target}`,
    fix: `at the next start of the VM, use an address that every host has: ${commandLine`virsh edit ${vm.name}`} (0.0.0.0, or a libvirt network)`,
  };
}

function portFree(
  { vm, target, targetListening }: MoveFacts,
  { owner, place, value }: VmReference,
  protocol: "TCP" | "UDP",
): CheckOutcome {
  if (!targetListening.known)
    return {
      severity: "unknown",
      message: `the ${owner} needs ${protocol} port ${value}, but it is unknown whether this port is free on ${target}: ${targetListening.why}`,
      fix: `on ${target}: ss -lntu`,
    };
  const { ports, udpPorts = [] } = targetListening.value;
  if (!(protocol === "TCP" ? ports : udpPorts).includes(Number(value)))
    return { severity: "pass", message: `${protocol} port ${value} for the ${owner} is free on ${target}` };
  const choice = place.startsWith("graphics") ? "autoport='yes', and websocket='-1'" : "another port";
  return {
    severity: "block",
    message: `the ${owner} needs ${protocol} port ${value}, which is already in use on ${target}`,
    fix: `at the next start of the VM, let libvirt choose the port, or choose a free one: ${commandLine`virsh edit ${vm.name}`} (${choice})`,
  };
}

function networkOnTarget({ target, targetNetworking }: MoveFacts, { owner, value }: VmReference): CheckOutcome {
  const { networks } = targetNetworking;
  if (!networks.known)
    return {
      severity: "unknown",
      message: `the ${owner} listens in the libvirt network ${value}, but it is unknown whether ${target} has this network: ${networks.why}`,
      fix: `on ${target}: ${commandLine`virsh net-info ${value}`}`,
    };
  if (networks.value.some(({ name, isActive }) => name === value && isActive))
    return { severity: "pass", message: `${target} has the libvirt network ${value}, in which the ${owner} listens` };
  return {
    severity: "block",
    message: `the ${owner} listens in the libvirt network ${value}, which is not active on ${target}`,
    fix: `on ${target}: ${commandLine`virsh net-start ${value}`}, after virsh net-define if the network is missing`,
  };
}

function nameFree({ vm, target, targetNetworking }: MoveFacts, { owner, value }: VmReference): CheckOutcome {
  const { devices } = targetNetworking;
  if (!devices.known)
    return {
      severity: "unknown",
      message: `the ${owner} uses the device name ${value} on the host, but it is unknown whether this name is free on ${target}: ${devices.why}`,
      fix: `on ${target}: ${commandLine`ip link show dev ${value}`}`,
    };
  if (!devices.value.some(({ name }) => name === value))
    return { severity: "pass", message: `the device name ${value} of the ${owner} is free on ${target}` };
  return {
    severity: "block",
    message: `the ${owner} uses the device name ${value} on the host, but ${target} already has a network device with this name`,
    fix: `at the next start of the VM, let libvirt choose the name: ${commandLine`virsh edit ${vm.name}`} (without <target dev=…>)`,
  };
}
