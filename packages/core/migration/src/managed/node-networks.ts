/** Finds the networks of the guests of Proxmox VE, and adds their packet tests to the checks of a NIC. Pure. */
import { isInternal, managedNicChecks, tagsOfNic } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import { defined, holdsMemory } from "@trunkline/model";
import type { CheckResult, HostName, ManagedNic, ManagedVm, ManagerReading } from "@trunkline/model";
import type { NetworkTest } from "../matrix/observations.ts";
import type { TestedNetwork } from "../matrix/used-networks.ts";

/** A bridge or VNet with at most one VLAN. */
export interface NodeNetwork extends TestedNetwork {
  readonly name: string;
  readonly tag: number | undefined;
}

/** Returns what packets have shown about a network on a node, for a guest that now runs on `from`. */
export type NodeTests = (
  network: string,
  host: HostName,
  from: HostName,
) => Pick<NetworkTest, "state" | "message" | "fix">;

/** Leaves out the NICs whose frames do not reach a switch through a bridge. */
export function networksOfNodeNic(reading: ManagerReading, nic: ManagedNic): readonly Omit<NodeNetwork, "users">[] {
  const { network: name } = nic;
  if (!nic.isConnected || nic.unknown !== undefined) return [];
  const isListed = reading.hosts.some(({ network }) => network.networks.some((one) => one.name === name));
  if (isListed && isInternal(reading, name)) return [];
  const id = `cluster ${reading.cluster} ${name}`;
  return tagsOfNic(nic).tags.map((tag) =>
    tag === undefined
      ? { id, label: name, name, tag }
      : { id: `${id} ${tag}`, label: `${name} (VLAN ${tag})`, name, tag },
  );
}

/** True if the tests of its networks say everything about the NIC. */
export const isTestable = (reading: ManagerReading, nic: ManagedNic): boolean =>
  networksOfNodeNic(reading, nic).length > 0 && tagsOfNic(nic).isListed && nic.doubt === undefined;

/** Returns the networks of the VMs and containers that run. */
export function nodeNetworks(reading: ManagerReading): readonly NodeNetwork[] {
  const uses = reading.vms
    .filter((vm) => holdsMemory(vm) || vm.wasRunning === true)
    .flatMap((vm) => vm.nics.flatMap((nic) => networksOfNodeNic(reading, nic).map((network) => ({ network, vm }))));
  return [...Map.groupBy(uses, ({ network }) => network.id).values()]
    .flatMap((alike) => {
      const users = [...new Set(alike.map(({ vm }) => vm))].map((vm) => ({ vm, host: vm.host }));
      return alike.slice(0, 1).map(({ network }) => ({ ...network, users }));
    })
    .toSorted((one, other) => one.label.localeCompare(other.label, "en", { numeric: true }));
}

export interface CheckedCluster {
  /** Of the fabric that contains the cluster. */
  readonly index: FabricIndex;
  readonly reading: ManagerReading;
  /** Absent: the cluster has no ssh login. */
  readonly tests?: NodeTests | undefined;
}

/** Like `managedNicChecks`. Packets settle what the settings leave open, but never lift a block. */
export function checkManagedNics(
  { index, reading, tests }: CheckedCluster,
  vm: ManagedVm,
  target: HostName,
  withGuestVlans = false,
): readonly CheckResult[] {
  const bySettings = (nics: ManagedVm["nics"]): readonly CheckResult[] =>
    managedNicChecks(index, reading, { ...vm, nics }, target, withGuestVlans);
  if (tests === undefined) return bySettings(vm.nics);
  const ofVm = bySettings([]);
  const results = vm.nics.flatMap((nic) => {
    const found = networksOfNodeNic(reading, nic).map(({ id, label }) =>
      packetCheck(tests(id, target, vm.host), vm, label, target),
    );
    const read = bySettings([nic]).filter((check) => !ofVm.some(({ message }) => message === check.message));
    return withPackets(read, found, isTestable(reading, nic));
  });
  return [...ofVm, ...new Map(results.map((one) => [`${one.rule} ${one.subject} ${one.message}`, one])).values()];
}

function withPackets(
  read: readonly CheckResult[],
  found: readonly CheckResult[],
  isWhole: boolean,
): readonly CheckResult[] {
  const isOpen = ({ rule, severity }: CheckResult): boolean =>
    severity === "unknown" && (rule === "vlan-trunked" || rule === "bridge-present");
  const [lost = [], untested = []] = ["block", "unknown"].map((one) =>
    found.filter(({ severity }) => severity === one),
  );
  // The settings name the cause more exactly.
  if (read.some(({ rule, severity }) => severity === "block" && ["vlan-trunked", "bridge-present"].includes(rule)))
    return read;
  if (lost.length > 0)
    return [
      ...lost,
      ...read.filter((one) => !isOpen(one) && !(one.rule === "vlan-trunked" && one.severity === "pass")),
    ];
  if (untested.length > 0) return read.some(isOpen) ? [...untested, ...read] : read;
  return [...found, ...read.filter((one) => !isWhole || !(isOpen(one) || one.restsOn !== undefined))];
}

function packetCheck(
  { state, message, fix }: ReturnType<NodeTests>,
  vm: ManagedVm,
  label: string,
  target: HostName,
): CheckResult {
  const about = { rule: "vlan-heard", subject: `${target}/${label}` } as const;
  if (state === "ok") return { ...about, severity: "pass", message: `${label} reaches ${target}: ${message}` };
  const [severity, text] =
    state === "missing"
      ? ([
          "block",
          `${label} does not reach ${target}: ${message}; ${vm.name} ${vm.host === target ? "is" : "would be"} cut off`,
        ] as const)
      : (["unknown", `it is unknown whether ${label} reaches ${target}: ${message}`] as const);
  return { ...about, severity, message: text, ...defined({ fix }) };
}
