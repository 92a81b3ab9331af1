import { known } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { MoveRequest, VmDisk } from "@trunkline/model";
import type { HostFiles } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { expect, test } from "vitest";
import { TargetStorage } from "./target-storage.ts";

const disk = { target: "vda", backing: { kind: "file", path: "/nfs/web1.qcow2" } } as VmDisk;
const hangsS = 10;

/** Returns the seconds after which a test that hangs raises a doubt. @param earlierS the durations of the tests before. */
async function doubtAfterS(earlierS: readonly number[]): Promise<number | undefined> {
  const [clock, stop, waiting] = [new VirtualClock(), new AbortController(), [...earlierS]];
  let hangsSinceMs = Infinity;
  const storageAnswers: HostFiles["storageAnswers"] = async () => {
    const seconds = waiting.shift();
    if (seconds === undefined) hangsSinceMs = clock.nowMs();
    await clock.sleep((seconds ?? hangsS) * 1_000, stop.signal).catch(() => undefined);
    return known(seconds !== undefined);
  };
  const world = { clock, files: () => ({ storageAnswers }) as HostFiles };
  const storage = new TargetStorage(world, { target: hostName("h2") } as MoveRequest, [disk]);
  const watched = storage.watch(() => undefined, stop.signal);
  const look = async (): Promise<number | undefined> => {
    while (clock.nowMs() < 60_000) {
      await clock.sleep(10, stop.signal);
      if (clock.nowMs() > hangsSinceMs && storage.isInDoubt) return Math.round((clock.nowMs() - hangsSinceMs) / 1_000);
    }
    return undefined;
  };
  const seconds = await clock.run(look());
  stop.abort();
  await clock.run(watched);
  return seconds;
}

test.each([
  ["without an earlier test", [], 1],
  ["on a fast host", [0.02, 0.02], 1],
  ["after a single slow test", [0.02, 8], 1],
  ["on a host that has become fast", [4, 4, 0.02], 1],
  ["on a host where each test is slow", [4, 3, 4], 7],
  ["on a host that has become slow", [0.02, 3, 3], 7],
  ["at its own time limit at the latest", [9, 9], hangsS],
])("a test that hangs delays the switch-over %s", async (_case, earlierS, expectedS) => {
  expect(await doubtAfterS(earlierS)).toBe(expectedS);
});
