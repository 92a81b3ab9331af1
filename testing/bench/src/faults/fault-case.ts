/** Runs a migration, injects one fault in one of its phases, and checks the result. */
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "@trunkline/lab";
import { messageOf } from "@trunkline/model";
import type { Move, ServiceProcess } from "../service-process.ts";
import { until } from "../split-brain/command.ts";
import { runningCopies } from "../split-brain/copies.ts";
import type { LocalDisk } from "../transfer/local-disk.ts";
import { injectFault, relayFaults } from "./faults.ts";
import type { Fault, Phase } from "./faults.ts";

export interface CaseResult {
  readonly fault: Fault;
  readonly phase: Phase;
  readonly copiesDisk: boolean;
  readonly missed: number;
  readonly outcome: string;
  readonly runsOn: string | null;
  /** Hosts with a guest that made progress at the end. */
  readonly copies: readonly string[];
  readonly leftOver: number;
  /** Trunkline's programs on the hosts that still ran half a minute after the migration. */
  readonly programsLeft: number;
  readonly mayBeLost: boolean;
  /**
   * Records that were on stable storage before the fault and are missing or damaged, and memory pages with wrong
   * content.
   */
  readonly recordsLost: number;
  readonly pagesWrong: number;
  /**
   * Time from the repair of the fault until the record was correct: it contained the outcome, or showed a migration
   * that still transferred data.
   */
  readonly trueAfterMs: number;
  readonly message: string;
}

export interface CaseContext {
  readonly lab: Lab;
  readonly vm: string;
  /** Does not apply to post-copy, which needs a single connection. */
  readonly transport: "plain" | "zstd" | "relay";
  /** Set once the VM has a local disk, which its migrations then copy. */
  disk?: LocalDisk;
  service: ServiceProcess;
  readonly restartService: () => Promise<void>;
  readonly signal: AbortSignal;
}

export async function runCase(context: CaseContext, fault: Fault, phase: Phase): Promise<CaseResult | undefined> {
  for (let missed = 0; missed < attempts; missed += 1) {
    const injected = await attempt(context, fault, phase);
    if (injected === undefined) continue;
    const result = await afterwards(context, injected);
    const events = await context.service.eventsOf(injected.id);
    return { ...result, fault, phase, missed, mayBeLost: mayBeLost(fault, phase, events) };
  }
  return undefined;
}

interface InjectedFault {
  readonly id: Parameters<ServiceProcess["move"]>[0];
  readonly source: string;
  readonly target: string;
  readonly recordsBefore: number;
  readonly backAtMs: number;
}

async function attempt(context: CaseContext, fault: Fault, phase: Phase): Promise<InjectedFault | undefined> {
  const { lab, vm, service, signal } = context;
  const { source, target } = await sourceAndTarget(context);
  await lab.loadGuest(vm, phase === "post-copy" ? loads.postCopy : loads.usual);
  const recordsBefore = (await lab.guestStatus(vm))?.recordsWritten ?? Number.NaN;
  // The faults of earlier cases put a host into quarantine.
  await service.endQuarantine(target);
  const transport = phase === "post-copy" ? "plain" : context.transport;
  await context.disk?.removeFrom(target);
  const spec = transport === "relay" && phase === "copying" ? relayedCopy : specs[phase];
  const id = await service.request(vm, target, { ...spec, transport, ...(context.disk && { copyStorage: "full" }) });
  const relayPids = new Map<string, readonly number[]>();
  const hasRelay = async (): Promise<boolean> => {
    for (const host of [source, target]) relayPids.set(host, await lab.programPids(host, vm, "relay"));
    return [...relayPids.values()].every((pids) => pids.length > 0) || (await service.move(id)).report !== null;
  };
  if (relayFaults.some((one) => one === fault)) await until(hasRelay, "the relay runs", signal);
  if (!(await service.reaches(id, phase))) return await missed(context, id);
  await pause(delayMs[phase], undefined, { signal });
  if (service.phaseOf(id) !== phase) return await missed(context, id);
  const repair = await injectFault(fault, { ...context, source, target, relayPids });
  if (repair === undefined) return await missed(context, id);
  await repair();
  return { id, source, target, recordsBefore, backAtMs: performance.now() };
}

/**
 * A VM is lost if its current QEMU process is killed. During the switch-over, only libvirt's event shows whether the
 * target already ran the guest.
 */
function mayBeLost(fault: Fault, phase: Phase, events: readonly string[]): boolean {
  if (fault === "source QEMU") return true;
  if (fault !== "target QEMU") return false;
  const ranOnTarget = events.includes("target-resumed") || events.includes("finished");
  return phase === "post-copy" || (phase === "switching" && ranOnTarget);
}

