/** Guests that no longer execute, while their QEMU still runs. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { PowerReason } from "@trunkline/model";
import { never, phasesOf } from "./failover.fixture.ts";

const h1 = hostName("h1");

it.each<[PowerReason, readonly string[]]>([
  ["watchdog", ["vm-paused: web1 is paused by its watchdog"]],
  ["api-error", ["vm-paused: web1 is paused after a failed call of libvirt"]],
  ["other", ["vm-paused: web1 is paused, and libvirt does not know why"]],
  ["panicked", ["vm-crashed: web1 has crashed"]],
  ["user", []],
  ["job", []],
])("a guest that halts for the reason %s has the critical alarms %j", async (reason, expected) => {
  await phasesOf(async ({ cluster, clock, service }) => {
    cluster.outsider.halt("web1", h1, reason);
    await clock.sleep(20_000, never);
    const alarms = (await service.alarms.list(never)).filter(({ severity }) => severity === "critical");
    expect(alarms.map(({ kind, title }) => `${kind}: ${title}`)).toEqual(expected);
  });
});

it.each<[PowerReason, readonly string[]]>([
  ["watchdog", ["guest-paused"]],
  ["user", []],
])("an evacuation of a guest that is paused for the reason %s is blocked by %j", async (reason, expected) => {
  await phasesOf(async ({ cluster, clock, service }) => {
    cluster.outsider.halt("web1", h1, reason);
    await clock.sleep(20_000, never);
    const { blocked } = await service.hosts.previewEvacuation(h1, never);
    expect(blocked.flatMap(({ candidates }) => candidates[0]?.checks.map(({ rule }) => rule))).toEqual(expected);
  });
});

it("a panicked guest is not said to run, and restarts when its host fails", async () => {
  await phasesOf(async ({ cluster, clock, service }) => {
    cluster.outsider.halt("web1", h1, "panicked");
    await clock.sleep(20_000, never);
    await expect(service.vms.power(cluster.vm("web1").id, { action: "start" }, "ann", never)).rejects.toThrow(
      "web1 has crashed on h1",
    );
    expect((await service.failover.plan(h1, never)).restarts).toMatchObject([{ name: "web1", held: null }]);
    cluster.turnOff(h1);
    await clock.sleep(120_000, never);
    expect(cluster.runningOn("web1")).toEqual([expect.stringMatching(/h2|h3/)]);
  });
});
