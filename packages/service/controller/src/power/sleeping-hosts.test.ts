import { expect, test } from "vitest";
import { afterWaking, hostName } from "@trunkline/model";
import { never, phasesOf, web1 } from "../failover/failover.fixture.ts";
import type { Played } from "../failover/failover.fixture.ts";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";

const [h1, h3] = [hostName("h1"), hostName("h3")];
const vms = [web1, { ...web1, name: "web2", host: "h2" }, { ...web1, name: "spare", host: "h3" }];

/** A rule keeps web1 from h2, so that only h3 can take it. */
async function withSleepingHost(play: (played: Played) => Promise<void>): Promise<void> {
  await phasesOf(
    async (played) => {
      const { service, cluster, clock } = played;
      cluster.stopVm("spare");
      await clock.sleep(10_000, never);
      await service.rules.add({ name: "web", kind: "apart", level: "must", vms: ["web*"], hosts: [] }, "ann");
      await service.hosts.changePower(h3, "standby", "ann");
      await clock.sleep(120_000, never);
      expect(cluster.host("h3").power).toBe("off");
      await play({ ...played, service: await played.restartController() });
    },
    { vms },
  );
}

const waiting = async ({ clock }: Played, request: () => Promise<unknown>) =>
  await afterWaking(request, async (ms) => await clock.sleep(ms, never));

test.each<readonly [string, string, (played: Played) => Promise<unknown>]>([
  ["maintenance", "web1", async ({ service }) => await service.hosts.enterMaintenance(h1, "ann")],
  ["a failover", "web1", async ({ cluster }) => cluster.turnOff("h1")],
  [
    "a migration",
    "web1",
    async (played) =>
      await waiting(
        played,
        async () => await played.service.moves.request({ ...defaultMoveOptions, vm: "web1" }, "ann"),
      ),
  ],
  [
    "a start",
    "spare",
    async (played) =>
      await waiting(
        played,
        async () =>
          await played.service.vms.power(played.cluster.vm("spare").id, { action: "start", host: h3 }, "ann", never),
      ),
  ],
])("%s wakes the host that it needs, and continues", async (_, vm, act) => {
  await withSleepingHost(async (played) => {
    await played.clock.sleep(20_000, never);
    await act(played);
    await played.clock.sleep(300_000, never);
    expect(played.cluster.runningOn(vm)).toEqual(["h3"]);
  });
});

test("dry runs name the host in standby, and leave it off", async () => {
  await withSleepingHost(async ({ service, clock, cluster }) => {
    await clock.sleep(20_000, never);
    expect((await service.hosts.previewEvacuation(h1, never)).blocked).toMatchObject([{ wakes: "h3" }]);
    expect(await service.failover.plan(h1, never)).toMatchObject({
      restarts: [{ target: "h3", wakesTarget: true }],
      lost: [],
    });
    await expect(service.moves.preview({ ...defaultMoveOptions, vm: "web1" }, never)).rejects.toThrow(
      "it is in standby",
    );
    await clock.sleep(60_000, never);
    expect(cluster.host("h3").power).toBe("off");
  });
});

test("a stuck evacuation continues when room appears", async () => {
  const full = ["h2", "h3"].map((host) => ({ name: `on-${host}`, host, memoryMiB: 8_000 }));
  await phasesOf(
    async ({ service, cluster, clock }) => {
      await service.hosts.enterMaintenance(h1, "ann");
      await clock.sleep(100_000, never);
      expect((await service.hosts.evacuation(h1))?.state).toBe("stuck");
      cluster.stopVm("on-h2");
      await clock.sleep(100_000, never);
      expect([(await service.hosts.evacuation(h1))?.state, cluster.runningOn("web1")]).toEqual(["done", ["h2"]]);
    },
    { vms: [web1, ...full] },
  );
});
