import { isIP } from "node:net";
import { TrunklineError } from "@trunkline/model";
import type { SnmpAccess, SwitchAnswer } from "@trunkline/model";
import { scalars } from "./columns.ts";
import { findMac } from "./find-mac.ts";
import { hiddenMacs, hiddenParts, unnumberedVlans } from "./hidden.ts";
import { readMacs } from "./macs.ts";
import type { Pace } from "./pace.ts";
import { readTables } from "./read-tables.ts";
import type { TablesRead } from "./read-tables.ts";
import { macText, toBytes, toNumber, toText } from "./row.ts";
import type { Value } from "./row.ts";
import type { InTurn } from "./session.ts";
import { explainSilence } from "./silence.ts";
import { cellBelow, cellOf, visitSwitch } from "./visit.ts";
import type { Visit } from "./visit.ts";
import { withMacs } from "../physical-switch/watched-switch.ts";
import type { MacsRead, WatchedReader } from "../physical-switch/watched-switch.ts";

const limits = {
  snmpFirstAttempts: 2,
  /** Timeout for reading a MAC table separately, with the shared rate limit. */
  snmpMacTableMs: 600_000,
} as const;

export function snmpReader(access: SnmpAccess, pace?: Pace): WatchedReader {
  const inTurn = oneAtATime();
  let last: Portion | undefined;
  let macSource: string | null = null;
  const portion = async (visit: Visit): Promise<Portion> => (last = await readPortion(access, visit));
  const macs = async (visit: Visit, { answer, interfaces, vlans, isRouter }: Portion): Promise<MacsRead> => {
    const found = await readMacs(visit.tables, interfaces, vlans);
    macSource = found?.source ?? null;
    const { silentVlans } = visit;
    const hidden = hiddenMacs(answer.reading, macSource, { silentVlans, version: access.login.version });
    return { source: macSource, macs: found?.macs ?? [], remarks: isRouter ? [] : hidden };
  };
  const readPorts = async (signal: AbortSignal): Promise<SwitchAnswer> =>
    await visitSwitch(access, { inTurn, signal }, async (visit) => {
      const { answer } = await portion(visit);
      return { ...answer, remarks: [...answer.remarks, ...visit.remarks] };
    });
  return {
    address: access.address,
    readPorts,
    read: async (signal) =>
      await visitSwitch(access, { inTurn, signal }, async (visit) => {
        const read = await portion(visit);
        const answer = withMacs(read.answer, await macs(visit, read));
        return { ...answer, remarks: [...answer.remarks, ...visit.remarks] };
      }),
    readMacs: async (signal) => {
      const turn = { inTurn, signal, timeoutMs: limits.snmpMacTableMs, ...(pace !== undefined && { pace }) };
      return await visitSwitch(access, turn, async (visit) => {
        const found = await macs(visit, last ?? (await portion(visit)));
        return { ...found, remarks: [...found.remarks, ...visit.remarks] };
      });
    },
    macOf: async (address, signal) => {
      if (isIP(address) !== 4) return undefined;
      return await visitSwitch(access, { inTurn, signal }, async ({ tables }) => {
        const rows = await tables.column("ipNetToMediaPhysAddress");
        const mac = toBytes(rows.find(({ index }) => index.slice(-4).join(".") === address)?.value);
        return mac === undefined ? undefined : macText(mac);
      });
    },
    portOf: async (mac, vlan, signal) => {
      const { reading } = last?.answer ?? (await readPorts(signal));
      return await visitSwitch(access, { inTurn, signal }, async ({ session, signal: bounded, tables, bridgeOf }) => {
        const cellInVlan = async (): Promise<ReturnType<typeof cellOf> | undefined> => {
          const bridge = await bridgeOf(vlan);
          return bridge === undefined ? undefined : cellOf(bridge, bounded);
        };
        return await findMac({
          mac,
          vlan,
          reading,
          source: macSource,
          tables,
          cell: cellOf(session, bounded),
          cellBelow: cellBelow(session, bounded),
          cellInVlan,
        });
      });
    },
  };
}

function oneAtATime(): InTurn {
  let before: Promise<unknown> = Promise.resolve();
  return async (ask) => {
    const mine = before.then(ask, ask);
    before = mine;
    return await mine;
  };
}

interface Portion extends Pick<TablesRead, "interfaces" | "vlans"> {
  readonly answer: SwitchAnswer;
  readonly isRouter: boolean;
}

async function readPortion(access: SnmpAccess, visit: Visit): Promise<Portion> {
  const { value, tables } = visit;
  const sysObjectId = await firstAnswer(access, visit);
  const name = toText(await value(scalars.sysName)) ?? "";
  const chassis = [await value(scalars.lldpLocChassisId), await value(scalars.dot1dBaseBridgeAddress)];
  const sysDescr = toText(await value(scalars.sysDescr));
  const { interfaces, vlans, ...output } = await readTables(tables, sysObjectId, sysDescr);
  const { reading } = output;
  const showsLldp = chassis[0] !== undefined || reading.neighbours.some(({ protocol }) => protocol === "lldp");
  const isRouter = reading.sources.vlans === null && (await reportsRouter(value));
  const remarks = [...hiddenParts(reading, { showsLldp, isRouter }), ...unnumberedVlans(vlans)];
  return {
    answer: { name, chassis: [...new Set(chassis.flatMap(chassisText))], ...output, remarks },
    interfaces,
    vlans,
    isRouter,
  };
}

/** Uses the enabled LLDP capabilities, or else the supported layers (IEEE 802.1AB, 8.5.8; RFC 3418, sysServices). */
async function reportsRouter(value: Visit["value"]): Promise<boolean> {
  const [reported] = toBytes(await value(scalars.lldpLocSysCapEnabled)) ?? [];
  if (reported !== undefined) return (reported & capabilities.router) !== 0 && (reported & capabilities.bridge) === 0;
  const layers = toNumber(await value(scalars.sysServices)) ?? 0;
  return (layers & services.internet) !== 0 && (layers & services.subnetwork) === 0;
}

const capabilities = { bridge: 0x20, router: 0x08 } as const;
const services = { subnetwork: 2, internet: 4 } as const;

const chassisText = (value: Value | undefined): readonly string[] => {
  const bytes = toBytes(value);
  return bytes === undefined || bytes.length === 0 ? [] : [bytes.length === 6 ? macText(bytes) : (toText(bytes) ?? "")];
};

async function firstAnswer(access: SnmpAccess, { session, signal }: Visit): Promise<string> {
  for (let attempt = 1; attempt <= limits.snmpFirstAttempts; attempt += 1) {
    const answer = await session.get(scalars.sysObjectID, signal);
    if (answer.kind === "silence") continue;
    const value = answer.kind === "objects" ? answer.objects[0]?.value : undefined;
    if (typeof value === "string") return value;
    throw new TrunklineError("switch.refused", `${access.address} does not report its device type`, {
      hint: "The SNMP view of the switch hides the system group. Include 1.3.6.1.2.1 and 1.0.8802 in the view.",
    });
  }
  throw await explainSilence(access, signal);
}
