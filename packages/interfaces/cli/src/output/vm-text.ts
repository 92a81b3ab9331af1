/** VMs with the labels of the web pages. */
import {
  countText,
  managedFacts,
  pausedText,
  placementText,
  storageLockOf,
  tableLines,
  currentTaskText,
} from "@trunkline/model";
import type { DiskBacking, PowerState, VmDetails, VmObservation, VmPlacement, HostObservation } from "@trunkline/model";
import { ago, factLines, localTime, memory, percent, rate, size, unknown } from "./units.ts";
import { paragraphs } from "./lines.ts";
import type { Lines } from "./lines.ts";
import type { ListedVm } from "../access/current-state.ts";

const powerTexts: Readonly<Record<PowerState, string>> = {
  running: "running",
  paused: "paused",
  shutoff: "powered off",
  crashed: "crashed",
  other: "other",
};

function stateText(vm: ListedVm): string {
  const task = vm.activity?.task?.label.toLowerCase();
  const power = powerText(vm);
  return task === undefined || task === power ? power : `${power}, ${task}`;
}

function powerText({ power, reason, isLastSeen }: VmObservation): string {
  if (isLastSeen) return `${powerTexts[power]} (last known)`;
  // libvirt reports a VM as paused while it arrives on a host.
  if (power === "paused" && (reason === "migration" || reason === "postcopy")) return "migrating";
  return power === "paused" ? pausedText(reason) : powerTexts[power];
}

/** CPU use is the difference between two readings, and a command without a controller makes only one. */
export const noCpuUseText = "only a running controller measures CPU use: trunkline serve --detach";

export function vmListText(
  vms: readonly ListedVm[],
  now: string,
  { verbose = false, showsHost = true }: { readonly verbose?: boolean; readonly showsHost?: boolean },
): Lines {
  if (vms.length === 0) return "no VMs";
  const order = new Intl.Collator("en", { numeric: true });
  return tableLines(
    vms.toSorted((one, other) => order.compare(one.name, other.name)),
    [
      { title: "VM", value: ({ name }) => name },
      { title: "HOST", value: ({ host }) => host, isDetail: !showsHost },
      { title: "STATE", value: stateText },
      { title: "VCPUS", value: ({ vcpus }) => String(vcpus), isNumber: true },
      { title: "CPU", value: ({ cpuUsedRatio }) => percent(cpuUsedRatio), isNumber: true },
      { title: "MEMORY", value: ({ memoryMiB }) => memory(memoryMiB), isNumber: true },
      { title: "LAST CONTACT", value: ({ observedAt }) => ago(observedAt, now), isDetail: true },
      { title: "UUID", value: ({ id }) => id, isDetail: true },
    ],
    verbose,
  );
}

/** Returns one table, or none if the hosts have no containers. */
export function containerTable(hosts: readonly HostObservation[]): readonly Lines[] {
  const rows = containersOf(hosts);
  if (rows.length === 0) return [];
  return [
    tableLines(rows, [
      { title: "CONTAINER", value: ({ name }) => name },
      { title: "HOST", value: ({ host }) => host },
      { title: "STATE", value: ({ power }) => powerTexts[power] },
      { title: "MEMORY", value: ({ memoryMiB }) => memory(memoryMiB), isNumber: true },
    ]),
  ];
}

export const containersOf = (hosts: readonly HostObservation[]) =>
  hosts.flatMap(({ name: host, containers = [] }) => containers.map((container) => ({ ...container, host })));

export interface VmFacts {
  /** null: the host did not report them. */
  readonly details: VmDetails | null;
  readonly placement: VmPlacement | null;
}

export function vmText(vm: ListedVm, { details, placement }: VmFacts, verbose = false): Lines {
  const cpus = countText(vm.vcpus, "vCPU");
  const known = <T>(value: T | null | undefined, format: (value: T) => string): string | undefined =>
    value === null || value === undefined ? undefined : format(value);
  const hardware = [
    ["Machine", known(details, ({ machine, firmware }) => `${machine}, ${firmware}`)],
    ["CPU model", details?.cpuModel ?? undefined],
    ["MAC address", vm.macs.join(", ") || unknown],
    ["State reason", vm.reason],
  ] as const;
  const lines = factLines([
    ["Task", known(vm.activity?.task, (task) => `${currentTaskText(task)} (${task.id})`)],
    ["Placement", known(placement, (place) => `since ${localTime(place.at)}, ${placementText(place)}`)],
    ["Managed by", vm.manager],
    ...managedFacts(vm),
    ["IP address", details?.addresses.join(", ") || unknown],
    ["CPU", known(vm.cpuUsedRatio, (ratio) => `${percent(ratio)} of ${cpus}`) ?? cpus],
    ["Memory", `${known(vm.memoryInUseMiB, (used) => `${memory(used)} used of `) ?? ""}${memory(vm.memoryMiB)}`],
    ["Network in", known(vm.rxBps, rate)],
    ["Network out", known(vm.txBps, rate)],
    ["Guest OS", details?.guestSystem ?? undefined],
    ["Snapshots", known(details?.snapshotCount, String)],
    ["Autostart", known(details?.isAutostarted, (isOn) => (isOn ? "on" : "off"))],
    ["Transient", vm.persistent ? undefined : "the VM disappears when it stops"],
    ["UUID", vm.id],
    ...(verbose ? hardware : []),
  ]);
  const tables = details === null ? [] : [diskTable(details, verbose), nicTable(details)].flat();
  return paragraphs([[`${vm.name}: ${powerText(vm)} on ${vm.host}`, ...lines], ...tables]);
}

function diskTable({ disks }: VmDetails, verbose: boolean): readonly Lines[] {
  if (disks.length === 0) return [];
  const text = tableLines(disks, [
    { title: "DISK", value: ({ target }) => target },
    { title: "SIZE", value: ({ capacityBytes }) => size(capacityBytes), isNumber: true },
    { title: "ALLOCATED", value: ({ allocatedBytes }) => size(allocatedBytes), isNumber: true },
    { title: "FORMAT", value: ({ format, isReadOnly }) => (isReadOnly ? `${format}, read-only` : format) },
    { title: "LOCK", value: (disk) => storageLockOf(disk).lock },
    { title: "LOCATION", value: ({ backing }) => locationText(backing) },
  ]);
  const locks = verbose ? disks.map((disk) => `  lock of ${disk.target}: ${storageLockOf(disk).why}`) : [];
  return [[text, ...locks]];
}

function locationText(backing: DiskBacking): string {
  switch (backing.kind) {
    case "file":
    case "block":
      return backing.path;
    case "network":
      return `${backing.protocol}:${backing.name}`;
    case "volume":
      return `${backing.pool}/${backing.volume}`;
    case "empty":
      return "no medium";
  }
}

function nicTable({ nics }: VmDetails): readonly Lines[] {
  if (nics.length === 0) return [];
  return [
    tableLines(nics, [
      { title: "MAC", value: ({ mac }) => mac },
      { title: "NETWORK", value: ({ network, bridge, device }) => network ?? bridge ?? device ?? unknown },
      { title: "VLAN", value: ({ vlans }) => vlans.join(", ") || "untagged" },
      { title: "PORT", value: ({ port }) => port ?? unknown },
    ]),
  ];
}
