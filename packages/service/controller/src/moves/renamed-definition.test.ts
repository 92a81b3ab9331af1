import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { defaultMoveOptions } from "../index.ts";
import { never, phasesOf } from "../failover/failover.fixture.ts";

const [h1, h2] = [hostName("h1"), hostName("h2")];

it.each([
  ["web1", true],
  ["web1-old", false],
])("a host with the VM's definition named %s takes it in a migration and a failover: %s", async (name, takesIt) => {
  await phasesOf(async ({ cluster, clock, service }) => {
    cluster.host(h2).define({ ...cluster.vm("web1"), name });
    await service.rules.add(
      { name: "licence", kind: "off", level: "must", vms: [cluster.vm("web1").id], hosts: [hostName("h3")] },
      "ann",
    );
    await clock.sleep(70_000, never);
    const { checks } = await service.moves.preview({ ...defaultMoveOptions, vm: "web1", target: h2 }, never);
    expect(checks.filter(({ severity }) => severity === "block").map(({ fix }) => fix)).toEqual(
      takesIt ? [] : ["on h2: virsh domrename web1-old web1"],
    );
    expect((await service.hostPlans.failover(h1, never)).restarts).toHaveLength(Number(takesIt));
    cluster.turnOff(h1);
    await clock.sleep(120_000, never);
    expect(cluster.runningOn("web1")).toEqual(takesIt ? [h2] : []);
    expect(service.failover.status().vms.some(({ why }) => why?.includes("web1-old"))).toBe(!takesIt);
  });
});
