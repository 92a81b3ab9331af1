/** Which hosts take part in an update run and when, and VMs that are shut down for it. */
import { describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { InventoryHost } from "@trunkline/model";
import { replaced } from "../metrics/measured-ports.ts";
import { UpdateScenario, clusterOf, never, options, plainVm, powered } from "./update-scenario.fixture.ts";
import type { StageOptions } from "./update-scenario.fixture.ts";

const withInventory = (change: (host: InventoryHost) => Partial<InventoryHost>): StageOptions => ({
  world: ({ inventory }) => ({
    inventory: { ...inventory, hosts: inventory.hosts.map((host) => ({ ...host, ...change(host) })) },
  }),
});

it("the dry run and the run leave out the same hosts, and send no command to a host with `software: none`", async () => {
  const act = async (stage: UpdateScenario): Promise<void> => {
    const { service, cluster } = stage;
    const asked = new Set<string>();
    cluster.hooks.onCall = ({ name, host }) => {
      if (["software", "install", "reboot-host"].includes(name)) asked.add(host);
      return undefined;
    };
    await service.hosts.enterMaintenance(hostName("h3"), "ben");
    await stage.until(() => stage.vmsOn("h3").length === 0);
    for (const host of ["h2", "h3"])
      await expect(stage.begin([host])).rejects.toMatchObject({ code: "update.refused" });
    const plan = await service.updates.preview({ hosts: [], options }, never);
    const run = await stage.begin([]);
    expect(plan.leftOut?.map(({ host }) => host)).toEqual(["h2", "h3"]);
    expect([run.leftOut, run.hosts.map(({ host }) => host)]).toEqual([
      plan.leftOut,
      plan.hosts.map(({ host }) => host),
    ]);
    expect([(await stage.rest()).state, [...asked].toSorted()]).toEqual(["completed", ["h1", "h4"]]);
  };
  await UpdateScenario.play(
    clusterOf(4),
    act,
    withInventory(({ name }) => (name === "h2" ? { software: "none" } : {})),
  );
});

it("a dry run that runs out of time says so, instead of blocking VMs for the interrupted checks", async () => {
  await UpdateScenario.play(clusterOf(3), async ({ cluster, service }) => {
    cluster.hooks.onCall = ({ name }) => (name === "software" || name === "survey" ? undefined : { delayMs: 7_000 });
    const { hosts } = await service.updates.preview({ hosts: [hostName("h1")], options }, never);
    expect(hosts[0]?.problems).toEqual([expect.stringContaining("repeat the dry run")]);
  });
});

it("no host begins during a new critical alarm until an operator acknowledges it", async () => {
  await UpdateScenario.play(clusterOf(3), async (stage) => {
    await stage.begin(["h1", "h2"]);
    await stage.reaches("installing");
    const at = stage.clock.timestamp();
    const alarm = {
      id: "a",
      kind: "vm-crashed",
      severity: "critical",
      title: "db crashed",
      why: "",
      since: at,
    } as const;
    const record = { alarm, raisedAt: at, endedAt: null, sentTo: [] };
    await stage.store.intents.putAlarm(record);
    await stage.reaches("done");
    await stage.clock.sleep(60_000, never);
    expect((await stage.run()).hosts[1]).toMatchObject({
      phase: "waiting",
      why: expect.stringContaining("db crashed"),
    });
    await stage.store.intents.putAlarm({
      ...record,
      alarm: { ...alarm, acknowledged: { by: "ann", at, comment: "" } },
    });
    expect(await stage.rest()).toMatchObject({ state: "completed" });
  });
});

it("a request to wake a host that reboots for its update changes nothing", async () => {
  await UpdateScenario.play(clusterOf(3, powered), async (stage) => {
    await stage.begin(["h1"]);
    await stage.until(() => stage.service.cluster.snapshot().hosts[0]?.reach.kind === "unreachable");
    await stage.service.hosts.changePower(hostName("h1"), "wake", "ben");
    expect(await stage.service.hosts.standby(hostName("h1"))).toMatchObject({ phase: "awake" });
  });
});

describe("several hosts at once", () => {
  const mostInstalling = async (stage: UpdateScenario): Promise<number> => {
    let most = 0;
    await stage.begin(["h1", "h2"], { atOnce: 2 });
    await stage.until(async () => {
      most = Math.max(most, ["h1", "h2"].filter((host) => stage.cluster.packages(host).isInstalling).length);
      return (await stage.run()).state !== "running";
    });
    expect([(await stage.run()).state, stage.vmsOn("h1"), stage.vmsOn("h2")]).toEqual([
      "completed",
      ["h1a", "h1b"],
      ["h2a", "h2b"],
    ]);
    return most;
  };
  const slow = { updates: { packages: 3, installMs: 90_000 } };

  it.each([
    ["in one fault domain", 2, 8_192, () => "rack1"],
    ["in two fault domains", 1, 8_192, (name: string) => name],
    ["without room for the VMs of both", 1, 3_900, () => "rack1"],
  ])("hosts %s are updated %i at a time", async (_, most, memoryMiB, domainOf) => {
    const act = async (stage: UpdateScenario): Promise<void> => expect(await mostInstalling(stage)).toBe(most);
    const given = withInventory(({ name }) => ({ domain: domainOf(name) }));
    await UpdateScenario.play(clusterOf(4, { ...slow, memoryMiB }), act, given);
  });

  it("a host that is being emptied gets its VMs back without an installation if another update fails", async () => {
    await UpdateScenario.play(clusterOf(4, { updates: { packages: 3, installMs: 30_000 } }, 1e8), async (stage) => {
      stage.cluster.packages("h1").faults.add("fails");
      await stage.begin(["h1", "h2"], { atOnce: 2 });
      await stage.reaches("emptying", "h2");
      expect(await stage.rest()).toMatchObject({ state: "stopped" });
      expect(stage.countsOf("h2")).toEqual([0, 0]);
      await stage.clock.sleep(300_000, never);
      expect(stage.vmsOn("h2")).toEqual(["h2a", "h2b"]);
    });
  });
});

describe("a VM that is shut down for the update", () => {
  const shutDown = ["h1a"];

  it("must have a stored definition", async () => {
    const spec = { ...clusterOf(3), vms: [{ ...plainVm, name: "h1a", host: "h1", persistent: false }] };
    await UpdateScenario.play(spec, async (stage) => {
      await expect(stage.begin([], { shutDown })).rejects.toMatchObject({ code: "vm.transient" });
    });
  });

  it.each([
    { isOtherStuck: true, state: "paused", shutdowns: 0 },
    { isOtherStuck: false, state: "completed", shutdowns: 1 },
  ])("is shut down only after all other VMs have left: %j", async ({ isOtherStuck, state, shutdowns }) => {
    await UpdateScenario.play(clusterOf(3), async (stage) => {
      const beside: (readonly string[])[] = [];
      stage.cluster.hooks.onCall = ({ name, when }) => {
        if (name === "shut-down-vm" && when === "before") beside.push(stage.vmsOn("h1"));
        return isOtherStuck && name === "begin" ? { refuse: "it has a 9p share" } : undefined;
      };
      await stage.begin(["h1"], { shutDown });
      expect(await stage.rest()).toMatchObject({ state });
      expect(beside.slice(0, 1)).toEqual(Array.from({ length: shutdowns }, () => ["h1a"]));
      expect(stage.vmsOn("h1")).toEqual(["h1a", "h1b"]);
    });
  });

  it("starts again if the run is stopped while its guest shuts down", async () => {
    await UpdateScenario.play(clusterOf(3), async (stage) => {
      let isAsked = false;
      stage.cluster.hooks.onCall = ({ name }) => {
        isAsked ||= name === "shut-down-vm";
        return undefined;
      };
      const { id } = await stage.begin(["h1"], { shutDown });
      await stage.until(() => isAsked, 10);
      await stage.service.updates.stop(id, "ben");
      await stage.rest();
      await stage.clock.sleep(60_000, never);
      expect(stage.vmsOn("h1")).toEqual(["h1a", "h1b"]);
    });
  });

  it("starts when an operator takes its failed host back", async () => {
    await UpdateScenario.play(clusterOf(3), async (stage) => {
      stage.cluster.packages("h1").faults.add("fails");
      await stage.begin(["h1"], { shutDown });
      await stage.rest();
      await stage.service.hosts.exitMaintenance(hostName("h1"), "ann");
      expect(stage.vmsOn("h1")).toEqual(["h1a"]);
    });
  });

  it("starts after the long reboot of another host, without a pause of the run", async () => {
    const spec = clusterOf(4);
    const hosts = spec.hosts.map((host) => (host.name === "h2" ? { ...host, bootMs: 480_000 } : host));
    const act = async (stage: UpdateScenario): Promise<void> => {
      await stage.begin(["h1", "h2"], { shutDown, atOnce: 2 });
      await stage.reaches("rebooting", "h2");
      await stage.until(() => !stage.cluster.host("h2").answers);
      // The next controller has never read h2, which could therefore run the VM.
      stage.kill();
      await stage.takeOver();
      await stage.reaches("returning");
      await stage.clock.sleep(120_000, never);
      expect(stage.cluster.host("h2").answers).toBe(false);
      expect(stage.vmsOn("h1")).not.toContain("h1a");
      expect(await stage.rest()).toMatchObject({ state: "completed" });
      expect(stage.vmsOn("h1")).toEqual(["h1a", "h1b"]);
    };
    await UpdateScenario.play(
      { ...spec, hosts },
      act,
      withInventory(() => ({ domain: "rack1" })),
    );
  });

  it("pauses the run if it does not start", async () => {
    await UpdateScenario.play(clusterOf(3), async (stage) => {
      stage.cluster.hooks.onCall = ({ name }) => (name === "start-vm" ? { refuse: "no such device" } : undefined);
      await stage.begin(["h1"], { shutDown });
      expect(await stage.rest()).toMatchObject({ state: "paused", why: expect.stringContaining("no such device") });
      expect((await stage.proceed()).hosts[0]?.remarks).toEqual([expect.stringContaining("no such device")]);
    });
  });
});

describe("a pause that becomes due while another host is updated", () => {
  const spec = clusterOf(5);
  const hosts = spec.hosts.map((host) =>
    host.name === "h2" ? { ...host, updates: { packages: 3, installMs: 600_000 } } : host,
  );
  const inOneDomain = withInventory(() => ({ domain: "rack1" }));

  it.each([
    ["a VM does not start", "start-vm", ["h1a"]],
    ["no VM returns", "prepare", []],
  ])("follows after that host if %s", async (_, refused, shutDown) => {
    const act = async (stage: UpdateScenario): Promise<void> => {
      await stage.begin(["h1", "h2", "h3"], { shutDown, atOnce: 2 });
      await stage.reaches("installing", "h2");
      stage.cluster.hooks.onCall = ({ name, host }) =>
        name === refused && host === "h1" ? { refuse: "no such device" } : undefined;
      const run = await stage.rest();
      expect(run).toMatchObject({ state: "paused", why: expect.stringMatching(/^h1: .*no such device/) });
      expect(run.hosts.slice(1).map(({ phase }) => phase)).toEqual(["done", "waiting"]);
      stage.cluster.hooks.onCall = () => undefined;
      expect(await stage.proceed()).toMatchObject({ state: "completed" });
      expect(stage.vmsOn("h1")).toEqual(expect.arrayContaining(shutDown));
    };
    await UpdateScenario.play({ ...spec, hosts }, act, inOneDomain);
  });
});

describe("a run without installation", () => {
  const rebootOnly = { install: false, reboot: "always" } as const;

  it("reboots each host once, leaves its updates waiting, and returns its VMs", async () => {
    const withoutRepository: StageOptions = {
      world: (world) => ({
        software: (host) => {
          const unreachable = async (): Promise<never> => await Promise.reject(new Error("no repository answers"));
          return replaced(world.software(host), { waiting: unreachable, download: unreachable });
        },
      }),
    };
    const act = async (stage: UpdateScenario): Promise<void> => {
      const spec = { hosts: [hostName("h1")], options: { ...options, ...rebootOnly } };
      const plan = await stage.service.updates.preview(spec, never);
      expect(plan.hosts).toMatchObject([{ isDue: true, updates: 0, problems: [], vms: { length: 2 } }]);
      await stage.begin(["h1", "h2"], rebootOnly);
      await stage.reaches("rebooting");
      expect(stage.vmsOn("h1")).toEqual([]);
      expect(await stage.rest()).toMatchObject({ state: "completed" });
      expect(["h1", "h2", "h3"].map((host) => stage.countsOf(host).join())).toEqual(["0,1", "0,1", "0,0"]);
      expect([...stage.vmsOn("h1"), ...stage.vmsOn("h2")]).toEqual(["h1a", "h1b", "h2a", "h2b"]);
    };
    await UpdateScenario.play(clusterOf(3), act, withoutRepository);
  });
});
