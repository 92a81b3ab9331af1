/** Chooses the host on which a stopped VM starts. Changes nothing, except that a real start may wake a host. */
import { TrunklineError, holdsMemory, propertiesOf } from "@trunkline/model";
import { startPlaceOf, alreadyActive, errorOfRefusal, mayBeRunning, restartPending } from "@trunkline/scheduler";
import type { Arrival, StartAnswer } from "@trunkline/scheduler";
import type { HostName, Snapshot, StartPlan, VmId, VmObservation, VmDescription } from "@trunkline/model";
import type { Store, World } from "@trunkline/ports";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { Failover } from "../failover/failover.ts";
import { blocksOn, blocksText } from "../moves/planned-verdict.ts";
import type { Verdicts } from "../moves/planned-verdict.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { readVmParts } from "../facts/vm-parts.ts";
import { checkDisksOfStart } from "./start-disks.ts";
import type { StartOnHost } from "./start-disks.ts";
import { secondWriterError } from "../failover/audit/start-guard.ts";
import type { WakeFor } from "../state/wake-for.ts";
import { refuseManagedVm } from "./find-copy.ts";

export interface StartPlannerOptions {
  readonly world: World;
  readonly store: Pick<Store, "definitions" | "journal">;
  readonly cluster: ClusterView;
  readonly snapshot: () => Snapshot;
  readonly unfinished: UnfinishedMoves;
  readonly isAsleep: (host: HostName) => boolean;
  readonly failover: Pick<
    Failover,
    "lostWith" | "warningsOfStart" | "isOff" | "whyHeld" | "guard" | "missingVms" | "waitingRestart"
  >;
  readonly startVerdicts: (purpose: "start" | "restart") => Verdicts;
}

/** Migrations of a VM that are searched for the last completed one. */
const recentMoves = 10;

export class StartPlanner {
  readonly #options: StartPlannerOptions;

  constructor(options: StartPlannerOptions) {
    this.#options = options;
  }

