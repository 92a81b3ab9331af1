/** Hosts with the labels of the web pages. */
import {
  countText,
  managerProductNames,
  memoryAssignedRatio,
  memoryLeftMiB,
  memoryUsedRatio,
  tableLines,
  versionText,
} from "@trunkline/model";
import type { HostObservation, Snapshot, StandbyPhase } from "@trunkline/model";
import { whyHeld } from "@trunkline/scheduler";
import { standbyPhaseText } from "./power-text.ts";
import { ago, factLines, localTime, memory, percent, unknown } from "./units.ts";
import type { Lines } from "./lines.ts";

export interface HostStates {
  readonly snapshot: Snapshot;
  /** Hosts that do not answer because of standby. */
  readonly phases: ReadonlyMap<string, StandbyPhase>;
}

function stateText({ name, reach, manager, maintenance, quarantine }: HostObservation, { phases }: HostStates): string {
  const phase = phases.get(name);
  if (phase !== undefined) return standbyPhaseText(phase);
  if (manager?.silentSince !== undefined) return "data is old";
  if (reach.kind !== "up") return reach.kind === "unreachable" ? "unreachable" : "connecting";
  if (maintenance !== "no") return maintenance === "in" ? "maintenance mode" : "evacuating";
  return quarantine === undefined ? "connected" : "quarantined";
}

/** Managers do not report these versions. */
const versionOf = ({ figures, manager }: HostObservation, field: "libvirtVersion" | "hypervisorVersion"): string =>
  figures === null || manager !== undefined ? unknown : versionText(figures[field]);

export function hostListText(states: HostStates, verbose = false): Lines {
  const { hosts, vms, takenAt } = states.snapshot;
  if (hosts.length === 0) return "there are no hosts yet; add one with: trunkline host add HOST";
  const counts = new Map<string, number>();
  for (const { host } of vms) counts.set(host, (counts.get(host) ?? 0) + 1);
  const countOf = ({ name, figures }: HostObservation): string =>
    figures === null ? unknown : String(counts.get(name) ?? 0);
  return tableLines(
    hosts,
    [
      { title: "HOST", value: ({ name }) => name },
      { title: "STATE", value: (host) => stateText(host, states) },
      { title: "VMS", value: countOf, isNumber: true },
      { title: "CPU", value: ({ figures }) => percent(figures?.cpuUsedRatio), isNumber: true },
      { title: "MEMORY", value: ({ figures }) => memory(figures?.memoryMiB), isNumber: true },
      { title: "USED", value: (host) => percent(memoryUsedRatio(host)), isNumber: true },
      { title: "ASSIGNED", value: (host) => percent(memoryAssignedRatio(host)), isNumber: true },
      { title: "FREE FOR VMS", value: (host) => memory(memoryLeftMiB(host)), isNumber: true },
      { title: "LAST CONTACT", value: ({ observedAt }) => ago(observedAt, takenAt), isDetail: true },
      { title: "LIBVIRT", value: (host) => versionOf(host, "libvirtVersion"), isDetail: true },
      { title: "QEMU", value: (host) => versionOf(host, "hypervisorVersion"), isDetail: true },
      { title: "URI", value: ({ uri }) => uri, isDetail: true },
    ],
    verbose,
  );
}

function cpuText(figures: HostObservation["figures"]): string {
  if (figures === null) return unknown;
  const threads = countText(figures.cpuThreads, "thread");
  return figures.cpuUsedRatio === null
    ? `not measured yet (${threads})`
    : `${percent(figures.cpuUsedRatio)} of ${threads}`;
}

export function hostText(host: HostObservation, states: HostStates): Lines {
  const { name, uri, reach, figures, manager, observedAt } = host;
  const problem = reach.kind === "unreachable" && !states.phases.has(name) ? reach : undefined;
  const held = whyHeld(host);
  const part = (ratio: number | null): string =>
    ratio === null || figures === null
      ? unknown
      : `${memory(ratio * figures.memoryMiB)} of ${memory(figures.memoryMiB)} (${percent(ratio)})`;
  const cpu = cpuText(figures);
  const software = [
    ["URI", uri],
    ["Hostname", figures?.hostname ?? unknown],
    ["libvirt", versionOf(host, "libvirtVersion")],
    ["QEMU", versionOf(host, "hypervisorVersion")],
    ["Architecture", figures?.arch ?? unknown],
  ] as const;
  const lines = factLines([
    ["Unreachable", problem && `since ${localTime(problem.since)}: ${problem.why}`],
    ["Next step", problem?.hint],
    ["Accepts no VMs", held?.message],
    ["Next step", held?.fix],
    ["CPU used", cpu],
    ["Memory used", part(memoryUsedRatio(host))],
    ["Memory assigned", part(memoryAssignedRatio(host))],
    ["Free for VMs", memory(memoryLeftMiB(host))],
    ["Last contact", ago(observedAt, states.snapshot.takenAt)],
    ...(manager === undefined
      ? software
      : ([
          ["Manager", `${manager.name} (${managerProductNames[manager.product]})`],
          ["Address", uri],
        ] as const)),
  ]);
  return [`${name}: ${stateText(host, states)}`, ...lines];
}
