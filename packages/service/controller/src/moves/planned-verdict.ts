import {
  KnownVerdicts,
  placementRule,
  reservationRule,
  HostReservations,
  RuleIndex,
  whyHeld,
} from "@trunkline/scheduler";
import type { MoveVerdict, PlacementQuestion, VerdictOf } from "@trunkline/scheduler";
import { TrunklineError, isBlocked, holdsMemory } from "@trunkline/model";
import type {
  HostName,
  MoveOptions,
  MoveOrigin,
  MoveRequest,
  Snapshot,
  VmId,
  VmObservation,
  CheckResult,
} from "@trunkline/model";
import type { Store } from "@trunkline/ports";
import { checkStart, copiedBytes, networkImpact, restartLosses } from "@trunkline/migration";
import type { MoveFacts } from "@trunkline/migration";
import { neededImages } from "../facts/disks/host-images.ts";
import { withoutSourceTraffic } from "../facts/network/inspect-nics.ts";
import { reasonsToKeep } from "../disks/reasons-to-keep.ts";
import { nameOf } from "../facts/disks/disk-identity.ts";
import { findSharedPlaces } from "../disks/shared-places.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { judgeMove } from "./judge-move.ts";
import { judgeStopped } from "./judge-stopped.ts";
import type { MoveContext } from "./judged-move.ts";
import type { DirtyRateWatch } from "../facts/dirty-rate-watch.ts";
import type { VlanProofCache } from "../facts/network/vlan-proof-cache.ts";
import { PlanNetwork } from "../facts/network/plan-network.ts";
import type { PlanView } from "../facts/network/plan-network.ts";
import { HostsWithoutVlans } from "./hosts-without-vlans.ts";
import { moveRequest } from "./move-request.ts";
import type { RateLimiter } from "./copy/rate-limiter.ts";
import { refuseCutOff } from "./refuse-cut-off.ts";
import { proveBackedUpDisks } from "../facts/disks/backed-up-disks.ts";
import { gatherFacts } from "../facts/gather-facts.ts";
import type { MoveQuestion } from "../facts/gather-facts.ts";
import { placementsOf } from "../network/fabric-now.ts";
import { findDefinitionBackup } from "../definitions/find-definition-backup.ts";
import { judgeManagedMove } from "./managed/judge-managed.ts";
import { fewPerHost } from "../concurrency/few-per-host.ts";

/**
 * Checks whether a VM can start on a host, with the checks of a migration. If the VM's own host does not answer, the stored definition provides the VM's
 * requirements and disks.
 */
type StartContext = Pick<MoveContext, "snapshot" | "alongside" | "vlanProofs" | "planView" | "policy"> & {
  readonly world: InformedWorld;
  readonly store: Pick<Store, "definitions" | "disks">;
} & RestartCircumstances;

/** @throws vm.unknown if the VM has left its host; host.unknown. */
async function judgeStart(
  context: StartContext,
  vm: VmObservation,
  target: HostName,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const { snapshot, alongside } = context;
  const facts = await factsOf(context, vm, target, signal);
  if (facts === undefined) return [noBackup(vm)];
  const others = alongside.filter((move) => move.vm !== vm.id);
  const reserved = new HostReservations(snapshot, others).check(vm, target);
  const host = snapshot.hosts.find(({ name }) => name === target);
  const held = host === undefined ? undefined : whyHeld(host);
  const hasSourceFailed = context.predictsFailure === true || !isObserved(snapshot, vm);
  return checkStart(context.handlesOwnCopy === true ? withoutOwnCopy(facts) : facts, [
    ...networkImpact(facts, nothingPredicted, hasSourceFailed).checks,
    ...restartLosses(facts),
    ...new RuleIndex(snapshot, others).checks(vm, target, false),
    ...(reserved === undefined ? [] : [reserved]),
    ...(held === undefined ? [] : [held]),
  ]);
}

/** @returns undefined if the VM's host does not answer and no complete definition is stored. */
async function factsOf(
  { world, store, snapshot, alongside, vlanProofs, planView, predictsFailure, policy }: StartContext,
  vm: VmObservation,
  target: HostName,
  signal: AbortSignal,
): Promise<MoveFacts | undefined> {
  const question: MoveQuestion = {
    vm,
    target,
    driver: "client",
    alongside,
    placements: placementsOf(snapshot),
    memoryOvercommit: policy?.memoryOvercommit,
    vlanProofs,
    planView,
  };
  const live = isObserved(snapshot, vm) ? await gatherFacts(world, question, signal) : undefined;
  // Only checksums of both hosts prove a copy of a file, and a failed host computes none.
  if (live !== undefined && !(predictsFailure === true && usesCopy(live)))
    return predictsFailure === true ? withoutSourceTraffic(live) : live;
  const { definitions } = store;
  const kept = await findDefinitionBackup(store, vm.id);
  if (kept?.description === undefined) return live;
  const { description, lostInRestart } = kept;
  const disks = proveBackedUpDisks({ world, definitions }, kept, target, signal);
  return await gatherFacts(world, { ...question, kept: { description, disks, lostInRestart } }, signal);
}

