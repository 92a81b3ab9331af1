/**
 * Tests Trunkline: it sends Confirm only after the target has answered. The command is also killed while it waits. The
 * next command only has the journal and both hosts.
 */
import { fileURLToPath } from "node:url";
import { start, until } from "./command.ts";
import type { Ended, Running } from "./command.ts";
import { vm } from "./test-bed.ts";
import type { Damage, TestBed } from "./test-bed.ts";

export interface TrunklineRun {
  /** True if the target's libvirtd was killed before it answered Finish. The source then still has a paused copy. */
  readonly hasInjected: boolean;
  /**
   * Maximum number of running copies: while the target is silent, after the command was killed, after the target's
   * return, and at the end.
   */
  readonly copies: number;
  /** True if the VM runs only on the target, according to virsh and to the migration's record. */
  readonly isSettled: boolean;
  readonly damage: Damage;
}

export async function runByTrunkline(testBed: TestBed, stateFolder: string): Promise<TrunklineRun> {
  const { source, target } = await testBed.sourceAndTarget();
  const trunkline = (...words: readonly string[]): Running =>
    start([launcher, ...words, "--json", "--lab", testBed.lab.name, "--state", stateFolder], testBed.signal);
  const copyCounts: number[] = [];
  const countCopies = async (): Promise<void> => void copyCounts.push((await testBed.copies()).length);

  const killOnResume = await testBed.killOnResume(target);
  const broken = trunkline("migrate", vm, "--to", target);
  await broken.says(/the target does not answer/);
  await killOnResume.close();
  const hasInjected = killOnResume.hasKilled() && (await testBed.stateOn(source)).startsWith("paused");
  await countCopies();
  await broken.kill();
  await countCopies();
  await testBed.lab.startLibvirtd(target);
  await countCopies();
  const result = documentOf(await trunkline("migrate", vm, "--to", target).ended) as MoveOutcome;
  await countCopies();

  await until(
    async () => (await testBed.lab.qemuPids(source, vm)).length === 0,
    "the old copy has ended",
    testBed.signal,
  );
  const { moves } = documentOf(await trunkline("move", "list").ended) as Moves;
  const isSettled =
    result.outcome === "completed" &&
    result.runsOn === target &&
    moves[0]?.report?.outcome === "completed" &&
    moves[0].report.runsOn === target &&
    (await testBed.stateOn(target)).startsWith("running") &&
    (await testBed.stateOn(source)) === "none";
  return { hasInjected, copies: Math.max(...copyCounts), isSettled, damage: await testBed.damage() };
}

interface MoveOutcome {
  readonly outcome?: string;
  readonly runsOn?: string;
}

interface Moves {
  readonly moves: readonly { readonly report: { readonly outcome: string; readonly runsOn: string | null } | null }[];
}

function documentOf({ stdout, stderr }: Ended): unknown {
  try {
    return JSON.parse(stdout);
  } catch (cause) {
    throw new Error(`the command did not print JSON: ${stdout}${stderr}`, { cause });
  }
}

const launcher = fileURLToPath(new URL("../../../../trunkline", import.meta.url));
