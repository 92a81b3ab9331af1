/** Each case has a twin without a step, and must end like it. */
import { describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { never, phasesOf } from "./failover.fixture.ts";

const hourMs = 3_600_000;

describe.each([0, hourMs, -hourMs, -20_000])("with a step of the clock by %i ms", (stepMs) => {
  it("a host keeps its power in a short outage of all networks", async () => {
    await phasesOf(async ({ cluster, clock }) => {
      const isolate = (isCut: boolean): void => {
        cluster.cutManagement("h1", isCut);
        cluster.setLink("h1", "s1", !isCut);
      };
      isolate(true);
      await clock.sleep(12_000, never);
      cluster.stepClock(stepMs);
      await clock.sleep(28_000, never);
      isolate(false);
      await clock.sleep(60_000, never);
      expect(cluster.runningOn("web1")).toEqual(["h1"]);
    });
  });

  it.each(["runs", "restarts"])("a VM of a dead host restarts while the controller %s", async (controller) => {
    await phasesOf(async ({ cluster, clock, restartController }) => {
      cluster.turnOff("h1");
      await clock.sleep(12_000, never);
      if (controller === "runs") cluster.stepClock(stepMs);
      else await restartController(() => cluster.stepClock(stepMs));
      await clock.sleep(60_000, never);
      expect(cluster.runningOn("web1")).toHaveLength(1);
    });
  });

  it("a crashed VM restarts after its pause, and the records have the new time of day", async () => {
    await phasesOf(async ({ cluster, clock, service }) => {
      cluster.outsider.killQemu("web1", "h1");
      await clock.sleep(4_000, never);
      cluster.stepClock(stepMs);
      await clock.sleep(4_000, never);
      expect(cluster.runningOn("web1")).toEqual([]);
      await clock.sleep(20_000, never);
      expect(cluster.runningOn("web1")).toEqual(["h1"]);
      const lagMs = Date.parse(clock.timestamp()) + stepMs - Date.parse(service.cluster.snapshot().takenAt);
      expect(Math.abs(lagMs)).toBeLessThan(10_000);
    });
  });

  it("a lost network replaces the test that it has passed before", async () => {
    await phasesOf(async ({ cluster, clock, service }) => {
      const cellOfH2 = async () => {
        await service.readiness.test(never);
        const { matrix } = await service.fabric.readWithHosts(never);
        return matrix?.networks.flatMap(({ cells }) => cells).find(({ host }) => host === hostName("h2"))?.state;
      };
      expect(await cellOfH2()).toBe("ok");
      cluster.stepClock(stepMs);
      cluster.setLink("h2", "s1", false);
      await clock.sleep(5_000, never);
      expect(await cellOfH2()).toBe("missing");
    });
  });
});
