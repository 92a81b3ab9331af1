/**
 * Removes and restores VLANs of the complete host kvm2 while nobody runs a command, and compares the controller's alarms
 * with TCP connections. The switch is never added. TRUNKLINE_QUIET_MINUTES sets the quiet time at the end.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Alarm, NetworkMatrix, StatusVerdict } from "@trunkline/model";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CompleteHosts, completeHostsMs } from "./testing/complete-hosts.fixture.ts";
import type { Administrator } from "./testing/complete-hosts.fixture.ts";
import { randomOf } from "./testing/move-history.fixture.ts";
import { TcpTwin } from "./testing/tcp-twin.fixture.ts";
import { drawCases, drawingMs } from "./testing/timed-cases.fixture.ts";

/** An LACP bond, a VLAN device, and an active-backup bond with its active and its standby member. */
const ports = [
  { machine: "sw", port: "lag2", vlan: 110 },
  { machine: "kvm2", port: "bond0", vlan: 110 },
  { machine: "sw", port: "swp22", vlan: 120 },
  { machine: "sw", port: "swp23", vlan: 130 },
  { machine: "sw", port: "swp24", vlan: 130 },
] as const;
type Port = (typeof ports)[number];

const quietMs = Number(process.env["TRUNKLINE_QUIET_MINUTES"] ?? 5) * 60_000;
const patiently = { timeout: 900_000, interval: 10_000 };

function drawPorts(seed: number): readonly (readonly Port[])[] {
  const random = randomOf(seed);
  return Array.from({ length: 100 }, () => ports.filter(() => random(5) < 2));
}

describe.runIf(process.getuid?.() === 0)("the matrix", { timeout: completeHostsMs + drawingMs + quietMs }, () => {
  const hosts = new CompleteHosts();
  let admin: Administrator;
  let twin: TcpTwin;
  let removed: readonly Port[] = [];
  const onEachVm = async (command: string): Promise<string> =>
    await hosts.lab.on("kvm1", `virsh '${hosts.lab.topology.vms.map(({ name }) => `${command} ${name}`).join(";")}'`);

  async function removeOnly(wanted: readonly Port[]): Promise<void> {
    for (const one of ports.filter((port) => wanted.includes(port) !== removed.includes(port)))
      await hosts.lab.on(
        one.machine,
        `bridge vlan ${wanted.includes(one) ? "del" : "add"} dev ${one.port} vid ${one.vlan}`,
      );
    removed = wanted;
  }

  /** The list of alarms starts no test. */
  async function alarms(): Promise<readonly string[]> {
    const { alarms: items } = (await admin.tries("alarm", "list", "--json")).json as { alarms: readonly Alarm[] };
    const about = items.filter(({ kind }) => ["network-missing", "network-fault", "host-not-ready"].includes(kind));
    return [...new Set(about.map(({ title }) => /VLAN (\d+)\b.*kvm2/.exec(title)?.[1] ?? title))].toSorted();
  }

  async function expectAlarmsFor(wanted: readonly Port[]): Promise<void> {
    await removeOnly(wanted);
    const startMs = performance.now();
    const dead: string[] = [];
    for (const nic of twin.vm.nics)
      if (!(await twin.works(nic, !wanted.some(({ vlan, port }) => vlan === nic.vlan && port !== "swp24"))))
        dead.push(String(nic.vlan));
    await expect.poll(alarms, patiently).toEqual(dead.toSorted());
    const seconds = Math.round((performance.now() - startMs) / 1000);
    process.stdout.write(
      `removed at [${wanted.map(({ port }) => port).join()}]: no TCP in [${dead.join()}], alarms agree after ${seconds} s\n`,
    );
  }

  beforeAll(async () => {
    await hosts.up("complete-hosts");
    await onEachVm("suspend");
    twin = new TcpTwin(hosts.lab);
    await twin.start();
    for (const nic of twin.vm.nics) await twin.plug(nic);
    admin = hosts.newAdministrator();
    await admin.addHosts();
  }, completeHostsMs);

  afterAll(async () => {
    try {
      await removeOnly([]);
      await onEachVm("resume");
      await twin.stop();
    } finally {
      await hosts.down();
    }
  }, completeHostsMs);

  test("healthy hosts are good without a controller", async () => {
    const { matrix, verdict } = (await admin.runs("fabric", "check", "--json")).json as {
      matrix: NetworkMatrix;
      verdict: StatusVerdict;
    };
    expect(matrix.networks.flatMap(({ cells }) => cells.filter(({ state }) => state !== "ok"))).toEqual([]);
    expect(matrix.networks).toHaveLength(4);
    expect(verdict).toMatchObject({ state: "good" });
  });

  test("alarms begin and end with the TCP connections", async () => {
    await admin.startController();
    await expectAlarmsFor([ports[0], ports[2], ports[3]]);
    for (const wanted of drawCases(drawPorts, drawingMs, 1)) await expectAlarmsFor(wanted);
    await expectAlarmsFor([]);
    expect(await alarms()).toEqual([]);
  });

  test("a quiet time raises no alarm", async () => {
    for (const endMs = performance.now() + quietMs; performance.now() < endMs; await sleep(15_000))
      expect(await alarms()).toEqual([]);
  });
});
