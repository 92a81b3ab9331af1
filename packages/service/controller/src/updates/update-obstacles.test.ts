/** Damaged packages, removals, inhibitors and refused commands during host updates, with simulated hosts. */
import { expect, it } from "vitest";
import { TrunklineError, hostName } from "@trunkline/model";
import { UpdateScenario, clusterOf, never, options } from "./update-scenario.fixture.ts";

const h1 = hostName("h1");
const reasonOf = async (stage: UpdateScenario): Promise<string | null | undefined> => (await stage.run()).hosts[0]?.why;

it("continue does not take a host back before its packages are repaired, and names the missing updates", async () => {
  await UpdateScenario.play(clusterOf(3), async (stage) => {
    const packages = stage.cluster.packages("h1");
    packages.faults.add("fails");
    packages.onInstall = () => void (packages.problems = ["packages are half installed"]);
    await stage.begin(["h1", "h2"]);
    await stage.rest();
    expect(await stage.proceed()).toMatchObject({ state: "stopped", why: "h1: packages are half installed" });
    expect([stage.vmsOn("h1"), stage.countsOf("h1"), stage.countsOf("h2")]).toEqual([[], [1, 0], [0, 0]]);
    packages.problems = [];
    const { state, hosts } = await stage.proceed();
    expect([state, hosts[0]?.remarks]).toEqual(["completed", [expect.stringContaining("3 updates not installed")]]);
  });
});

it("a removal is in the plan, and pauses the run once before a VM moves", async () => {
  await UpdateScenario.play(clusterOf(3), async (stage) => {
    for (const host of ["h1", "h2"]) stage.cluster.packages(host).removes = ["old-tool"];
    const plan = await stage.service.updates.preview({ hosts: [h1], options }, never);
    expect(plan.hosts).toMatchObject([{ removes: ["old-tool"], warnings: [expect.stringContaining("pauses")] }]);
    await stage.begin(["h1", "h2"]);
    expect(await stage.rest()).toMatchObject({ state: "paused", why: expect.stringContaining("remove old-tool") });
    expect([stage.vmsOn("h1"), stage.countsOf("h1")]).toEqual([
      ["h1a", "h1b"],
      [0, 0],
    ]);
    expect(await stage.proceed()).toMatchObject({ state: "completed" });
  });
});

it("an inhibitor is named, and its host can be taken back because it got no order to reboot", async () => {
  const act = async (stage: UpdateScenario): Promise<void> => {
    stage.cluster.packages("h1").inhibitors = ["backup"];
    await stage.begin(["h1"]);
    await stage.until(async () => (await reasonOf(stage)) === "its reboot is blocked by backup");
    expect(await stage.rest()).toMatchObject({ state: "stopped", hosts: [{ orders: [], failedIn: "rebooting" }] });
    await stage.service.hosts.exitMaintenance(h1, "ann");
    expect(stage.countsOf("h1")).toEqual([1, 0]);
  };
  await UpdateScenario.play(clusterOf(3), act, { updates: { bootMs: 200_000 } });
});

it("a refused order to reboot is shown until the host accepts one", async () => {
  await UpdateScenario.play(clusterOf(3), async (stage) => {
    const supply = stage.cluster.supply("h1");
    const restart = supply.restart.bind(supply);
    supply.restart = () => {
      throw new TrunklineError("host.failed", "could not reboot h1: Access denied");
    };
    await stage.begin(["h1"]);
    await stage.until(async () => (await reasonOf(stage)) === "could not reboot h1: Access denied");
    supply.restart = restart;
    await stage.until(() => stage.cluster.host("h1").power === "off");
    await stage.clock.sleep(20_000, never);
    expect([await reasonOf(stage), (await stage.rest()).state]).toEqual([null, "completed"]);
  });
});

it("a host that needs no reboot never has the phase rebooting", async () => {
  await UpdateScenario.play(clusterOf(3, { updates: { packages: 3, needsReboot: false } }), async (stage) => {
    await stage.begin(["h1"]);
    const { state, hosts } = await stage.rest();
    expect([state, hosts[0]?.tookMs.rebooting]).toEqual(["completed", undefined]);
  });
});

it("the dry run for two hosts warns that no host is left for a failover", async () => {
  await UpdateScenario.play(clusterOf(2), async (stage) => {
    const { hosts } = await stage.service.updates.preview({ hosts: [h1], options }, never);
    expect(hosts[0]?.warnings).toEqual([expect.stringContaining("no host is left for a failover")]);
  });
});
