/**
 * SNMP agents over UDP that violate the protocol, beside a correct one. Each must fail with its cause and must not
 * delay the others.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import type { SwitchStatus } from "@trunkline/model";
import { systemClock } from "../system/system-clock.ts";
import { columns, scalars } from "./columns.ts";
import { loopbackAgent } from "./loopback-agent.fixture.ts";
import type { LoopbackAgent } from "./loopback-agent.fixture.ts";
import { snmpReader } from "./snmp-reader.ts";
import { physicalSwitches } from "../physical-switch/physical-switches.ts";
import { SwitchRegistry } from "../physical-switch/switch-registry.ts";

const folder = mkdtempSync(join(tmpdir(), "trunkline-agents-"));
const agents: LoopbackAgent[] = [];
afterAll(() => {
  for (const agent of agents) agent.close();
  rmSync(folder, { recursive: true });
});

const device = [
  [scalars.sysObjectID, ".1.3.6.1.4.1.30065.1"],
  [scalars.sysName, "leaf"],
] as const;
const { ifType } = columns;

const open = async (...answers: Parameters<typeof loopbackAgent>): Promise<LoopbackAgent> => {
  const agent = await loopbackAgent(...answers);
  agents.push(agent);
  return agent;
};

it("agents with wrong order, endless tables or hidden LLDP report their problem and do not delay others", async () => {
  let row = 0;
  const switches = {
    correct: await open(device, (oid) => (oid === ifType ? [[`${ifType}.1`, 6]] : [])),
    backwards: await open(device, () => [["1.3.6.1.2.1.1.1.0", "back to the start"]]),
    endless: await open(device, () => Array.from({ length: 25 }, () => [`${ifType}.${(row += 1)}`, 6] as const)),
    hidden: await open([], () => []),
  };
  const switchRegistry = new SwitchRegistry(folder);
  for (const [name, { access }] of Object.entries(switches)) switchRegistry.set(name, access);
  const watched = physicalSwitches(folder, systemClock);
  try {
    const { signal } = new AbortController();
    const readAll = async (): Promise<Readonly<Record<string, SwitchStatus>>> =>
      Object.fromEntries(
        await Promise.all(watched.list().map(async (one) => [one.name, await one.status(signal)] as const)),
      );
    const results = async (): Promise<unknown> =>
      Object.fromEntries(
        Object.entries(await readAll()).map(([name, { why, answer }]) => [name, why ?? answer?.reading.ports.length]),
      );
    await expect.poll(results).toEqual({
      correct: 1,
      backwards: expect.stringMatching(/objects in the wrong order: after .* came 1\.3\.6\.1\.2\.1\.1\.1\.0/),
      endless: expect.stringMatching(/sent too much data: ifType has more than 20000 rows/),
      hidden: expect.stringMatching(/does not report its device type/),
    });
    const remarks = (await readAll())["correct"]?.answer?.remarks ?? [];
    expect(remarks).toContainEqual({
      message: "the switch shows no LLDP data: LLDP is off, or hidden by the SNMP view",
      fix: "turn LLDP on: lldp run; and let the SNMP view include all: snmp-server view VIEW iso included",
    });
  } finally {
    watched.close();
  }
});

it("does not advise to enable VLAN and MAC tables on a device that neither routes nor bridges", async () => {
  const remarksOf = async (
    ...extraObjects: readonly (readonly [string, number | string])[]
  ): Promise<readonly string[]> => {
    const { access } = await open([...device, ...extraObjects], (oid) => (oid === ifType ? [[`${ifType}.1`, 6]] : []));
    const { remarks } = await snmpReader(access).read(new AbortController().signal);
    return remarks.map(({ message }) => message);
  };
  const noVlans = "the switch shows no VLANs, so they are unknown";
  const noMacs = "the switch shows no MAC addresses, so they are unknown";
  const lldp = [scalars.lldpLocChassisId, "r1"] as const;
  expect(await remarksOf(lldp, [scalars.sysServices, 78])).toEqual([noVlans, noMacs]);
  expect(await remarksOf(lldp, [scalars.sysServices, 76])).toEqual([]);
  expect(await remarksOf(lldp, [scalars.sysServices, 78], [scalars.lldpLocSysCapEnabled, "\b\0"])).toEqual([]);
  expect(await remarksOf(lldp, [scalars.sysServices, 76], [scalars.lldpLocSysCapEnabled, "(\0"])).toEqual([
    noVlans,
    noMacs,
  ]);
});
