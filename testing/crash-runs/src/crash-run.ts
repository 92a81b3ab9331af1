/**
 * Runs the whole controller in virtual time with a seed. Controllers are killed at random moments, daemons fail or
 * hang, and answers and events are lost. After each kill, another controller starts on the same store. At the end all
 * faults are repaired, and the records are compared with the cluster. In every fourth run, a controller is killed right
 * after Finish, and the guest writes and stops on its target before the next one starts.
 * Invariants:
 * - `runs-twice`, `stale-memory`, `lost`, `wrong-disk`: checked by the simulator for every VM at every instant.
 * - `no-permit`: Finish was sent without the permit, whose requests and answers are lost, delayed and repeated.
 * - `unsettled`: a move or a batch is unfinished although every host responds.
 * - `untrue`: the record of a VM's last move names a host that does not run the VM.
 * - `started-twice`: a move started more often than recorded, or more than once.
 * - `refused-unduly`: a move was refused although nothing prevents the move (staged runs).
 * - `lost-description`: the host of a VM does not know a snapshot or checkpoint that the VM's disks contain.
 * - `defined-once`: a VM that is off has no definition, or several.
 * - `dangling`: a definition names a bridge or file that its host lacks. Checked at every call.
 * - `left-out`: an evacuation ended as done, but a VM that ran before still runs on the host.
 * - `budget`: a host had more simultaneous moves than its budget.
 */
import { Service } from "@trunkline/controller";
import type { BatchSpec } from "@trunkline/controller";
import { hostName, messageOf, moveId, TrunklineError } from "@trunkline/model";
import type { IdleGuest, MoveId, MoveOptions, VmId } from "@trunkline/model";
import { silentLog, storeWith } from "@trunkline/ports";
import type { Journal, Store } from "@trunkline/ports";
import { scenario, SeededRandom, SimulatedCluster, storeOfProcess, VirtualClock } from "@trunkline/simulator";
import type { Call, CallFault, CallName, ClusterSpec, SimulatedProcess } from "@trunkline/simulator";
import type { OpenStore } from "@trunkline/store";
import { drawBatch, drawEvacuation, drawIdle, withSpecialVms } from "./crash-batch.ts";
import type { DrawnEvacuation } from "./crash-batch.ts";
import { drawKillPoint } from "./kill-points.ts";
import type { KillPoint, KillPointWatch } from "./kill-points.ts";
import { limits } from "./limits.ts";
import { RunLog } from "./run-log.ts";
import type { CrashRun } from "./run-log.ts";
import { danglingNames, withOtherBridge, withRenamedBridge } from "./other-names.ts";

/** Replaces the random scenario with one move between two hosts, one additional fault and these kill points. */
export interface FixedCase {
  readonly driver: MoveOptions["driver"];
  readonly injectedFault: InjectedFault;
  readonly killPoints: readonly KillPoint[];
  /** State of the guest before and after the move. Default: running. */
  readonly guest?: IdleGuest;
  readonly isTransient?: boolean;
  /** What happens to a guest that runs on its target when a controller is killed. */
  readonly guestEnd?: GuestEnd;
  /** The target has another bridge. With `folder`, the disk is also copied into another folder. */
  readonly renames?: "bridge" | "folder";
  /** Writes reports with the wrong host, to test the invariants. */
  readonly lies?: boolean;
  /** The journal loses the snapshots and checkpoints that a migration carries, to test the invariants. */
  readonly forgets?: boolean;
}

export const guestEnds = ["shutDownGuest", "destroy", "killQemu"] as const;
type GuestEnd = (typeof guestEnds)[number];

export type InjectedFault = "none" | "finish-answer-lost" | "perform-refused" | "called-off" | "source-daemon-dies";

/** Without a budget of its own, a host gets more slots while its guests are quiet. */
const moveBudget = { in: 2, out: 2 } as const;

export async function crashRun(seed: number, fixedCase?: FixedCase): Promise<CrashRun> {
  const run = new Run(seed, fixedCase);
  return await run.toEnd();
}

