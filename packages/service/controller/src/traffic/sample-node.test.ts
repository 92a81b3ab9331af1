/** The real service samples two nodes of a simulated manager in two sites. `web` sends 200 Mbit/s to `db`. */
import { parseFabricDocument } from "@trunkline/fabric";
import { known } from "@trunkline/migration";
import { silentLog } from "@trunkline/ports";
import type { Manager, NodeAccess, NodeLogin, SampledNic } from "@trunkline/ports";
import { SimulatedCluster, SimulatedManager, VirtualClock, simulatedManagerUrl } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";
import { noSampling } from "../default-settings.ts";
import { Service } from "../index.ts";
import { onTestFinished } from "vitest";

const never = new AbortController().signal;
const bps = 200e6;
const [web, db] = ["bc:24:11:00:00:00", "bc:24:11:00:00:01"];

const ports = ["host", "isl"].map((name) => ({ name, trunk: "all" }));
const document = {
  sites: [{ name: "north" }, { name: "south" }],
  devices: ["north", "south"].flatMap((site, at) => [
    { name: `sw${at + 1}`, kind: "switch", site, ports },
    { name: `pve${at + 1}`, kind: "host", site, ports: [{ ...ports[0], name: "eno1" }] },
  ]),
  links: [
    { a: "pve1/eno1", b: "sw1/host", capacity: "10G" },
    { a: "pve2/eno1", b: "sw2/host", capacity: "10G" },
    { a: "sw1/isl", b: "sw2/isl", capacity: "1G" },
  ],
};

function nodeOf({ name }: NodeAccess, clock: VirtualClock): NodeLogin {
  const isWeb = name === "pve1";
  const port = isWeb ? "tap100i0" : "tap101i0";
  const [ownAddress, peerAddress] = isWeb ? ["192.0.2.1", "192.0.2.2"] : ["192.0.2.2", "192.0.2.1"];
  const flows = [{ isSent: isWeb, peerMac: isWeb ? db : web, ownAddress, peerAddress, wasRouted: false, bps }];
  const counters = async () => {
    const bytes = (clock.nowMs() * bps) / 8_000;
    return await Promise.resolve([{ port, receivedBytes: isWeb ? bytes : 0, sentBytes: isWeb ? 0 : bytes }]);
  };
  const sampleTraffic = async (nics: readonly SampledNic[], seconds: number, signal: AbortSignal) => {
    await clock.sleep(seconds * 1000, signal);
    return known(nics.map(({ device }) => known({ flows: device === port ? flows : [], hellos: [] })));
  };
  const done = async (): Promise<void> => await Promise.resolve();
  const links = async () => await Promise.reject(new Error("not simulated"));
  return {
    verify: done,
    close: done,
    network: { counters, links },
    packets: { sampleTraffic },
  } as unknown as NodeLogin;
}

test("samples of Proxmox nodes give peers, and a recommendation that joins them", async () => {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const fabric = parseFabricDocument(JSON.stringify(document), "fabric.json");
  const process = new SimulatedCluster({ hosts: [], vms: [], fabric, seed: 1, clock }).connect("controller");
  const vms = [
    { name: "web", host: "pve1", tag: 10 },
    { name: "db", host: "pve2", tag: 10 },
  ];
  const { registry, connector } = new SimulatedManager({ hosts: ["pve1", "pve2"], vms }, clock).connect(process);
  const withAddresses = (manager: Manager): Manager => ({
    ...manager,
    read: async (...words) => {
      const reading = await manager.read(...words);
      return { ...reading, hosts: reading.hosts.map((host, at) => ({ ...host, address: `192.0.2.1${at}` })) };
    },
  });
  const open: typeof connector.open = (...words) => withAddresses(connector.open(...words));
  const managers = { registry, connector: { ...connector, open, openNode: (node: NodeAccess) => nodeOf(node, clock) } };
  const network = { ...noSampling, measureTraffic: true };
  const options = { store, network, as: "service", observeIntervalMs: 10_000, maxMoves: 4, log: silentLog } as const;
  const service = new Service({ ...options, world: { ...process.world, managers } });
  const play = async (): Promise<void> => {
    await service.start();
    try {
      const login = { kind: "token", token: "a@pve!b=unused" } as const;
      const { manager } = await service.managers.add({ url: simulatedManagerUrl, login, allows: [] }, "ann", never);
      const recommended = async () => (await service.balance.plan({ threshold: 3, maxMoves: 10 }, never)).moves;
      await clock.sleep(300_000, never);
      expect(await recommended()).toEqual([]);
      await service.managers.setSshUser(manager.name, "root", never);
      await clock.sleep(300_000, never);
      const [vm] = service.cluster.snapshot().vms.filter(({ name }) => name === "web");
      expect(vm && (await service.traffic.ofVm(vm))).toMatchObject({
        notMeasured: null,
        explainedRatio: expect.closeTo(1),
        peers: [{ name: "db", sentBps: bps }],
      });
      expect(await recommended()).toMatchObject([{ effect: { predictedBps: -bps } }]);
    } finally {
      await service.stop(AbortSignal.abort());
    }
  };
  onTestFinished(async () => await store.close());
  await clock.run(play());
});
