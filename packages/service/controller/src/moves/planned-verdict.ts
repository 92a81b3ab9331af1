import { carries, indexFabric } from "@trunkline/fabric";
import type { FabricIndex, Port } from "@trunkline/fabric";
import { TrunklineError, assert, holdsMemory, isBlocked, propertiesOf, remembered } from "@trunkline/model";
import { unlessAborted } from "@trunkline/ports";
import { KnownVerdicts } from "@trunkline/scheduler";
import { isOwnVm } from "../hosts/own-vm.ts";
import type { MoveVerdict, PlacementQuestion, VerdictOf } from "@trunkline/scheduler";
import type { HostName, MoveOptions, MoveOrigin, VmId, VmObservation, CheckResult } from "@trunkline/model";
import { copiedBytes, copyNeedsOf } from "@trunkline/migration";
import { claimsOfCopies } from "../disks/plan-claims.ts";
import { findSharedPlaces } from "../disks/shared-places.ts";
import { checkSwitchOverOnce } from "./copy/switch-over.ts";
import { judgeMove } from "./judge-move.ts";
import { judgeVm } from "./judge-vm.ts";
import type { PlannedCopy } from "./judge-vm.ts";
import type { MoveContext } from "./judged-move.ts";
import { PlanNetwork } from "../facts/network/plan-network.ts";
import type { PlanView, StoredVm } from "../facts/network/plan-network.ts";
import { moveRequest } from "./move-request.ts";
import { refuseCutOff } from "./refuse-cut-off.ts";
import { judgeManagedMove } from "./managed/judge-managed.ts";
import { fewPerHost } from "../concurrency/few-per-host.ts";
import { untilSilent } from "../knowledge/silent-hosts.ts";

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

export interface VerdictOptions extends MoveContext {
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
  readonly of: VerdictOf;
  readonly #lacking = new Map<string, boolean>();
  #view: PlanView | undefined;

  constructor(
    { world, snapshot, stored }: Pick<VerdictOptions, "world" | "snapshot"> & { readonly stored?: StoredVm },
    judge: Judge,
    known = new KnownVerdicts(),
  ) {
    this.known = known;
    this.of = known.of;
    // Tests with packets are shared with migrations, so they continue when the target falls silent.
    this.#judge = async (question, planView, signal) =>
      await unlessAborted(judge(question, planView, signal), world.knowledge.silent.signalOf(question.target));
    this.planView = new PlanNetwork(world, snapshot, stored);
  }

