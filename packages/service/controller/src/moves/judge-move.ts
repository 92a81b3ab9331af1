/** Plans the copy of a migration, and has `judgeVm` judge it. */
import { firstSampleMs, memoryTraffic, renamesWithCopies, streamOn } from "@trunkline/migration";
import type { EncryptionQuestion, IdleProcessors, MoveFacts, StreamFacts } from "@trunkline/migration";
import { defined, encryptionPolicy, settingsBetween } from "@trunkline/model";
import type {
  DirtySample,
  EncryptionPolicy,
  HostName,
  Inventory,
  LinkTraffic,
  MoveRequest,
  StreamSecurity,
  TransferPlan,
  VmId,
  VmObservation,
} from "@trunkline/model";
import { lowCpuRatio } from "@trunkline/scheduler";
import { readEncryption } from "../facts/host/relay-problem.ts";
import { evpnMoves } from "../facts/network/evpn-moves.ts";
import { readEvpnTables } from "../network/evpn-tables.ts";
import { judgeVm } from "./judge-vm.ts";
import type { PlannedCopy } from "./judge-vm.ts";
import type { JudgedMove, LinkUser, MoveContext } from "./judged-move.ts";
import { planTransfer, postCopyPolicyOf } from "./plan-transfer.ts";
import { idleProcessorsOf } from "./copy/idle-processors.ts";
import { planStoppedMove } from "./plan-stopped-move.ts";

/**
 * @param vm the VM with its current host, which becomes the request's source.
 * @throws vm.unknown if the VM has left that host.
 */
export async function judgeMove(
  context: MoveContext,
  wanted: MoveRequest,
  vm: VmObservation,
  signal: AbortSignal,
): Promise<JudgedMove> {
  const { world, dirtyRate, planView } = context;
  const asked = { ...wanted, source: vm.host, sourceUri: world.hypervisor(vm.host).uri };
  const question = { vm, target: asked.target, request: asked };
  if (vm.power === "shutoff" && asked.allowOffline === true) {
    const judged = await judgeVm(
      context,
      { ...question, purpose: "stopped-move" },
      async (facts) => {
        const user = linkUserOf(asked, memoryTraffic(facts.fabric, asked.source, asked.target));
        const limits = { rateBps: grantedBps(context, user, facts), tls: plannedSecurity(policyOf(context, asked)) };
        return await planStoppedMove(world, asked, facts, limits, signal);
      },
      signal,
    );
    return { ...judged, request: judged.copy.request };
  }
  const isCandidate = planView !== undefined && asked.asked.origin === "drs";
  const measured = isCandidate ? dirtyRate.recall(vm.id) : dirtyRate.samplesOf(vm.id);
  const known = vm.power === "paused" ? [noWrites] : measured;
  const isWatched = known.length === 0 && vm.power === "running";
  const firstSample = isWatched ? dirtyRate.measure(vm.host, vm.id, firstSampleMs, signal) : Promise.resolve(known);
  const configured = withSettings(context, asked);
  const stream = streamOf(context, configured);
  const encryption = readEncryption(world, [asked.source, asked.target], policyOf(context, asked), signal);
  // Prevents an unhandled rejection if the facts fail first.
  encryption.catch(() => undefined);
  const allowsParallel = (configured.connections ?? 1) > 1;
  // Copied disks would stay on the target, and accepted blocks are lifted when the migration begins.
  const mayListenLate =
    context.begins === true &&
    vm.power === "running" &&
    asked.copyStorage === undefined &&
    (asked.accept ?? []).length === 0;
  const { copy, again, lateFacts, ...judged } = await judgeVm(
    context,
    { ...question, purpose: "migration", stream, mayListenLate, allowsParallel },
    async (facts, isRefused) => {
      const guest = { vm, facts, isCandidate, firstSample: isRefused() ? undefined : firstSample };
      return await planLiveCopy(context, configured, guest, await encryption, signal);
    },
    signal,
  );
  const { request, predictWith, correct, refined, blockedForMs } = copy;
  const isBlockedByCount = judged.checks.every(({ rule, severity }) => severity !== "block" || rule === "evpn-moves");
  const result: JudgedMove = {
    ...judged,
    request: judged.checks.some(({ rule }) => rule === "network-trial") ? { ...request, isTrial: true } : request,
    predictWith,
    correct,
    refined: refined?.then(again) ?? (lateFacts && again(copy)),
    late: lateFacts?.then(async (facts) => ({ facts, checks: (await again(copy)).checks })),
    blockedForMs: isBlockedByCount ? blockedForMs : undefined,
  };
  // Prevents unhandled rejections if the migration does not begin.
  for (const pending of [result.refined, result.late]) pending?.catch(() => undefined);
  return result;
}

interface Guest {
  readonly vm: VmObservation;
  readonly facts: MoveFacts;
  /** Load balancing only considers this migration. */
  readonly isCandidate: boolean;
  readonly firstSample: Promise<readonly DirtySample[]> | undefined;
}

interface LiveCopy extends PlannedCopy, Pick<JudgedMove, "request" | "predictWith" | "correct" | "blockedForMs"> {
  readonly refined: Promise<PlannedCopy> | undefined;
}

