/**
 * Metrics that name hosts, VMs, pools, networks and links. Each scrape replaces all series, so that those of removed
 * objects end. A value that is unknown has no series.
 */
import { Counter, Gauge } from "prom-client";
import type { Registry } from "prom-client";
import { isInStandby } from "@trunkline/model";
import type {
  ClusterProblem,
  FailoverReserve,
  HostObservation,
  MatrixCell,
  NetworkMatrix,
  ProblemList,
  Snapshot,
  StoragePool,
  VmId,
  VmObservation,
} from "@trunkline/model";
import { eachOnce } from "./measure-snapshot.ts";

/** One direction of a link. */
export interface LinkFacts {
  readonly link: string;
  readonly from: string;
  readonly to: string;
  readonly capacityBps: number | undefined;
  readonly otherBps: number | undefined;
  readonly migrationsBps: number | undefined;
  readonly peakBps: number | undefined;
  readonly migratedBytes: number;
}

export interface ClusterFacts {
  readonly snapshot: Pick<Snapshot, "hosts" | "vms">;
  /** False leaves out every series and label of a VM. */
  readonly namesVms: boolean;
  /** Undefined: not calculated yet. */
  readonly problems: Pick<ProblemList, "problems" | "verdicts"> | undefined;
  readonly matrix: NetworkMatrix | undefined;
  readonly reserve: FailoverReserve | undefined;
  readonly pools: readonly StoragePool[];
  readonly links: readonly LinkFacts[];
  readonly diskLatencyMsOf: (vm: VmId) => number | undefined;
}

type Value = number | null | undefined;
type Labels<Name extends string> = Readonly<Record<Name, string>>;
type Put<Name extends string> = (labels: Labels<Name>, value: Value, factor?: number) => void;

const bytesPerMiB = 2 ** 20;
const bytesPerBit = 1 / 8;
const severities = ["critical", "warning", "info"] as const satisfies readonly ClusterProblem["severity"][];

export class ClusterMetrics {
  readonly #all: (Gauge | Counter)[] = [];
  readonly #put: ReturnType<typeof defineSeries>;

  constructor(registry: Registry) {
    this.#put = defineSeries(
      <Name extends string>(name: string, help: string, labelNames: readonly Name[]): Put<Name> => {
        const metric = new (name.endsWith("_total") ? Counter : Gauge)<string>({
          name,
          help,
          labelNames,
          registers: [registry],
        });
        this.#all.push(metric);
        return (labels, value, factor = 1) => {
          // The series start empty, so this sets a value, or adds up objects with the same labels.
          if (typeof value === "number") metric.inc(labels, value * factor);
        };
      },
    );
  }

  /** @param facts undefined for a controller that does not lead, so that no series exists twice. */
  measure(facts: ClusterFacts | undefined): void {
    for (const metric of this.#all) metric.reset();
    if (facts === undefined) return;
    const put = this.#put;
    this.#measureProblems(facts);
    put.spareMemory({ failed_hosts: String(facts.reserve?.hosts) }, facts.reserve?.spareMiB, bytesPerMiB);
    for (const host of facts.snapshot.hosts) this.#measureHost(host);
    for (const vm of facts.namesVms ? eachOnce(facts.snapshot.vms) : [])
      this.#measureVm(vm, facts.diskLatencyMsOf(vm.id));
    for (const { id: pool, capacityBytes, freeBytes } of facts.pools) {
      put.poolCapacity({ pool }, capacityBytes);
      put.poolFree({ pool }, freeBytes);
    }
    for (const { label: network, manager = "", cells } of facts.matrix?.networks ?? [])
      for (const cell of cells)
        if (cell.isOtherCluster !== true)
          put.networkState({ network, manager, host: cell.host, state: stateOfCell(cell) }, 1);
    for (const { link, from, to, ...figures } of facts.links) {
      const labels = { link, from, to };
      put.linkCapacity(labels, figures.capacityBps, bytesPerBit);
      put.linkLoad({ ...labels, traffic: "other" }, figures.otherBps, bytesPerBit);
      put.linkLoad({ ...labels, traffic: "migrations" }, figures.migrationsBps, bytesPerBit);
      put.linkPeak(labels, figures.peakBps, bytesPerBit);
      put.linkMigrated(labels, figures.migratedBytes);
    }
  }

  #measureProblems({ problems: list, namesVms }: ClusterFacts): void {
    if (list === undefined) return;
    const { problems = [], verdicts = [] } = list;
    for (const severity of severities)
      this.#put.problemsBySeverity({ severity }, problems.filter((one) => one.severity === severity).length);
    for (const { kind, severity, host = "", vms = [], acknowledged } of problems) {
      const vm = namesVms && vms.length === 1 ? (vms[0] ?? "") : "";
      this.#put.problems({ kind, severity, host, vm, acknowledged: String(acknowledged !== undefined) }, 1);
    }
    for (const { subject, state: own, isOff } of verdicts)
      for (const state of ["good", "bad", "not-checked", "off"])
        this.#put.verdict({ subject, state }, Number(state === (isOff === true ? "off" : own)));
  }

  #measureHost(observed: HostObservation): void {
    const [put, labels] = [this.#put, { host: observed.name }];
    const { reach, figures, manager } = observed;
    put.hostState({ ...labels, state: stateOfHost(observed) }, 1);
    if (reach.kind !== "up" || figures === null || manager?.silentSince !== undefined) return;
    put.hostThreads(labels, figures.cpuThreads);
    put.hostCpu(labels, figures.cpuUsedRatio);
    put.hostMemory(labels, figures.memoryMiB, bytesPerMiB);
    put.hostMemoryUsed(labels, figures.memoryMiB - figures.memoryFreeMiB, bytesPerMiB);
    put.hostMemoryAssigned(labels, figures.memoryAssignedMiB, bytesPerMiB);
  }

  #measureVm(vm: VmObservation, diskLatencyMs: Value): void {
    const [put, labels] = [this.#put, { vm: vm.name, uuid: vm.id }];
    put.vmInfo({ ...labels, host: vm.host, power: vm.isLastSeen ? "unknown" : vm.power }, 1);
    if (vm.isLastSeen || vm.power !== "running") return;
    put.vmCpu(labels, vm.cpuUsedRatio);
    put.vmCpuWait(labels, vm.cpuWaitRatio);
    put.vmMemoryUsed(labels, vm.memoryInUseMiB, bytesPerMiB);
    put.vmDiskLatency(labels, diskLatencyMs, 1 / 1_000);
    put.vmTraffic({ ...labels, direction: "received" }, vm.rxBps, bytesPerBit);
    put.vmTraffic({ ...labels, direction: "sent" }, vm.txBps, bytesPerBit);
  }
}

