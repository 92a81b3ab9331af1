/** Records the blocks about a target's network, so that a lost shell does not turn them into `unknown`. */
import { heldBlocks, networksOnTarget } from "@trunkline/migration";
import type { MoveFacts, Purpose } from "@trunkline/migration";
import { hostName, propertiesOf } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { CheckedVm } from "../knowledge/network-record.ts";

type RecordWorld = Pick<InformedWorld, "knowledge" | "clock">;

/** The record has the losses behind these blocks, which count for all VMs. */
const rulesOfFrames = new Set(["vlan-heard", "frame-size"]);

/**
 * A restart holds the blocks of its plan, which could still read the VM's host. Nothing is held for a stopped VM, which
 * sends no packets that could disprove a block.
 * @returns the earlier blocks that join the current checks.
 */
export function holdBlocks(
  { knowledge: { networks }, clock }: RecordWorld,
  purpose: Purpose,
  facts: MoveFacts,
  current: readonly CheckResult[],
): readonly CheckResult[] {
  if (purpose === "start" || purpose === "stopped-move") return [];
  const checked = checkedVm(purpose, facts);
  const held = heldBlocks(facts, current, networks.blocksOf(checked));
  if (purpose === "restart" && !facts.sourceHost.known) return held;
  const found = current.filter(
    ({ rule, severity }) => severity === "block" && propertiesOf(rule).block === "held" && !rulesOfFrames.has(rule),
  );
  networks.replaceBlocks(checked, { at: clock.timestamp(), checks: [...found, ...held] });
  return held;
}

/** Forgets the blocks that a person has accepted for a migration that starts. */
export function liftBlocks({ knowledge }: RecordWorld, facts: MoveFacts, accepted: readonly string[] = []): void {
  const checked = checkedVm("migration", facts);
  const { at, checks } = knowledge.networks.blocksOf(checked);
  knowledge.networks.replaceBlocks(checked, { at, checks: checks.filter(({ rule }) => !accepted.includes(rule)) });
}

const checkedVm = (purpose: Purpose, facts: MoveFacts): CheckedVm => ({
  host: hostName(facts.target),
  vm: facts.vm.id,
  purpose,
  networks: [...new Set(facts.vm.nics.flatMap((nic) => networksOnTarget(facts, nic).map(({ id }) => id)))],
});
