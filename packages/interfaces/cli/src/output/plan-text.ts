import { countText, memoryText, tableLines } from "@trunkline/model";
import type { EstateNetwork } from "@trunkline/importers";
import type { ClusterPlan, HostNetworks, PlacedVm, UnplacedVm } from "@trunkline/planning";
import { balanceText } from "./balance-text.ts";
import type { Lines } from "./lines.ts";

export function clusterPlanText(plan: ClusterPlan, nightRatio: number, showsPlacement: boolean): Lines {
  const { name, vms, balance, unplaced, standby, networks } = plan;
  const load =
    vms.unknownLoad === 0 ? "" : `; the load of ${vms.unknownLoad} is unknown, so all their vCPUs count as busy`;
  const namesOrNone = (hosts: readonly string[]): string => (hosts.length === 0 ? "none" : hosts.join(", "));
  const title =
    plan.isSingleHost === true
      ? `host ${name}, which is in no cluster:`
      : `${name === "" ? "hosts without a cluster" : `cluster ${name}`}: ${countText(balance.hosts.length, "host")},`;
  return [
    `${title} ${countText(vms.running, "running VM")}, ${vms.paused === 0 ? "" : `${vms.paused} paused, `}${vms.off} off${load}`,
    "",
    balanceText(balance, true),
    "",
    ...(showsPlacement && plan.placement.length > 0 ? [placementText(plan.placement), ""] : []),
    ...unplacedText(unplaced),
    "hosts that could be in standby:",
    `  always                     ${namesOrNone(standby.always)}`,
    `  at ${Math.round(nightRatio * 100)} % of the CPU demand  ${namesOrNone(standby.night)}`,
    "",
    networksText(networks),
  ];
}

function placementText(vms: readonly PlacedVm[]): Lines {
  return tableLines(vms, [
    { title: "NEW HOST", value: ({ host }) => host },
    { title: "VM", value: ({ name }) => name },
    { title: "VCPUS", value: ({ vcpus }) => String(vcpus), isNumber: true },
    { title: "MEMORY", value: ({ memoryMiB }) => memoryText(memoryMiB), isNumber: true },
  ]);
}

function unplacedText(vms: readonly UnplacedVm[]): readonly string[] {
  if (vms.length === 0) return [];
  const memoryMiB = vms.reduce((sum, vm) => sum + vm.memoryMiB, 0);
  const shown = vms
    .slice(0, shownVms)
    .map(({ name, why, memoryMiB: size }) => `  ${name} (${memoryText(size)}): ${why}`);
  const more = vms.length - shown.length;
  return [
    `${countText(vms.length, "running VM")} with ${memoryText(memoryMiB)} would not fit:`,
    ...shown,
    ...(more === 0 ? [] : [`  and ${more} more, see --json`]),
    "",
  ];
}

function networksText(hosts: readonly HostNetworks[]): Lines {
  const found = new Map<string, { readonly network: EstateNetwork; readonly hosts: string[] }>();
  for (const { host, networks } of hosts)
    for (const network of networks) {
      const key = `${network.name}\n${network.vlan}`;
      const known = found.get(key);
      if (known === undefined) found.set(key, { network, hosts: [host] });
      else known.hosts.push(host);
    }
  if (found.size === 0) return "the networks of the VMs are unknown";
  const rows = [...found.keys()].toSorted().flatMap((key) => found.get(key) ?? []);
  return tableLines(rows, [
    { title: "NETWORK", value: ({ network }) => network.name },
    {
      title: "VLAN",
      value: ({ network }) => (network.vlan === "" ? "–" : network.vlan === "0" ? "none" : network.vlan),
    },
    { title: "HOSTS", value: (row) => (row.hosts.length === hosts.length ? "all" : namesText(row.hosts)) },
  ]);
}

const namesText = (names: readonly string[]): string =>
  names.length <= shownHosts
    ? names.join(", ")
    : `${names.slice(0, shownHosts).join(", ")} and ${names.length - shownHosts} more`;

const shownHosts = 8;
const shownVms = 10;