/** A stopped copy under another name stays, because libvirt would refuse the definition of the VM. */
function withoutOwnCopy(facts: MoveFacts): MoveFacts {
  const { targetHost, vm } = facts;
  if (!targetHost.known) return facts;
  const vms = targetHost.value.vms.filter(
    ({ id, name, power }) => id !== vm.id || (power === "shutoff" && name !== vm.name),
  );
  return { ...facts, targetHost: { ...targetHost, value: { ...targetHost.value, vms } } };
}

const usesCopy = ({ disks }: MoveFacts): boolean =>
  disks.some(({ layers }) => layers.some(({ found }) => found.kind === "copy"));

const isObserved = ({ hosts }: Snapshot, { isLastSeen, host }: VmObservation): boolean =>
  !isLastSeen && hosts.some(({ name, reach }) => name === host && reach.kind === "up");

const noBackup = ({ name, host }: VmObservation): CheckResult => ({
  rule: "disk-reachable",
  severity: "block",
  subject: name,
  message: `${host} does not answer, and the requirements of ${name} were not stored before`,
  fix: `start ${host} again`,
});

const nothingPredicted = {
  totalMs: 0,
  downtimeMs: 0,
  bytes: 0,
  rounds: 0,
  converges: false,
  basis: "the VM is not migrated",
} as const;

const limits = {
  /** Maximum number of rounds. Each round checks one host for each VM that has no place yet. */
  planRounds: 256,
} as const;

export interface RestartCircumstances {
  /** The checks predict a start after a failure of the VM's host, although this host may still answer. */
  readonly predictsFailure?: boolean;
  /** Ignores the VM's own copy on the target, because the caller checks that copy before the start. */
  readonly handlesOwnCopy?: boolean;
}

export interface VerdictOptions extends RestartCircumstances {
  readonly world: InformedWorld;
  readonly store: Store;
  readonly dirtyRate: DirtyRateWatch;
  readonly vlanProofs: VlanProofCache;
  readonly rates: RateLimiter;
  readonly alongside: readonly MoveRequest[];
  readonly snapshot: Snapshot;
  readonly policy?: MoveContext["policy"];
  /** The migrations only prepare a standby. */
  readonly isOptional?: true | undefined;
  /** Trunkline chooses the target for a user, so it avoids a host that has cut a VM off. */
  readonly choosesTarget?: boolean;
  readonly waits?: boolean;
  readonly copiesDisks?: boolean;
  readonly evacuation?: EvacuationMethods;
}

export interface EvacuationMethods {
  /** These VMs are shut down and started on another host if they cannot move while they run. */
  readonly shutDown: ReadonlySet<VmId>;
  /** The disks of the other VMs first move to storage that the target shares, if there is some. */
  readonly keepsDisks: ReadonlySet<VmId>;
}

export const defaultMoveOptions: MoveOptions = { driver: "client", mode: "auto", handover: true, priority: 0 };

/** Checks one placement. Errors become blocking checks. */
type Judge = (question: PlacementQuestion, planView: PlanView, signal: AbortSignal) => Promise<MoveVerdict>;

export class Verdicts {
  readonly #judge: Judge;
  readonly planView: PlanNetwork;

  readonly known: KnownVerdicts;
  readonly #withoutVlans: HostsWithoutVlans | undefined;
  #view: PlanView | undefined;

  /** @param asksAll false leaves out hosts without the VLANs of a VM, if enough other hosts remain. */
  constructor(
    { world, snapshot }: Pick<VerdictOptions, "world" | "snapshot">,
    judge: Judge,
    known = new KnownVerdicts(),
    asksAll = false,
  ) {
    this.known = known;
    this.#withoutVlans = asksAll ? undefined : new HostsWithoutVlans(snapshot.hosts.map(({ name }) => name));
    this.#judge = judge;
    this.planView = new PlanNetwork(world, snapshot);
  }

