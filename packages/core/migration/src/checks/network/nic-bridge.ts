import { isCutOff, lastingMtu, untilNextBoot } from "@trunkline/fabric";
import { commandLine, renamedNic } from "@trunkline/model";
import type { CheckResult, VmNic } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { bridgeOfNic, isLocalLibvirtNetwork, lacksUplink, pathMtuOf } from "./nic-facts.ts";
import type { BridgeMake, HostBridge, HostNetworking, HostUplink } from "./nic-facts.ts";
import { nicUplinks, vlanByHook } from "./nic-uplinks.ts";
import { vlansOfNic } from "./vlan-uplinks.ts";

export function bridgeAttachment(facts: MoveFacts, nic: VmNic, name: string): readonly CheckResult[] {
  const { vm, source, target, targetNetworking } = facts;
  const rule = "bridge-present";
  const subject = `${target}/${name}`;
  const now = bridgeOfNic(nic, facts.sourceNetworking);
  const renamed = renamedNic(nic, facts.renames);
  const make = makeOf(renamed, renamed === nic ? now : undefined);
  const found = targetNetworking.bridges.filter((candidate) => candidate.name === name);
  const bridge = found.find((candidate) => make === undefined || candidate.make === make);
  if (bridge !== undefined)
    return [
      { rule, severity: "pass", subject, message: `${target} has the bridge ${name}` },
      ...sameNetwork(facts, nic, now, bridge),
      ...setByHook(facts, nic, now),
      ...mtuFits(facts, nic, now, bridge),
    ];
  const why = whyUnread(targetNetworking.unread, make);
  const [other] = found;
  if (other !== undefined)
    return [
      {
        rule,
        severity: "block",
        subject,
        message: `${name} on ${target} is ${makeNames[other.make]}, but ${vm.name} (${nic.mac}) needs ${makeNames[make ?? "linux"]}: libvirt would reject the VM`,
        fix: `use the same bridge type on both hosts for the network of ${name}`,
      },
    ];
  if (why !== undefined)
    return [
      {
        rule,
        severity: "unknown",
        subject,
        message: `it is unknown whether ${target} has the bridge ${name}: ${why}`,
        fix: showBridgeCommand(facts, name, make),
      },
    ];
  const uplinks = now?.uplinks ?? [];
  const like = uplinks.length === 0 ? "" : `, like ${uplinks.map(describe).join(" and ")} on ${source}`;
  return [
    {
      rule,
      severity: "block",
      subject,
      message: `${target} has no bridge ${name}, which ${vm.name} (${nic.mac}) is connected to; a new bridge also needs an uplink${like}`,
      fix: addBridge(facts, name, make ?? "linux"),
    },
  ];
}

/**
 * Returns whether the NIC needs a bridge of Linux or of Open vSwitch. For Open vSwitch, the VM's XML has a
 * `<virtualport>`. Otherwise, the target needs the same make as the source.
 */
const makeOf = ({ isOpenVSwitch }: VmNic, now: HostBridge | undefined): BridgeMake | undefined =>
  isOpenVSwitch === true ? "openvswitch" : now?.make;

const makeNames: Readonly<Record<BridgeMake, string>> = {
  linux: "a Linux bridge",
  openvswitch: "an Open vSwitch bridge",
};

/** A bridge that is not in the list may exist if the bridges of its make could not be listed. */
function whyUnread(unread: Readonly<Partial<Record<BridgeMake, string>>>, make: BridgeMake | undefined) {
  return make === undefined ? (unread.linux ?? unread.openvswitch) : unread[make];
}

const describe = ({ name, vlan }: HostUplink): string => (vlan === undefined ? name : `${name} (VLAN ${vlan})`);

function setByHook({ vm, source, target }: MoveFacts, nic: VmNic, now: HostBridge | undefined): readonly CheckResult[] {
  const vlan = now === undefined ? undefined : vlanByHook(nic, now);
  if (vlan === undefined) return [];
  return [
    {
      rule: "same-network",
      severity: "unknown",
      subject: `${vm.name}/${nic.mac}`,
      message: `the port of ${vm.name} on ${source} is in VLAN ${vlan}, which the VM's definition does not name: on ${target} it is in another VLAN unless a hook script sets it`,
      fix: `add <vlan><tag id='${vlan}'/></vlan> to the interface (libvirt 11 and later), or install the same hook script on ${target}`,
    },
  ];
}

