/** Checks the differences between the running VM and its stored definition, from which every later start begins. */
import { commandLine } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import type { MoveFacts } from "./facts.ts";
import { equipmentOnTarget } from "./host-equipment.ts";
import { hostBoundParts } from "./host-needs.ts";
import { hostPathsOnTarget } from "./host-paths.ts";
import { listenersOpen } from "./listening.ts";
import { nicsAttachable } from "./network/nic-attachment.ts";
import { disksReachable } from "./storage/storage.ts";

const rule = "stored-definition";

/**
 * Reports what only the stored definition needs and the target lacks.
 * @param severity `warn` for a live migration, which succeeds nevertheless.
 * @param reported the results for the running VM, which are not repeated.
 */
export function nextStartPossible(
  facts: MoveFacts,
  severity: "warn" | "block",
  reported: readonly CheckResult[],
): readonly CheckResult[] {
  const { vm, source, target, nextStart } = facts;
  if (nextStart === undefined) return [];
  const edit = `on ${source}: ${commandLine`virsh edit ${vm.name}`}`;
  if (!nextStart.known) {
    const message = `${source} did not report the stored definition, so it is unknown whether ${vm.name} can start again on ${target}: ${nextStart.why}`;
    const fix = `on ${source}: ${commandLine`virsh dumpxml --inactive ${vm.name}`}`;
    return [{ rule, severity: "unknown", subject: vm.name, message, fix }];
  }
  const next: MoveFacts = { ...facts, ...nextStart.value, storage: undefined, targetFullFolders: undefined };
  const checks = [disksReachable, hostPathsOnTarget, hostBoundParts, listenersOpen, equipmentOnTarget, nicsAttachable];
  return checks
    .flatMap((check) => check(next))
    .filter((one) => one.severity === "block" && !reported.some(({ message }) => message === one.message))
    .map(({ subject, message }) => ({
      rule,
      severity,
      subject,
      message: `the next start of ${vm.name} on ${target} would fail because of its stored definition: ${message}`,
      fix: `provide this on ${target}, or remove it from the stored definition ${edit}`,
    }));
}

export const restartLosses = ({ vm, lostInRestart = [] }: MoveFacts): readonly CheckResult[] =>
  lostInRestart.map((message) => ({ rule, severity: "warn", subject: vm.name, message }));
