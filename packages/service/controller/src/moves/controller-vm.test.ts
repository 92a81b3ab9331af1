/** A controller that runs in a VM of its own cluster empties the host of that VM. */
import { expect, it } from "vitest";
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import type { Evacuation } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];

/** @param hasPeerUri whether the hosts can reach each other's libvirt. */
async function withController(
  hasPeerUri: boolean,
  work: (service: Service, clock: VirtualClock, cluster: SimulatedCluster) => Promise<void>,
  change: Partial<World> = {},
): Promise<SimulatedCluster> {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({
    hosts: plainHosts(hosts),
    ...oneSwitch(hosts, 1e9),
    vms: ["control", "web"].map((name) => ({
      name,
      host: "h1",
      memoryMiB: 512,
      dirtyRateBps: 1e6,
      workingSetMiB: 1,
      persistent: true,
      pool: "san",
    })),
    seed: 1,
    clock,
  });
  const store = await openStore({ path: ":memory:", clock });
  const process = cluster.connect("controller");
  const own = cluster.vm("control");
  const world: World = Object.create(process.world, {
    ...Object.getOwnPropertyDescriptors(change),
    ownMachine: { value: { bootId: "", namespace: "", productUuid: own.id } },
    inventory: {
      get: () => {
        const { inventory } = process.world;
        const peers = inventory.hosts.map(({ peerUri, ...host }) => (hasPeerUri ? { ...host, peerUri } : host));
        return { ...inventory, hosts: peers };
      },
    },
  });
  // The VM of the controller is paused during the switch-over, so the controller itself cannot send the last calls.
  cluster.hooks.onCall = ({ name, vm }) => (vm === own.id && name === "finish" ? "lose" : undefined);
  const play = async (): Promise<void> => {
    const service = new Service({ world, store, as: "service", observeIntervalMs: 2_000, maxMoves: 2, log: silentLog });
    await service.start();
    await work(service, clock, cluster);
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  expect(cluster.violations()).toEqual([]);
  await store.close();
  return cluster;
}

async function evacuate(hasPeerUri: boolean): Promise<{ cluster: SimulatedCluster; end: Evacuation | undefined }> {
  let end: Evacuation | undefined;
  const cluster = await withController(hasPeerUri, async (service, clock) => {
    await service.hosts.enterMaintenance(hostName("h1"), "ann");
    for (let seconds = 0; seconds < 300; seconds += 1) {
      end = await service.hosts.evacuation(hostName("h1"));
      if (end?.state !== "running") break;
      await clock.sleep(1_000, never);
    }
  });
  return { cluster, end };
}

it("the VM of the controller is migrated by its own host, and continues to run", async () => {
  const { cluster, end } = await evacuate(true);
  expect(end?.state).toBe("done");
  expect(cluster.runningOn("control")).toEqual(["h2"]);
  expect(cluster.runningOn("web")).toEqual(["h2"]);
});

it("the VM of the controller stays if the hosts cannot reach each other, and the evacuation names this VM", async () => {
  const { cluster, end } = await evacuate(false);
  expect(end?.state).toBe("stuck");
  expect(cluster.runningOn("control")).toEqual(["h1"]);
  expect(cluster.runningOn("web")).toEqual(["h2"]);
  expect(JSON.stringify(end?.vms)).toContain("Trunkline runs in control");
});

it("the migration of the controller's VM is cancelled at its deadline, even if post-copy is allowed", async () => {
  const cluster = await withController(true, async (service, clock) => {
    const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
    const late = { allowPostCopy: true, deadlineMs: 5_000, maxRateBps: 1e7 };
    const { request } = await service.moves.request(
      { ...options, ...late, vm: "control", target: hostName("h2") },
      "ann",
    );
    await clock.sleep(60_000, never);
    expect((await service.moves.find(request.id)).state.phase).toBe("cancelled");
  });
  expect(cluster.runningOn("control")).toEqual(["h1"]);
});

const h1 = hostName("h1");
const move = {
  driver: "client",
  mode: "auto",
  handover: false,
  priority: 0,
  vm: "control",
  target: hostName("h2"),
} as const;

it("only a person migrates the controller's VM if no lock is known to protect its disk", async () => {
  await withController(
    true,
    async (service) => {
      const { blocked } = await service.hosts.previewEvacuation(h1, never);
      expect(blocked).toMatchObject([{ name: "control", candidates: [{ checks: [{ rule: "disk-lock" }] }] }]);
      expect(await service.moves.preview(move, never)).toMatchObject({ outcome: "ready" });
    },
    { files: () => undefined },
  );
});

it("a dry run tests the peer URI that the migration will use", async () => {
  const peerCheck = async (service: Service) =>
    (await service.moves.preview(move, never)).checks.find(({ rule }) => rule === "peer-uri")?.severity;
  await withController(true, async (service, _clock, cluster) => {
    expect(await peerCheck(service)).toBe("pass");
    Object.assign(cluster.host("h2"), { uri: "qemu+ssh://other/system" });
    expect(await peerCheck(service)).toBe("block");
  });
});

it("the controller's VM is neither offered for a shutdown nor shut down, unlike another VM", async () => {
  await withController(false, async (service, _clock, cluster) => {
    const refusal = { code: "vm.runs-trunkline" };
    const { blocked } = await service.hosts.previewEvacuation(h1, never);
    expect(blocked[0]?.options?.map(({ kind }) => kind)).toEqual(["fix", "leave"]);
    await expect(service.hosts.enterMaintenance(h1, "ann", { shutDown: ["control"] })).rejects.toMatchObject(refusal);
    const shutDown = async (name: string) =>
      await service.vms.power(cluster.vm(name).id, { action: "shutdown" }, "ann", never);
    await expect(shutDown("control")).rejects.toMatchObject(refusal);
    await expect(shutDown("web")).resolves.toMatchObject({ name: "web" });
  });
});
