import { rangeText } from "@trunkline/fabric";
import type { SwitchRow } from "@trunkline/controller";
import { countText, tableLines } from "@trunkline/model";
import type {
  Column,
  PhysicalPort,
  PortLoad,
  SwitchAnswer,
  SwitchReading,
  SwitchRemark,
  SwitchStatus,
} from "@trunkline/model";
import { ago, rate } from "./units.ts";
import type { Lines } from "./lines.ts";

export const remarkLines = (remarks: readonly SwitchRemark[]): readonly string[] =>
  remarks.flatMap(({ message, fix }) => [`note: ${message}`, `  ${fix}`]);

export const switchListText = (rows: readonly SwitchRow[], now: string): Lines =>
  tableLines(rows, [
    { title: "SWITCH", value: ({ name }) => name },
    { title: "ADDRESS", value: ({ address, port }) => `${address}:${port}` },
    { title: "STATE", value: ({ state }) => state },
    { title: "READ", value: ({ readAt }) => (readAt === null ? "never" : ago(readAt, now)) },
    { title: "MAKE", value: ({ device }) => device ?? "–" },
    { title: "PORTS", value: ({ ports }) => numberText(ports), isNumber: true },
    { title: "VLANS", value: ({ vlans }) => numberText(vlans), isNumber: true },
    { title: "NEIGHBOURS", value: ({ neighbours }) => numberText(neighbours), isNumber: true },
    { title: "", value: ({ why }) => why ?? "" },
  ]);

const numberText = (count: number | null): string => (count === null ? "–" : String(count));

export function switchStatusText(
  { name, address, port, login, readAt, why, fix, answer, loads }: SwitchStatus,
  now: string,
): Lines {
  const place = `${name} at ${address}:${port}, read by ${login}`;
  const silence = why === null ? [] : [`no answer: ${why}`, ...(fix === null ? [] : [`  ${fix}`])];
  if (answer === null || readAt === null) return [`${place}, not read yet`, ...silence];
  return [`${place}, last ${ago(readAt, now)}`, ...silence, switchText(answer, loads), ...remarkLines(answer.remarks)];
}

export function switchText(
  { name, reading, heard }: Pick<SwitchAnswer, "name" | "reading" | "heard">,
  loads: readonly PortLoad[] = [],
): Lines {
  const { device, ports, vlans, macs, neighbours, sources } = reading;
  const counted = [
    countText(ports.length, "port"),
    sources.vlans === null ? "VLANs unknown" : countText(vlans.length, "VLAN"),
    sources.macs === null ? "MAC addresses unknown" : countText(macs.length, "MAC address", "MAC addresses"),
    countText(neighbours.length, "neighbour"),
  ];
  return [
    `${name === "" ? "the switch" : name} (${device.vendorGuess ?? device.sysObjectId}): ${counted.join(", ")}`,
    "",
    tableLines(ports, [
      { title: "PORT", value: (port) => port.name },
      { title: "STATE", value: stateOf },
      { title: "SPEED", value: ({ speedBps }) => (speedBps === undefined ? "–" : speedText(speedBps)), isNumber: true },
      { title: "MTU", value: ({ mtu }) => (mtu === undefined ? "–" : String(mtu)), isNumber: true },
      { title: "UNTAGGED", value: (port) => carried(reading, port, "untagged") },
      { title: "TAGGED", value: (port) => carried(reading, port, "tagged") },
      { title: "LAG", value: ({ lag }) => lag ?? "" },
      ...(loads.length === 0 ? [] : loadColumns(loads)),
      { title: "NEIGHBOUR", value: (port) => neighbourOf({ reading, heard }, port) },
    ]),
  ];
}

function loadColumns(loads: readonly PortLoad[]): readonly Column<PhysicalPort>[] {
  const byPort = new Map(loads.map((load) => [load.port, load]));
  return [
    { title: "RECEIVED", value: ({ name }) => rate(byPort.get(name)?.receivedBps), isNumber: true },
    { title: "SENT", value: ({ name }) => rate(byPort.get(name)?.sentBps), isNumber: true },
  ];
}

const stateOf = ({ admin, oper }: PhysicalPort): string => (admin === "down" ? "disabled" : (oper ?? "–"));

const speedText = (bps: number): string => (bps >= 1e9 ? `${bps / 1e9} Gbit/s` : `${bps / 1e6} Mbit/s`);

function carried(
  { sources, vlans }: SwitchReading,
  { name, vlansUnread }: PhysicalPort,
  how: "tagged" | "untagged",
): string {
  if (sources.vlans === null || vlansUnread === true || vlans.some((vlan) => vlan[how] === null)) return "unknown";
  return rangeText(vlans.flatMap((vlan) => (vlan[how]?.includes(name) === true ? [vlan.id] : [])));
}

/**
 * Lists a neighbour once, even if LLDP and CDP both report the device. Hosts may identify a port by its MAC address, so
 * another name is preferred.
 */
function neighbourOf({ reading, heard }: Pick<SwitchAnswer, "reading" | "heard">, port: PhysicalPort): string {
  const shown = new Set(
    reading.neighbours.flatMap(({ localPort, system, chassis, port: far }, at) =>
      localPort === port.name
        ? [`${system || chassis} ${[far, ...(heard[at]?.ports ?? [])].find((name) => !isMac(name)) ?? far}`]
        : [],
    ),
  );
  const [first = ""] = shown;
  return shown.size > 1 ? `${first} and ${shown.size - 1} more` : first;
}

const isMac = (name: string): boolean => /^(?:[\da-f]{2}:){5}[\da-f]{2}$/i.test(name);