class Run {
  readonly #clock = new VirtualClock();
  readonly #run: RunLog;
  readonly #random: SeededRandom;
  readonly #cluster: SimulatedCluster;
  readonly #killPoints: readonly KillPoint[];
  readonly #fixedCase: FixedCase | undefined;
  readonly #guestEnd: GuestEnd | undefined;
  readonly #begins = new Map<string, number>();
  /** These VMs keep the definitions of both hosts. */
  readonly #endedOnTarget = new Set<string>();
  #faultsEndMs = 0;
  #hasInjected = false;
  #hasDangled = false;
  #batch: BatchSpec | undefined;
  #evacuation: DrawnEvacuation | undefined;
  #idle = new Map<string, IdleGuest>();
  #seen: ReadonlyMap<string, number> = new Map();

  constructor(seed: number, fixedCase: FixedCase | undefined) {
    this.#run = new RunLog(seed, this.#clock);
    this.#fixedCase = fixedCase;
    this.#random = new SeededRandom(seed);
    const spec =
      fixedCase === undefined ? withOtherBridge(seed, withSpecialVms(seed, scenario(seed))) : fixedCluster(fixedCase);
    // The sources of odd seeds have no guard.
    const hosts = spec.hosts.map((host) => ({ ...host, moveBudget, hasPython: seed % 2 === 0 }));
    this.#cluster = new SimulatedCluster({ ...spec, hosts, seed, clock: this.#clock });
    const endsGuest = fixedCase === undefined && seed % 4 === 2;
    this.#guestEnd = endsGuest ? guestEnds[seed % guestEnds.length] : fixedCase?.guestEnd;
    this.#killPoints = fixedCase?.killPoints ?? [...(endsGuest ? [afterFinish] : []), ...drawKillPoints(this.#random)];
    if (fixedCase === undefined) {
      this.#batch = drawBatch(seed, this.#cluster);
      this.#idle = drawIdle(seed, this.#cluster);
      this.#evacuation = drawEvacuation(seed, this.#cluster);
    } else if (fixedCase.guest !== undefined) this.#idle.set("vm1", fixedCase.guest);
    for (const [vm, guest] of this.#idle) {
      if (guest === "off") this.#cluster.stopVm(vm);
      else this.#cluster.pauseVm(vm);
    }
  }

