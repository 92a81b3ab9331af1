/**
 * Checks whether each NIC of a managed VM works on a host: the network exists there, and `judgeNic` finds
 * no fault. Every connected NIC gets a result, so a NIC that is not understood never passes silently.
 */
import { commandLine, defined, managerProductNames, remembered } from "@trunkline/model";
import type {
  CheckResult,
  CheckRule,
  HostName,
  ManagedHost,
  ManagedNetwork,
  ManagedVm,
  ManagerReading,
  Severity,
} from "@trunkline/model";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { networkVlan } from "../fabric.ts";
import { judgeNic } from "../connection/judge-nic.ts";
import { doubtText, faultText } from "../findings/nic-texts.ts";
import type { NicPlace } from "../layer-two/nic-exits.ts";
import { repairText } from "../findings/repair/repair-text.ts";
import { guestVlanResults } from "./guest-vlans.ts";
import { settingResults } from "./network-settings.ts";
import { activeUplinks, doubtAbout, hasUplinks, isInternal, networkNamed, nicKey, vlansOfNic } from "./nic-places.ts";
import type { NicResult, Question } from "./nic-question.ts";

const tables = memoTable<Map<string, readonly NicResult[]>>("checks of managed NICs");

/**
 * @param index of the fabric that `withManagedCluster` has made of the reading.
 * @param target the VM's own host judges the present state. To judge a migration that has ended, set `vm.host` to the
 * previous host: only that host shows the VLAN of a NIC without a tag.
 * @param withGuestVlans also compares all VLANs that the guest may tag itself. This takes longer, and never blocks.
 */
export function managedNicChecks(
  index: FabricIndex,
  reading: ManagerReading,
  vm: ManagedVm,
  target: HostName,
  withGuestVlans = false,
): readonly CheckResult[] {
  const [from, to] = [vm.host, target].map((name) => reading.hosts.find((host) => host.name === name));
  const unknown = (message: string): CheckResult => ({
    rule: "vlan-trunked",
    severity: "unknown",
    subject: vm.name,
    message,
  });
  if (from === undefined || to === undefined)
    return [unknown(`${managerProductNames[reading.product]} does not list ${from === undefined ? vm.host : target}`)];
  const table = index.remember(tables, reading, () => new Map<string, readonly NicResult[]>());
  const results = vm.nics.flatMap((nic) => {
    if (!nic.isConnected && (from === to || networkNamed(from, nic.network) === undefined)) return [];
    const key = [vm.host, target, nicKey(nic), withGuestVlans].join("\u0000");
    const question = { index, reading, source: from, target: to, nic };
    const found = remembered(table, key, () => [
      ...withDoubt(question, nicResults(question)),
      ...settingResults(question),
      ...(withGuestVlans ? guestVlanResults(question) : []),
    ]);
    return found.map(({ message, ...result }): CheckResult => {
      // Both managers need the network itself also for a disconnected NIC.
      const isHarmless =
        !nic.isConnected && result.severity === "block" && !["bridge-present", "node-address"].includes(result.rule);
      if (!isHarmless) return { ...result, message: message(vm.name) };
      return { ...result, severity: "warn", message: `${message(vm.name)}, once ${nic.name} is connected` };
    });
  });
  const unread = vm.nicsUnknown === undefined ? [] : [unknown(`the NICs of ${vm.name} are unknown: ${vm.nicsUnknown}`)];
  return [
    ...unread,
    ...new Map(results.map((result) => [`${result.rule} ${result.subject} ${result.message}`, result])).values(),
  ];
}

/** A doubt ends a pass, but never a block. */
function withDoubt({ target, nic }: Question, results: readonly NicResult[]): readonly NicResult[] {
  const why = doubtAbout(target, nic);
  if (why === undefined) return results;
  const message = (vm: string): string => `it is unknown whether the network reaches ${vm} on ${target.name}: ${why}`;
  return results.map((result) => {
    const { rule, severity, subject } = result;
    const isOpen = severity === "pass" || (severity === "unknown" && subject.startsWith(`${target.name}/`));
    return isOpen && rule.startsWith("vlan-") ? { rule, severity: "unknown", subject, message } : result;
  });
}

