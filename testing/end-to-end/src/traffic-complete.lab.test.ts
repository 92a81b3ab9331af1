/** Samples VMs behind tags, an LACP bond, a VLAN device and an active-backup bond, as a user with sudo. */
import type { TrafficStatus, VmTraffic } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { CompleteHosts, completeHostsMs } from "./testing/complete-hosts.fixture.ts";
import type { Administrator } from "./testing/complete-hosts.fixture.ts";

const vms = { web1: "10.91.110.51", db1: "10.91.120.52", app1: "10.91.130.53" };
/** The gateway pings from another subnet, so the answers are routed. */
const peer = "198.51.100.7";
const pingsPerSecond = 5;
const wantedBps = pingsPerSecond * (1_400 + 42) * 8;
const patiently = { timeout: 600_000, interval: 10_000 };

describe.runIf(process.getuid?.() === 0)("traffic on complete hosts", { timeout: completeHostsMs }, () => {
  const hosts = new CompleteHosts();
  let admin: Administrator;
  const trafficOf = async (vm: string) =>
    ((await admin.runs("vm", "show", vm, "--json")).json as { traffic: VmTraffic }).traffic;

  beforeAll(async () => {
    await hosts.up("complete-hosts");
    admin = hosts.newAdministrator();
    await admin.addHosts();
    await admin.addSwitch();
    await admin.startController();
  }, completeHostsMs);

  afterAll(async () => {
    try {
      await hosts.lab.on("sw", `kill $(cat /run/pings) || true; rm -f /run/pings; ip address flush dev lo to ${peer}`);
    } finally {
      await hosts.down();
    }
  }, completeHostsMs);

  test("each VM has its peer once, at the right rate, and a gateway in its own VLAN", async () => {
    for (const address of Object.values(vms)) expect(await hosts.answers(address)).toBe(true);
    // With its own deadline, ping would end at the first error, such as a late answer to ARP.
    const pings = Object.values(vms).map(
      (to) =>
        `timeout 1500 ping -q -I ${peer} -i ${1 / pingsPerSecond} -s 1400 ${to} >/dev/null 2>&1 </dev/null & echo $! >>/run/pings`,
    );
    await hosts.lab.on("sw", [`ip address replace ${peer}/32 dev lo`, ...pings].join("\n"));
    await admin.runs("setting", "set", "network.sampleIntervalMs", "15000");
    await admin.runs("setting", "set", "network.measureTraffic", "true");
    for (const vm of Object.keys(vms)) {
      const isRight = expect.toSatisfy((bps: number) => Math.abs(bps / wantedBps - 1) < 0.15) as unknown;
      const measured = async () => {
        const { notMeasured, peers } = await trafficOf(vm);
        return { vm, notMeasured, peers: peers.filter(({ name }) => name === peer) };
      };
      await expect
        .poll(measured, patiently)
        .toMatchObject({ vm, notMeasured: null, peers: [{ sentBps: isRight, receivedBps: isRight }] });
    }
    const gateways = async () =>
      ((await admin.runs("fabric", "traffic", "--json")).json as TrafficStatus).gateways
        .map(({ vlan, devices }) => `${vlan} ${devices.join()}`)
        .toSorted();
    await expect.poll(gateways, patiently).toEqual(["110 sw", "120 sw", "130 sw"]);
  });

  test("without sudo, the VMs are not measured, and their rates do not drop to zero", async () => {
    await hosts.lab.on("kvm1", "mv /usr/bin/sudo /root/sudo");
    onTestFinished(async () => void (await hosts.lab.on("kvm1", "mv /root/sudo /usr/bin/sudo")), completeHostsMs);
    await expect.poll(async () => (await trafficOf("web1")).notMeasured ?? "", patiently).toContain("permission");
    expect((await trafficOf("web1")).peers[0]?.sentBps).toBeGreaterThan(wantedBps / 2);
  });
});
