/**
 * Raises the load of VMs that will soon be busy, judged by the same time on earlier days, so that VMs move before their
 * host is overloaded. Only large peaks that recur count: following the random ones of a single day causes more
 * migrations and more unmet demand than no forecast (`bench drs-day`). Pure.
 */
import type { HostName, PastLoad, Snapshot, VmId, VmObservation } from "@trunkline/model";

export interface ExpectedLoads {
  readonly snapshot: Snapshot;
  /** Hosts whose load will rise notably. */
  readonly rising: ReadonlySet<HostName>;
}

export function withExpectedLoads(snapshot: Snapshot, past: ReadonlyMap<VmId, PastLoad>): ExpectedLoads {
  if (past.size === 0) return { snapshot, rising: new Set() };
  const more = new Map<HostName, number>();
  const vms = snapshot.vms.map((vm): VmObservation => {
    const { cpuUsedRatio: now, host, vcpus } = vm;
    const last = past.get(vm.id);
    if (now === null || last === undefined || !isSimilar(now, last)) return vm;
    const peak = provenPeak(last);
    if (peak - Math.max(now, last.before) < leastRise) return vm;
    more.set(host, (more.get(host) ?? 0) + vcpus * (peak - now));
    return { ...vm, cpuUsedRatio: peak };
  });
  const rising = new Set<HostName>();
  const hosts = snapshot.hosts.map((host) => {
    const { name, figures } = host;
    const threads = more.get(name) ?? 0;
    if (figures === null || threads === 0) return host;
    const ratio = threads / Math.max(1, figures.cpuThreads);
    if (ratio >= notableRatio) rising.add(name);
    const { cpuUsedRatio } = figures;
    return { ...host, figures: { ...figures, cpuUsedRatio: cpuUsedRatio === null ? null : cpuUsedRatio + ratio } };
  });
  return { snapshot: { ...snapshot, vms, hosts }, rising };
}

/** A VM that differs from the last time now, for example on a holiday, will probably differ later too. */
const isSimilar = (now: number, { before }: PastLoad): boolean => Math.abs(now - before) <= similarRatio;

/** A peak counts as far as the other days confirm it. A weekly job has no other days, so it must stand out. */
const provenPeak = ({ before, next, of, usual }: PastLoad): number =>
  of === "week" && next - before >= leastWeeklyRise ? next : Math.min(next, usual ?? before);

const similarRatio = 0.15;
/** The balance follows smaller rises as they happen. */
const leastRise = 0.2;
const leastWeeklyRise = 0.5;
const notableRatio = 0.05;