function nicResults(question: Question): readonly NicResult[] {
  const { index, reading, source, target, nic } = question;
  const subject = nic.network === "" ? target.name : `${target.name}/${nic.network}`;
  const unknown = (why: string, rule: CheckRule = "vlan-trunked"): NicResult => ({
    rule,
    severity: "unknown",
    subject,
    message: (vm) => `it is unknown whether the network reaches ${vm} on ${target.name}: ${why}`,
  });
  if (nic.unknown !== undefined) return [unknown(nic.unknown)];
  const uncertainty = target.network.unknown;
  if (uncertainty !== undefined) return [unknown(uncertainty, "bridge-present"), unknown(uncertainty)];
  const [before, network] = [networkNamed(source, nic.network), networkNamed(target, nic.network)];
  const noun = nounOf(network ?? before);
  // A VM cannot run without its network, so the manager's list is incomplete.
  if (network === undefined && before === undefined)
    return [unknown(`${managerProductNames[reading.product]} does not list ${nic.network} on ${source.name}`)];
  if (network === undefined)
    return [
      {
        rule: "bridge-present",
        severity: "block",
        subject,
        message: (vm) => `${target.name} has no ${noun} ${nic.network}, which ${vm} uses`,
        fix: creationText(target.name, nic.network, before),
      },
    ];
  if (network.unknown !== undefined) return [unknown(network.unknown)];
  const present: NicResult = {
    rule: "bridge-present",
    severity: "pass",
    subject,
    message: () => `${target.name} has the ${noun} ${network.name}`,
  };
  const results = [present, ...mtuResults(question, before, network)];
  if (isInternal(reading, network.name)) return [...results, internalResult(question, subject)];
  const { vlans, unknown: why } = vlansOfNic(index, reading, source, nic);
  if (vlans.length === 0 && !hasUplinks(network)) return [...results, withoutUplink(question, before, subject)];
  const changed = vlans.length === 0 ? changedTag(question, before, network) : undefined;
  if (changed !== undefined) return [...results, changed];
  return [
    ...results,
    ...vlans.flatMap(({ place, vlan }) => vlanResults(question, network, place, vlan)),
    ...(why === undefined ? [] : [unknown(why)]),
  ];
}

function vlanResults(question: Question, network: ManagedNetwork, nic: NicPlace, vlan: number): readonly NicResult[] {
  const { index, source, target } = question;
  const isMove = source !== target;
  const rule = "vlan-trunked";
  const subject = `${target.name}/${network.name}`;
  const before = networkNamed(source, network.name);
  // Two tags are different segments, unless the fabric gives one segment a number for each site.
  const [segment] = index.segmentsOfVlan(vlan, source.name);
  const wanted = (segment && index.vlanOf(segment.name, target.name)) ?? vlan;
  const changed = isTag(network.vlan) && network.vlan !== wanted ? changedTag(question, before, network) : undefined;
  if (changed !== undefined) return [changed];
  const verdict = judgeNic(index, { nic, vlan: segment?.name ?? vlan, source: source.name, target: target.name });
  if (!hasUplinks(network) && verdict.after.uplinks === undefined) return [withoutUplink(question, before, subject)];
  const faults = verdict.faults.map((fault): NicResult => {
    const { subject: port, problem, isStandby, repair, advice } = faultText(index, fault);
    const effect = isMove || isStandby ? fault.effect : "cuts-off";
    const state = isMove || isStandby ? "would be" : "is";
    const remark = {
      "cuts-off": "",
      standby: " when the standby uplink takes over",
      "no-worse": `, as on ${source.name}`,
      rescue: " only from machines that are cut off themselves",
      renumbered: ` from VLAN ${vlan}, and be in the VLAN of its tag`,
    }[effect];
    return {
      rule,
      severity: effect === "cuts-off" ? "block" : "warn",
      subject: port,
      message: (vm) => `${problem}; ${vm} ${state} cut off on ${target.name}${remark}`,
      ...defined({ fix: repair.length > 0 ? repairText(index, repair) : advice }),
    };
  });
  if (verdict.after.faults.some(({ isStandby }) => !isStandby)) return faults;
  const { doubts } = verdict;
  if (doubts.length === 0) {
    const restsOn = basisText(target, network);
    const message = (): string =>
      `the uplinks of ${network.name} on ${target.name} and their switch ports carry VLAN ${wanted}${restsOn === undefined ? "" : `; ${restsOn}`}`;
    return [{ rule, severity: "pass", subject, message, ...defined({ restsOn }) }, ...faults];
  }
  if (isHeard(target, network, wanted)) {
    const message = (): string =>
      `all active uplinks of ${network.name} on ${target.name} receive frames of VLAN ${wanted}`;
    return [{ rule: "vlan-heard", severity: "pass", subject, message }, ...faults];
  }
  const uncertainties = doubts
    .map((doubt) => doubtText(index, doubt))
    .map(({ subject: port = subject, why, advice }): NicResult => ({
      rule,
      severity: "unknown",
      subject: port,
      message: (vm) => `it is unknown whether VLAN ${wanted} reaches ${vm} on ${target.name}: ${why}`,
      ...defined({ fix: advice }),
    }));
  return [...uncertainties, ...faults];
}

/** Says what a pass rests on, because the API of Proxmox VE shows only a part of a node's state. */
function basisText(host: ManagedHost, network: ManagedNetwork): string | undefined {
  const bases = activeUplinks(host, network).flatMap(({ basis }) => basis ?? []);
  if (bases.length === 0) return undefined;
  const source = bases.every((basis) => basis === "kernel")
    ? "the kernel's VLANs were read"
    : "only the file was read (/etc/network/interfaces), which may not be loaded";
  return `${source}, and the link state is not known`;
}

const isTag = (vlan: number): boolean => vlan !== networkVlan.untagged && vlan !== networkVlan.all;

