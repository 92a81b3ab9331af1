/** An odd guest runs beside `app`, which uses a server behind the router. */
import { known } from "@trunkline/migration";
import type { VmId, VmObservation } from "@trunkline/model";
import type { RouterHello, SampledFlow } from "@trunkline/ports";
import { expect, test } from "vitest";
import { bytesPerSampleAt } from "./sample-host.ts";
import { TrafficTable } from "./traffic-table.ts";

const macs = { odd: "52:54:00:00:00:03", app: "52:54:00:00:00:01", db: "52:54:00:00:00:02", copy: "52:54:00:00:00:02" };
const [router, virtual, printer, everybody] = [
  "02:00:00:00:ff:01",
  "00:00:5e:00:01:33",
  "02:00:00:00:00:09",
  "ff:ff:ff:ff:ff:ff",
];
const [app, server] = ["10.0.30.11", "10.9.0.7"];

const sent = (ownAddress: string, peerMac: string, peerAddress: string, bps = 1e8): SampledFlow => ({
  isSent: true,
  ownAddress,
  peerMac,
  peerAddress,
  wasRouted: false,
  bps,
});
const talk = (...words: Parameters<typeof sent>): readonly SampledFlow[] => [
  sent(...words),
  { ...sent(...words), isSent: false, wasRouted: words[1] === router },
];
const usual = talk(app, router, server);
const hello: RouterHello = {
  protocol: "vrrp",
  group: 51,
  source: "10.0.30.98",
  addresses: ["10.0.30.100"],
  mac: virtual,
  isVirtual: true,
};

function measured(flows: Partial<Record<string, readonly SampledFlow[]>>, hellos: readonly RouterHello[] = []) {
  const table = new TrafficTable();
  const vms = Object.entries(macs).map(([name, mac]) => ({ id: name, name, macs: [mac] }) as unknown as VmObservation);
  const counted = { sentBps: 1e8, receivedBps: 1e8 };
  const results = new Map(
    vms.map(({ id, macs: [mac = ""] }) => [
      id,
      known({ counted, nics: new Map([[mac, { flows: flows[id] ?? [], hellos }]]) }),
    ]),
  );
  for (const atMs of [1, 2]) Array.from(table.add(vms, results, atMs));
  return {
    peersOf: (vm: string) => table.averagesOf(vm as VmId, 2)?.peers.map(({ kind, name }) => `${kind} ${name}`),
    gateways: table.gateways(() => 30).map(({ mac }) => mac),
  };
}

test.each([
  ["broadcasts", [sent(server, everybody, "10.9.0.255")]],
  ["a few packets to the client", [sent(server, router, app, 1e4)]],
  ["its own clients", talk(server, router, "10.7.0.1")],
])("a guest with a server's address and %s neither becomes nor hides the server", (_, odd) => {
  expect(measured({ app: usual, odd }).peersOf("app")).toEqual([`routed ${server}`]);
  expect(measured({ app: usual, odd, db: talk(server, router, app) }).peersOf("app")).toEqual(["vm db"]);
});

test("a busy server is the peer of a client that is too small for its sample", () => {
  expect(
    measured({ app: talk(app, router, server, 1e5), db: talk(server, router, "10.7.0.1") }).peersOf("app"),
  ).toEqual(["vm db"]);
});

test("frames make a pair only with the VM at which they arrive", () => {
  const { peersOf } = measured({
    app: talk(app, macs.db, server),
    db: talk(server, macs.app, app),
    odd: [sent(server, macs.app, app)],
  });
  expect([peersOf("app"), peersOf("odd")]).toEqual([["vm db"], ["neighbour "]]);
});

test("one guest cannot make a router of a neighbour", () => {
  const { peersOf, gateways } = measured({
    app: [...usual, ...talk(app, printer, "10.0.30.5")],
    odd: [sent("172.16.0.1", printer, "10.0.30.5")],
  });
  expect(peersOf("app")).toContain("neighbour 10.0.30.5");
  expect(gateways).toEqual([router]);
});

test("a virtual MAC address is a gateway only if it serves other addresses than its own", () => {
  const balanced = [...usual, sent(app, virtual, "10.0.30.100"), sent("", virtual, "", 1e3)];
  expect(measured({ app: balanced, db: balanced }, [hello]).gateways).toEqual([router]);
  expect(measured({ app: [sent(app, virtual, server)] }, [hello]).gateways).toEqual([virtual]);
});

test("the hellos of a guest make no gateway", () => {
  expect(measured({}, [hello]).gateways).toEqual([virtual]);
  expect(measured({ odd: [sent(hello.source, everybody, "10.0.30.255")] }, [hello]).gateways).toEqual([]);
});

test.each([1e7, 1e9, 21e9, 400e9])("a sample at %d bit/s has about 4,000 headers", (bps) => {
  expect(Math.abs(Math.log2((bps * 10) / 8 / bytesPerSampleAt(bps, 10) / 4_000))).toBeLessThanOrEqual(0.5);
});