function stateOfHost(host: HostObservation): string {
  if (isInStandby(host)) return "standby";
  if (host.reach.kind !== "up") return host.reach.kind;
  return host.maintenance === "no" ? "up" : "maintenance";
}

const stateOfCell = ({ state, vms, cutOff = [], isUnneeded }: MatrixCell): string =>
  isUnneeded === true || (state === "missing" && vms.length + cutOff.length === 0) ? "unneeded" : state;

function defineSeries(define: <Name extends string>(name: string, help: string, labels: readonly Name[]) => Put<Name>) {
  const [host, vm, link] = [["host"], ["vm", "uuid"], ["link", "from", "to"]] as const;
  return {
    problems: define(
      "trunkline_problems",
      "Problems that trunkline status lists. Empty labels: no single host or VM.",
      ["kind", "severity", "host", "vm", "acknowledged"],
    ),
    problemsBySeverity: define("trunkline_problems_by_severity", "Number of problems.", ["severity"]),
    verdict: define("trunkline_verdict", "State of failover, network and updates. The present one has the value 1.", [
      "subject",
      "state",
    ]),
    spareMemory: define(
      "trunkline_failover_spare_memory_bytes",
      "Memory left after the worst failure of this many hosts. Negative: missing memory.",
      ["failed_hosts"],
    ),

    hostState: define(
      "trunkline_host_state",
      "State of a host: up, maintenance, standby, unreachable or not-asked-yet. The value is always 1.",
      [...host, "state"],
    ),
    hostThreads: define("trunkline_host_cpu_threads", "Processor threads of a host.", host),
    hostCpu: define("trunkline_host_cpu_used_ratio", "CPU use of a host, relative to all threads.", host),
    hostMemory: define("trunkline_host_memory_bytes", "Memory of a host for VMs.", host),
    hostMemoryUsed: define("trunkline_host_memory_used_bytes", "Memory in use on a host.", host),
    hostMemoryAssigned: define(
      "trunkline_host_memory_assigned_bytes",
      "Configured memory of a host's active VMs.",
      host,
    ),

    vmInfo: define("trunkline_vm_info", "Host and power state of a VM. The value is always 1.", [
      ...vm,
      "host",
      "power",
    ]),
    vmCpu: define("trunkline_vm_cpu_used_ratio", "CPU use of a VM, relative to its vCPUs.", vm),
    vmCpuWait: define("trunkline_vm_cpu_wait_ratio", "Share of the time in which the vCPUs waited for the host.", vm),
    vmMemoryUsed: define("trunkline_vm_memory_used_bytes", "Memory that a VM occupies on its host.", vm),
    vmDiskLatency: define("trunkline_vm_disk_latency_seconds", "Mean time of a VM's disk requests.", vm),
    vmTraffic: define("trunkline_vm_traffic_bytes_per_second", "Network traffic of a VM.", [...vm, "direction"]),

    poolCapacity: define("trunkline_pool_capacity_bytes", "Size of a storage pool.", ["pool"]),
    poolFree: define("trunkline_pool_free_bytes", "Free space of a storage pool.", ["pool"]),

    networkState: define(
      "trunkline_network_state",
      "State of a network at a host: ok, missing, unknown or unneeded. The value is always 1.",
      ["network", "manager", "host", "state"],
    ),
    linkCapacity: define("trunkline_link_capacity_bytes_per_second", "Capacity of one direction of a link.", link),
    linkLoad: define(
      "trunkline_link_load_bytes_per_second",
      "Migrations and other traffic between the last two readings of the counters.",
      [...link, "traffic"],
    ),
    linkPeak: define("trunkline_link_peak_bytes_per_second", "Highest load within the last two minutes.", link),
    linkMigrated: define("trunkline_link_migrated_bytes_total", "Bytes that migrations sent over a link.", link),
  };
}
