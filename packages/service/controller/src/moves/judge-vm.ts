/**
 * Answers whether a VM can run on a host. Dry runs, plans, migrations, starts and restarts all ask here. It changes
 * nothing in the cluster; what it reads is added to the controller's knowledge.
 */
import { setMaxListeners } from "node:events";
import {
  acceptBlocks,
  checkVm,
  knownProblemsOfTarget,
  lossesOfVm,
  networkImpact,
  olderQemu,
  withoutChangesToGuest,
  withoutOptionalRisks,
  withoutOwnRisks,
} from "@trunkline/migration";
import type { MoveFacts, Purpose, StreamFacts } from "@trunkline/migration";
import { TrunklineError, isBlocked } from "@trunkline/model";
import type {
  CheckResult,
  HostName,
  MoveRequest,
  Prediction,
  Snapshot,
  VmDescription,
  VmObservation,
} from "@trunkline/model";
import { findDefinitionBackup } from "../definitions/find-definition-backup.ts";
import { proveBackedUpDisks } from "../facts/disks/backed-up-disks.ts";
import { gatherFacts } from "../facts/gather-facts.ts";
import type { MoveQuestion } from "../facts/gather-facts.ts";
import { withoutSourceTraffic } from "../facts/network/inspect-nics.ts";
import type { LateFacts } from "../facts/network/inspect-nics.ts";
import { withPeerFacts } from "../facts/peer-facts.ts";
import { isOwnVm } from "../hosts/own-vm.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { controllerLimits } from "../limits.ts";
import { placementsOf } from "../network/fabric-now.ts";
import { checkPlacement, isAutomatic } from "./check-placement.ts";
import { checkPausedFiles, checkStoppedFiles } from "./check-vm-files.ts";
import { isOptionalMove } from "./cut-off-vms.ts";
import { holdBlocks } from "./hold-blocks.ts";
import type { Expectation, MoveContext } from "./judged-move.ts";
import { checkTrial } from "./trial-moves.ts";
import { readRenamesOfBackup } from "../facts/read-renames.ts";

export interface VmQuestion {
  readonly purpose: Purpose;
  readonly vm: VmObservation;
  readonly target: HostName;
  /** The options of a migration or of the move of a stopped VM. */
  readonly request?: MoveRequest;
  readonly stream?: StreamFacts;
  /** The caller can still refuse the migration after the target has started QEMU. */
  readonly mayListenLate?: boolean;
  /** A setting allows parallel connections, so optional migrations use them too. */
  readonly allowsParallel?: boolean;
}

/** How the VM's memory or disks get to the target, with the checks that depend on this. */
export interface PlannedCopy {
  readonly predicted: Prediction;
  readonly checks: readonly CheckResult[];
  readonly stream?: StreamFacts;
}

export interface Judgement<Planned extends PlannedCopy> extends Expectation {
  readonly facts: MoveFacts;
  readonly copy: Planned;
  /** Judges the complete facts, also with a better prediction. */
  readonly again: (copy: PlannedCopy) => Promise<Expectation>;
  /** Set while the source still listens to the guest. Then only `again` gives the verdict. */
  readonly lateFacts?: Promise<MoveFacts> | undefined;
}

interface CheckedFacts {
  readonly facts: MoveFacts;
  readonly isRefused: () => boolean;
  readonly withCopy: (copy: PlannedCopy) => Expectation;
}

/**
 * @param planCopy may ask `isRefused`, so that a blocked migration does not wait for measurements.
 * @throws vm.unknown if the VM has left its host; host.unknown; host.unreachable if nothing is known about the VM.
 */
export async function judgeVm<Planned extends PlannedCopy>(
  context: MoveContext,
  question: VmQuestion,
  planCopy: (facts: MoveFacts, isRefused: () => boolean) => Planned | Promise<Planned>,
  signal: AbortSignal,
): Promise<Judgement<Planned>> {
  setMaxListeners(controllerLimits.concurrentQuestions, signal);
  const [{ lateTraffic, ...facts }, files] = await Promise.all([
    factsFor(context, question, signal),
    checkFiles(context, question, signal),
  ]);
  const check = async (all: MoveFacts): Promise<CheckedFacts> => await checkFacts(context, question, all, files);
  const early = await check(facts);
  const complete =
    lateTraffic?.then(async (guestTraffic) => await check({ ...facts, guestTraffic })) ?? Promise.resolve(early);
  const lateFacts = complete.then((checked) => checked.facts);
  // Prevents an unhandled rejection if the plan of the copy fails first.
  lateFacts.catch(() => undefined);
  const isLate =
    lateTraffic !== undefined && facts.driver === "client" && !early.isRefused() && !getsFilesAtStart(facts.vm);
  const known = isLate ? early : await complete;
  const copy = await planCopy(known.facts, known.isRefused);
  const again = async (better: PlannedCopy): Promise<Expectation> => (await complete).withCopy(better);
  const first = isLate ? early.withCopy(copy) : undefined;
  return first !== undefined && !isBlocked(first.checks)
    ? { ...first, facts, copy, again, lateFacts }
    : { ...(await again(copy)), facts: await lateFacts, copy, again };
}

/** The start of QEMU creates UEFI variables and TPM state on the target, which a late refusal would leave there. */
const getsFilesAtStart = ({ variablesPath, needs }: VmDescription): boolean =>
  variablesPath !== undefined || needs?.tpmBackend !== undefined;

