import { lastingMtu, untilNextBoot } from "@trunkline/fabric";
import { commandLine } from "@trunkline/model";
import type { CheckResult, VmNic } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";

export function deviceAttachment(facts: MoveFacts, nic: VmNic): readonly CheckResult[] {
  return nic.kind === "hostdev" ? [passedThrough(facts, nic)] : macvtapAttachment(facts, nic);
}

/** @param device the card on the target. */
export function macvtapAttachment(facts: MoveFacts, nic: VmNic, device = nic.device): readonly CheckResult[] {
  const { mac, mtu, network } = nic;
  const { vm, source, target, targetNetworking } = facts;
  const rule = "nic-device";
  if (device === undefined)
    return [
      {
        rule,
        severity: "unknown",
        subject: `${vm.name}/${mac}`,
        message: "the device below its macvtap interface is unknown",
      },
    ];
  const subject = `${target}/${device}`;
  const { devices } = targetNetworking;
  if (!devices.known)
    return [
      {
        rule,
        severity: "unknown",
        subject,
        message: `it is unknown whether ${target} has the network device ${device}: ${devices.why}`,
        fix: `on ${target}: ${commandLine`ip link show dev ${device}`}`,
      },
    ];
  const found = devices.value.find(({ name }) => name === device);
  if (found === undefined)
    return [
      {
        rule,
        severity: "block",
        subject,
        message: `${target} has no network device ${device}, which the macvtap interface of ${vm.name} (${mac}) uses`,
        fix:
          network === undefined
            ? addDevice(facts, device)
            : `name a card of ${target} in the libvirt network; on ${target}: ${commandLine`virsh net-edit ${network}`}`,
      },
    ];
  const before = facts.sourceNetworking.devices;
  const need = mtu ?? (before.known ? before.value.find(({ name }) => name === nic.device)?.mtu : undefined);
  const results: CheckResult[] = [
    { rule, severity: "pass", subject, message: `${target} has the network device ${device}, like ${source}` },
  ];
  if (need === undefined || found.mtu === undefined) return results;
  const isEnough = found.mtu >= need;
  results.push({
    rule: "bridge-mtu",
    severity: isEnough ? "pass" : "block",
    subject,
    message: `${device} on ${target} has an MTU of ${found.mtu} bytes, ${isEnough ? "and" : "but"} ${vm.name} sends packets up to ${need} bytes`,
    ...(isEnough
      ? {}
      : { fix: `on ${target}: ${commandLine`ip link set dev ${device} mtu ${need}`}; ${lastingMtu(need)}` }),
  });
  return results;
}

/** A missing VLAN device can be created. If the card has another name, the VM needs a libvirt network. */
function addDevice({ source, target, sourceNetworking }: MoveFacts, device: string): string {
  const { devices } = sourceNetworking;
  const vlan = devices.known ? devices.value.find(({ name }) => name === device)?.vlan : undefined;
  if (vlan !== undefined)
    return `on ${target}, with the network card CARD that leads to the same switches: ${commandLine`ip link add link CARD name ${device} type vlan id ${vlan}`} && ${commandLine`ip link set dev ${device} up`}; ${untilNextBoot(`a connection of type vlan (NetworkManager), or an entry in vlans (netplan), with id ${vlan}`)}`;
  return `with the VM off, connect it to a libvirt network with forward mode bridge that names the network card of each host: ${device} on ${source}, another name on ${target}`;
}

/**
 * QEMU 4.2 and later unplugs a card that has a partner (`failover`) and plugs in the target's card. Other cards
 * cannot move.
 */
function passedThrough({ vm, source, target }: MoveFacts, { mac, hasFailover }: VmNic): CheckResult {
  const rule = "nic-device";
  const subject = `${vm.name}/${mac}`;
  if (hasFailover === true)
    return {
      rule,
      severity: "unknown",
      subject,
      message: `its partner NIC takes over during the migration; ${target} needs a free network card at the same PCI address, or a libvirt network with a pool of cards`,
      fix: `on ${target}: virsh nodedev-list --cap pci`,
    };
  return {
    rule,
    severity: "block",
    subject,
    message: `a network card of ${source} is passed through to ${vm.name} without a partner NIC (<teaming>) that takes over during the migration, so the VM cannot migrate`,
    fix: `with the VM off, add a virtio NIC as its persistent partner; on ${source}: ${commandLine`virsh edit ${vm.name}`}`,
  };
}