async function missed({ service, signal }: CaseContext, id: InjectedFault["id"]): Promise<undefined> {
  await until(async () => (await service.move(id)).report !== null, "the move has ended", signal);
  return undefined;
}

export async function programsLeftOf(
  { lab, vm, signal }: Pick<CaseContext, "lab" | "vm" | "signal">,
  hosts: readonly string[],
): Promise<number> {
  for (let seconds = 0; ; seconds += 1) {
    const { length } = (await Promise.all(hosts.map(async (host) => await lab.programPids(host, vm)))).flat();
    if (length === 0 || seconds >= 30) return length;
    await pause(1_000, undefined, { signal });
  }
}

async function afterwards(
  context: CaseContext,
  { id, recordsBefore, backAtMs }: InjectedFault,
): Promise<Omit<CaseResult, "fault" | "phase" | "missed" | "mayBeLost">> {
  const { lab, vm, signal } = context;
  const trueAtMs = await isTrue(context, id);
  const trueAfterMs = Math.max(0, trueAtMs - backAtMs);
  const { outcome, runsOn, failure } = await settled(context, id);
  const running = await runningCopies(lab, vm, signal);
  const copies = running.map(({ host }) => host);
  const hosts = lab.plan.hosts.map(({ node }) => node.name);
  const processes = (await Promise.all(hosts.map(async (host) => await lab.qemuPids(host, vm)))).flat().length;
  const status = copies.length === 1 ? await lab.guestStatus(vm, { verify: true }) : undefined;
  const disk = lab.readDiskRecords(vm);
  const expected = status?.recordsWritten ?? recordsBefore;
  const damaged = disk.corrupt + (status === undefined ? 0 : status.diskVerifyErrors + status.writeErrors);
  const isImageDamaged = copies[0] !== undefined && (await context.disk?.isIntactOn(copies[0])) === false;
  return {
    copiesDisk: context.disk !== undefined,
    programsLeft: await programsLeftOf(context, hosts),
    outcome,
    runsOn,
    copies,
    leftOver: processes - copies.length,
    recordsLost: Math.max(0, expected - disk.valid) + damaged + Number(isImageDamaged),
    pagesWrong: status?.memoryErrors ?? 0,
    trueAfterMs,
    message: failure?.message ?? "",
  };
}

async function isTrue({ service, signal }: CaseContext, id: InjectedFault["id"]): Promise<number> {
  const sentBytes = async (): Promise<number | undefined> => {
    const { report, progress } = await service.move(id);
    if (report !== null && report.outcome !== "unsettled") return undefined;
    return progress?.memorySentBytes ?? 0;
  };
  const atFirst = await sentBytes();
  if (atFirst !== undefined)
    await until(
      async () => {
        const now = await sentBytes();
        return now === undefined || now > atFirst;
      },
      "the record says how the move ended, or shows that it goes on",
      signal,
    );
  return performance.now();
}

async function settled(context: CaseContext, id: InjectedFault["id"]): Promise<NonNullable<Move["report"]>> {
  let move = await context.service.move(id);
  const isOver = async (): Promise<boolean> => {
    move = await context.service.move(id);
    return move.report !== null && move.report.outcome !== "unsettled";
  };
  try {
    await until(isOver, "the record says how the move ended", context.signal);
  } catch (error) {
    throw new Error(`${messageOf(error)}; last state of the migration: ${JSON.stringify(move)}`, { cause: error });
  }
  if (move.report === null) throw new TypeError("a move without a report");
  return move.report;
}

export async function sourceAndTarget({
  lab,
  vm,
}: Pick<CaseContext, "lab" | "vm">): Promise<{ readonly source: string; readonly target: string }> {
  const { vms, hosts } = await lab.status();
  const source = vms.find(({ name, state }) => name === vm && state === "running")?.host;
  const target = hosts.find(({ name }) => name !== source)?.name;
  if (source === undefined || source === null || target === undefined)
    throw new TypeError(`${vm} is not running on any host`);
  return { source, target };
}

const attempts = 3;
/** In post-copy, the guest must write faster than its memory is sent, so that there is memory left to transfer. */
const loads = {
  usual: { bufferMiB: 32, workingSetMiB: 8, rateMiBps: 1 },
  postCopy: { bufferMiB: 96, workingSetMiB: 64, rateMiBps: 16 },
} as const;
/** The rates are low enough that the phase lasts until the fault is injected. */
const specs = {
  preparing: {},
  copying: { maxRateBps: 20_000_000 },
  "post-copy": { mode: "postcopy", maxRateBps: 60_000_000 },
  switching: {},
} as const;
const relayedCopy = { maxRateBps: 80_000_000 } as const;
const delayMs = { preparing: 0, copying: 1_500, "post-copy": 500, switching: 0 } as const;
