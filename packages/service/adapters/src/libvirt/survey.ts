/**
 * Surveys a host and all its VMs with three parallel calls. libvirt serves five calls per connection at a time
 * (`max_client_requests` in libvirtd.conf), so other calls are not blocked.
 *
 * Constant data of a daemon (names, versions, threads) is read once per connection. VM definitions are read only for
 * new VMs and for VMs with a different number of network interfaces. Events report stored and removed definitions.
 */
import { LibvirtError, callCounted, listDomainsFlags, parseCapabilities } from "@trunkline/libvirt";
import type { CallOptions, Connection, NumaCell, ProcedureResult, StatsLayouts } from "@trunkline/libvirt";
import { defined, vmId } from "@trunkline/model";
import type { HostName, VmId, VmSummary } from "@trunkline/model";
import type { HostSurvey, VmSurvey } from "@trunkline/ports";
import { EventLoopShare } from "../system/event-loop-share.ts";
import { powerOf, reasonOf } from "./domain-state.ts";
import { HugePageReader } from "./huge-pages.ts";
import { versionOf } from "./version.ts";
import { VmDescriptions } from "./vm-descriptions.ts";
import { VmFiguresReader } from "./vm-figures.ts";
import type { VmRecord } from "./vm-figures.ts";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  surveysPerTurn: 8,
} as const;

export class Surveyor {
  readonly #host: HostName;
  readonly #layouts: StatsLayouts;
  readonly #other: Surveyor | undefined;
  /** Valid for one connection only, because the daemon may be replaced before the next one. */
  #session: Session | undefined;
  #isMeeting = false;
  /** Set while a survey waits for libvirt. */
  #waiting: Waiting | undefined;

  /** @param other the surveyor that reads the load. This one then leaves the load out. */
  constructor(host: HostName, layouts: StatsLayouts, other?: Surveyor) {
    this.#host = host;
    this.#layouts = layouts;
    this.#other = other;
  }

  async survey(connection: Connection, known: ReadonlyMap<VmId, VmSummary>, signal: AbortSignal): Promise<HostSurvey> {
    const session = await this.#sessionOn(connection, signal);
    await share.begin();
    const waiting = { hasAnswered: false };
    this.#waiting = waiting;
    try {
      return await this.#read(session, known, waiting, signal);
    } finally {
      if (this.#waiting === waiting) this.#waiting = undefined;
    }
  }

  async #read(
    session: Session,
    known: ReadonlyMap<VmId, VmSummary>,
    waiting: Waiting,
    signal: AbortSignal,
  ): Promise<HostSurvey> {
    const { connection } = session;
    const options = { signal };
    const [[memory, freePages], cpu, records] = await Promise.all([
      callCounted(connection, "nodeGetMemoryStats", { cell: sumOfAll, flags: 0 }, options).then(async (answer) => {
        waiting.hasAnswered = true;
        return [answer, await session.pages.askFree(signal)] as const;
      }),
      session.reportsCpuTime ? askCpuTime(connection, options) : undefined,
      session.figures.ask(connection, signal),
    ]);
    const { constants, pages } = session;
    const vms = await this.#vmsOf(session, records, known, signal);
    const hugePages = await pages.forVms(freePages, vms, signal);
    return {
      ...constants,
      cpuBusyNs: cpu === undefined ? undefined : sumOf(cpu.params, busyStates),
      uptimeMs: cpu && sumOf(cpu.params, ["kernel", "user", "idle", "iowait"]) / constants.cpuThreads / 1e6,
      memoryMiB: Math.floor(sumOf(memory.params, ["total"]) / 1024 - pages.reservedMiB),
      memoryFreeMiB: Math.floor(availableKiB(memory.params) / 1024),
      hugePages,
      vms,
    };
  }

  get standing(): Pick<Session, "constants" | "reportsCpuTime" | "pages"> | undefined {
    return this.#session?.connection.isOpen === true ? this.#session : undefined;
  }

