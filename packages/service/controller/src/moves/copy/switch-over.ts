/** Opens the guard and the hand-over of frames for a migration, or says in a dry run what the hosts lack for them. */
import { noHandoverRemark } from "@trunkline/model";
import type { CheckResult, MoveRequest, VmDescription } from "@trunkline/model";
import type { FrameHandover, TransferOptions, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import type { PlanView } from "../../facts/network/plan-network.ts";

/** Longer than several retransmissions of TCP, and than a slow answer of a healthy host. */
const pauseLimitMs = 3_000;

/** A guest that is paused anyway needs no guard. */
export const pauseLimitOf = ({ guest, driver, plan }: MoveRequest): Pick<TransferOptions, "pauseLimitMs"> =>
  guest !== undefined || driver !== "client" ? {} : { pauseLimitMs: Math.max(pauseLimitMs, plan?.maxDowntimeMs ?? 0) };

/** @returns a text if the hosts cannot hand frames over; undefined if the request needs no hand-over. */
export function openHandover(
  world: World,
  request: MoveRequest,
  vm: VmDescription,
): FrameHandover | string | undefined {
  const { handover, guest, source, target, id, renames } = request;
  return handover && guest === undefined ? world.openHandover(source, target, vm, id, renames) : undefined;
}

export const unguarded = ({ source }: MoveRequest, why: string): CheckResult => ({
  rule: "switch-over",
  severity: "warn",
  subject: source,
  message: `nothing limits the guest's pause if Trunkline or the target fails during the switch-over: ${why}`,
  fix: `give ${source} a shell with python3 and access to libvirt`,
});

/** Starts the same programs as a migration, and ends them again. */
export async function checkSwitchOver(
  world: World,
  request: MoveRequest,
  vm: VmDescription,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const { source, target, vmName } = request;
  if (world.guardLack === undefined) return [];
  const isGuarded = pauseLimitOf(request).pauseLimitMs !== undefined;
  const handover = vm.nics.length === 0 ? undefined : openHandover(world, request, vm);
  const [guard, frames] = await Promise.all([
    isGuarded ? tryRead(world.guardLack(source, vmName, signal)) : undefined,
    typeof handover === "string" ? handover : handover?.lack().finally(() => void handover.remove()),
  ]);
  const guardLack = guard?.known === false ? guard.why : guard?.value;
  const lost = {
    rule: "switch-over",
    severity: "warn",
    subject: `${source} to ${target}`,
    message: `${noHandoverRemark}: ${frames}`,
    fix: "give both hosts a shell with python3, as root or with sudo",
  } as const;
  return [...(guardLack === undefined ? [] : [unguarded(request, guardLack)]), ...(frames === undefined ? [] : [lost])];
}

const checkedPairs = new WeakMap<PlanView, Set<string>>();

/** A plan tries the programs with the first VM of each pair of hosts, and warns only there. */
export async function checkSwitchOverOnce(
  world: World,
  request: MoveRequest,
  plan: PlanView,
  signal: AbortSignal,
): Promise<readonly CheckResult[]> {
  const [checked = new Set<string>(), pair] = [checkedPairs.get(plan), `${request.source} ${request.target}`];
  const vm = plan.described.get(request.vm);
  if (vm === undefined || checked.has(pair)) return [];
  checkedPairs.set(plan, checked.add(pair));
  return await checkSwitchOver(world, request, vm, signal);
}
