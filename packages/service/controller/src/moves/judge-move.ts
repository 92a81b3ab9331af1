/** Checks and predicts one move from facts about both hosts, the network and the guest's dirty rate. Changes nothing. */
import { setMaxListeners } from "node:events";
import {
  acceptBlocks,
  checkMove,
  firstSampleMs,
  memoryTraffic,
  networkImpact,
  olderQemu,
  withoutOptionalRisks,
  withoutOwnRisks,
} from "@trunkline/migration";
import { HostReservations, RuleIndex, whyHeld } from "@trunkline/scheduler";
import type { IdleProcessors, MoveFacts, StreamFacts } from "@trunkline/migration";
import type {
  CheckResult,
  DirtySample,
  HostName,
  Inventory,
  LinkTraffic,
  MoveRequest,
  StreamSecurity,
  VmSummary,
  VmId,
} from "@trunkline/model";
import type { Journal } from "@trunkline/ports";
import { evpnMoves } from "../facts/network/evpn-moves.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { readEvpnTables } from "../network/evpn-tables.ts";
import { placementsOf } from "../network/fabric-now.ts";
import { gatherFacts } from "../facts/gather-facts.ts";
import { checkPausedFiles } from "./check-vm-files.ts";
import { holdBlocks } from "./hold-blocks.ts";
import { judgeStopped } from "./judge-stopped.ts";
import type { JudgedMove, LinkUser, MoveContext } from "./judged-move.ts";
import { planTransfer, postCopyPolicyOf } from "./plan-transfer.ts";
import { controllerLimits } from "../limits.ts";
import { idleProcessorsOf } from "./copy/idle-processors.ts";
import { followersOf } from "./followers.ts";
import { isOwnVm } from "../hosts/own-vm.ts";

/**
 * @param vm the VM with its current host, which becomes the request's source.
 * @throws vm.unknown if the VM has left that host.
 */
export async function judgeMove(
  world: InformedWorld,
  journal: Journal,
  asked: MoveRequest,
  vm: VmSummary,
  context: MoveContext,
  signal: AbortSignal,
): Promise<JudgedMove> {
  setMaxListeners(controllerLimits.concurrentQuestions, signal);
  if (vm.power === "shutoff" && asked.allowOffline === true)
    return await judgeStopped(world, asked, vm, context, signal);
  const isPaused = vm.power === "paused";
  const placements = placementsOf(context.snapshot);
  const { target, driver, copyStorage } = asked;
  const storage = copyStorage === undefined ? {} : { copyStorage: { copy: copyStorage, records: context.store.disks } };
  const seen = context.planView === undefined ? {} : { planView: context.planView };
  const { alongside, vlanProofs } = context;
  const question = {
    vm,
    target,
    driver,
    alongside,
    placements,
    vlanProofs,
    memoryOvercommit: context.policy?.memoryOvercommit,
    stream: streamOf(world.inventory, { ...asked, source: vm.host }),
    ...storage,
    ...seen,
  };
  const isCandidate = context.planView !== undefined && asked.asked.origin === "drs";
  const measured = isCandidate ? context.dirtyRate.recall(vm.id) : context.dirtyRate.samplesOf(vm.id);
  const known = isPaused ? [noWrites] : measured;
  const isWatched = known.length === 0 && vm.power === "running";
  const firstSample = isWatched
    ? context.dirtyRate.measure(vm.host, vm.id, firstSampleMs, signal)
    : Promise.resolve(known);
  const facts = withControllerVm(world, await gatherFacts(world, question, signal));
  const request: MoveRequest = {
    ...asked,
    ...(facts.controllerVm === undefined ? {} : { driver: facts.driver, mode: "precopy" }),
    // libvirt supports post-copy only for running guests.
    ...(isPaused ? { guest: "paused", mode: asked.mode === "postcopy" ? "precopy" : asked.mode } : {}),
    source: vm.host,
    sourceUri: world.hypervisor(vm.host).uri,
    memoryMiB: facts.vm.memoryMiB,
    isPersistent: vm.persistent,
  };
  const links = memoryTraffic(facts.fabric, request.source, request.target);
  const user = linkUserOf(request, links);
  const rateBps = context.rates.offerBps(user, facts.fabric) ?? context.shareBps ?? request.maxRateBps;
  // A blocked move does not wait for the dirty rate, which takes seconds.
  const accepted = (found: readonly CheckResult[]): readonly CheckResult[] =>
    acceptBlocks(isOptional(asked) ? withoutOptionalRisks(facts, found) : found, asked.accept, asked.asked.by);
  const ofFacts = checkMove(facts, []);
  const memory = { world, journal };
  const earlier = await holdBlocks(memory, facts, ofFacts, context.begins === true ? asked.accept : []);
  const isRefused = accepted([...ofFacts, ...earlier]).some(({ severity }) => severity === "block");
  const cpuRatio = context.snapshot.vms.find(({ id }) => id === vm.id)?.cpuUsedRatio ?? null;
  const guest = {
    facts,
    rateBps,
    roomBps: await context.rates.roomBps(user, facts.fabric, signal),
    dirtyRate: context.dirtyRate,
    firstSample: isRefused ? undefined : firstSample,
    // Guests with idle CPUs write little memory. Guests without a CPU reading may be idle.
    mayGoAhead: context.begins === true && isWatched && (cpuRatio ?? 0) <= lowCpuRatio && facts.driver === "client",
    isQuiet: cpuRatio !== null && cpuRatio <= lowCpuRatio,
    isCandidate,
    idleProcessors: async (arrived: readonly VmId[]): Promise<readonly IdleProcessors[]> =>
      await idleProcessorsOf(world, context, request, arrived, signal),
  };
  const [{ plan, predicted, predictWith, check, refined: expected }, counted, files] = await Promise.all([
    planTransfer(world, journal, request, guest, signal),
    evpnMoves(
      world,
      facts,
      context.planView?.evpn ?? (async (macs) => await readEvpnTables(world.evpnSwitches?.() ?? [], macs, signal)),
    ),
    isPaused ? checkPausedFiles(world, vm, target, signal) : [],
  ]);
  const { checks, network } = networkImpact(facts, predicted);
  const others = context.alongside.filter((move) => move.vm !== request.vm);
  const rules = new RuleIndex(context.snapshot, [...followersOf(context, request), ...others]);
  const isAutomatic = request.asked.origin !== "operator";
  const kept = rules.checks({ id: vm.id, name: vm.name }, target, isAutomatic);
  const downgrade = isAutomatic && context.policy?.olderQemu !== true ? olderQemu(facts) : [];
  const reserved = new HostReservations(context.snapshot, others).check(vm, target);
  const targetHost = context.snapshot.hosts.find(({ name }) => name === target);
  const held = targetHost === undefined ? undefined : whyHeld(targetHost);
  const tls = securityOf(world.inventory, request);
  const stream = { ...question.stream, isSingleConnection: plan.connections === undefined };
  const chooses = { target: isAutomatic, transport: request.connections === undefined };
  const allChecks = (convergence: CheckResult): readonly CheckResult[] =>
    accepted(
      withoutOwnRisks(
        facts,
        checkMove({ ...facts, stream }, [
          convergence,
          ...earlier,
          ...checks,
          ...files,
          ...kept,
          ...downgrade,
          ...counted.checks,
          ...(reserved === undefined ? [] : [reserved]),
          ...(held === undefined ? [] : [held]),
        ]),
        chooses,
      ),
    );
  const found = allChecks(check);
  const isBlockedByCount = found.every(({ rule, severity }) => severity !== "block" || rule === "evpn-moves");
  const judged = {
    request: {
      ...request,
      plan: {
        ...plan,
        // Post-copy needs a running guest, and the controller's own VM is migrated peer-to-peer whatever the request says.
        ...(isPaused || request.driver === "peer-to-peer" ? { postCopy: undefined } : {}),
        tls,
        ...networkOf(world.inventory, target, facts),
      },
    },
    facts,
    checks: found,
    predicted,
    predictWith,
    network,
    ...(isBlockedByCount && counted.blockedForMs !== undefined ? { blockedForMs: counted.blockedForMs } : {}),
  };
  if (expected === undefined) return judged;
  return {
    ...judged,
    refined: expected.then((better) => ({
      checks: allChecks(better.check),
      predicted: better.predicted,
      network: networkImpact(facts, better.predicted).network,
    })),
  };
}