  /**
   * On its first call, a new daemon probes every emulator. Later, a QEMU that is slow to start or exit keeps its VM
   * locked, which delays the figures and the list of all VMs. The daemon must then answer another call before each next
   * question.
   */
  isBusy(): boolean {
    if (this.#session === undefined) return this.#isMeeting;
    const waiting = this.#waiting;
    if (waiting?.hasAnswered !== true) return false;
    waiting.hasAnswered = false;
    this.#session.connection.call("connectGetLibVersion", undefined).then(
      () => {
        waiting.hasAnswered = true;
      },
      () => undefined,
    );
    return true;
  }

  async #sessionOn(connection: Connection, signal: AbortSignal): Promise<Session> {
    if (this.#session?.connection === connection) return this.#session;
    const options = { signal, timeoutMs: sharedLimits.identifyMs };
    this.#isMeeting = true;
    try {
      // Sequential calls, because libvirt serves only five calls per connection at a time.
      const known = this.#other?.standing;
      const [constants, cells] =
        known === undefined ? await askConstants(connection, options) : [known.constants, known.pages.cells];
      const reportsCpuTime = known?.reportsCpuTime ?? (await hasCpuTime(connection, options));
      this.#session = {
        connection,
        constants,
        reportsCpuTime,
        pages: new HugePageReader(connection, cells),
        figures: new VmFiguresReader(this.#layouts, this.#other === undefined ? "load" : "summary"),
        descriptions: new VmDescriptions(connection),
        undescribed: new Set(),
      };
      return this.#session;
    } finally {
      this.#isMeeting = false;
    }
  }

  async #vmsOf(
    { connection, descriptions, undescribed }: Session,
    records: readonly VmRecord[],
    known: ReadonlyMap<VmId, VmSummary>,
    signal: AbortSignal,
  ): Promise<readonly VmSurvey[]> {
    const wanted = records.filter(({ dom, figures }) => {
      const before = known.get(dom.uuid as VmId);
      const hasOtherNics = figures.nics !== undefined && figures.nics !== before?.macs.length;
      // Only the XML says how much of a virtio-mem device is assigned.
      const hasOtherMemory = figures.maximumMiB !== undefined && figures.maximumMiB !== before?.memoryMiB;
      return before === undefined || hasOtherNics || hasOtherMemory || undescribed.has(dom.uuid);
    });
    const [described, persistent] =
      wanted.length === 0
        ? []
        : await Promise.all([descriptions.of(wanted, signal), askPersistent(connection, { signal })]);
    undescribed.clear();
    for (const { dom } of wanted) if (described?.has(dom.uuid) !== true) undescribed.add(dom.uuid);
    return records.flatMap(({ dom, figures }) => {
      const answer = described?.get(dom.uuid);
      if (answer === "vanished") return [];
      const before = known.get(dom.uuid as VmId);
      const vm: VmSurvey = {
        id: before?.id ?? vmId(dom.uuid),
        name: before?.name === dom.name ? before.name : dom.name,
        host: this.#host,
        ...(before?.manager === undefined ? undefined : { manager: before.manager }),
        power: powerOf(figures.state),
        reason: reasonOf(figures.state, figures.reason),
        memoryMiB: before?.memoryMiB ?? figures.maximumMiB ?? 0,
        macs: before?.macs ?? [],
        persistent: persistent?.has(dom.uuid) ?? before?.persistent ?? false,
        ...(before?.hasHugePages === true ? { hasHugePages: true } : {}),
        ...(before?.hugePageKiB === undefined ? undefined : { hugePageKiB: before.hugePageKiB }),
        vcpus: figures.vcpus,
        cpuTimeNs: figures.cpuTimeNs,
        cpuWaitNs: figures.cpuWaitNs,
        memoryInUseMiB: figures.memoryInUseMiB,
        rxBytes: figures.rxBytes,
        txBytes: figures.txBytes,
      };
      const whole = answer === undefined ? vm : { ...vm, ...defined(answer) };
      // The resident size leaves out huge pages.
      const isUncounted = whole.hasHugePages === true && whole.memoryInUseMiB !== undefined;
      return [isUncounted ? { ...whole, memoryInUseMiB: whole.memoryMiB } : whole];
    });
  }
}

