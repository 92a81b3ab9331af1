/** Hosts with the labels of the web pages. */
import {
  countText,
  managerProductNames,
  memoryAssignedRatio,
  memoryLeftMiB,
  memoryUsedRatio,
  tableLines,
  versionText,
  currentTaskText,
  hostStateTexts,
} from "@trunkline/model";
import type { HostObservation, HostEntry } from "@trunkline/model";
import { whyHeld } from "@trunkline/scheduler";
import type { CurrentState } from "../access/current-state.ts";
import { ago, factLines, localTime, memory, percent, unknown } from "./units.ts";
import type { Lines } from "./lines.ts";

const stateText = ({ activity }: HostEntry): string => hostStateTexts[activity.state].toLowerCase();

/** Managers do not report these versions. */
const versionOf = ({ figures, manager }: HostObservation, field: "libvirtVersion" | "hypervisorVersion"): string =>
  figures === null || manager !== undefined ? unknown : versionText(figures[field]);

export function hostListText({ hosts, vms, snapshot: { takenAt } }: CurrentState, verbose = false): Lines {
  if (hosts.length === 0) return "there are no hosts yet; add one with: trunkline host add HOST";
  const counts = new Map<string, number>();
  for (const { host } of vms) counts.set(host, (counts.get(host) ?? 0) + 1);
  const countOf = ({ name, figures }: HostObservation): string =>
    figures === null ? unknown : String(counts.get(name) ?? 0);
  return tableLines(
    hosts,
    [
      { title: "HOST", value: ({ name }) => name },
      { title: "STATE", value: stateText },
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

export function hostText(host: HostEntry, takenAt: string): Lines {
  const { name, uri, reach, figures, manager, observedAt, activity } = host;
  const problem = reach.kind === "unreachable" && activity.state === "unreachable" ? reach : undefined;
  const { task, powerOff } = activity;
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
    ["Task", task === null ? undefined : `${currentTaskText(task)} (${task.id})`],
    ["Power", host.maintenance === "no" ? undefined : powerOff.advice],
    ["Accepts no VMs", held?.message],
    ["Next step", held?.fix],
    ["CPU used", cpu],
    ["Memory used", part(memoryUsedRatio(host))],
    ["Memory assigned", part(memoryAssignedRatio(host))],
    ["Free for VMs", memory(memoryLeftMiB(host))],
    ["Last contact", ago(observedAt, takenAt)],
    ...(manager === undefined
      ? software
      : ([
          ["Manager", `${manager.name} (${managerProductNames[manager.product]})`],
          ["Address", uri],
        ] as const)),
  ]);
  return [`${name}: ${stateText(host)}`, ...lines];
}