const isOptional = ({ asked }: MoveRequest): boolean => asked.origin === "drs" || asked.isOptional === true;

/** If this controller runs inside the VM, the source's libvirt controls the move, because the controller is paused with the VM. */
function withControllerVm({ ownMachine, inventory }: InformedWorld, facts: MoveFacts): MoveFacts {
  const { vm, target } = facts;
  if (!isOwnVm({ ownMachine }, { id: vm.id, macs: vm.nics.map(({ mac }) => mac) })) return facts;
  const hasPeerUri = inventory.hosts.some(({ name, peerUri }) => name === target && peerUri !== undefined);
  return { ...facts, driver: "peer-to-peer", controllerVm: { hasPeerUri } };
}

const noWrites: DirtySample = { overMs: 1_000, bytes: 0 };

const lowCpuRatio = 0.5;

/** Saves the chosen migration address. If the inventory defines exactly one, it is read when the move starts. */
function networkOf({ hosts }: Inventory, target: HostName, facts: MoveFacts): { readonly targetAddress?: string } {
  const { targetAddress } = facts.migrationNetwork;
  const declared = hosts.find(({ name }) => name === target)?.migration;
  const hasChoice = declared?.address === undefined || declared.also !== undefined;
  return hasChoice && targetAddress !== undefined ? { targetAddress } : {};
}

function streamOf(inventory: Inventory, request: MoveRequest): StreamFacts {
  const { mode, allowPostCopy, compress, connections = 1 } = request;
  const policy = postCopyPolicyOf(inventory, request);
  const mayPostCopy = policy !== "never" && (mode === "postcopy" || allowPostCopy === true || policy === "allowed");
  return {
    isEncrypted: securityOf(inventory, request) !== "off",
    mayPostCopy,
    isSingleConnection: mayPostCopy || compress === true || connections === 1,
  };
}

function securityOf({ hosts }: Inventory, { tls = "off", source, target }: MoveRequest): StreamSecurity {
  const ends = hosts.filter(({ name }) => name === source || name === target);
  const asked = [tls, ...ends.map(({ migration }) => migration?.tls ?? "off")];
  return asked.includes("required") ? "required" : asked.includes("opportunistic") ? "opportunistic" : "off";
}

export const linkUserOf = (
  { id, vm, source, maxRateBps: askedBps, plan }: MoveRequest,
  links: readonly LinkTraffic[],
): LinkUser => ({
  id,
  vm,
  source,
  links,
  askedBps,
  ...(plan?.connections === undefined ? {} : { connections: plan.connections }),
});
