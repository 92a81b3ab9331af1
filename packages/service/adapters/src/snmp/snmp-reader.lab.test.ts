/**
 * Simulates switches over UDP with snmpsim. Runs the contract of all switch readers, all causes of failure, and
 * recordings of real switches with SNMP v2c and v3. Needs root and snmpsim. Opens only loopback ports.
 */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { SnmpAccess, SnmpLogin } from "@trunkline/model";
import { switchContract } from "@trunkline/contracts";
import { columns, scalars } from "./columns.ts";
import { expectedOf, recordingOf, recordings, whySkipped } from "./recordings.fixture.ts";
import { snmpReader } from "./snmp-reader.ts";
import { isInstalled, simulateSwitches } from "./snmpsim.fixture.ts";
import type { SwitchSimulator } from "./snmpsim.fixture.ts";

const isAble = isInstalled && process.getuid?.() === 0;
const { signal } = new AbortController();

/** Two ports in VLAN 10. The second one is tagged. snmpsim needs sorted objects. */
const small = [
  `${scalars.sysObjectID}|6|1.3.6.1.4.1.30065.1`,
  `${scalars.sysName}|4|leaf1`,
  `${columns.ifType}.1|2|6`,
  `${columns.ifType}.2|2|6`,
  `${columns.dot1dBasePortIfIndex}.1|2|1`,
  `${columns.dot1dBasePortIfIndex}.2|2|2`,
  `${columns.dot1qVlanStaticEgressPorts}.10|4x|c0`,
  `${columns.dot1qVlanStaticUntaggedPorts}.10|4x|80`,
  `${columns.ifName}.1|4|Ethernet1`,
  `${columns.ifName}.2|4|Ethernet2`,
].join("\n");

let simulator: SwitchSimulator;

describe.skipIf(!isAble)(`reading a switch by SNMP${isAble ? "" : ", skipped: needs root and snmpsim"}`, () => {
  beforeAll(async () => {
    const real = recordings.map((name) => [name, recordingOf(name)] as const);
    simulator = await simulateSwitches({ leaf1: `${small}\n`, ...Object.fromEntries(real) });
  });
  afterAll(async () => {
    await simulator.remove();
  });

  it.each(switchContract.map(({ duty, check }) => [duty, check] as const))("%s", async (_, check) => {
    const harness = {
      reader: snmpReader(simulator.byCommunity("leaf1")),
      secrets: ["leaf1"],
      silence: simulator.stop,
      restore: simulator.start,
    };
    await expect(check(harness)).resolves.toBeUndefined();
  });

  const refusal = async (change: (access: SnmpAccess) => SnmpAccess): Promise<string> =>
    await snmpReader(change(simulator.byUser("leaf1")))
      .read(signal)
      .then(
        () => "nothing is wrong",
        (error: unknown) => String(error),
      );
  const secret = { protocol: "sha", passphrase: "another-one" } as const;

  it.concurrent.each<readonly [string, (login: SnmpLogin) => SnmpLogin, RegExp]>([
    ["community", () => ({ version: "2c", community: "another" }), /supports SNMP, but rejects this community/],
    ["user", (login) => ({ ...login, user: "nobody" }) as SnmpLogin, /the user "nobody" does not exist/],
    ["authentication", (login) => ({ ...login, authentication: secret }) as SnmpLogin, /authentication of "reader"/],
    [
      "privacy",
      (login) => ({ ...login, privacy: { ...secret, protocol: "aes" } }) as SnmpLogin,
      /accepts the user "reader", but the privacy passphrase is wrong/,
    ],
    ["context", (login) => ({ ...login, context: "vrf-x" }) as SnmpLogin, /no data in the context "vrf-x"/],
  ])("reports a wrong %s", async (_, change, message) => {
    expect(await refusal((access) => ({ ...access, login: change(access.login) }))).toMatch(message);
  });

  it.skipIf(recordings.length === 0).each([...recordings])(
    `%s is read completely with v2c and v3${recordings.length === 0 ? `, skipped: ${whySkipped}` : ""}`,
    async (name) => {
      for (const access of [simulator.byCommunity(name), simulator.byUser(name)]) {
        const reader = snmpReader(access);
        const { reading } = await reader.read(signal);
        expect(JSON.parse(JSON.stringify(reading))).toEqual(expectedOf(name));
        for (const { mac, vlan, port } of [...reading.macs].slice(0, 2))
          expect(await reader.portOf(mac, vlan ?? 0, signal)).toBe(port);
      }
    },
  );
});
