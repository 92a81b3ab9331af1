/** Remembers the blocks about a target's network, so that a lost shell does not turn them into `unknown`. */
import { heldBlocks, rulesInDoubt } from "@trunkline/migration";
import type { EarlierChecks, MoveFacts, Purpose } from "@trunkline/migration";
import { propertiesOf } from "@trunkline/model";
import type { CheckResult, MoveRequest, VmId } from "@trunkline/model";
import type { Journal } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";

const limits = {
  /** Number of the VM's migrations that are searched for the last one to the same target. */
  earlierMoves: 20,
} as const;

export interface BlockMemory {
  /** Its stored readings have the blocks that earlier processes found, also in dry runs and plans. */
  readonly world: InformedWorld;
  /** Has the refused migrations of earlier processes. */
  readonly journal: Pick<Journal, "pageMoves">;
}

/**
 * A restart holds the blocks of its plan, which could still read the VM's host. Nothing is held for a stopped VM, which
 * sends no packets that could disprove a block.
 * @returns the earlier blocks that join the current checks.
 */
export async function holdBlocks(
  { world, journal }: BlockMemory,
  purpose: Purpose,
  facts: MoveFacts,
  current: readonly CheckResult[],
): Promise<readonly CheckResult[]> {
  if (purpose === "start" || purpose === "stopped-move") return [];
  const { knowledge, clock } = world;
  const { vm, target } = facts;
  const at = clock.timestamp();
  const key = keyOf(purpose, vm.id, target);
  let earlier = knowledge.blocks.get(key);
  if (purpose === "migration" && rulesInDoubt(facts).length > 0)
    earlier ??= knowledge.readings.get(target)?.blocks?.[vm.id] ?? (await lastChecks(journal, facts));
  const held = earlier === undefined ? [] : heldBlocks(facts, current, earlier);
  if (purpose === "restart" && !facts.sourceHost.known) return held;
  const checks = [...current, ...held].filter(
    ({ rule, severity }) => severity === "block" && propertiesOf(rule).block === "held",
  );
  knowledge.blocks.set(key, { at, checks });
  if (purpose === "migration") knowledge.recordBlocks(target, vm.id, { at, checks });
  return held;
}

/** Forgets the blocks that a person has accepted for a migration that starts. */
export function liftBlocks(
  { knowledge }: InformedWorld,
  { vm, target, accept = [] }: Pick<MoveRequest, "vm" | "target" | "accept">,
): void {
  const key = keyOf("migration", vm, target);
  const found = knowledge.blocks.get(key);
  if (found === undefined) return;
  const left = { ...found, checks: found.checks.filter(({ rule }) => !accept.includes(rule)) };
  knowledge.blocks.set(key, left);
  knowledge.recordBlocks(target, vm, left);
}

const keyOf = (purpose: Purpose, vm: VmId, target: string): string => `${purpose} ${vm} ${target}`;

async function lastChecks(
  journal: BlockMemory["journal"],
  { vm, target }: MoveFacts,
): Promise<EarlierChecks | undefined> {
  for (const { report, changedAt } of await journal.pageMoves({ vm: vm.id, isOver: true, limit: limits.earlierMoves }))
    if (report?.target === target && report.checks.length > 0) return { at: changedAt, checks: report.checks };
  return undefined;
}
