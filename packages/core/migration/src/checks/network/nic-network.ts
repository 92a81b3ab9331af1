import { commandLine, renamedNic } from "@trunkline/model";
import type { CheckResult, NetworkForward, VirtualNetwork, VmDescription, VmNic } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { bridgeAttachment, tagsOnCables } from "./nic-bridge.ts";
import { macvtapAttachment } from "./nic-device.ts";
import { currentVlans, networkOfNic, vlansOn, withVlans } from "./nic-facts.ts";
import { isProvenSame } from "./network-mapping.ts";

export function networkAttachment(facts: MoveFacts, nic: VmNic, name: string): readonly CheckResult[] {
  const { vm, source, target } = facts;
  const { networks } = facts.targetNetworking;
  const about = { rule: "network-present", subject: `${target}/${name}` } as const;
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
  const now = networkOfNic(nic, facts.sourceNetworking);
  const results: CheckResult[] = [
    { ...about, severity: "pass", message: `${target} has the libvirt network ${name}, and it is active` },
    ...sameKind(facts, now, network),
    ...sameVlans(facts, nic, network),
    ...lostConnections(facts, now, network),
  ];
  // libvirt may choose any card of the network.
  if (network.forward === "macvtap")
    return [...results, ...(network.devices ?? []).flatMap((device) => macvtapAttachment(facts, nic, device))];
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

/** Returns the VM with the VLANs that its tagged NICs get on the target. */
export function withTargetVlans({ vm, targetNetworking }: MoveFacts): VmDescription {
  const nics = vm.nics.map((nic) => {
    const vlans = vlansOn(nic, targetNetworking);
    // The fabric knows the VLANs that a renamed NIC gets.
    const isRenamed = renamedNic(nic, targetNetworking.renames) !== nic;
    return isRenamed || vlans.length === 0 || nic.vlans.length === 0 ? nic : withVlans(nic, vlans);
  });
  return { ...vm, nics };
}

/** libvirt chooses the VLANs again on the target, and ignores a port group that it does not find (networkAllocatePort). */
function sameVlans(facts: MoveFacts, nic: VmNic, { name, portGroups = [] }: VirtualNetwork): readonly CheckResult[] {
  const { vm, source, target, sourceNetworking, targetNetworking, vlanProofs } = facts;
  const { portGroup, mac } = renamedNic(nic, facts.renames);
  const subject = [target, name, portGroup ?? []].flat().join("/");
  const fix = `on ${target}: ${commandLine`virsh net-edit ${name}`}; on ${source}, ${commandLine`virsh net-dumpxml ${name}`} shows what it should be`;
  if (portGroup !== undefined && !portGroups.some((group) => group.name === portGroup)) {
    const message = `the libvirt network ${name} on ${target} has no port group ${portGroup}: ${vm.name} would lose the VLAN of this port group`;
    return [{ rule: "network-present", severity: "block", subject, message, fix }];
  }
  // `network-mapping` judges by packets.
  if (isProvenSame(facts, nic) && nic.vlans.length <= 1) return [];
  const [before, after] = [currentVlans(nic, sourceNetworking), vlansOn(nic, targetNetworking)];
  if (before === undefined || vlansText(before) === vlansText(after)) return [];
  // A bridge on a VLAN device, or a switch port, may add the tag that libvirt sets on the other host.
  if (before.length === 0 || after.length === 0) {
    const tags = tagsOnCables(withVlans(nic, before), sourceNetworking);
    const proof = vlanProofs.find((one) => one.mac === mac)?.isHeard;
    const isHeard = proof?.known === true && proof.value && before.length + after.length === 1;
    if (isHeard || (tags !== undefined && tags === tagsOnCables(nic, targetNetworking))) return [];
  }
  const message = `the libvirt network ${name} gives ${vm.name} (${mac}) ${vlansText(before)} on ${source} but ${vlansText(after)} on ${target}`;
  return [{ rule: "same-network", severity: "block", subject, message, fix }];
}

const vlansText = (vlans: readonly number[]): string =>
  vlans.length === 0 ? "no VLAN" : `VLAN ${vlans.toSorted((one, other) => one - other).join(", ")}`;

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
