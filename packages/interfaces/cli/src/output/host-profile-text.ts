/** Lists each known fact about a host, and the reason for each missing fact. Verbose output adds the sources. */
import { countText } from "@trunkline/model";
import type { Found, HostNetwork, HostProfile, NetworkBridge } from "@trunkline/model";
import { factLines, rate } from "./units.ts";

export function hostProfileLines(profile: HostProfile, verbose = false): readonly string[] {
  /** Titles of the facts that are unknown for the same reason. */
  const unknowns = new Map<string, readonly string[]>();
  const lines = <T>(title: string, found: Found<T>, textsOf: (value: T) => readonly string[]): readonly string[] => {
    if (!found.known) {
      unknowns.set(found.why, [...(unknowns.get(found.why) ?? []), title]);
      return [];
    }
    const texts = textsOf(found.value);
    const how = verbose ? ` (${found.how})` : "";
    const rows = texts.length === 0 ? ["none"] : texts;
    return factLines(rows.map((text, at) => [at === 0 ? title : "", `${text}${at === rows.length - 1 ? how : ""}`]));
  };
  return [
    ...lines("Command user", profile.user, (user) => [user]),
    ...lines("Bridges", profile.network, (network) => network.bridges.map((bridge) => bridgeText(bridge, network))),
    ...lines("Open vSwitch", profile.openVSwitch, (found) =>
      found.map(({ bridge, ports }) => `${bridge}: ${listOf(ports)}`),
    ),
    ...lines("Addresses", profile.network, addressTexts),
    ...lines("Cables", profile.neighbours, (found) =>
      found.map(({ port, device, devicePort }) => `${port} is connected to port ${devicePort} of ${device}`),
    ),
    ...lines("Network mounts", profile.sharedStorage, (found) =>
      found.map(({ folder, source, type }) => `${folder} is ${source} (${type})`),
    ),
    ...lines("Guest support", profile.guests, ({ firmware, tpm, consoles }) => [
      `firmware ${listOf(["bios", ...firmware])}; TPM ${listOf(tpm)}; consoles ${listOf(consoles)}`,
    ]),
    ...lines("Local IPMI", profile.power, ({ kind, address }) => [`${kind} at ${address}`]),
    ...factLines([...unknowns].map(([why, titles]) => ["Unknown", `${titles.join(", ")}: ${why}`])),
  ];
}

function bridgeText({ name, mtu, isVlanAware, uplinks, ports }: NetworkBridge, { devices }: HostNetwork): string {
  const speedBps = devices.find((device) => device.name === name)?.speedBps;
  const out = uplinks.length === 0 ? "no uplink" : `uplink ${listOf(uplinks)}`;
  const speed = speedBps === undefined ? "" : ` at ${rate(speedBps)}`;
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
