/** Second copies and second writers that other programs start, and starts that would create them. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { defaultMoveOptions } from "../../moves/planned-verdict.ts";
import { never, phasesOf, web1 } from "../failover.fixture.ts";
import type { Played } from "../failover.fixture.ts";
import { alarmLines, verdictOf, vmAlarms, wait } from "./audit.fixture.ts";

const start = async ({ service, cluster }: Played, vm: string): Promise<unknown> =>
  await service.vms.power(cluster.vm(vm).id, { action: "start" }, "ann", never);

it.each(["automatic", "manual", "off"] as const)(
  "with failover %s, a VM that runs twice has a critical alarm within seconds, and no copy is ended",
  async (automation) => {
    await phasesOf(
      async (played) => {
        const { cluster } = played;
        cluster.outsider.startOldDefinition("web1", "h2");
        await wait(played, 4);
        expect(await vmAlarms(played)).toMatchObject([
          { kind: "vm-runs-twice", severity: "critical", why: expect.stringContaining("Pause the copy on h2") },
        ]);
        expect(await verdictOf(played)).toBe("bad: more than one copy of web1 runs");
        await wait(played, 120);
        expect(cluster.runningOn("web1")).toEqual(["h1", "h2"]);
        const { service } = played;
        expect((await service.alarms.list(never)).filter(({ kind }) => kind === "vm-unprotected")).toEqual([]);
        await cluster.connect("virsh").world.hypervisor(hostName("h2")).suspend?.(cluster.vm("web1").id, never);
        await wait(played, 4);
        expect(await vmAlarms(played)).toMatchObject([
          { severity: "critical", why: expect.stringContaining("It ran on h1 first. It is paused on h2. Decide") },
        ]);
        cluster.outsider.destroy("web1", "h2");
        await wait(played, 4);
        expect(await alarmLines(played)).toEqual([]);
      },
      { automation },
    );
  },
);

it.each([
  ["a file on another host", "san", "h2"],
  ["a file on the same host", "san", "h1"],
  ["an RBD image", "ceph", "h2"],
])("a copy of a VM that writes to %s has a critical alarm", async (_, pool, host) => {
  await phasesOf(
    async (played) => {
      const { outsider } = played.cluster;
      outsider.defineCopy("web1", host, "twin");
      outsider.start("twin", host);
      await wait(played, 5);
      expect(await vmAlarms(played)).toMatchObject([{ kind: "disk-two-writers", severity: "critical" }]);
      expect((await vmAlarms(played))[0]?.vms?.toSorted()).toEqual(["twin", "web1"]);
      expect(await verdictOf(played)).toMatch(/^bad: .* write to one disk/);
      outsider.shutDownGuest("twin", host);
      await wait(played, 4);
      expect(await alarmLines(played)).toEqual([]);
    },
    { cephCluster: "a", vms: [{ ...web1, disks: [{ target: "vda", pool }] }] },
  );
});

it("shareable disks, a common base image and a migration raise nothing", async () => {
  const shared = { target: "vdb", sharedWith: "quorum", isShareable: true, format: "raw" };
  const vms = [
    { ...web1, disks: [{ target: "vda", base: "golden" }, shared] },
    { ...web1, name: "web2", host: "h2", disks: [{ target: "vda", base: "golden" }, shared] },
    { ...web1, name: "web3", host: "h3", isStopped: true, disks: [{ target: "vda", base: "golden" }, shared] },
  ];
  await phasesOf(
    async (played) => {
      await start(played, "web3");
      await played.service.moves.request({ ...defaultMoveOptions, vm: "web1", target: hostName("h3") }, "ann");
      for (let second = 0; second < 40; second += 1) {
        await wait(played, 1);
        expect(await played.service.failover.audit(never)).toMatchObject({ doubled: [], sharedDisks: [], down: [] });
      }
      expect(played.cluster.runningOn("web1")).toEqual(["h3"]);
    },
    { vms },
  );
});

it("a start and its dry run refuse a disk that a running VM writes to, until that VM has stopped", async () => {
  await phasesOf(async (played) => {
    const { cluster, service } = played;
    const { id } = cluster.outsider.defineCopy("web1", "h3", "twin");
    await wait(played, 2);
    const refusal = { code: "vm.no-place", message: expect.stringContaining("is in use by web1 on h1") };
    await expect(service.vms.planStart(id, undefined, never)).rejects.toMatchObject(refusal);
    await expect(start(played, "twin")).rejects.toMatchObject(refusal);
    await service.vms.power(cluster.vm("web1").id, { action: "power-off" }, "ann", never);
    await start(played, "twin");
    await expect(start(played, "web1")).rejects.toMatchObject({ code: "vm.no-place" });
    expect([cluster.runningOn("web1"), cluster.runningOn("twin").length]).toEqual([[], 1]);
  });
});

it("of two simultaneous starts with one disk, one is refused", async () => {
  await phasesOf(
    async (played) => {
      played.cluster.outsider.defineCopy("web1", "h3", "twin");
      await wait(played, 2);
      const results = await Promise.allSettled([start(played, "web1"), start(played, "twin")]);
      expect(results.map(({ status }) => status).toSorted()).toEqual(["fulfilled", "rejected"]);
    },
    { vms: [{ ...web1, isStopped: true }] },
  );
});

it("a paused second writer is not resumed", async () => {
  await phasesOf(async (played) => {
    const { cluster, service } = played;
    const { id } = cluster.outsider.defineCopy("web1", "h3", "twin");
    cluster.outsider.start("twin", "h3");
    await wait(played, 2);
    await service.vms.power(id, { action: "suspend" }, "ann", never);
    await expect(service.vms.power(id, { action: "resume" }, "ann", never)).rejects.toThrow("in use by web1");
  });
});

it("a VM on a silent host still owns its disk, also for a controller that has started since", async () => {
  await phasesOf(async (played) => {
    const { cluster, restartController } = played;
    cluster.outsider.defineCopy("web1", "h3", "twin");
    cluster.cutManagement("h1", true);
    await wait(played, 30);
    await expect(start(played, "twin")).rejects.toThrow("in use by web1 on h1");
    const { failover, vms } = await restartController();
    const description = await played.world.hypervisor(hostName("h3")).describeVm(cluster.vm("twin").id, never);
    const writer = description && (await failover.guard.writerOn(hostName("h3"), description, never));
    expect(writer && (await failover.guard.whyNot(writer, never))).toContain("in use by web1 on h1");
    await expect(vms.planStart(cluster.vm("twin").id, undefined, never)).rejects.toThrow("does not answer");
  });
});

it("a failover holds a VM whose disk a provisioning tool has given to a new VM meanwhile", async () => {
  await phasesOf(async (played) => {
    const { cluster } = played;
    cluster.turnOff("h1");
    await wait(played, 5);
    cluster.outsider.defineCopy("web1", "h3", "twin");
    cluster.outsider.start("twin", "h3");
    await wait(played, 120);
    expect(cluster.runningOn("web1")).toEqual([]);
    expect(await vmAlarms(played)).toContainEqual(
      expect.objectContaining({ kind: "vm-not-restarted", why: expect.stringContaining("in use by twin on h3") }),
    );
    cluster.outsider.destroy("twin", "h3");
    await wait(played, 60);
    expect(cluster.runningOn("web1")).toHaveLength(1);
  });
});

it("no copy is ended if somebody else has started the VM on another host", async () => {
  await phasesOf(async (played) => {
    const { cluster, restartController } = played;
    cluster.turnOff("h1");
    cluster.outsider.startOldDefinition("web1", "h2");
    await wait(played, 90);
    const service = await restartController(() => {
      cluster.turnOn("h1");
      cluster.outsider.start("web1", "h1");
    });
    await wait(played, 20);
    expect(cluster.runningOn("web1")).toEqual(["h1", "h2"]);
    expect(await alarmLines({ service })).toEqual(["critical vm-runs-twice web1"]);
  });
});

it("the stale copy of a restarted VM is ended, and an alarm says so until a user accepts it", async () => {
  await phasesOf(async (played) => {
    const { cluster, restartController } = played;
    cluster.turnOff("h1");
    await wait(played, 90);
    const [place] = cluster.runningOn("web1");
    const service = await restartController(() => {
      cluster.turnOn("h1");
      cluster.outsider.start("web1", "h1");
    });
    await wait(played, 20);
    expect(cluster.runningOn("web1")).toEqual([place]);
    expect(await alarmLines({ service })).toEqual(["critical vm-ran-twice web1"]);
    await service.failover.cancel("web1", "ann");
    expect(await alarmLines({ service })).toEqual([]);
  });
});

it.each([
  ["falls silent before", true],
  ["answers when", false],
])("the advice names the original, whose host %s the second copy starts", async (_, isSilent) => {
  await phasesOf(
    async (played) => {
      const { cluster } = played;
      if (isSilent) cluster.killDaemon("h1");
      await wait(played, 20);
      cluster.outsider.startOldDefinition("web1", "h2");
      await wait(played, 20);
      const [severity, title] = isSilent ? ["warning", "may still run on h1"] : ["critical", "at the same time"];
      expect((await vmAlarms(played)).filter(({ kind }) => kind === "vm-runs-twice")).toMatchObject([
        { severity, title: expect.stringContaining(title) as string },
      ]);
      if (isSilent) cluster.startDaemon("h1");
      await wait(played, 40);
      const why = expect.stringContaining("It ran on h1 first. Pause the copy on h2") as string;
      expect(await vmAlarms(played)).toMatchObject([{ kind: "vm-runs-twice", why }]);
      cluster.outsider.destroy("web1", "h2");
      await wait(played, 4);
    },
    { automation: "manual" },
  );
});

it.each(["automatic", "manual"] as const)(
  "with failover %s, a paused second copy does not hide the crash of the first",
  async (automation) => {
    await phasesOf(
      async (played) => {
        const { cluster } = played;
        cluster.outsider.startOldDefinition("web1", "h2");
        await wait(played, 4);
        await cluster.connect("virsh").world.hypervisor(hostName("h2")).suspend?.(cluster.vm("web1").id, never);
        await wait(played, 4);
        cluster.outsider.killQemu("web1", "h1");
        await wait(played, 60);
        const why = expect.stringContaining("Another copy is paused on h2") as string;
        expect(await vmAlarms(played)).toMatchObject([{ kind: "vm-crashed", severity: "critical", why }]);
        const resumed = played.service.vms.power(cluster.vm("web1").id, { action: "resume" }, "ann", never);
        await expect(resumed).rejects.toThrow("may be older than its disks");
        cluster.outsider.destroy("web1", "h2");
        await wait(played, 60);
        expect(cluster.runningOn("web1")).toEqual(automation === "automatic" ? ["h1"] : []);
      },
      { automation },
    );
  },
);

it("a paused second copy does not hide that the first was lost with its host", async () => {
  await phasesOf(
    async (played) => {
      const { cluster } = played;
      cluster.outsider.startOldDefinition("web1", "h2");
      await wait(played, 4);
      await cluster.connect("virsh").world.hypervisor(hostName("h2")).suspend?.(cluster.vm("web1").id, never);
      await wait(played, 15);
      cluster.turnOff("h1");
      await wait(played, 120);
      const why = expect.stringContaining("Another copy is paused on h2") as string;
      expect(await vmAlarms(played)).toContainEqual(expect.objectContaining({ kind: "vm-down", vms: ["web1"], why }));
    },
    { automation: "automatic" },
  );
});

it.each([
  [true, ["h1"]],
  [false, []],
])("a killed VM is restarted only if it has a stored definition (%s)", async (persistent, hosts) => {
  await phasesOf(
    async (played) => {
      played.cluster.outsider.killQemu("web1", "h1");
      await wait(played, 60);
      expect(played.cluster.runningOn("web1")).toEqual(hosts);
      expect(await alarmLines(played)).toEqual([`${persistent ? "warning" : "critical"} vm-crashed web1`]);
    },
    { automation: "automatic", vms: [{ ...web1, persistent }] },
  );
});
