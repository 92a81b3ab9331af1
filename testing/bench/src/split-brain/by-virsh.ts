/**
 * Tests a peer-to-peer migration by virsh: the source's libvirt interprets the broken connection as a failed migration.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { start } from "./command.ts";
import { limits } from "./limits.ts";
import { vm } from "./test-bed.ts";
import type { Damage, TestBed } from "./test-bed.ts";

export interface VirshRun {
  readonly exitCode: number | null;
  readonly copies: number;
  readonly sourceState: string;
  readonly targetState: string;
  readonly sourceWrites: number;
  readonly targetWrites: number;
  readonly damage: Damage | null;
}

export async function runByVirsh(testBed: TestBed): Promise<VirshRun> {
  const { source, target } = await testBed.sourceAndTarget();
  const { peerUri, migrationAddress } = testBed.host(target);
  const killOnResume = await testBed.killOnResume(target);
  const how = ["migrate", "--live", "--p2p", vm, peerUri, `tcp://${migrationAddress}`];
  const { exitCode } = await start(["virsh", "-c", testBed.host(source).uri, ...how], testBed.signal).ended;
  await killOnResume.close();
  const whileSilent = await testBed.copies();
  await testBed.lab.startLibvirtd(target);
  const afterwards = await testBed.copies();
  const [sourceWrites, targetWrites] = await writesOf(testBed, [source, target]);
  const run = {
    exitCode,
    copies: Math.max(whileSilent.length, afterwards.length),
    sourceState: await testBed.stateOn(source),
    targetState: await testBed.stateOn(target),
    sourceWrites,
    targetWrites,
    damage: await testBed.damage().catch(() => null),
  };
  if (run.copies > 1) await testBed.resetVm();
  return run;
}

async function writesOf(testBed: TestBed, hosts: readonly [string, string]): Promise<readonly [number, number]> {
  const count = async (): Promise<readonly [number, number]> =>
    await Promise.all([testBed.diskWrites(hosts[0]), testBed.diskWrites(hosts[1])]);
  const before = await count();
  await sleep(limits.watchMs, undefined, { signal: testBed.signal });
  const after = await count();
  return [after[0] - before[0], after[1] - before[1]];
}