function isHeard(host: ManagedHost, network: ManagedNetwork, vlan: number): boolean {
  const cards = activeUplinks(host, network);
  const isTagged = network.vlan === vlan || network.trunks?.includes(vlan) === true;
  return (
    isTagged &&
    cards.length > 0 &&
    cards.every(({ heardVlans = [], health }) => heardVlans.includes(vlan) || health?.trunked.includes(vlan) === true)
  );
}

/** Both managers compare only the names of networks. */
function changedTag(
  { source, target }: Question,
  before: ManagedNetwork | undefined,
  network: ManagedNetwork,
): NicResult | undefined {
  if (before === undefined || before.unknown !== undefined || before.vlan === network.vlan) return undefined;
  const text = (vlan: number): string =>
    isTag(vlan) ? `VLAN ${vlan}` : vlan === networkVlan.all ? "a trunk" : "untagged";
  const advice = `make ${network.name} on ${target.name} ${text(before.vlan)}`;
  return {
    rule: "vlan-trunked",
    severity: "block",
    subject: `${target.name}/${network.name}`,
    message: (vm) =>
      `${network.name} is ${text(before.vlan)} on ${source.name} but ${text(network.vlan)} on ${target.name}; ${vm} would be in another network`,
    fix: network.kind === "port-group" ? `on ${target.name}: ${vlanCommand(before)}` : advice,
  };
}

function internalResult({ source, target, nic }: Question, subject: string): NicResult {
  const fact = `${nic.network} has no uplink on any host`;
  if (source === target) return { rule: "vlan-trunked", severity: "pass", subject, message: () => fact };
  return {
    rule: "vlan-trunked",
    severity: "warn",
    subject,
    message: (vm) => `${fact}, so ${vm} would no longer reach the VMs that stay on ${source.name} through it`,
    fix: `migrate the VMs of ${nic.network} together, or connect it to an uplink`,
  };
}

function withoutUplink(
  { source, target, nic }: Question,
  before: ManagedNetwork | undefined,
  subject: string,
): NicResult {
  const isNoWorse = source !== target && before !== undefined && before.unknown === undefined && !hasUplinks(before);
  const state = source === target ? "is" : "would be";
  return {
    rule: "vlan-trunked",
    severity: isNoWorse ? "warn" : "block",
    subject,
    message: (vm) => `${nic.network} on ${target.name} has no uplink; ${vm} ${state} cut off`,
    fix: `connect ${nic.network} on ${target.name} to an uplink`,
  };
}

/** A guest of Proxmox VE may take its MTU from the bridge. A guest of vSphere keeps 1,500 bytes unless it is set. */
function mtuResults(
  { reading, source, target }: Question,
  before: ManagedNetwork | undefined,
  network: ManagedNetwork,
): readonly NicResult[] {
  const [need, mtu] = [before?.mtu, network.mtu];
  if (source === target || need === undefined || mtu === undefined) return [];
  const tooSmall: Severity = reading.product === "proxmox" ? "block" : "warn";
  return [
    {
      rule: "bridge-mtu",
      severity: mtu >= need ? "pass" : tooSmall,
      subject: `${target.name}/${network.name}`,
      message: (vm) =>
        `${network.name} on ${target.name} has an MTU of ${mtu} bytes, and ${vm} can send packets up to ${need} bytes`,
      ...(mtu < need && { fix: mtuText(target.name, network, need) }),
    },
  ];
}

function mtuText(host: string, network: ManagedNetwork, mtu: number): string {
  if (network.kind === "port-group")
    return `on ${host}: ${commandLine`esxcli network vswitch standard set --vswitch-name=${network.switch} --mtu=${mtu}`}`;
  if (network.kind === "distributed-port-group")
    return `set the MTU of the distributed switch ${network.switch} to ${mtu}`;
  return `on ${host}, set "mtu ${mtu}" for ${network.switch} and its ports in /etc/network/interfaces, then run: ifreload -a`;
}

function nounOf(network: ManagedNetwork | undefined): string {
  if (network === undefined) return "network";
  if (network.kind === "vnet") return "VNet";
  return network.kind === "port-group" || network.kind === "distributed-port-group" ? "port group" : "bridge";
}

const vlanCommand = (network: ManagedNetwork): string =>
  commandLine`esxcli network vswitch standard portgroup set --portgroup-name=${network.name} --vlan-id=${network.vlan}`;

function creationText(host: string, name: string, model: ManagedNetwork | undefined): string {
  if (model === undefined) return `create ${name} on ${host}`;
  switch (model.kind) {
    case "port-group":
      return `on ${host}: ${commandLine`esxcli network vswitch standard portgroup add --portgroup-name=${model.name} --vswitch-name=${model.switch}`} && ${vlanCommand(model)}`;
    case "distributed-port-group":
      return `add ${host} to the distributed switch ${model.switch}`;
    case "vnet":
      return `add ${host} to the nodes of the SDN zone of ${name}, and apply the SDN configuration`;
    case "linux-bridge":
    case "open-vswitch":
      return `create the bridge ${name} on ${host} under System > Network, and apply the configuration`;
  }
}