  readonly of: VerdictOf = (vm, target) => {
    const known = this.known.of(vm, target);
    const description = this.#view?.described.get(vm);
    if (known !== undefined || this.#view === undefined || description === undefined) return known;
    const isLeftOut = this.#withoutVlans?.of(description, this.#view.fabric).has(target) === true;
    return isLeftOut ? notAsked(target) : undefined;
  };

  async answer(questionsNow: () => readonly PlacementQuestion[], signal: AbortSignal): Promise<void> {
    for (let round = 0; round < limits.planRounds; round += 1) {
      const questions = questionsNow();
      if (questions.length === 0) return;
      const planView = await this.planView.at(
        questions.map(({ vm }) => vm),
        signal,
      );
      const isNew = planView !== this.#view;
      this.#view = planView;
      // Now that the VLANs of these VMs are known, the plan may leave out the hosts in question.
      if (isNew && this.#withoutVlans !== undefined) continue;
      await fewPerHost(
        questions,
        ({ vm }) => vm.host,
        async (question) => {
          const { vm, target } = question;
          this.known.add(vm.id, target, await refusalAsBlock(this.#judge(question, planView, signal), target, signal));
        },
      );
    }
  }
}

const notAsked = (target: HostName): MoveVerdict => ({
  checks: [
    {
      rule: "vlan-trunked",
      severity: "block",
      subject: target,
      message: `${target} was not checked, because its uplinks do not carry the VLANs of the VM`,
    },
  ],
  predicted: nothingPredicted,
});

/**
 * Checks migrations. For automatic moves, results about rules and reservations are omitted: the planner applies them to the whole plan, and each move is
 * checked again when it starts.
 */
export function moveVerdicts(
  context: VerdictOptions,
  options: MoveOptions,
  origin: MoveOrigin,
  known?: KnownVerdicts,
): Verdicts {
  const bans = new Map<HostName, Promise<void>>();
  const judge: Judge = async ({ vm, target }, planView, signal) => {
    if ((origin !== "operator" || context.choosesTarget === true) && !bans.has(target))
      bans.set(target, refuseCutOff(context.world, context.store.journal, target, signal));
    await bans.get(target);
    const ask = async (how: MoveOptions): Promise<MoveVerdict> =>
      await judgePlanned({ ...context, planView }, origin, { ...how, vm: vm.id, target }, signal);
    const plain = await ask(options);
    const blocks = plain.checks.filter((check) => isBlocked([check]));
    // Also with other blocks, so that the verdict names only obstacles which a copy does not remove.
    const isCopied = context.copiesDisks === true && blocks.some(isAboutDisk);
    const mayShare = isCopied && blocks.every(isAboutDisk) && holdsMemory(vm) && vm.allows === undefined;
    const shared = mayShare ? await withSharedPlaces(context, vm, target, plain, signal) : undefined;
    const copied = async (): Promise<MoveVerdict> =>
      await withoutOldDisks(
        { ...context, planView },
        { vm, target },
        await ask({ ...options, copyStorage: "full" }),
        signal,
      );
    const verdict = shared ?? (isCopied ? await copied() : plain);
    if (origin === "operator") return verdict;
    const checks = withoutPlanned(verdict.checks);
    const { evacuation } = context;
    if (evacuation === undefined || !isBlocked(checks) || !holdsMemory(vm) || !vm.persistent || vm.allows !== undefined)
      return { ...verdict, checks };
    const afterShutDown = withoutPlanned(await judgePlannedStop({ ...context, planView }, vm, target, signal));
    return evacuation.shutDown.has(vm.id) && !isBlocked(afterShutDown)
      ? { checks: afterShutDown, predicted: verdict.predicted, shutsDown: true }
      : { ...verdict, checks, afterShutDown };
  };
  return new Verdicts(context, judge, known, origin === "operator");
}

export const startVerdicts = (context: VerdictOptions, known?: KnownVerdicts): Verdicts =>
  new Verdicts(
    context,
    async ({ vm, target }, planView, signal) => ({
      checks: await judgeStart({ ...context, planView }, vm, target, signal),
      predicted: nothingPredicted,
    }),
    known,
  );

/** @returns undefined if the disks have to be copied with the VM. */
async function withSharedPlaces(
  context: VerdictOptions,
  vm: VmObservation,
  target: HostName,
  { checks, predicted }: MoveVerdict,
  signal: AbortSignal,
): Promise<MoveVerdict | undefined> {
  if (context.evacuation === undefined || context.evacuation.keepsDisks.has(vm.id)) return undefined;
  const blocks = checks.filter((check) => isBlocked([check]));
  const disks = [...new Set(blocks.map(({ subject }) => subject.slice(subject.lastIndexOf("/") + 1)))];
  const places = await findSharedPlaces(context, vm, disks, target, signal);
  if (places === undefined) return undefined;
  return {
    checks: checks.filter((check) => !blocks.includes(check)),
    predicted: { ...predicted, totalMs: predicted.totalMs + places.totalMs },
    diskMoves: places.diskMoves,
  };
}

/** An evacuation deletes the file that the same disk left on the target earlier, if nothing needs this file. */
async function withoutOldDisks(
  { world, store, snapshot, evacuation, planView }: VerdictOptions & { readonly planView: PlanView },
  { vm, target }: PlacementQuestion,
  verdict: MoveVerdict,
  signal: AbortSignal,
): Promise<MoveVerdict> {
  if (evacuation === undefined || !isBlocked(verdict.checks)) return verdict;
  const own = (await store.disks.leftovers()).filter((file) => file.vm === vm.id && file.host === target);
  const question = { world, snapshot, survey: neededImages(world) };
  let { checks, copiedDiskBytes } = verdict;
  for (const file of own) {
    const disk = planView.described.get(vm.id)?.disks.find(({ backing }) => nameOf(backing) === file.path);
    const block = checks.find(
      ({ rule, severity, subject }) =>
        rule === "disk-copy" && severity === "block" && subject === `${vm.name}/${disk?.target ?? ""}`,
    );
    if (block === undefined || (await reasonsToKeep(question, file, signal)).length > 0) continue;
    const message = `the unused copy of ${file.path} that an earlier move left on ${target} is deleted first`;
    const deletion = { rule: block.rule, severity: "warn", subject: block.subject, message } as const;
    checks = [...checks.filter((check) => check !== block), deletion];
    copiedDiskBytes = (copiedDiskBytes ?? 0) + file.bytes;
  }
  return { ...verdict, checks, copiedDiskBytes };
}

const isAboutDisk = ({ rule }: CheckResult): boolean => rule === "disk-reachable" || rule === "other-disk";

const plannedRules: ReadonlySet<string> = new Set([placementRule, reservationRule]);
const withoutPlanned = (checks: readonly CheckResult[]): readonly CheckResult[] =>
  checks.filter(({ rule }) => !plannedRules.has(rule));

async function judgePlannedStop(
  { world, ...context }: VerdictOptions & { readonly planView: PlanView },
  vm: VmObservation,
  target: HostName,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const asked = { by: "preview", origin: "evacuation", outlivesProcess: false } as const;
  const request = moveRequest(world, context.snapshot, { ...defaultMoveOptions, vm: vm.id, target }, asked);
  return (await judgeStopped(world, request, vm, context, signal)).checks;
}

async function judgePlanned(
  { world, store, ...context }: VerdictOptions & { readonly planView: PlanView },
  origin: MoveOrigin,
  wanted: MoveOptions & { readonly vm: VmId; readonly target: HostName },
  signal: AbortSignal,
): Promise<MoveVerdict> {
  const { snapshot } = context;
  const asked = { by: "preview", origin, outlivesProcess: false, isOptional: context.isOptional } as const;
  const request = moveRequest(world, snapshot, wanted, asked);
  const observed = snapshot.vms.find((vm) => vm.id === wanted.vm && vm.host === request.source);
  if (observed === undefined)
    throw new TrunklineError("vm.unknown", `${request.vmName} is no longer on ${request.source}`);
  const judged = await (request.manager === undefined
    ? judgeMove(world, store.journal, request, observed, { ...context, store }, signal)
    : judgeManagedMove(world, store.journal, request, context, signal));
  const { checks, predicted, blockedForMs } = judged;
  const disks = wanted.copyStorage === undefined ? undefined : judged.request.plan?.disks;
  const managed = judged.request.manager?.disks;
  const copiedDiskBytes =
    disks?.reduce((sum, { allocatedBytes }) => sum + allocatedBytes, 0) ?? (managed && copiedBytes(managed));
  if (blockedForMs === undefined || context.waits !== true) return { checks, predicted, copiedDiskBytes };
  const postponed = checks.map((check) => (isBlocked([check]) ? { ...check, severity: "warn" as const } : check));
  return { checks: postponed, predicted, copiedDiskBytes };
}

async function refusalAsBlock(work: Promise<MoveVerdict>, target: HostName, signal: AbortSignal): Promise<MoveVerdict> {
  try {
    return await work;
  } catch (error) {
    // An aborted check says nothing about the host. As an answer, it would make the plan try all other hosts.
    signal.throwIfAborted();
    if (!(error instanceof TrunklineError)) throw error;
    const check = { rule: error.code, severity: "block", subject: target, message: error.message } as const;
    return { checks: [{ ...check, fix: error.hint }], predicted: nothingPredicted };
  }
}

/**
 * @returns the reason why the VM cannot start on the target, or null.
 * @param ignored rules that the caller checks itself.
 */
export async function whyNotStart(
  verdicts: Verdicts,
  vm: VmObservation,
  target: HostName,
  signal: AbortSignal,
  ignored: readonly string[] = [],
): Promise<string | null> {
  await verdicts.answer(() => (verdicts.of(vm.id, target) === undefined ? [{ vm, target }] : []), signal);
  const verdict = verdicts.of(vm.id, target);
  if (verdict === undefined) return `could not check whether ${vm.name} can start on ${target}`;
  const blocks = verdict.checks.filter((check) => isBlocked([check]) && !ignored.includes(check.rule));
  return blocks.length === 0 ? null : blocks.map(({ message }) => message).join("; ");
}
