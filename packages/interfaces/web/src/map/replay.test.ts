import { describe, expect, test } from "vitest";
import { hostName, moveId, vmId } from "@trunkline/model";
import type { VmObservation } from "@trunkline/model";
import { stateAt, neighbourMove, spanOf } from "./replay.ts";
import type { MoveNow } from "./replay.ts";

const minute = 60_000;
const vm = vmId("6f1d9d1e-1111-4222-8333-000000000001");
const here = (host: string) => ({ id: vm, name: "vm1", host: hostName(host) }) as VmObservation;

/** A migration that took one minute and ended `ended` minutes after midnight. */
const move = (ended: number, source: string, target: string, outcome = "completed"): MoveNow =>
  ({
    request: { id: moveId(`m${ended}`), vm, source, target, memoryMiB: 1, driver: "client" },
    state: { phase: outcome },
    changedAt: new Date(ended * minute).toISOString(),
    report: {
      outcome,
      measured: {
        moveMs: minute,
        bytesSent: 7_500,
        curve: [{ elapsedMs: 20_000, memoryRemainingBytes: 99, memorySentBytes: 5, round: 2 }],
      },
    },
    progress: null,
  }) as unknown as MoveNow;

const past = [move(30, "h2", "h3"), move(10, "h1", "h2"), move(20, "h2", "h4", "failed")];
const hostAt = (minutes: number) => stateAt([here("h3")], past, minutes * minute).vms[0]?.host;

describe("replay of the map", () => {
  test("a VM is on the source of its next completed migration; failed migrations do not count", () => {
    expect([5, 9.5, 15, 25, 29.5, 31].map(hostAt)).toEqual(["h1", "h1", "h2", "h2", "h2", "h3"]);
  });

  test("a migration runs from its first call to its end, with its progress at that time", () => {
    const at = (minutes: number) => stateAt([], past, minutes * minute).moves;
    expect([8.9, 10].map(at)).toEqual([[], []]);
    expect(at(9.1)).toMatchObject([{ state: { phase: "copying" }, progress: { memoryRemainingBytes: 2 ** 20 } }]);
    expect(at(9.5)).toMatchObject([{ progress: { memoryRemainingBytes: 99, round: 2, rateBps: 1_000 } }]);
    expect(at(19.5)).toHaveLength(1);
  });

  test("a migration that never started is not shown", () => {
    const refused = { ...move(40, "h1", "h2", "refused"), report: { outcome: "refused", measured: null } } as MoveNow;
    expect(spanOf(refused)).toBeUndefined();
    expect(stateAt([], [refused], 39.5 * minute).moves).toEqual([]);
  });

  test("steps lead to the middle of the next migration, if there is one", () => {
    const step = (minutes: number, direction: "next" | "previous") => {
      const found = neighbourMove(past, minutes * minute, direction);
      return found === undefined ? undefined : found / minute;
    };
    expect([step(40, "previous"), step(29.5, "previous"), step(9.5, "previous")]).toEqual([29.5, 19.5, undefined]);
    expect([step(0, "next"), step(29.5, "next")]).toEqual([9.5, undefined]);
  });
});