  /** @param wakeFor absent in a dry run. */
  async plan(vm: VmId, host: HostName | undefined, signal: AbortSignal, wakeFor?: WakeFor): Promise<StartPlan> {
    const { world, store, snapshot, unfinished, isAsleep, startVerdicts, cluster } = this.#options;
    await cluster.observe(signal);
    refuseManagedVm(this.#options.world, vm, "its power");
    if (host !== undefined) world.hypervisor(host);
    await cluster.preparePlacement();
    const missing = await this.missingCopy(vm);
    const others = (): readonly VmObservation[] =>
      snapshot().vms.filter(
        (copy) => copy.id !== vm || (holdsMemory(copy) && (missing !== undefined || !copy.isLastSeen)),
      );
    const listed = missing === undefined ? await this.#withoutOldCopies(vm, snapshot()) : snapshot();
    const stranded = missing ?? this.#strandedCopy(vm, listed);
    const seen = stranded === undefined ? listed : { ...listed, vms: [...others(), stranded] };
    const definition =
      stranded ?? seen.vms.find((copy) => copy.id === vm && !copy.isLastSeen && copy.power === "shutoff");
    const parts =
      definition?.isLastSeen === false
        ? await readVmParts(world, { vm: definition, readsImage: () => false }, signal)
        : undefined;
    let tie = stranded && ((await this.#options.failover.whyHeld(vm, stranded.host)) ?? undefined);
    const second = snapshot().vms.find((copy) => copy.id === vm && copy.host !== definition?.host);
    // A migration chooses its source by itself, and might take the outdated definition.
    if (parts !== undefined && needsMigration(parts.current) && second !== undefined)
      tie = `the VM has snapshots or checkpoints, and a second definition on ${second.host}`;
    const { failover } = this.#options;
    const runsNothing = (name: HostName): boolean =>
      isAsleep(name) || (failover.isOff(name) && failover.lostWith(vm) === undefined && !hasCopyOn(seen, vm, name));
    const asleep = new Set(seen.hosts.map(({ name }) => name).filter(runsNothing));
    const judged = startVerdicts(stranded === undefined ? "start" : "restart");
    const arrivals: readonly Arrival[] = unfinished.all();
    const recent = await store.journal.pageMoves({ vm, isOver: true, limit: recentMoves });
    const last = recent.find(({ report }) => report?.outcome === "completed")?.request;
    const placedOn = last?.asked.origin === "operator" ? last.target : undefined;
    const known = new Map<HostName, string | null>();
    for (;;) {
      const answer = startPlaceOf({
        vm,
        snapshot: seen,
        arrivals,
        asleep,
        failedHome: stranded?.host,
        verdictOf: (name) => known.get(name),
        host,
        placedOn,
        tie,
      });
      if (answer.kind === "start") {
        // A VM whose host is off starts from its stored definition.
        const described = stranded === undefined ? parts?.current : (await store.definitions.find(vm))?.description;
        const start = described && { world, snapshot: seen, vm: described, host: answer.plan.host };
        const ofDisks = start === undefined ? [] : await checkDisksOfStart(start, signal);
        if (start !== undefined) await this.#refuseSecondWriter(start, signal);
        const warnings = [...ofDisks, ...this.#options.failover.warningsOfStart(vm)];
        return warnings.length === 0 ? answer.plan : { ...answer.plan, warnings };
      }
      if (answer.kind === "wake" && wakeFor !== undefined) throw await wakeFor([answer.host], answer.name);
      if (answer.kind === "doubt" || answer.kind === "unknown") this.#refuseIfHostIsOff(vm, answer);
      if (answer.kind !== "ask" || definition === undefined) throw refusalOf(answer, vm);
      const blocks = await blocksOn(judged, { vm: definition, target: answer.host }, signal);
      known.set(answer.host, blocksText(blocks));
      tie ??= blocks.find(({ rule }) => propertiesOf(rule).cause === "vm")?.message;
    }
  }

  /** Gives the true reason for a VM whose silent hosts are proven off. */
  #refuseIfHostIsOff(vm: VmId, answer: Extract<StartAnswer, { readonly kind: "doubt" | "unknown" }>): void {
    const { failover } = this.#options;
    const restart = failover.waitingRestart(vm);
    if (restart !== undefined) throw errorOfRefusal(restartPending(restart));
    if (answer.kind === "unknown") return;
    const silent = answer.hosts.filter((host) => !failover.isOff(host));
    if (silent.length > 0) throw refusalOf({ ...answer, hosts: silent }, vm);
    const hosts = answer.hosts.join(", ");
    throw new TrunklineError(
      "vm.no-place",
      `the newest definition of ${answer.name} may be on a host that is off: ${hosts}`,
      {
        hint: "Turn the host on, and start the VM again.",
      },
    );
  }

  /** Returns the last observation of a VM that its host has lost. */
  async missingCopy(vm: VmId): Promise<VmObservation | undefined> {
    const { failover, snapshot } = this.#options;
    const missing = (await failover.missingVms()).find(({ id }) => id === vm);
    const isBack = snapshot().vms.some(({ id, host }) => id === vm && host === missing?.host);
    return isBack ? undefined : missing;
  }

  async #refuseSecondWriter({ vm, host }: StartOnHost, signal: AbortSignal): Promise<void> {
    const { guard } = this.#options.failover;
    const writer = await guard.writerOn(host, vm, signal);
    const why = await guard.whyNot(writer, signal);
    if (why !== null) throw secondWriterError(writer, why);
  }

  /** Removes outdated stopped copies. The host of the stored definition has the newest one. */
  async #withoutOldCopies(vm: VmId, seen: Snapshot): Promise<Snapshot> {
    const copies = seen.vms.filter(({ id }) => id === vm);
    if (copies.length < 2) return seen;
    const home = (await this.#options.store.definitions.find(vm))?.host;
    if (!copies.some(({ host }) => host === home)) return seen;
    const isOld = ({ id, host, power }: VmObservation): boolean => id === vm && host !== home && power === "shutoff";
    return { ...seen, vms: seen.vms.filter((copy) => !isOld(copy)) };
  }

  /** Returns the only copy of a VM that waits for no restart, if its host is proven off. */
  #strandedCopy(vm: VmId, { vms }: Snapshot): VmObservation | undefined {
    const { failover } = this.#options;
    const [copy, other] = vms.filter(({ id }) => id === vm);
    if (copy === undefined || other !== undefined || !copy.isLastSeen) return undefined;
    return failover.isOff(copy.host) && failover.lostWith(vm) === undefined ? { ...copy, power: "shutoff" } : undefined;
  }
}

const hasCopyOn = ({ vms }: Snapshot, vm: VmId, host: HostName): boolean =>
  vms.some((copy) => copy.id === vm && copy.host === host);

/** Snapshots and checkpoints need the journal of a migration. Other definitions move without waiting for the queue. */
export const needsMigration = ({ snapshotCount, hasCheckpoints }: VmDescription): boolean =>
  snapshotCount > 0 || hasCheckpoints === true;

export function refusalOf(answer: Exclude<StartAnswer, { readonly kind: "start" }>, vm: VmId): TrunklineError {
  switch (answer.kind) {
    case "runs":
      return errorOfRefusal(alreadyActive(answer));
    case "doubt": {
      const { code, message } = mayBeRunning(answer.name, answer.hosts);
      return new TrunklineError(code, message, { details: { hosts: answer.hosts } });
    }
    case "wake":
      return new TrunklineError("host.not-awake", `${answer.name} needs ${answer.host}, which is in standby`, {
        hint: "A start wakes the host first.",
      });
    case "nowhere": {
      const lines = answer.others.map(({ host, why }) => `\n  ${host}: ${why}`);
      return new TrunklineError("vm.no-place", `no host can start ${answer.name}:${lines.join("")}`);
    }
    case "ask":
    case "unknown":
      return new TrunklineError("vm.unknown", `no reachable host has a VM ${vm}`);
  }
}
