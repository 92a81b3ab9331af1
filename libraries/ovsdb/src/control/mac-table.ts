/**
 * Parses the output of `ovs-appctl fdb/show` (ofproto/ofproto-dpif.c, ofproto_unixctl_fdb_show):
 *
 *      port  VLAN  MAC                Age
 *     LOCAL     0  3e:5c:34:bb:87:30    1
 *         1    20  00:11:22:33:44:55  static
 *
 * Open vSwitch 4.0 writes "Port", so the header is case-insensitive.
 */
import { OvsdbError } from "../errors.ts";
import { LOCAL_PORT_NUMBER, MAX_QUOTED_CHARACTERS } from "../limits.ts";

export interface MacTableEntry {
  readonly portNumber: number;
  readonly port?: string;
  readonly vlan: number;
  readonly mac: string;
  /** Seconds since the last frame from this address. 0 for static entries. */
  readonly ageS: number;
  readonly isStatic: boolean;
}

const header = /^\s*port\s+vlan\s+mac\s+age\s*$/iu;
const line =
  /^\s*(?<port>LOCAL|\d{1,10})\s+(?<vlan>\d{1,4})\s+(?<mac>(?:[0-9a-f]{2}:){5}[0-9a-f]{2})\s+(?<age>static|\d{1,10})\s*$/u;

export function parseMacTable(
  text: string,
  portNames: ReadonlyMap<number, string> = new Map(),
): readonly MacTableEntry[] {
  const [first = "", ...rest] = text.split("\n");
  if (!header.test(first)) throw unreadable(first);
  return rest.filter((row) => row.trim() !== "").map((row) => parseLine(row, portNames));
}

function parseLine(row: string, portNames: ReadonlyMap<number, string>): MacTableEntry {
  const groups = line.exec(row)?.groups;
  const { port, vlan, mac, age } = groups ?? {};
  if (port === undefined || vlan === undefined || mac === undefined || age === undefined) throw unreadable(row);
  const portNumber = port === "LOCAL" ? LOCAL_PORT_NUMBER : Number(port);
  const name = portNames.get(portNumber);
  const isStatic = age === "static";
  return {
    portNumber,
    port: name,
    vlan: Number(vlan),
    mac,
    ageS: isStatic ? 0 : Number(age),
    isStatic,
  };
}

function unreadable(row: string): OvsdbError {
  return new OvsdbError(
    "ovsdb.protocol",
    `A line of the MAC table is invalid: ${JSON.stringify(row.slice(0, MAX_QUOTED_CHARACTERS))}.`,
    {
      hint: "This release of Open vSwitch may use a different table format. Compare with the output of ovs-appctl fdb/show.",
    },
  );
}