  /** True if no uplink of the host seems to carry a VLAN of the VM, as in other racks. Plans check such hosts last. */
  readonly isUnlikely = (vm: VmId, target: HostName): boolean => {
    const view = this.#view;
    const lacks = (vlan: number): boolean =>
      view !== undefined &&
      remembered(this.#lacking, `${target} ${vlan}`, () => lacksVlan(indexFabric(view.fabric), target, vlan));
    return (
      view?.described.get(vm)?.nics.some(({ vlans, isLinkDown }) => isLinkDown !== true && vlans.some(lacks)) === true
    );
  };

  /** Reads the NICs of these VMs for `isUnlikely`. */
  async describe(vms: readonly VmObservation[], signal: AbortSignal): Promise<PlanView> {
    this.#view = await this.planView.at(vms, signal);
    return this.#view;
  }

  async ask(questions: readonly PlacementQuestion[], signal: AbortSignal): Promise<void> {
    await this.answer(() => questions.filter(({ vm, target }) => this.of(vm.id, target) === undefined), signal);
  }

  async answer(questionsNow: () => readonly PlacementQuestion[], signal: AbortSignal): Promise<void> {
    for (let round = 0; round < limits.planRounds; round += 1) {
      const questions = questionsNow();
      if (questions.length === 0) return;
      const before = this.#view;
      const planView = await this.describe(
        questions.map(({ vm }) => vm),
        signal,
      );
      // Now that the VLANs of these VMs are known, the plan may prefer other hosts.
      if (planView !== before && questions.some(({ vm, target }) => this.isUnlikely(vm.id, target))) continue;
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

function lacksVlan(index: FabricIndex, host: HostName, vlan: number): boolean {
  const links = index.linksOf(host);
  const drops = (port: Port | undefined): boolean => port !== undefined && carries(port.vlans, vlan) === "no";
  return links.length > 0 && links.every(({ nearPort, farPort }) => drops(nearPort) || drops(farPort));
}

/**
 * Checks migrations. For automatic moves, results about rules and reservations are omitted: the planner applies them to the whole plan, and each move is
 * checked again when it starts.
 */
export function moveVerdicts(
  given: VerdictOptions,
  options: MoveOptions,
  origin: MoveOrigin,
  known?: KnownVerdicts,
): Verdicts {
  const context = { ...given, world: untilSilent(given.world) };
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
    const copied = isCopied ? await ask({ ...options, copyStorage: "full" }) : plain;
    const verdict =
      shared === undefined ? copied : { ...shared, withCopy: { ...copied, checks: withoutPlanned(copied.checks) } };
    if (origin === "operator") return verdict;
    const checks = withoutPlanned(verdict.checks);
    const { evacuation } = context;
    const mayBeRestarted = holdsMemory(vm) && vm.persistent && vm.allows === undefined && !isOwnVm(context.world, vm);
    if (evacuation === undefined || !isBlocked(checks) || !mayBeRestarted) return { ...verdict, checks };
    const start = await judgeVm({ ...context, planView }, { purpose: "start", vm, target }, noCopy, signal);
    const afterShutDown = withoutPlanned(start.checks);
    return evacuation.shutDown.has(vm.id) && !isBlocked(afterShutDown)
      ? { checks: afterShutDown, predicted: verdict.predicted, network: verdict.network, shutsDown: true }
      : { ...verdict, checks, afterShutDown };
  };
  return new Verdicts(context, judge, known);
}

export function startVerdicts(given: MoveContext, purpose: "start" | "restart"): Verdicts {
  const context = { ...given, world: untilSilent(given.world) };
  const stored: StoredVm = async (vm) => (await context.store.definitions.find(vm))?.description;
  return new Verdicts({ ...context, ...(purpose === "restart" && { stored }) }, async (question, planView, signal) => {
    const { checks, predicted } = await judgeVm({ ...context, planView }, { ...question, purpose }, noCopy, signal);
    return { checks, predicted };
  });
}

const noCopy = (): PlannedCopy => ({ predicted: nothingPredicted, checks: [] });

/** @returns undefined if the disks have to be copied with the VM. */
async function withSharedPlaces(
  context: VerdictOptions,
  vm: VmObservation,
  target: HostName,
  { checks, predicted, network }: MoveVerdict,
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
    claims: await claimsOfCopies(context.world, vm.host, places.needs, "free", signal),
    network,
  };
}

const isAboutDisk = ({ rule }: CheckResult): boolean => propertiesOf(rule).cause === "local-disk";

const withoutPlanned = (checks: readonly CheckResult[]): readonly CheckResult[] =>
  checks.filter(({ rule }) => propertiesOf(rule).cause !== "neighbours");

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
  const [judged, lacks] = await Promise.all([
    request.manager === undefined
      ? judgeMove({ ...context, world, store }, request, observed, signal)
      : judgeManagedMove(world, store.journal, request, context, signal),
    origin === "evacuation" && request.manager === undefined && observed.power === "running"
      ? checkSwitchOverOnce(world, request, context.planView, signal)
      : [],
  ]);
  const { predicted, blockedForMs } = judged;
  const checks = [...judged.checks, ...lacks];
  // The automation keeps many verdicts, and shows none of them.
  const network = origin === "operator" || origin === "evacuation" ? judged.network : undefined;
  const disks = request.copyStorage === undefined ? undefined : judged.request.plan?.disks;
  const managed = judged.request.manager?.disks;
  const copiedDiskBytes =
    disks?.reduce((sum, { allocatedBytes }) => sum + allocatedBytes, 0) ?? (managed && copiedBytes(managed));
  const claims =
    "facts" in judged
      ? await claimsOfCopies(world, request.target, copyNeedsOf(judged.facts), "fixed", signal)
      : undefined;
  const verdict = { checks, predicted, copiedDiskBytes, claims, network };
  if (blockedForMs === undefined || context.waits !== true) return verdict;
  const postponed = checks.map((check) => (isBlocked([check]) ? { ...check, severity: "warn" as const } : check));
  return { ...verdict, checks: postponed };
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

export async function blocksOn(
  verdicts: Verdicts,
  question: PlacementQuestion,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  await verdicts.ask([question], signal);
  const verdict = verdicts.of(question.vm.id, question.target);
  assert(verdict !== undefined, "a question that was asked has an answer");
  return verdict.checks.filter(({ severity }) => severity === "block");
}

export const blocksText = (blocks: readonly CheckResult[]): string | null =>
  blocks.length === 0 ? null : blocks.map(({ message }) => message).join("; ");