async function checkFacts(
  context: MoveContext,
  question: VmQuestion,
  facts: MoveFacts,
  files: readonly CheckResult[],
): Promise<CheckedFacts> {
  const { purpose, request } = question;
  const ofFacts = checkVm(purpose, facts);
  const held = holdBlocks(context.world, purpose, facts, ofFacts);
  const avoidsRisks = purpose === "migration" && request !== undefined && isOptionalMove(request.asked);
  const trial = avoidsRisks && !isBlocked(ofFacts) ? await checkTrial(context, question.vm, facts) : [];
  const known = [...held, ...knownProblemsOfTarget(facts, ofFacts, context.world.knowledge), ...trial];
  const others = [
    ...known,
    ...files,
    ...checkPlacement(context, question),
    ...checkDowngrade(context, question, facts),
  ];
  const decided = (found: readonly CheckResult[]): readonly CheckResult[] => {
    if (request === undefined) return found;
    const allowed = purpose === "migration" && isAutomatic(question) ? withoutChangesToGuest(found) : found;
    const safe = avoidsRisks ? withoutOptionalRisks(facts, allowed, question.allowsParallel) : allowed;
    return acceptBlocks(safe, request, request.asked.by);
  };
  const withCopy = ({ predicted, checks, stream }: PlannedCopy): Expectation => {
    const impact = networkImpact(facts, predicted, purpose === "restart");
    const found = checkVm(purpose, { ...facts, stream }, [...checks, ...impact.checks, ...others]);
    const chooses = { target: isAutomatic(question), transport: request?.connections === undefined };
    const safe = purpose === "migration" ? withoutOwnRisks(facts, found, chooses) : found;
    return { checks: decided(safe), predicted, network: impact.network };
  };
  return { facts, withCopy, isRefused: () => isBlocked(decided([...ofFacts, ...known])) };
}

const checkDowngrade = ({ policy }: MoveContext, question: VmQuestion, facts: MoveFacts): readonly CheckResult[] =>
  question.purpose === "migration" && isAutomatic(question) && policy.olderQemu !== true ? olderQemu(facts) : [];

async function checkFiles(
  { world }: MoveContext,
  { purpose, vm, target }: VmQuestion,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  if (purpose === "start" || purpose === "stopped-move") return await checkStoppedFiles(world, vm, target, signal);
  return purpose === "migration" && vm.power === "paused" ? await checkPausedFiles(world, vm, target, signal) : [];
}

async function factsFor(
  context: MoveContext,
  { purpose, vm, target, request, stream, mayListenLate }: VmQuestion,
  signal: AbortSignal,
): Promise<MoveFacts & LateFacts> {
  const { world, store, snapshot, alongside, vlanProofs, planView, policy } = context;
  const question: MoveQuestion = {
    vm,
    target,
    stream,
    mayListenLate,
    isForRestart: purpose === "restart",
    task: request?.asked.parent,
    alongside,
    vlanProofs,
    planView,
    driver: (purpose === "migration" ? request?.driver : undefined) ?? "client",
    placements: placementsOf(snapshot),
    memoryOvercommit: policy.memoryOvercommit,
    copyStorage: request?.copyStorage && { copy: request.copyStorage, records: store.disks },
    requested: request && {
      networks: request.networks,
      storage: request.storage,
      copyStorage: request.copyStorage,
      isForSeveral: planView !== undefined || request.asked.parent !== undefined,
    },
  };
  if (purpose === "restart") return await restartFacts(context, question, isObserved(snapshot, vm), signal);
  const facts = await gatherAndRecord(world, question, request, signal);
  if (purpose !== "migration") return facts;
  const isOwn = isOwnVm(world, { id: vm.id, macs: facts.vm.nics.map(({ mac }) => mac) });
  return await withPeerFacts(world, facts, isOwn, signal);
}

/** Adds the lost packets of the VM to the record as soon as the facts are complete. */
async function gatherAndRecord(
  world: InformedWorld,
  question: MoveQuestion,
  request: MoveRequest | undefined,
  signal: AbortSignal,
): Promise<MoveFacts & LateFacts> {
  const facts = await gatherFacts(world, question, signal);
  // The packets of a VM that returns from a host which cuts it off say nothing about its target.
  if (request?.asked.undoes !== undefined) return facts;
  const { networks } = world.knowledge;
  const record = <Traffic extends MoveFacts["guestTraffic"]>(guestTraffic: Traffic): Traffic => {
    networks.add(lossesOfVm({ ...facts, guestTraffic }, networks));
    return guestTraffic;
  };
  return facts.lateTraffic === undefined
    ? { ...facts, guestTraffic: record(facts.guestTraffic) }
    : { ...facts, lateTraffic: facts.lateTraffic.then(record) };
}

/** Uses the backup of the definition. While the VM's host answers, reads the VM itself, which can still send packets. */
async function restartFacts(
  { world, store }: MoveContext,
  question: MoveQuestion,
  isUp: boolean,
  signal: AbortSignal,
): Promise<MoveFacts> {
  const { vm, target } = question;
  const live = isUp ? await gatherAndRecord(world, question, undefined, signal) : undefined;
  // Only checksums of both hosts prove a copy of a file, and a failed host computes none.
  if (live !== undefined && !usesCopy(live)) return withoutSourceTraffic(live);
  const kept = await findDefinitionBackup(store, vm.id);
  if (kept?.description === undefined) {
    if (live !== undefined) return live;
    const message = `${vm.host} does not answer, and the requirements of ${vm.name} were not stored before`;
    throw new TrunklineError("host.unreachable", message, { hint: `start ${vm.host} again` });
  }
  const { description, lostInRestart } = kept;
  const planned = await readRenamesOfBackup(world, kept, { target, reading: question.planView?.reading }, signal);
  const disks = proveBackedUpDisks({ world, definitions: store.definitions }, kept, target, signal, planned.renames);
  return withoutOwnCopy(
    await gatherFacts(world, { ...question, kept: { description, planned, disks, lostInRestart } }, signal),
  );
}

/** A restart handles the VM's own copy on the target. A stopped copy under another name stays, because libvirt would refuse the VM. */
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
