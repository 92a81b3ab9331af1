/**
 * Repairs the parts of the fabric that run Open vSwitch. The controller applies the confirmed changes, verifies each
 * one and reverts all if one fails. Afterwards the fabric is checked again.
 */
import { countText } from "@trunkline/model";
import { randomUUID } from "node:crypto";
import { indexFabric, mergedByPort, portRepairs, renderChanges, repairsTogether } from "@trunkline/fabric";
import type { Fabric, PlannedMove } from "@trunkline/fabric";
import { confirm } from "../access/confirm.ts";
import { requestTimeout } from "../access/request-timeout.ts";
import { withClient } from "../access/open-client.ts";
import type { Access } from "../access/open-client.ts";
import type { GlobalOptions } from "../context.ts";
import { exitCode, printJson, printText } from "../output/print.ts";
import { findingsOf } from "./findings-of.ts";
import { movesOf } from "./open-fabric.ts";

export interface FixOptions extends GlobalOptions {
  readonly move?: string;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

export async function fixFabric(options: FixOptions): Promise<void> {
  await withClient(options, { acts: options.dryRun !== true }, async (access) => {
    const fabric = await fabricOf(access);
    const moves = movesOf(options.move, fabric);
    const { changes, left, withheld } = repairsOf(fabric, moves);
    const blockingIn = (now: Fabric) => findingsOf(now, moves).filter(({ severity }) => severity === "block");
    const lines = renderChanges(
      fabric,
      changes.map(({ change }) => change),
    );
    if (options.json !== true) showPlan(lines, left, withheld);
    if (options.dryRun === true || changes.length === 0) {
      const blocking = blockingIn(fabric);
      if (options.json === true)
        printJson({
          changes: changes.map(({ port }) => port),
          commands: lines,
          left,
          withheld,
          applied: [],
          blocking,
        });
      else if (changes.length === 0)
        printText(
          blocking.length === 0
            ? "there are no critical problems to fix"
            : `Trunkline can change no port; ${problemsLeftText(blocking.length)}`,
        );
      if (options.dryRun !== true && blocking.length > 0) process.exitCode = exitCode.failed;
      return;
    }
    await confirm(options, `apply ${countText(lines.length, "change")}?`);
    const { applied } = await access.client.call(
      "fabric.change",
      { body: { changes: mergedByPort(changes.map(({ port }) => port)) } },
      { signal: requestTimeout(), idempotencyKey: randomUUID() },
    );
    const blocking = blockingIn(await fabricOf(access));
    if (options.json === true)
      printJson({ changes: changes.map(({ port }) => port), commands: lines, left, withheld, applied, blocking });
    else
      printText(
        [
          `${countText(applied.length, "port")} changed and verified`,
          blocking.length === 0 ? "no critical problems are left" : problemsLeftText(blocking.length),
        ].join("; "),
      );
    if (blocking.length > 0) process.exitCode = exitCode.failed;
  });
}

const problemsLeftText = (count: number): string =>
  `${countText(count, "critical problem")} left; show them with: trunkline network check`;

async function fabricOf({ client }: Access): Promise<Fabric> {
  return (await client.call("fabric.show", { query: { fresh: true } }, { signal: requestTimeout("long") })).fabric;
}

/**
 * Returns the port changes for certain, blocking findings that do not conflict with each other. `left` contains
 * commands for other devices. `withheld` contains advice for findings without a proven fix.
 */
function repairsOf(fabric: Fabric, moves: readonly PlannedMove[]) {
  const blocking = findingsOf(fabric, moves).filter(
    ({ severity, certainty }) => severity === "block" && certainty === "yes",
  );
  const together = repairsTogether(
    indexFabric(fabric),
    blocking.map(({ changes }) => changes),
  );
  const { changes, left } = portRepairs(fabric, together.changes);
  const advice = blocking.flatMap(({ changes: own, fix }) => (own.length > 0 || fix === null ? [] : [fix]));
  return {
    changes,
    left: renderChanges(fabric, left),
    withheld: [...new Set([...together.withheld, ...advice])],
  };
}

function showPlan(lines: readonly string[], left: readonly string[], withheld: readonly string[]): void {
  const show = (title: string, list: readonly string[]): void => {
    if (list.length > 0) printText([title, ...list.map((line) => `  ${line}`)]);
  };
  show("changes that Trunkline can apply:", lines);
  show("commands that you must enter on the devices:", left);
  show("problems without an automatic fix:", withheld);
}