  async toEnd(): Promise<CrashRun> {
    const { outcomes } = this.#run;
    const run = await this.#run.toEnd(this.#cluster, {
      lead: async (store, onSuccessor) => await this.#lead(store, onSuccessor),
      onMoves: (moves) => {
        for (const { state } of moves) outcomes[state.phase] = (outcomes[state.phase] ?? 0) + 1;
      },
    });
    return { ...run, seen: Object.fromEntries(this.#seen) };
  }

  /** Runs one controller after another until all kill points are used and everything is settled. */
  async #lead(first: OpenStore, onSuccessor: (store: OpenStore) => void): Promise<void> {
    const never = new AbortController().signal;
    let store = first;
    const specs = this.#fixedCase === undefined ? this.#drawRequests() : [fixedSpec(this.#fixedCase)];
    if (this.#fixedCase === undefined) this.#planFaults();
    for (const killPoint of [...this.#killPoints, undefined]) {
      const isDead = new AbortController();
      const { process, watch } = this.#run.nextController(this.#cluster, killPoint, () => isDead.abort());
      if (this.#run.lives === 1) this.#seen = watch.seen;
      this.#hook(process, watch);
      const service = new Service({
        world: process.world,
        store: watchedStore(store, process, watch, this.#fixedCase),
        as: "service",
        observeIntervalMs: limits.simulatedObserveMs,
        maxMoves: limits.simulatedMoves,
        log: silentLog,
      });
      const life = this.#live(service, process, specs);
      life.catch((error: unknown) => {
        if (process.isAlive) this.#run.violate("unsettled", `a controller failed: ${messageOf(error)}`);
      });
      if (killPoint === undefined) {
        await life;
        await this.#settle(store, service);
        await service.stop(AbortSignal.abort());
      } else {
        const bound = killPoint.kind === "time" ? killPoint.afterMs : limits.simulatedLifeMs;
        const idle = new AbortController();
        void life.then(
          async () => await this.#whenIdle(store, process, idle),
          () => undefined,
        );
        await this.#clock.sleep(bound, AbortSignal.any([isDead.signal, idle.signal])).catch(() => undefined);
        if (process.isAlive) {
          this.#run.hits.push(killPoint.kind === "time" ? "at some time" : "missed");
          process.kill();
        }
        if (this.#guestEnd !== undefined) await this.#endArrivedGuests(this.#guestEnd);
        await this.#clock.sleep(this.#random.next() * limits.simulatedPauseMs, never);
        store = store.successor();
        onSuccessor(store);
      }
    }
  }

  /** Ends each guest that runs on its target while its source keeps the paused copy. */
  async #endArrivedGuests(how: GuestEnd): Promise<void> {
    await this.#clock.sleep(guestWritesMs, new AbortController().signal);
    for (const { name } of this.#cluster.vms) {
      const [target] = this.#cluster.runningOn(name);
      const hasArrived =
        this.#cluster.host(target ?? "h1").copies.get(this.#cluster.vm(name).id)?.reason === "migrated";
      if (target === undefined || !hasArrived || this.#hostsWithCopy(name).length < 2) continue;
      this.#run.event("guest ends on its target", `${name} on ${target}, ${how}`);
      this.#cluster.outsider[how](name, target);
      this.#endedOnTarget.add(name);
    }
  }

  /** Ends the wait for a kill point when no work is left. */
  async #whenIdle(store: OpenStore, process: SimulatedProcess, idle: AbortController): Promise<void> {
    while (process.isAlive) {
      await process.world.clock.sleep(limits.simulatedAskMs, new AbortController().signal);
      if (await process.whileAlive(isAllFinished(store))) break;
    }
    idle.abort();
  }

  async #live(service: Service, process: SimulatedProcess, specs: Spec[]): Promise<void> {
    await service.start();
    while (process.isAlive && specs.length > 0) {
      const [moveSpec] = specs;
      if (moveSpec === undefined) break;
      await process.world.clock.sleep(moveSpec.afterMs, new AbortController().signal);
      specs.shift();
      try {
        const move = await service.moves.request({ ...moveSpec, ...usual }, "operator");
        this.#run.log(`requested: ${moveSpec.vm} to ${moveSpec.target}, ${moveSpec.driver}`);
        if (moveSpec.cancelled !== undefined) void this.#cancel(service, process, move.request.id, moveSpec.cancelled);
      } catch (error) {
        if (!(error instanceof TrunklineError)) throw error;
        this.#run.log(`refused: ${moveSpec.vm} to ${moveSpec.target}: ${error.code}`);
      }
    }
    await this.#askForBatch(service, process);
    await this.#evacuate(service, process);
  }

  /** The operator repeats each step that a killed controller did not answer. */
  async #evacuate(service: Service, process: SimulatedProcess): Promise<void> {
    const evacuation = this.#evacuation;
    if (evacuation === undefined || !process.isAlive) return;
    const { host, returnsAfterMs } = evacuation;
    const never = new AbortController().signal;
    try {
      await service.hosts.enterMaintenance(host, "operator", { movesStopped: true, shutDown: evacuation.shutDown });
      this.#run.log(`maintenance of ${host} begins`);
      if (returnsAfterMs === undefined) return;
      await process.world.clock.sleep(returnsAfterMs, never);
      await service.hosts.exitMaintenance(host, "operator");
      this.#evacuation = undefined;
      await service.hosts.returnVms(host, "operator", never);
      this.#run.log(`maintenance of ${host} ends`);
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
      this.#run.log(`maintenance of ${host} refused: ${error.code}`);
    }
  }

  async #askForBatch(service: Service, process: SimulatedProcess): Promise<void> {
    const moveSpec = this.#batch;
    if (moveSpec === undefined || !process.isAlive) return;
    // The operator does not repeat the request, although a killed controller may not have accepted the batch.
    this.#batch = undefined;
    const names = moveSpec.moves.map(({ vm, target }) => `${vm} to ${target}`).join(", ");
    try {
      await service.batches.request(moveSpec, "operator", new AbortController().signal);
      this.#run.log(`batch requested: ${names}`);
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
      this.#run.log(`batch refused: ${names}: ${error.code}`);
    }
  }

  async #cancel(service: Service, process: SimulatedProcess, id: MoveId, when: Cancelled): Promise<void> {
    const { clock } = process.world;
    const never = new AbortController().signal;
    if (when !== "while it copies") await clock.sleep(when.afterMs, never);
    else while (process.isAlive && (await isBeforeCopy(service, id))) await clock.sleep(limits.simulatedAskMs, never);
    await service.moves.cancel(id, "operator").catch(() => undefined);
    this.#run.log(`cancelled: ${id}`);
  }

  /** All hosts respond now. The last controller has limited time to settle everything, then the records are checked. */
  async #settle(store: OpenStore, service: Service): Promise<void> {
    const never = new AbortController().signal;
    await this.#clock.sleep(Math.max(0, this.#faultsEndMs - this.#clock.nowMs()), never);
    for (const host of this.#cluster.hosts) if (host.daemon !== "up") this.#cluster.startDaemon(host.name);
    const untilMs = this.#clock.nowMs() + limits.simulatedSettleMs;
    while (!(await isAllFinished(store)) || (await this.#isCarrying(store)) || this.#cluster.hasTransfer()) {
      if (this.#clock.nowMs() > untilMs) break;
      await this.#clock.sleep(limits.simulatedAskMs, never);
    }
    await service.cluster.refresh(never);
    this.#judgeDefinitions();
    await this.#judge(store);
  }

  async #isCarrying({ journal }: OpenStore): Promise<boolean> {
    const exists = (vm: VmId): boolean =>
      this.#cluster.hosts.some(({ copies, definitions }) => copies.has(vm) || definitions.has(vm));
    return (await journal.carried()).some(({ vm }) => exists(vm));
  }

  async #judge({ journal, intents }: OpenStore): Promise<void> {
    for (const { host, evacuation } of await intents.hostRecords()) {
      if (evacuation?.state === "running") this.#run.violate("unsettled", `the evacuation of ${host} has not ended`);
      const left = this.#cluster.vms.filter(({ name }) => this.#cluster.runningOn(name).includes(host));
      if (evacuation?.state === "done" && left.length > 0)
        this.#run.violate("left-out", `${left.map(({ name }) => name).join(", ")} still on ${host}`);
      for (const { state, name, why } of evacuation?.vms ?? []) this.#run.log(`${name} is ${state}: ${why ?? "-"}`);
    }
    for (const { id } of await intents.runningBatches()) this.#run.violate("unsettled", `batch ${id} has not ended`);
    for (const { request, state } of await journal.unfinished())
      this.#run.violate("unsettled", `${request.vmName} to ${request.target} is still ${JSON.stringify(state)}`);
    const reported = new Set<string>();
    const moves = await journal.listMoves(limits.simulatedMoves);
    // Only the latest record of a VM describes its current state.
    for (const { request, report, state } of moves.toSorted((left, right) =>
      left.changedAt < right.changedAt ? 1 : -1,
    )) {
      await this.#judgeBegins(journal, request.id, request.vmName);
      this.#run.log(
        `recorded: ${request.vmName} to ${request.target}, ${state.phase}, runs on ${report?.runsOn ?? "?"}, ${request.id}`,
      );
      if (reported.has(request.vm) || state.phase === "queued") continue;
      const isPaused = this.#idle.get(request.vmName) === "paused";
      const running = isPaused ? this.#hostsWithCopy(request.vmName) : this.#cluster.runningOn(request.vmName);
      if (report === null)
        this.#run.violate("untrue", `${request.vmName}: a move that is ${state.phase} but has no report`);
      else if (report.outcome === "unsettled" && state.phase !== "reconciling")
        this.#run.violate("untrue", `${request.vmName}: a move that is ${state.phase} but has no result`);
      else if (report.runsOn !== null && !running.includes(report.runsOn))
        this.#run.violate(
          "untrue",
          `${request.vmName} runs on ${running.join(", ") || "no host"}, its record says ${report.runsOn}`,
        );
      // In staged runs every host responds and has room, so a refusal is wrong.
      if (this.#fixedCase !== undefined && state.phase === "refused")
        this.#run.violate("refused-unduly", `${request.vmName} to ${request.target}: ${state.failure.message}`);
      reported.add(request.vm);
    }
    for (const { name } of this.#cluster.vms)
      for (const lost of this.#cluster.lostDescriptions(name))
        this.#run.violate("lost-description", `${name}: ${lost}`);
    for (const { id, name, persistent } of this.#cluster.vms) {
      const defined = this.#cluster.hosts.filter(({ definitions }) => definitions.has(id)).map((host) => host.name);
      const isAsExpected = defined.length === 1 || (defined.length === 2 && this.#endedOnTarget.has(name));
      if (persistent && this.#hostsWithCopy(name).length === 0 && !isAsExpected)
        this.#run.violate("defined-once", `${name} is off, and is defined on ${defined.join(" and ") || "no host"}`);
    }
    for (const [host, peak] of Object.entries(this.#cluster.peaks()))
      if (peak.in > moveBudget.in || peak.out > moveBudget.out)
        this.#run.violate("budget", `${host} had ${peak.in} incoming and ${peak.out} outgoing moves at once`);
    for (const [vm, begins] of this.#begins) {
      const asked = (await journal.listMoves(limits.simulatedMoves)).filter((move) => move.request.vm === vm).length;
      if (begins > asked)
        this.#run.violate("started-twice", `${begins} moves of ${vm} began, but ${asked} were requested`);
    }
  }

  #judgeDefinitions(): void {
    const [dangling] = this.#hasDangled ? [] : danglingNames(this.#cluster);
    if (dangling === undefined) return;
    this.#hasDangled = true;
    this.#run.violate("dangling", dangling);
  }

  #hostsWithCopy(vm: string): readonly string[] {
    const { id } = this.#cluster.vm(vm);
    return this.#cluster.hosts.filter(({ copies }) => copies.has(id)).map(({ name }) => name);
  }

  async #judgeBegins(journal: Journal, id: MoveId, vmName: string): Promise<void> {
    const starts = (await journal.transitions(moveId(id))).filter(({ event }) => event?.kind === "start").length;
    if (starts > 1) this.#run.violate("started-twice", `the move ${id} of ${vmName} was started ${starts} times`);
  }

  #hook(process: SimulatedProcess, watch: KillPointWatch): void {
    const { hooks } = this.#cluster;
    hooks.onCall = (call) => {
      this.#judgeDefinitions();
      if (call.name === "begin" && call.when === "after" && call.vm !== undefined)
        this.#begins.set(call.vm, (this.#begins.get(call.vm) ?? 0) + 1);
      if (call.process === process.name) watch.call(call.name, call.when);
      if (this.#fixedCase !== undefined) return this.#injectFault(this.#fixedCase.injectedFault, call);
      if (this.#clock.nowMs() > limits.simulatedFaultsMs) return undefined;
      if (call.name === "permit") return permitFaults[this.#random.below(4 * permitFaults.length)];
      return this.#random.next() < lostAnswerRatio ? "lose" : undefined;
    };
    hooks.onEvent = () =>
      this.#fixedCase === undefined &&
      this.#clock.nowMs() < limits.simulatedFaultsMs &&
      this.#random.next() < lostEventRatio
        ? "lose"
        : undefined;
  }

  #injectFault(injectedFault: InjectedFault, { name, when, host }: Call): CallFault | undefined {
    const comes = (wanted: CallName, moment: Call["when"]): boolean => {
      if (this.#hasInjected || name !== wanted || when !== moment) return false;
      this.#hasInjected = true;
      return true;
    };
    switch (injectedFault) {
      case "finish-answer-lost":
        return comes("finish", "after") ? "lose" : undefined;
      case "perform-refused":
        return comes("perform", "before") ? { refuse: "the copy broke" } : undefined;
      case "source-daemon-dies":
        if (comes("perform", "before") || comes("perform-peer-to-peer", "before"))
          void this.#fault(host, "kill", sourceDiesAfterMs, sourceIsDeadMs);
        return undefined;
      case "called-off":
      case "none":
        return undefined;
    }
  }

  #planFaults(): void {
    const count = this.#random.below(3);
    for (let number = 0; number < count; number += 1) {
      const host = this.#anyHost();
      const fromMs = this.#random.next() * limits.simulatedFaultsMs;
      const forMs = this.#random.next() * limits.simulatedFaultMs;
      const kind = this.#random.next() < 0.5 ? "kill" : "hang";
      this.#faultsEndMs = Math.max(this.#faultsEndMs, fromMs + forMs);
      void this.#fault(host, kind, fromMs, forMs);
    }
  }

  async #fault(host: string, kind: "kill" | "hang", fromMs: number, forMs: number): Promise<void> {
    const never = new AbortController().signal;
    await this.#clock.sleep(fromMs, never);
    this.#run.log(`${host}: libvirtd ${kind === "kill" ? "dies" : "hangs"} for ${Math.round(forMs)} ms`);
    if (kind === "kill") this.#cluster.killDaemon(host);
    else this.#cluster.hangDaemon(host);
    await this.#clock.sleep(forMs, never);
    this.#cluster.startDaemon(host);
  }

  #drawRequests(): Spec[] {
    return Array.from({ length: 1 + this.#random.below(4) }, (): Spec => {
      const vm = this.#cluster.vms[this.#random.below(this.#cluster.vms.length)]?.name ?? "vm1";
      const draw = this.#random.next();
      return {
        vm,
        target: hostName(this.#anyHost()),
        // In peer-to-peer mode, libvirt itself can leave a VM on both hosts (docs/contributors/state-machine.md). Only staged runs
        // use this mode.
        driver: "client",
        afterMs: this.#random.next() * 3_000,
        ...(draw < 0.2 ? { cancelled: { afterMs: this.#random.next() * cancelledWithinMs } } : {}),
      };
    });
  }

  #anyHost(): string {
    const { hosts } = this.#cluster;
    return hosts[this.#random.below(hosts.length)]?.name ?? "h1";
  }
}

/** Options of every move. The move of a VM that already moves is queued. */
const usual = { mode: "auto", handover: false, priority: 0, queue: true, allowOffline: true } as const;

/**
 * True if all work has ended and has its report. The report is written after the last state, because disks and
 * definitions are checked in between.
 */
const isAllFinished = async ({ journal, intents, disks }: OpenStore): Promise<boolean> =>
  (await disks.unfinishedMoves()).length === 0 &&
  (await intents.hostRecords()).every(({ evacuation }) => evacuation?.state !== "running") &&
  (await journal.unfinished()).length === 0 &&
  (await journal.unreported()).length === 0 &&
  (await intents.runningBatches()).length === 0;

interface Spec extends Pick<MoveOptions, "storage"> {
  readonly vm: string;
  readonly target: ReturnType<typeof hostName>;
  readonly driver: MoveOptions["driver"];
  readonly afterMs: number;
  readonly cancelled?: Cancelled;
}

type Cancelled = { readonly afterMs: number } | "while it copies";

async function isBeforeCopy(service: Service, id: MoveId): Promise<boolean> {
  const { phase } = (await service.moves.find(id)).state;
  return phase === "queued" || phase === "preparing";
}

/** The source fails during the copy, and long enough for requests to fail. */
const sourceDiesAfterMs = 300;
const sourceIsDeadMs = 20_000;

const clusterSpec: ClusterSpec = {
  hosts: [
    { name: "h1", memoryMiB: 8_192, cpuThreads: 8, migration: { address: "10.20.0.1", vlan: 20 } },
    { name: "h2", memoryMiB: 8_192, cpuThreads: 8, migration: { address: "10.20.0.2", vlan: 20 } },
  ],
  links: [{ a: { device: "h1", port: "up0" }, b: { device: "h2", port: "up0" }, rateBps: 1e9 }],
  vms: [
    {
      name: "vm1",
      host: "h1",
      memoryMiB: 512,
      dirtyRateBps: 200e6,
      workingSetMiB: 32,
      persistent: true,
      snapshots: 2,
      checkpoints: 1,
    },
  ],
};

function fixedCluster({ renames, guest, isTransient }: FixedCase): ClusterSpec {
  if (isTransient === true)
    return { ...clusterSpec, vms: [{ name: "vm1", host: "h1", memoryMiB: 512, persistent: false }] };
  if (renames === undefined) return clusterSpec;
  const spec = withRenamedBridge(clusterSpec, "h2");
  // The copy of a running VM's disk would lose its snapshots.
  const snapshots = renames === "folder" && guest !== "off" ? 0 : 2;
  return {
    ...spec,
    hosts: spec.hosts.map((host) => (host.name === "h2" ? { ...host, localPools: ["fast"] } : host)),
    vms: spec.vms.map((vm) => ({ ...vm, snapshots, disks: [{ target: "vda", capacityMiB: 256, heldMiB: 64 }] })),
  };
}

const fixedSpec = ({ driver, injectedFault, renames }: FixedCase): Spec => ({
  vm: "vm1",
  target: hostName("h2"),
  driver,
  afterMs: 100,
  ...(renames === "folder" ? { storage: [{ to: "fast" }] } : {}),
  ...(injectedFault === "called-off" ? { cancelled: "while it copies" as const } : {}),
});

export const afterFinish: KillPoint = { kind: "call", name: "finish", when: "after", number: 1 };
const guestWritesMs = 1_000;

const cancelledWithinMs = 14_000;

/** The guard waits for 3 s, so it cancels before, while and after a delayed request arrives. */
const permitFaults: readonly CallFault[] = [
  "lose",
  "repeat",
  { delayMs: 1_600 },
  { delayMs: 2_990 },
  { delayMs: 5_000 },
];

const lostAnswerRatio = 0.01;
const lostEventRatio = 0.05;

const drawKillPoints = (random: SeededRandom): readonly KillPoint[] =>
  Array.from({ length: 1 + random.below(3) }, () => drawKillPoint(random));

/**
 * Store of one controller process. Each record of a move is a possible kill point, and a killed process writes nothing.
 */
function watchedStore(
  store: OpenStore,
  process: SimulatedProcess,
  watch: KillPointWatch,
  { lies = false, forgets = false }: Partial<FixedCase> = {},
): Store {
  const { journal } = store;
  return storeWith(storeOfProcess(store, process, {}), {
    journal: {
      readOnly: false,
      addMove: async (request, state) => {
        await process.whileAlive(journal.addMove(request, state));
        watch.record(state.phase);
        if (!process.isAlive) await process.whileAlive(Promise.resolve());
      },
      amend: async (id, request) => await process.whileAlive(journal.amend(id, request)),
      append: async (id, event, state) => {
        await process.whileAlive(journal.append(id, event, state));
        watch.record("step" in state ? `${state.phase}/${state.step}` : state.phase);
        if (!process.isAlive) await process.whileAlive(Promise.resolve());
      },
      addEffect: async (id, effect) => await process.whileAlive(journal.addEffect(id, effect)),
      addReport: async (id, report) => {
        const { runsOn, source, target } = report;
        const reported = lies ? { ...report, runsOn: runsOn === source ? target : source } : report;
        await process.whileAlive(journal.addReport(id, reported));
      },
      listMoves: async (limit) => await process.whileAlive(journal.listMoves(limit)),
      pageMoves: async (page) => await process.whileAlive(journal.pageMoves(page)),
      summaries: async () => await process.whileAlive(journal.summaries()),
      findMove: async (id) => await process.whileAlive(journal.findMove(id)),
      transitions: async (id) => await process.whileAlive(journal.transitions(id)),
      unreported: async () => await process.whileAlive(journal.unreported()),
      unfinished: async () => await process.whileAlive(journal.unfinished()),
      carried: async () => await process.whileAlive(journal.carried()),
      putCarried: async (descriptions) =>
        await process.whileAlive(forgets ? Promise.resolve() : journal.putCarried(descriptions)),
      removeCarried: async (id) => await process.whileAlive(journal.removeCarried(id)),
      close: async () => undefined,
    },
  });
}
