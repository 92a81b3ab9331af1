/** Parses a libvirt network (formatnetwork). */
import { parseXml } from "./document.ts";
import { attribute, find, findAll, textOf } from "./tree.ts";
import type { XmlElement } from "./tree.ts";
import { integerOf, isYes, present, required } from "./values.ts";
import { XmlError } from "./xml-error.ts";

export interface NetworkDescription {
  readonly name: string;
  /** For example "nat", "route", "bridge" or "hostdev". Undefined for isolated networks. */
  readonly forwardMode?: string;
  readonly bridge?: string;
  readonly virtualPort?: string;
  /** `yes`: the ports of the guests do not reach each other. */
  readonly isolated?: string;
  readonly mtu?: number;
  readonly vlanTags: readonly number[];
  readonly portGroups: readonly NetworkPortGroup[];
  /** Addresses of the host in this network, with prefix length if it is configured. */
  readonly addresses: readonly string[];
  /** Host devices that the network assigns to guests, or the network cards whose virtual functions it assigns. */
  readonly devices: readonly string[];
}

export interface NetworkPortGroup {
  readonly name: string;
  readonly isDefault: boolean;
  readonly vlanTags: readonly number[];
}

export function parseNetwork(xml: string): NetworkDescription {
  const network = parseXml(xml);
  if (network.name !== "network") throw new XmlError(`The document is a <${network.name}>, not a <network>.`);
  const forward = find(network, "forward");
  const devices = [
    attribute(forward, "dev"),
    ...findAll(forward, "interface").map((one) => attribute(one, "dev")),
    ...findAll(forward, "pf").map((one) => attribute(one, "dev")),
  ];
  return {
    name: required(textOf(find(network, "name")), "name"),
    // The default mode is "nat" (formatnetwork, "Connectivity").
    ...present("forwardMode", forward === undefined ? undefined : (attribute(forward, "mode") ?? "nat")),
    ...present("bridge", attribute(find(network, "bridge"), "name")),
    ...present("virtualPort", attribute(find(network, "virtualport"), "type")),
    ...present("isolated", attribute(find(network, "port"), "isolated")),
    ...present("mtu", integerOf(attribute(find(network, "mtu"), "size"), "The MTU of a <network>")),
    vlanTags: vlanTagsOf(network),
    portGroups: findAll(network, "portgroup").map((group) => ({
      name: required(attribute(group, "name"), "name of a <portgroup>"),
      isDefault: isYes(attribute(group, "default")),
      vlanTags: vlanTagsOf(group),
    })),
    addresses: findAll(network, "ip").flatMap(addressOf),
    devices: [...new Set(devices.filter((device) => device !== undefined))],
  };
}

const vlanTagsOf = (parent: XmlElement): readonly number[] =>
  findAll(parent, "vlan", "tag").map((tag) =>
    required(integerOf(attribute(tag, "id"), "A VLAN tag"), "id of a VLAN tag"),
  );

function addressOf(ip: XmlElement): readonly string[] {
  const address = attribute(ip, "address");
  if (address === undefined) return [];
  const prefix = integerOf(attribute(ip, "prefix"), "A prefix length") ?? prefixOf(attribute(ip, "netmask"));
  return [prefix === undefined ? address : `${address}/${prefix}`];
}

function prefixOf(netmask: string | undefined): number | undefined {
  if (netmask === undefined) return undefined;
  const bits = netmask
    .split(".")
    .map((part) => Number(part).toString(2).padStart(8, "0"))
    .join("");
  return /^1*0*$/.test(bits) && bits.length === 32 ? bits.lastIndexOf("1") + 1 : undefined;
}
