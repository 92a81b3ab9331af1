/** Remembers the blocks about a target's network, so that a lost shell does not turn them into `unknown`. */
import { heldBlocks, heldRules, rulesInDoubt } from "@trunkline/migration";
import type { EarlierChecks, MoveFacts } from "@trunkline/migration";
import type { CheckResult } from "@trunkline/model";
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
 * @param accepted the checks whose blocks a person has accepted for a migration that starts.
 * @returns the earlier blocks that join the current checks.
 */
export async function holdBlocks(
  { world, journal }: BlockMemory,
  facts: MoveFacts,
  current: readonly CheckResult[],
  accepted: readonly string[] = [],
): Promise<readonly CheckResult[]> {
  const { blocks, readings } = world.knowledge;
  const key = `${facts.vm.id} ${facts.target}`;
  const earlier =
    rulesInDoubt(facts).length === 0
      ? undefined
      : (blocks.get(key) ?? readings.get(facts.target)?.blocks?.[facts.vm.id] ?? (await lastChecks(journal, facts)));
  const held = earlier === undefined ? [] : heldBlocks(facts, current, earlier);
  const checks = [...current, ...held].filter(
    ({ rule, severity }) => severity === "block" && heldRules.includes(rule) && !accepted.includes(rule),
  );
  const found = { at: world.clock.timestamp(), checks };
  blocks.set(key, found);
  world.knowledge.recordBlocks(facts.target, facts.vm.id, found);
  return held;
}

async function lastChecks(
  journal: BlockMemory["journal"],
  { vm, target }: MoveFacts,
): Promise<EarlierChecks | undefined> {
  for (const { report, changedAt } of await journal.pageMoves({ vm: vm.id, isOver: true, limit: limits.earlierMoves }))
    if (report?.target === target && report.checks.length > 0) return { at: changedAt, checks: report.checks };
  return undefined;
}