/** Compares the tags with which the NIC's frames leave both hosts. Known switch ports and packets take precedence. */
function sameNetwork(
  facts: MoveFacts,
  nic: VmNic,
  now: HostBridge | undefined,
  then: HostBridge,
): readonly CheckResult[] {
  const { vm, source, target, vlanProofs } = facts;
  const rule = "same-network";
  const subject = `${target}/${then.name}`;
  if (now !== undefined && lacksUplink(now) && !isLocalLibvirtNetwork(nic, facts.sourceNetworking))
    return [
      {
        rule: "host-bound-network",
        severity: "warn",
        subject: `${vm.name}/${now.name}`,
        message: `${now.name} has no uplink on ${source}. The VM loses its connection to the other VMs of this bridge, unless they migrate too.`,
        fix: `migrate them to ${target} too, or connect ${vm.name} to a bridge that both hosts share`,
      },
    ];
  if (now?.uplinks === undefined || then.uplinks === undefined || lacksUplink(now)) return [];
  const onSource = now.uplinks.map(describe).join(", ");
  if (lacksUplink(then))
    return [
      {
        rule,
        severity: "block",
        subject,
        message: `${then.name} on ${target} has no uplink, but on ${source} it has ${onSource}: ${vm.name} would only reach VMs on ${target}`,
        fix: connectBridge(target, then),
      },
    ];
  if (now.make !== "linux" || then.make !== "linux") return [];
  const onTarget = then.uplinks.map(describe).join(", ");
  const [before, after] = [tagsOnCables(nic, facts.sourceNetworking), tagsOnCables(nic, facts.targetNetworking)];
  // vlan-trunked reports unknown and missing VLANs of a bridge.
  if (before === undefined || after === undefined) return [];
  const verdicts = vlansOfNic(facts, nic).map(({ uplinks }) => uplinks);
  if (verdicts.some(isCutOff)) return [];
  if (before === after)
    return [
      {
        rule,
        severity: "pass",
        subject,
        message: `${then.name} tags frames in the same way on both hosts, through ${onSource} and ${onTarget}`,
      },
    ];
  if (verdicts.every((verdict) => verdict?.unknown.length === 0))
    return [
      {
        rule,
        severity: "pass",
        subject,
        message: `frames leave ${source} ${before} and ${target} ${after}, and the switch ports put them into the same VLAN`,
      },
    ];
  const proof = vlanProofs.find((one) => one.mac === nic.mac);
  const isHeard = proof?.isHeard.known === true && proof.isHeard.value;
  return [
    {
      rule,
      severity: "warn",
      subject,
      message: `${then.name} is connected to ${onSource} on ${source} and to ${onTarget} on ${target}, where frames leave ${after} instead of ${before}${isHeard ? ", but packets arrive: a switch between them changes the tag" : ": these are two networks, unless a switch changes the tag"}`,
      fix: `compare them; on both hosts: ${commandLine`ip -d link show master ${then.name}`}`,
    },
  ];
}

/** Returns the tags as text. Undefined if they are unknown, or if the host sends no frame of one of the NIC's VLANs. */
export function tagsOnCables(nic: VmNic, networking: HostNetworking): string | undefined {
  const found = nicUplinks(nic, networking);
  if (found?.known !== true) return undefined;
  const byVlan = found.value.map(({ uplinks }) =>
    uplinks.flatMap(({ sends, outerVlan }) => {
      if (sends === undefined) return [];
      const tags = [outerVlan ?? 0, sends].filter((tag) => tag !== 0);
      return [tags.length === 0 ? "untagged" : `with tag ${tags.join(".")}`];
    }),
  );
  return byVlan.some((tags) => tags.length === 0) ? undefined : [...new Set(byVlan.flat())].sort().join(" and ");
}

