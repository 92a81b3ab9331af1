import { expect, it } from "vitest";
import { UpdateScenario, clusterOf, never, powered } from "./update-scenario.fixture.ts";

const dayMs = 86_400_000;

it.each([
  [0, "runs"],
  [dayMs, "runs"],
  [-dayMs, "runs"],
  [dayMs, "restarts"],
  [-dayMs, "restarts"],
])(
  "a step of the clock by %i ms while the controller %s neither cuts nor delays a reboot",
  async (stepMs, controller) => {
    await UpdateScenario.play(clusterOf(3, { ...powered, bootMs: 120_000 }), async (stage) => {
      const { cluster, clock } = stage;
      await stage.begin(["h1"]);
      await stage.until(() => cluster.host("h1").power !== "on");
      await clock.sleep(20_000, never);
      if (controller === "restarts") stage.kill();
      cluster.stepClock(stepMs);
      if (controller === "restarts") await stage.takeOver();
      await clock.sleep(600_000, never);
      expect([(await stage.run()).state, stage.countsOf("h1")]).toEqual(["completed", [1, 1]]);
    });
  },
);
