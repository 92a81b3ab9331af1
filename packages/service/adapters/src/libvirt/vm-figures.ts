import { StatsLayouts, StatsReader, statsFlags, statsGroups } from "@trunkline/libvirt";
import type { Connection, Dom } from "@trunkline/libvirt";
import { sharedLimits } from "@trunkline/ports";

export interface VmRecord {
  readonly dom: Dom;
  readonly figures: VmFigures;
}

export interface VmFigures {
  readonly state: number;
  readonly reason: number;
  readonly cpuTimeNs: number | undefined;
  readonly cpuWaitNs: number | undefined;
  readonly maximumMiB: number | undefined;
  readonly memoryInUseMiB: number | undefined;
  readonly vcpus: number;
  readonly nics: number | undefined;
  readonly rxBytes: number | undefined;
  readonly txBytes: number | undefined;
}

/** The load costs three more questions to each QEMU. */
const groupsOf = {
  summary: statsGroups.state | statsGroups.balloon,
  load: statsGroups.state | statsGroups.cpuTotal | statsGroups.balloon | statsGroups.vcpu | statsGroups.interface,
} as const;

export type FigureSet = keyof typeof groupsOf;

const names = [
  "state.state",
  "state.reason",
  "cpu.time",
  "balloon.maximum",
  "balloon.rss",
  "vcpu.current",
  "vcpu.*.delay",
  "net.count",
  "net.*.rx.bytes",
  "net.*.tx.bytes",
] as const;

const column = Object.fromEntries(names.map((name, at) => [name, at])) as Readonly<
  Record<(typeof names)[number], number>
>;

export const vmLayouts = (): StatsLayouts => new StatsLayouts(names);

export class VmFiguresReader {
  readonly #reader: StatsReader;
  readonly #groups: number;

  constructor(layouts: StatsLayouts, set: FigureSet = "load") {
    this.#groups = groupsOf[set];
    this.#reader = new StatsReader(layouts);
  }

  async ask(connection: Connection, signal: AbortSignal): Promise<readonly VmRecord[]> {
    // `noWait` returns partial statistics for a VM in a long job, so that it does not delay the reply for the whole host.
    const args = { doms: [], stats: this.#groups, flags: statsFlags.noWait };
    const read = (answer: Parameters<StatsReader["read"]>[0]): readonly VmRecord[] => {
      const table = this.#reader.read(answer);
      return table.doms.map((dom, row) => ({ dom, figures: figuresIn(table, row) }));
    };
    return await connection.callToRead("connectGetAllDomainStats", args, read, {
      signal,
      timeoutMs: sharedLimits.identifyMs,
    });
  }
}

/** Network counters are totals of all interfaces. They are undefined for VMs that are off or have no interface. */
function figuresIn(table: ReturnType<StatsReader["read"]>, row: number): VmFigures {
  const maximumKiB = table.figure(row, column["balloon.maximum"]);
  const residentKiB = table.figure(row, column["balloon.rss"]);
  const maximumMiB = maximumKiB === undefined ? undefined : maximumKiB / 1024;
  const residentMiB = residentKiB === undefined ? undefined : residentKiB / 1024;
  return {
    state: table.figure(row, column["state.state"]) ?? 0,
    reason: table.figure(row, column["state.reason"]) ?? 0,
    cpuTimeNs: table.figure(row, column["cpu.time"]),
    cpuWaitNs: table.figure(row, column["vcpu.*.delay"]),
    maximumMiB,
    // The resident set includes QEMU's own memory, so limit the value to the guest's maximum.
    memoryInUseMiB: residentMiB === undefined ? undefined : Math.min(residentMiB, maximumMiB ?? residentMiB),
    vcpus: table.figure(row, column["vcpu.current"]) ?? 0,
    nics: table.figure(row, column["net.count"]),
    rxBytes: table.figure(row, column["net.*.rx.bytes"]),
    txBytes: table.figure(row, column["net.*.tx.bytes"]),
  };
}
