import { hostName } from "@trunkline/model";
import type { MoveRequest } from "@trunkline/model";
import type { HostLink, NetworkReader } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import { expect, test } from "vitest";
import { awaitForwarding } from "./port-wait.ts";

/** @param ports the seconds at which each port is added and at which it forwards. */
async function waitedS(...ports: readonly (readonly [number, number])[]): Promise<number> {
  const clock = new VirtualClock();
  const links: NetworkReader["links"] = async () =>
    ports.flatMap(([addedS, openS], at) => {
      const nowS = clock.nowMs() / 1000;
      return nowS < addedS ? [] : [{ name: `vnet${at}`, ...(nowS < openS && { isOpening: true }) } as HostLink];
    });
  const request = { vmName: "web1", target: hostName("h2"), plan: { portWaitMs: 30_000 } } as MoveRequest;
  const world = { clock, network: () => ({ links }) as NetworkReader };
  await clock.run(awaitForwarding(world, request, new AbortController().signal));
  return clock.nowMs() / 1000;
}

test("the copy waits for a late port, but not for the port of a later VM", async () => {
  expect(await waitedS([0, 33], [20, 50])).toBe(33);
});

test("a port that stays closed fails the migration", async () => {
  await expect(waitedS([0, Infinity])).rejects.toThrow("has not opened the port of web1");
});
