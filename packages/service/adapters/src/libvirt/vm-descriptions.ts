/**
 * Reads the XML of many VMs of a host. No VM delays the others.
 *
 * libvirt may answer for a VM only after its current job ends. Versions 11.0 to 11.4 do so for incoming VMs, which are
 * therefore skipped. All other calls have a deadline.
 *
 * INVARIANTS
 * - At most `limits.surveyDescriptionsAtOnce` calls are open. Expired calls count, because libvirt still processes
 *   them. This leaves room for other calls, because libvirt serves five per connection.
 * - A VM with an open call is not queried again.
 */
import {
  domainManagerOf,
  domainState,
  find,
  hugePageOf,
  interfaceMacsOf,
  parseDomain,
  parseXml,
  pausedReason,
  remoteErrorCode,
  runningReason,
} from "@trunkline/libvirt";
import type { Connection } from "@trunkline/libvirt";
import type { VmSummary } from "@trunkline/model";
import { Deadlines, unlessAborted, sharedLimits } from "@trunkline/ports";
import { systemClock } from "../system/system-clock.ts";
import { assignedMiBOf } from "./description.ts";
import { reasonOf } from "./domain-state.ts";
import { remoteCodeOf } from "./errors.ts";
import type { VmRecord } from "./vm-figures.ts";
import { askJob } from "./vm-job.ts";

const limits = {
  /** Maximum number of open calls. libvirt serves five per connection (`max_client_requests`). */
  surveyDescriptionsAtOnce: 4,
  /** Timeout for one VM's description. The call takes a millisecond, or until the VM's job ends. */
  vmDescriptionMs: 1_000,
} as const;

export type FromXml = Pick<VmSummary, "macs"> &
  Partial<Pick<VmSummary, "manager" | "memoryMiB" | "hasHugePages" | "hugePageKiB">>;

export type Described = ReadonlyMap<string, FromXml | "vanished">;

/** "not-now": the VM is incoming, or libvirt refuses. "late": the reply may still arrive. */
type Answer = FromXml | "vanished" | "not-now" | "late";

export class VmDescriptions {
  readonly #connection: Connection;
  readonly #open = new Set<string>();
  readonly #deadlines = new Deadlines(systemClock, {
    afterMs: limits.vmDescriptionMs,
    momentMs: sharedLimits.deadlineMomentMs,
  });
  #lastCall: Promise<void> = Promise.resolve();

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /**
   * Concurrent calls run one after the other. @returns descriptions by UUID, without the VMs that could not be read.
   */
  async of(wanted: readonly VmRecord[], signal: AbortSignal): Promise<Described> {
    const answers = this.#lastCall.then(async () => await this.#askAll(wanted, signal));
    this.#lastCall = answers.then(
      () => undefined,
      () => undefined,
    );
    return await unlessAborted(answers, signal);
  }

  async #askAll(wanted: readonly VmRecord[], signal: AbortSignal): Promise<Described> {
    const answers = new Map<string, FromXml | "vanished">();
    // libvirt would answer for a VM that is starting only after the start, which can take minutes.
    const isStarting = ({ figures }: VmRecord): boolean => reasonOf(figures.state, figures.reason) === "starting-up";
    const rest = wanted.filter((vm) => !this.#open.has(vm.dom.uuid) && !isStarting(vm)).values();
    const askOneByOne = async (): Promise<void> => {
      for (const one of rest) {
        const answer = await this.#askInTime(one, signal);
        if (answer === "late") return;
        if (answer !== "not-now") answers.set(one.dom.uuid, answer);
      }
    };
    const places = Math.max(0, limits.surveyDescriptionsAtOnce - this.#open.size);
    await Promise.all(Array.from({ length: places }, askOneByOne));
    return answers;
  }

  async #askInTime(vm: VmRecord, signal: AbortSignal): Promise<Answer> {
    signal.throwIfAborted();
    const { uuid } = vm.dom;
    this.#open.add(uuid);
    const answer = this.#ask(vm).finally(() => this.#open.delete(uuid));
    let cancelDeadline = (): void => undefined;
    const late = new Promise<Answer>((resolve) => {
      cancelDeadline = this.#deadlines.add(() => {
        resolve("late");
      });
    });
    try {
      return await unlessAborted(Promise.race([answer, late]), signal);
    } finally {
      cancelDeadline();
    }
  }

  /** No timeout, because libvirt continues the call even if the client gives up. */
  async #ask({ dom, figures }: VmRecord): Promise<Answer> {
    try {
      if (mayBeArriving(figures) && (await askJob(this.#connection, dom, { timeoutMs: null })) === "migration-in")
        return "not-now";
      const { xml } = await this.#connection.call("domainGetXmlDesc", { dom, flags: 0 }, { timeoutMs: null });
      // Searches the text, which is thirty times faster than parsing the whole document.
      const manager = domainManagerOf(xml);
      const found = {
        macs: interfaceMacsOf(xml),
        manager,
        ...(hugePages.test(xml) ? { hasHugePages: true, hugePageKiB: hugePageKiBOf(xml) } : {}),
      };
      const isMaximum = figures.maximumMiB !== undefined && !xml.includes("virtio-mem");
      return { ...found, memoryMiB: isMaximum ? figures.maximumMiB : assignedMiBOf(parseDomain(xml)) };
    } catch (error) {
      const code = remoteCodeOf(error);
      if (code === undefined) throw error;
      return code === remoteErrorCode.noDomain ? "vanished" : "not-now";
    }
  }
}

/** Finds huge pages without parsing the XML: libvirt always writes <hugepages> as the first element. */
const hugePages = /<memoryBacking>\s*<hugepages\b/;

function hugePageKiBOf(xml: string): number | undefined {
  const sizeKiB = hugePageOf(find(parseXml(xml), "memoryBacking", "hugepages"));
  return sizeKiB === 0 ? undefined : sizeKiB;
}

/** Also true for the source at the end of a migration, and for a VM paused by a failed migration. */
export function mayBeArriving({
  state,
  reason,
}: {
  readonly state?: number | undefined;
  readonly reason?: number | undefined;
}): boolean {
  if (state === domainState.paused) return reason === pausedReason.migration || reason === pausedReason.startingUp;
  return (
    state === domainState.running && (reason === runningReason.postCopy || reason === runningReason.postCopyFailed)
  );
}