function mtuFits(
  facts: MoveFacts,
  nic: VmNic,
  now: HostBridge | undefined,
  bridge: HostBridge,
): readonly CheckResult[] {
  const { vm, target } = facts;
  const rule = "bridge-mtu";
  const subject = `${target}/${bridge.name}`;
  // Frames that are too large for the source's bridge do not have to fit on the target.
  const sizes = [nic.mtu, now === undefined ? undefined : pathMtuOf(now)].filter((size) => size !== undefined);
  const need = sizes.length === 0 ? undefined : Math.min(...sizes);
  if (need === undefined) return [];
  const carried = pathMtuOf(bridge);
  if (carried === undefined)
    return [
      {
        rule,
        severity: "unknown",
        subject,
        message: `the MTU of ${bridge.name} on ${target} could not be read; ${vm.name} sends packets up to ${need} bytes`,
        fix: readMtu(target, bridge),
      },
    ];
  if (carried >= need)
    return [
      {
        rule,
        severity: "pass",
        subject,
        message: `${bridge.name} on ${target} has an MTU of ${carried} bytes, and ${need} are needed`,
      },
    ];
  return [
    {
      rule,
      severity: "block",
      subject,
      message: `${bridge.name} on ${target} has an MTU of ${carried} bytes, but ${vm.name} sends packets up to ${need} bytes`,
      fix: widenBridge(target, bridge, need),
    },
  ];
}

/**
 * Commands that repair bridges, for Linux and Open vSwitch. No command removes anything. The uplink is only described
 * in words, because a card that joins a bridge loses the host's own address.
 */
function addBridge(facts: MoveFacts, name: string, make: BridgeMake): string {
  const { target, targetNetworking } = facts;
  if (make === "linux")
    return `on ${target}: ${commandLine`ip link add name ${name} type bridge`} && ${commandLine`ip link set dev ${name} up`}; then connect its uplink, and add both to the network configuration of the host, or they last only until the next boot`;
  // The new bridge uses the datapath of its neighbours, because the default (the kernel) may be missing.
  const datapath = targetNetworking.bridges.find(({ datapathType }) => datapathType !== undefined)?.datapathType;
  const likeThem = datapath === undefined ? [] : ["--", "set", "bridge", name, `datapath_type=${datapath}`];
  return `${ovsVsctl(facts)} ${commandLine(["add-br", name, ...likeThem])}`;
}

function showBridgeCommand(facts: MoveFacts, name: string, make: BridgeMake | undefined): string {
  return make === "openvswitch"
    ? `on ${facts.target}: ${commandLine`ovs-vsctl br-exists ${name}`}`
    : `on ${facts.target}: ${commandLine`ip -d link show dev ${name}`}`;
}

function connectBridge(target: string, { name, make }: HostBridge): string {
  return make === "linux"
    ? `on ${target}, add the device that leads to the network to ${name}: ${commandLine`ip link set dev DEVICE master ${name}`}; first move any IP address of DEVICE to ${name}; ${untilNextBoot("make DEVICE a port of the bridge in NetworkManager, netplan or ifupdown")}`
    : `on ${target}, add the device that leads to the network: ${commandLine`ovs-vsctl add-port ${name} DEVICE`}; first move any IP address of DEVICE to ${name}`;
}

function readMtu(target: string, { name, make }: HostBridge): string {
  return make === "linux"
    ? `on ${target}: ${commandLine`ip link show dev ${name}`}`
    : `on ${target}: ${commandLine`ovs-vsctl get interface ${name} mtu`}`;
}

/** Changes the uplinks first, because a Linux bridge has the smallest MTU of its ports (br_mtu_auto_adjust). */
function widenBridge(target: string, { name, make, mtu, uplinks = [] }: HostBridge, need: number): string {
  const narrow = uplinks.filter((uplink) => uplink.mtu !== undefined && uplink.mtu < need);
  const steps = narrow.map((uplink) => commandLine`ip link set dev ${uplink.name} mtu ${need}`);
  if (mtu === undefined || mtu < need)
    steps.push(
      make === "linux"
        ? commandLine`ip link set dev ${name} mtu ${need}`
        : commandLine`ovs-vsctl set interface ${name} mtu_request=${need}`,
    );
  const remark = make === "linux" || narrow.length > 0 ? `; ${lastingMtu(need)}` : "";
  return `on ${target}: ${steps.join(" && ")}${remark}${narrow.length === 0 ? "" : "; the connected switch port needs the same MTU"}`;
}

function ovsVsctl({ fabric, target }: MoveFacts): string {
  const database = fabric.devices.find((device) => device.name === target)?.ovsdb;
  return database === undefined ? `on ${target}: ovs-vsctl` : commandLine`ovs-vsctl --db=${database}`;
}