async function planLiveCopy(
  context: MoveContext,
  asked: MoveRequest,
  { vm, facts, isCandidate, firstSample }: Guest,
  encryption: EncryptionQuestion,
  signal: AbortSignal,
): Promise<LiveCopy> {
  const { world, store } = context;
  const isPaused = vm.power === "paused";
  const request: MoveRequest = {
    ...asked,
    ...(facts.controllerVm === undefined ? {} : { driver: facts.driver, mode: "precopy" }),
    // libvirt supports post-copy only for running guests.
    ...(isPaused ? { guest: "paused", mode: asked.mode === "postcopy" ? "precopy" : asked.mode } : {}),
    memoryMiB: facts.vm.memoryMiB,
    isPersistent: vm.persistent,
    renames: renamesWithCopies(facts),
  };
  const links = memoryTraffic(facts.fabric, request.source, request.target);
  const user = linkUserOf(request, links);
  const rateBps = grantedBps(context, user, facts);
  const cpuRatio = context.snapshot.vms.find(({ id }) => id === vm.id)?.cpuUsedRatio ?? null;
  const guest = {
    facts,
    rateBps,
    roomBps: await context.rates.roomBps(user, facts.fabric, signal),
    dirtyRate: context.dirtyRate,
    firstSample,
    mayGoAhead: context.begins === true && facts.driver === "client",
    isPlanned: context.planView !== undefined,
    // Guests with idle CPUs write little memory. Guests without a CPU reading may be idle.
    isBusy: (cpuRatio ?? 0) > lowCpuRatio,
    isQuiet: cpuRatio !== null && cpuRatio <= lowCpuRatio,
    isCandidate,
    encryption,
    idleProcessors: async (arrived: readonly VmId[]): Promise<readonly IdleProcessors[]> =>
      await idleProcessorsOf(world, context, request, arrived, signal),
  };
  const [{ plan, predictWith, correct, refined, ...first }, counted] = await Promise.all([
    planTransfer(world, store.journal, request, guest, signal),
    evpnMoves(
      world,
      facts,
      context.planView?.evpn ?? (async (macs) => await readEvpnTables(world.evpnSwitches?.() ?? [], macs, signal)),
    ),
  ]);
  const copyWith = ({ predicted, check }: Pick<typeof first, "predicted" | "check">): PlannedCopy => ({
    predicted,
    checks: [check, ...counted.checks],
    stream: streamOn(facts, { ...predicted.transport, isRelayed: plan.isRelayed === true }, plan.connections ?? 1),
  });
  return {
    ...copyWith(first),
    refined: refined?.then(copyWith),
    predictWith,
    correct,
    blockedForMs: counted.blockedForMs,
    request: {
      ...request,
      plan: {
        ...plan,
        // Post-copy needs a running guest, and the controller's own VM is migrated peer-to-peer whatever the request says.
        ...(isPaused || request.driver === "peer-to-peer" ? { postCopy: undefined } : {}),
        tls: plannedSecurity(encryption.policy),
        ...networkOf(world.inventory, request.target, facts),
      },
    },
  };
}

const grantedBps = ({ rates, shareBps }: MoveContext, user: LinkUser, { fabric }: MoveFacts): number | undefined =>
  rates.offerBps(user, fabric) ?? shareBps ?? user.askedBps;

const noWrites: DirtySample = { overMs: 1_000, bytes: 0 };

/** Saves the chosen migration address. If the inventory defines exactly one, it is read when the move starts. */
function networkOf(
  { hosts }: Inventory,
  target: HostName,
  facts: MoveFacts,
): Pick<TransferPlan, "targetAddress" | "isBehindNat" | "ports"> {
  const { targetAddress, isBehindNat, ports } = facts.migrationNetwork;
  const declared = hosts.find(({ name }) => name === target)?.migration;
  const hasChoice = declared?.address === undefined || declared.also !== undefined;
  return {
    ...(hasChoice && targetAddress !== undefined && { targetAddress }),
    ...(isBehindNat && { isBehindNat }),
    ...(ports && { ports }),
  };
}

/** Fills in the options that the request leaves open. Some modes work only with one connection. */
function withSettings(context: MoveContext, request: MoveRequest): MoveRequest {
  const settings = settingsBetween(context.world.inventory, context.policy, request);
  const isSingle = streamOf(context, { ...request, connections: 2 }).isSingleConnection;
  const { maxDowntimeMs = settings.maxDowntimeMs, connections = isSingle ? undefined : settings.connections } = request;
  return { ...request, ...defined({ maxDowntimeMs, connections }) };
}

/** The stream before its transport is chosen: the facts must cover QEMU's TLS wherever that may be used. */
function streamOf(context: MoveContext, request: MoveRequest): StreamFacts {
  const { mode, allowPostCopy, compress, connections = 1 } = request;
  const policy = postCopyPolicyOf(context.world.inventory, request);
  const mayPostCopy = policy !== "never" && (mode === "postcopy" || allowPostCopy === true || policy === "allowed");
  return {
    isEncrypted: !["off", "on"].includes(policyOf(context, request)),
    isHeldByRelay: true,
    mayPostCopy,
    isSingleConnection: mayPostCopy || compress === true || connections === 1,
  };
}

const policyOf = ({ world, policy }: MoveContext, { tls, source, target }: MoveRequest): EncryptionPolicy =>
  encryptionPolicy(world.inventory, policy, [source, target], tls);

const plannedSecurity = (policy: EncryptionPolicy): StreamSecurity => (policy === "on" ? "required" : policy);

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
