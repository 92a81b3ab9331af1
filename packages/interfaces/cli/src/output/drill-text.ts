import { countText, listText, tableLines, versionText } from "@trunkline/model";
import type { Drill, DrillHost, HostObservation } from "@trunkline/model";
import { paragraphs } from "./lines.ts";
import type { Lines } from "./lines.ts";
import { checkLines } from "./text.ts";
import { duration, memory, rate } from "./units.ts";

export function drillPlanText({ hosts, leftOut, guest, checkedVms }: Drill): Lines {
  const tour = guest && [
    `  start a VM of its own with ${memory(guest.memoryMiB)} and no disk or network, from a small file in /var/tmp`,
    "  migrate that VM around the hosts at full speed, cancel one migration, and verify its memory after each",
    "  remove the VM and its file",
  ];
  return [
    `The drill of ${listText(hosts.map(({ host }) => host))} will:`,
    "  test the networks and the settings of the hosts with a few frames",
    checkedVms.length === 0
      ? []
      : `  check the migrations of ${countText(checkedVms.length, "running VM")}, without starting them`,
    tour ?? [],
    leftOut.map(({ host, why }) => `${host} is left out, because ${why}`),
  ];
}

function resultOf({ findings, proven }: DrillHost): string {
  if (findings.some(({ severity }) => severity === "block")) return "FAILED";
  return findings.length === 0 && proven.includes("migration") ? "passed" : "incomplete";
}

export function drillText({ hosts, tiedVms, step }: Drill): Lines {
  const table = tableLines(hosts, [
    { title: "HOST", value: ({ host }) => host },
    { title: "RESULT", value: resultOf },
    { title: "PROVEN", value: ({ proven }) => proven.join(", ").replace("vms", "VMs") || "nothing" },
    { title: "FROM", value: ({ from = "–" }) => from },
    { title: "RATE", value: ({ rateBps }) => rate(rateBps), isNumber: true },
    { title: "PAUSE", value: ({ pauseMs }) => duration(pauseMs), isNumber: true },
  ]);
  return paragraphs([
    table,
    ...hosts.map(({ host, findings }) => (findings.length === 0 ? [] : [`${host}:`, checkLines(findings, true)])),
    tiedVms.map(({ subject, message, fix }) => [
      `${subject} can migrate to no host: ${message}`,
      fix === undefined ? [] : `  fix: ${fix}`,
    ]),
    step,
  ]);
}

/** Lists what it takes, so that a new field or message can never bring a name or an address into the report. */
export function sharedReport(
  { state, guest, hosts, checkedVms, tiedVms }: Drill,
  observed: readonly HostObservation[],
  cpuModels: ReadonlyMap<string, string | null>,
): object {
  const numberOf = (name: string | undefined): number | undefined =>
    hosts.findIndex(({ host }) => host === name) + 1 || undefined;
  const rows = hosts.map(({ host, proven, from, rateBps, pauseMs, findings }) => {
    const figures = observed.find(({ name }) => name === host)?.figures ?? undefined;
    return {
      host: numberOf(host),
      arch: figures?.arch,
      cpuModel: cpuModels.get(host),
      cpuThreads: figures?.cpuThreads,
      memoryMiB: figures?.memoryMiB,
      libvirt: figures && versionText(figures.libvirtVersion),
      qemu: figures && versionText(figures.hypervisorVersion),
      proven,
      from: numberOf(from),
      rateBps,
      pauseMs,
      findings: findings.map(({ rule, severity }) => ({ rule, severity })),
    };
  });
  return { state, guest, checkedVms: checkedVms.length, tiedVms: tiedVms.map(({ rule }) => rule), hosts: rows };
}
