import { commandLine } from "@trunkline/model";
import type { CheckResult, NetworkForward, VirtualNetwork, VmNic } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { bridgeAttachment } from "./nic-bridge.ts";

export function networkAttachment(facts: MoveFacts, nic: VmNic, name: string): readonly CheckResult[] {
  const { vm, source, target } = facts;
  const { networks } = facts.targetNetworking;
  const about = { rule: "network-present", subject: `${target}/${name}` };
  if (!networks.known)
    return [
      {
        ...about,
        severity: "unknown",
        message: `it is unknown whether ${target} has the libvirt network ${name}: ${networks.why}`,
        fix: `on ${target}: ${commandLine`virsh net-info ${name}`}`,
      },
    ];
  const network = networks.value.find((candidate) => candidate.name === name);
  if (network === undefined)
    return [
      {
        ...about,
        severity: "block",
        message: `${target} has no libvirt network ${name}, which ${vm.name} (${nic.mac}) is connected to`,
        fix: `on ${source}: ${commandLine`virsh net-dumpxml ${name}`}; on ${target}: virsh net-define FILE with the same, then ${commandLine`virsh net-start ${name}`} and ${commandLine`virsh net-autostart ${name}`}`,
      },
    ];
  if (!network.isActive)
    return [
      {
        ...about,
        severity: "block",
        message: `the libvirt network ${name} on ${target} is not active, so ${vm.name} could not start there`,
        fix: `on ${target}: ${commandLine`virsh net-start ${name}`}`,
      },
    ];
  const known = facts.sourceNetworking.networks;
  const now = known.known ? known.value.find((candidate) => candidate.name === name) : undefined;
  const results: CheckResult[] = [
    { ...about, severity: "pass", message: `${target} has the libvirt network ${name}, and it is active` },
    ...sameKind(facts, now, network),
    ...portGroupOnTarget(facts, nic, now, network),
    ...lostConnections(facts, now, network),
  ];
  if (network.forward !== "bridge" || network.bridge === undefined) return results;
  const { isOpenVSwitch: _source, ...plain } = nic;
  const onTarget = network.isOpenVSwitch === true ? { ...plain, isOpenVSwitch: true } : plain;
  return [...results, ...bridgeAttachment(facts, onTarget, network.bridge)];
}

/** Two networks of the same name are equivalent only if the VM's frames leave the host in the same way. */
function sameKind(
  { vm, source, target }: MoveFacts,
  now: VirtualNetwork | undefined,
  { name, forward }: VirtualNetwork,
): readonly CheckResult[] {
  if (now?.forward === undefined || forward === undefined || now.forward === forward) return [];
  if (reachesLan(now.forward) && reachesLan(forward)) return [];
  if (isRouted(now.forward) && isRouted(forward)) return [];
  return [
    {
      rule: "same-network",
      severity: "block",
      subject: `${target}/${name}`,
      message: `the libvirt network ${name} is ${forwardNames[now.forward]} on ${source} but ${forwardNames[forward]} on ${target}: ${vm.name} would be in another network`,
      fix: `compare them; on both hosts: ${commandLine`virsh net-dumpxml ${name}`}`,
    },
  ];
}

const reachesLan = (forward: NetworkForward): boolean =>
  forward === "bridge" || forward === "macvtap" || forward === "hostdev";

/** `open` is `route` without libvirt's firewall rules (formatnetwork, "Connectivity"). */
const isRouted = (forward: NetworkForward): boolean => forward === "route" || forward === "open";

const forwardNames: Readonly<Record<NetworkForward, string>> = {
  isolated: "isolated",
  nat: "behind NAT",
  route: "routed by the host",
  open: "routed by the host",
  bridge: "bridged",
  macvtap: "bridged by macvtap",
  hostdev: "a pool of the host's cards",
};

/** libvirt ignores a port group that it does not find, and with it the VLAN (networkAllocatePort). */
function portGroupOnTarget(
  { vm, source, target }: MoveFacts,
  { portGroup }: VmNic,
  now: VirtualNetwork | undefined,
  { name, portGroups = [] }: VirtualNetwork,
): readonly CheckResult[] {
  if (portGroup === undefined) return [];
  const before = now?.portGroups?.find((group) => group.name === portGroup);
  const group = portGroups.find((candidate) => candidate.name === portGroup);
  const subject = `${target}/${name}/${portGroup}`;
  const fix = `on ${target}: ${commandLine`virsh net-edit ${name}`}; on ${source}, ${commandLine`virsh net-dumpxml ${name}`} shows what it should be`;
  if (group === undefined)
    return [
      {
        rule: "network-present",
        severity: "block",
        subject,
        message: `the libvirt network ${name} on ${target} has no port group ${portGroup}: ${vm.name} would lose the VLAN of this port group`,
        fix,
      },
    ];
  if (before === undefined || before.vlans.join() === group.vlans.join()) return [];
  const text = ({ vlans }: { readonly vlans: readonly number[] }): string =>
    vlans.length === 0 ? "no VLAN" : `VLAN ${vlans.join(", ")}`;
  return [
    {
      rule: "same-network",
      severity: "warn",
      subject,
      message: `the port group ${portGroup} of ${name} sets ${text(before)} on ${source} but ${text(group)} on ${target}`,
      fix,
    },
  ];
}

/** Warns about connections that end because the host itself provides the network. */
function lostConnections(
  { vm, source, target }: MoveFacts,
  now: VirtualNetwork | undefined,
  { name, forward, addresses = [] }: VirtualNetwork,
): readonly CheckResult[] {
  const text = forward === undefined ? undefined : endings[forward];
  if (text === undefined) return [];
  const before = now?.addresses ?? [];
  const moved =
    before.length > 0 && addresses.length > 0 && before.join() !== addresses.join()
      ? ` The subnet is also different (${before.join(", ")} on ${source}, ${addresses.join(", ")} on ${target}): the guest needs a new address.`
      : "";
  return [
    {
      rule: "host-bound-network",
      severity: "warn",
      subject: `${vm.name}/${name}`,
      message: `${name} is a separate network on each host. ${text(source, target)}${moved}`,
      fix: `on ${target}, set up the same port forwards and routes as on ${source}, or connect ${vm.name} to a bridge that both hosts share`,
    },
  ];
}

type Ending = (source: string, target: string) => string;
const routed: Ending = (source, target) =>
  `Packets for the VM's address are routed to ${source} until the route is changed to ${target}.`;
const endings: Readonly<Partial<Record<NetworkForward, Ending>>> = {
  isolated: (source, target) =>
    `The VM loses its connection to the VMs on ${source} and reaches those on ${target} instead.`,
  nat: (source, target) =>
    `The VM can no longer be reached through ${source} (port forwards, its DHCP address, other VMs on ${source}); connections that it opened start again through ${target}.`,
  route: routed,
  open: routed,
};
