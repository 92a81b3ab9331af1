/** Lists each known fact about a host with its source, and the reason for each missing fact. */
import { countText } from "@trunkline/model";
import type { Found, HostNetwork, HostProfile, NetworkBridge } from "@trunkline/model";
import { mbit } from "./text.ts";

const fieldTitles: Readonly<Record<string, string>> = {
  observedAt: "last answer",
  takesNoVm: "takes no VM",
  memoryMiB: "memory",
  memoryFreeMiB: "free memory",
  cpuUsedRatio: "CPU used",
  vms: "VMs",
};

export const hostFieldLines = (fields: Readonly<Record<string, string | number | null>>): readonly string[] =>
  Object.entries(fields).map(([key, value]) => `${(fieldTitles[key] ?? key).padEnd(14)} ${fieldText(key, value)}`);

function fieldText(key: string, value: string | number | null): string {
  if (typeof value !== "number") return value ?? "–";
  if (key.endsWith("Ratio")) return `${Math.round(value * 100)} %`;
  return key.endsWith("MiB") ? `${Math.round(value)} MiB` : String(value);
}

export function hostProfileLines(profile: HostProfile): readonly string[] {
  return [
    ...lines("command user", profile.user, (user) => [user]),
    ...lines("bridges", profile.network, (network) => network.bridges.map((bridge) => bridgeText(bridge, network))),
    ...lines("Open vSwitch", profile.openVSwitch, (found) =>
      found.map(({ bridge, ports }) => `${bridge}: ${listOf(ports)}`),
    ),
    ...lines("addresses", profile.network, addressTexts),
    ...lines("cables", profile.neighbours, (found) =>
      found.map(({ port, device, devicePort }) => `${port} is connected to port ${devicePort} of ${device}`),
    ),
    ...lines("shared storage", profile.sharedStorage, (found) =>
      found.map(({ folder, source, type }) => `${folder} is ${source} (${type})`),
    ),
    ...lines("guest support", profile.guests, ({ firmware, tpm, consoles }) => [
      `firmware ${listOf(["bios", ...firmware])}; TPM ${listOf(tpm)}; consoles ${listOf(consoles)}`,
    ]),
    ...lines("power", profile.power, ({ kind, address }) => [`${kind} at ${address}`]),
  ];
}

function lines<T>(title: string, found: Found<T>, textsOf: (value: T) => readonly string[]): readonly string[] {
  const texts = found.known ? textsOf(found.value) : [`unknown: ${found.why}`];
  const how = found.known ? ` (${found.how})` : "";
  const rows = texts.length === 0 ? ["none"] : texts;
  return rows.map((text, at) => `${(at === 0 ? title : "").padEnd(14)} ${text}${at === rows.length - 1 ? how : ""}`);
}

function bridgeText({ name, mtu, isVlanAware, uplinks, ports }: NetworkBridge, { devices }: HostNetwork): string {
  const speedBps = devices.find((device) => device.name === name)?.speedBps;
  const out = uplinks.length === 0 ? "no uplink" : `uplink ${listOf(uplinks)}`;
  const speed = speedBps === undefined ? "" : ` at ${mbit(speedBps)}`;
  return `${name}: Linux bridge${isVlanAware ? " with VLANs" : ""}, ${out}${speed}, MTU ${mtu}, ${countText(ports.length, "port")}`;
}

const addressTexts = ({ devices }: HostNetwork): readonly string[] =>
  devices
    .filter(({ name, addresses }) => name !== "lo" && addresses.length > 0)
    .map(({ name, addresses, vlan }) => {
      const texts = addresses.map(({ address, prefixLength }) => `${address}/${prefixLength}`);
      return `${name}: ${listOf(texts)}${vlan === undefined ? "" : `, VLAN ${vlan}`}`;
    });

const listOf = (texts: readonly string[]): string => (texts.length === 0 ? "none" : texts.join(", "));