const share = new EventLoopShare(limits.surveysPerTurn);

type HostConstants = Pick<
  HostSurvey,
  | "hostname"
  | "hostUuid"
  | "arch"
  | "libvirtVersion"
  | "hypervisorVersion"
  | "cpuThreads"
  | "threadsPerCore"
  | "numaNodes"
>;

interface Waiting {
  hasAnswered: boolean;
}

interface Session {
  readonly connection: Connection;
  readonly constants: HostConstants;
  readonly reportsCpuTime: boolean;
  readonly pages: HugePageReader;
  readonly figures: VmFiguresReader;
  readonly descriptions: VmDescriptions;
  readonly undescribed: Set<string>;
}

type HostFigure = ProcedureResult<"nodeGetMemoryStats">["params"][number];

/** VIR_NODE_CPU_STATS_ALL_CPUS and VIR_NODE_MEMORY_STATS_ALL_CELLS. */
const sumOfAll = -1;

async function askConstants(
  connection: Connection,
  options: CallOptions,
): Promise<readonly [HostConstants, readonly NumaCell[]]> {
  const [hostname, hypervisor, libvirt, node] = await Promise.all([
    connection.call("connectGetHostname", undefined, options),
    connection.call("connectGetVersion", undefined, options),
    connection.call("connectGetLibVersion", undefined, options),
    connection.call("nodeGetInfo", undefined, options),
  ]);
  const capabilities = await connection.call("connectGetCapabilities", undefined, options);
  const { hostUuid, arch, numaCells } = parseCapabilities(capabilities.xml);
  const constants = {
    hostname: hostname.hostname,
    hostUuid,
    arch,
    libvirtVersion: versionOf(libvirt.version),
    hypervisorVersion: versionOf(hypervisor.version),
    cpuThreads: node.cpus,
    threadsPerCore: node.threads,
    numaNodes: numaCells.length,
  };
  return [constants, numaCells];
}

const askCpuTime = async (connection: Connection, options: CallOptions): Promise<ProcedureResult<"nodeGetCpuStats">> =>
  await callCounted(connection, "nodeGetCpuStats", { cpu: sumOfAll, flags: 0 }, options);

async function askPersistent(connection: Connection, options: CallOptions): Promise<ReadonlySet<string>> {
  const args = { needResults: 1, flags: listDomainsFlags.persistent };
  return new Set((await connection.call("connectListAllDomains", args, options)).domains.map(({ uuid }) => uuid));
}

async function hasCpuTime(connection: Connection, options: CallOptions): Promise<boolean> {
  try {
    return (await askCpuTime(connection, options)).params.length > 0;
  } catch (error) {
    if (error instanceof LibvirtError && error.remote !== undefined) return false;
    throw error;
  }
}

/**
 * Uses Linux's estimate (proc(5), MemAvailable) from libvirt 12.3 on. Older versions report only free and reclaimable
 * memory.
 */
function availableKiB(figures: readonly HostFigure[]): number {
  const estimated = figures.some(({ field }) => field === "available");
  return sumOf(figures, estimated ? ["available"] : ["free", "buffers", "cached"]);
}

/** States of virNodeGetCPUStats that count as busy. The others are idle and iowait. */
const busyStates = ["kernel", "user", "intr"];

function sumOf(figures: readonly HostFigure[], fields: readonly string[]): number {
  let sum = 0;
  for (const { field, value } of figures) if (fields.includes(field)) sum += Number(value);
  return sum;
}
