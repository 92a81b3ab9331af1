/** The only controller runs in the VM "control" on h2. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { never, phasesOf, web1 } from "./failover.fixture.ts";
import type { Played } from "./failover.fixture.ts";

const small = { memoryMiB: 128, persistent: true, host: "h2" };
const vms = [
  web1,
  { ...small, name: "control" },
  { ...small, name: "dns" },
  { ...web1, name: "large", host: "h3", memoryMiB: 3_072 },
];

async function inVm({ world, cluster, clock, restartController }: Played) {
  const service = await restartController(() =>
    Object.assign(world, { ownMachine: { productUuid: cluster.vm("control").id } }),
  );
  await clock.sleep(30_000, never);
  return service;
}

it("the VMs of its host have one alarm, with one next step", async () => {
  await phasesOf(
    async (played) => {
      const alarms = await (await inVm(played)).alarms.list(never);
      expect(alarms.filter(({ kind }) => kind.endsWith("-unprotected"))).toMatchObject([
        {
          title: "no VM would restart if h2 fails",
          why: expect.stringContaining("Add a second controller"),
          vms: ["control", "dns"],
        },
      ]);
    },
    { vms },
  );
});

it.each([
  [["web*"], "h3"],
  [[], "h2"],
])("with the first VMs %j, an evacuation sends web1 to %s", async (firstVms, target) => {
  await phasesOf(
    async (played) => {
      played.configure({ firstVms });
      const service = await inVm(played);
      await service.hosts.enterMaintenance(hostName("h1"), "ann");
      await played.clock.sleep(120_000, never);
      expect(played.cluster.runningOn("web1")).toEqual([target]);
    },
    { vms },
  );
});
